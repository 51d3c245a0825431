package dev.rondo.server.cli.transfer;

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
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;
import redis.clients.jedis.Jedis;

/** The options of export and import, with one server as source and target. */
class FileTransferTest {
    private static final CommandTable COMMANDS = new CommandTable(Commands.ofData(() -> Long.MAX_VALUE));

    @TempDir
    private Path folder;

    /** Returns the exit code, and then the output. */
    private String run(RondoServer server, boolean exports, String options) throws InterruptedException {
        List<String> words = new ArrayList<>(List.of(
                folder.resolve("dump.rdb").toString(), exports ? "--from" : "--to", "127.0.0.1:" + server.port()));
        words.addAll(List.of(options.split(" ")));
        ParseResult parsed =
                new CommandLine(exports ? Export.spec() : Import.spec()).parseArgs(words.toArray(String[]::new));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes);
        int code = exports ? Export.run(parsed, out, out) : Import.run(parsed, COMMANDS, out, out);
        return code + " " + Ascii.string(bytes.toByteArray());
    }

    private static void assertSays(int code, String part, String said) {
        assertTrue(said.startsWith(code + " ") && said.contains(part), said);
    }

    @Test
    void anExportRefusesOrSkipsWhatItsServerCantLoad() throws Exception {
        try (RondoServer server =
                        RondoServer.builder().set("cluster-enabled", "no").start();
                Jedis client = new Jedis("127.0.0.1", server.port())) {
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
}
