package dev.rondo.server.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.RondoServer;
import dev.rondo.server.bootstrap.Commands;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.resp.Ascii;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClient;

/** The options of export and import, with one server as source and target. */
class FileTransferTest {
    private static final CommandTable COMMANDS = new CommandTable(Commands.ofData(() -> Long.MAX_VALUE));

    @TempDir
    private Path folder;

    /** Returns the exit code, and then the output. */
    private String run(RondoServer server, boolean exports, String options) throws InterruptedException {
        return run(server, exports, "dump.rdb", options);
    }

    private String run(RondoServer server, boolean exports, String file, String options) throws InterruptedException {
        List<String> words = new ArrayList<>(
                List.of(folder.resolve(file).toString(), exports ? "--from" : "--to", "127.0.0.1:" + server.port()));
        words.addAll(List.of(options.split(" ")));
        ParseResult parsed =
                new CommandLine(exports ? Export.spec() : Import.spec()).parseArgs(words.toArray(String[]::new));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes);
        int code = exports ? Export.run(parsed, out, out) : Import.run(parsed, COMMANDS, out, out);
        return code + " " + Ascii.string(bytes.toByteArray());
    }

    private static Remote at(RondoServer server) {
        return new Remote(new HostAndPort("127.0.0.1", server.port()), null, null, null);
    }

    private static void assertSays(int code, String part, String said) {
        assertTrue(said.startsWith(code + " ") && said.contains(part), said);
    }

    @Test
    void anExportRefusesOrSkipsWhatItsServerCantLoad() throws Exception {
        try (RondoServer server =
                        RondoServer.builder().set("cluster-enabled", "no").start();
                Jedis client = new Jedis(at(server).connection())) {
            client.hset("h", "f", "v");
            client.hpexpireAt("h", 9_000_000_000_000L, "f");
            assertSays(1, "the key 'h' has a hash with expiring fields", run(server, true, "--for redis-7.2"));
            assertSays(1, "--for takes one of", run(server, true, "--for redis-6"));
            assertFalse(Files.exists(folder.resolve("dump.rdb")));

            client.sendCommand(() -> Ascii.bytes("ARSET"), "a", "0", "v");
            client.select(1);
            client.set("other", "v");
            assertSays(0, "3 keys", run(server, true, "--for redis-8"));
            assertSays(0, "Skipped: an array (1)", run(server, true, "--for valkey-9 --skip-unsupported"));
            assertSays(0, "1 keys", run(server, false, "--db 0:2,7"));
            client.select(2);
            assertEquals(List.of(9_000_000_000_000L), client.hpexpireTime("h", "f"));
        }
    }

    @Test
    void jsonAndFiltersAreExportedAndComeBackFromALogInOneFile() throws Exception {
        try (RondoServer server =
                        RondoServer.builder().set("cluster-enabled", "no").start();
                RedisClient client = at(server).server(0)) {
            client.jsonSet("json", "{\"a\":[1,2.5,null]}");
            client.bfAdd("bloom", "a");
            client.cfAdd("cuckoo", "a");
            client.cmsInitByDim("sketch", 10, 2);
            client.topkReserve("top", 3);
            client.tdigestCreate("digest");
            client.tdigestAdd("digest", 1, 2);
            assertSays(1, "can't load", run(server, true, "--for valkey-9"));
            assertSays(0, "1 keys", run(server, true, "--for valkey-9 --skip-unsupported"));
            assertSays(0, "0 keys", run(server, true, "--for redis-8 --skip-modules"));
            assertSays(0, "6 keys", run(server, true, "old.aof", "--for redis-8"));
            Map<String, byte[]> dumps = client.keys("*").stream().collect(Collectors.toMap(key -> key, client::dump));
            client.flushAll();

            Files.writeString(folder.resolve("old.aof"), "*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n", StandardOpenOption.APPEND);
            assertSays(0, "7 keys", run(server, false, "old.aof", "--skip-modules"));
            dumps.forEach((key, dump) -> assertArrayEquals(dump, client.dump(key), key));
        }
    }
}
