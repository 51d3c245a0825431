package dev.rondo.server.cli.transfer;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.PlainNode;
import dev.rondo.server.RondoServer;
import dev.rondo.server.RondoServerBuilder;
import dev.rondo.server.bootstrap.Commands;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.config.StartException;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.psync.StagedRestore;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.hash.HashValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.util.SafeEncoder;

/** Keys that no request of their target can carry. */
@Tag("slow")
class LargeKeyTest {
    private static final CommandTable COMMANDS = new CommandTable(Commands.ofData(() -> Long.MAX_VALUE));
    private static final String SMALL_REQUESTS = "proto-max-bulk-len 1mb";
    private static final String DEBUG = "enable-debug-command yes";
    private static final long LATE_MS = 9_000_000_000_000L;
    private static final byte[] KEY = Ascii.bytes("large");
    private static final HashValue VALUE = hash();
    /** Indexes of {@link #requests}. */
    private static final int WHILE_STAGING = 3;

    private static final int WHILE_BUILDING = requests().size() - 5;

    @TempDir
    private Path folder;

    private static byte[] noise(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static HashValue hash() {
        Random random = new Random(1);
        HashValue hash = new HashValue();
        for (int i = 0; i < 4300; i++) {
            hash.put(Ascii.decimal(i), noise(random, 1000), Limits.DEFAULT);
        }
        return hash;
    }

    private static void assertIsValue(@Nullable Object fieldsAndValues) {
        List<?> reply = (List<?>) requireNonNull(fieldsAndValues);
        assertEquals(VALUE.size(), reply.size());
        for (Object each : reply) {
            Map.Entry<?, ?> field = (Map.Entry<?, ?>) each;
            assertArrayEquals(VALUE.get((byte[]) field.getKey()), (byte[]) field.getValue());
        }
    }

    private static RondoServer single(String... directives) throws StartException {
        RondoServerBuilder builder = RondoServer.builder().set("cluster-enabled", "no");
        Stream.of(directives).map(each -> each.split(" ", 2)).forEach(words -> builder.set(words[0], words[1]));
        return builder.start();
    }

    private static Remote at(int port) {
        return new Remote(new HostAndPort("127.0.0.1", port), null, null, null);
    }

    private static Object call(int port, byte[]... words) {
        try (Jedis client = new Jedis(at(port).connection())) {
            return client.sendCommand(() -> words[0], Arrays.copyOfRange(words, 1, words.length));
        }
    }

    private static String ask(int port, String line) {
        byte[][] words = Stream.of(line.split(" ")).map(Ascii::bytes).toArray(byte[][]::new);
        return String.valueOf(SafeEncoder.encodeObject(call(port, words)));
    }

    private static void await(int port, String line, String part) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(10))
                .ignoreExceptionsInstanceOf(JedisException.class)
                .untilAsserted(() -> assertHas(part, ask(port, line)));
    }

    private static void assertHas(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    private static void assertHasOnlyTheKey(int port) {
        assertIsValue(call(port, Ascii.bytes("HGETALL"), KEY));
        assertEquals("[large]", ask(port, "KEYS *"));
    }

    private static String importTo(int port, String options) throws InterruptedException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes);
        String[] words = (options + " --to 127.0.0.1:" + port).split(" ");
        int code = Import.run(new CommandLine(Import.spec()).parseArgs(words), COMMANDS, out, out);
        return "exit " + code + ": " + Ascii.string(bytes.toByteArray());
    }

    private String file() throws IOException {
        Path path = folder.resolve("large.rdb");
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            RdbFileWriter writer = new RdbFileWriter(channel);
            writer.key(KEY, -1, VALUE);
            writer.finish();
        }
        return path.toString();
    }

    /** The last two are the restore and the removal of the staging key. */
    private static List<SourceCommand> requests() {
        return requests(VALUE);
    }

    private static List<SourceCommand> requests(Object value) {
        List<SourceCommand> requests = new ArrayList<>();
        StagedRestore staged = new StagedRestore("restore", 0, KEY, requests::add);
        staged.stage(value);
        requests.addAll(List.of(staged.restore(-1, false), staged.cleanUp()));
        return requests;
    }

    private static void send(int port, List<SourceCommand> requests) {
        requests.forEach(request -> call(port, request.arguments()));
    }

    private static void fillWithAllTypes(int port) {
        Random random = new Random(1);
        ask(port, "JSON.SET json $ []");
        for (int i = 0; i < 3; i++) {
            String element = Base64.getEncoder().encodeToString(noise(random, 1_100_000));
            for (String head : List.of(
                    "APPEND string",
                    "RPUSH list",
                    "HSET hash " + i,
                    "SADD set",
                    "ZADD zset " + i,
                    "XADD stream * f",
                    "ARSET array " + i)) {
                ask(port, head + " " + element);
            }
            ask(port, "JSON.ARRAPPEND json $ \"" + element + "\"");
        }
        ask(port, "PEXPIREAT list " + LATE_MS);
        ask(port, "HPEXPIREAT hash " + LATE_MS + " FIELDS 1 0");
        ask(port, "XGROUP CREATE stream g 0");
        ask(port, "XREADGROUP GROUP g c COUNT 1 STREAMS stream >");
        ask(port, "BF.RESERVE bloom 0.01 4000000");
        ask(port, "BF.ADD bloom a");
        ask(port, "MOVE set 1");
    }

    private static List<String> contentOf(int port) {
        return Stream.of("DEBUG DIGEST", "PEXPIRETIME list", "HPEXPIRETIME hash FIELDS 2 0 1", "XPENDING stream g")
                .map(line -> ask(port, line))
                .toList();
    }

    @Test
    void allTypesAreImportedAndFollowed() throws Exception {
        try (RondoServer source = single(DEBUG);
                RondoServer target = single(DEBUG, SMALL_REQUESTS)) {
            fillWithAllTypes(source.port());
            List<String> content = contentOf(source.port());
            assertHas("exit 0", importTo(target.port(), "--from 127.0.0.1:" + source.port()));
            assertEquals(content, contentOf(target.port()));
            assertHas("cmdstat_rondo|restore:calls=9,", ask(target.port(), "INFO commandstats"));

            ask(target.port(), "REPLICAOF 127.0.0.1 " + source.port());
            await(target.port(), "ROLE", "connected");
            assertEquals(content, contentOf(target.port()));
        }
    }

    @Test
    void allTypesAreRestoredFromABackupAndTheirPiecesReplay() throws Exception {
        String[] withAof = {DEBUG, SMALL_REQUESTS, "dir " + folder, "appendonly yes", "auto-aof-rewrite-percentage 0"};
        String backups = folder.resolve("backups").toString();
        List<String> content;
        try (RondoServer source = single(DEBUG, "rdbcompression no");
                RondoServer target = single(withAof)) {
            fillWithAllTypes(source.port());
            content = contentOf(source.port());
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            PrintStream out = new PrintStream(bytes);
            String[] backup = {backups, "--from", "127.0.0.1:" + source.port()};
            String[] restore = {backups, "--to", "127.0.0.1:" + target.port()};
            BackupCommand.run(new CommandLine(BackupCommand.spec()).parseArgs(backup), out, out);
            assertEquals(0, Restore.run(new CommandLine(Restore.spec()).parseArgs(restore), out, out), bytes::toString);
        }
        try (RondoServer target = single(withAof)) {
            await(target.port(), "EXISTS string", "1");
            assertEquals(content, contentOf(target.port()));
        }
    }

    @Test
    void aReplicatedServerFollowsASourceWithAKeyAboveItsLimitForAWrite() throws Exception {
        try (RondoServer source = single();
                LocalCluster group = LocalCluster.start(1, "cluster-enabled no")) {
            ask(source.port(), "SETRANGE large " + (64 << 20) + " end");
            int port = group.primary().port();
            ask(port, "REPLICAOF 127.0.0.1 " + source.port());
            await(port, "ROLE", "connected");
            assertEquals("end", ask(port, "GETRANGE large " + (64 << 20) + " -1"));
            assertEquals("[large]", ask(port, "KEYS *"));
        }
    }

    @Test
    void piecesAndTheirKeyOutliveRestartsWithAnAof() throws Exception {
        List<SourceCommand> requests = requests();
        for (List<SourceCommand> part : List.of(
                requests.subList(0, WHILE_STAGING),
                requests.subList(WHILE_STAGING, WHILE_BUILDING),
                requests.subList(WHILE_BUILDING, requests.size()))) {
            try (RondoServer server = single("dir " + folder, "appendonly yes")) {
                await(server.port(), "EXISTS large", "0");
                send(server.port(), part);
            }
        }
        try (RondoServer server = single("dir " + folder, "appendonly yes")) {
            await(server.port(), "EXISTS large", "1");
            assertHasOnlyTheKey(server.port());
        }
    }

    @ParameterizedTest
    @CsvSource({"yes, replica", "yes, raft", "no, raft"})
    void piecesAndImportedKeysOutliveAFailover(String isSharded, String mode) throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(3, "cluster-enabled " + isSharded, "commit-mode " + mode, SMALL_REQUESTS)) {
            RondoServer first = cluster.primaryOf("large");
            int other = cluster.nodes().stream()
                    .filter(node -> node != first)
                    .findAny()
                    .orElseThrow()
                    .port();
            assertHas("exit 0: 1 keys", importTo(other, file()));
            byte[] imported = Ascii.bytes("{large}imported");
            List<SourceCommand> requests = requests();
            // The writer follows redirects, because a pause of this JVM can cause an election.
            try (TargetWriter writer = new TargetWriter(at(other), COMMANDS)) {
                writer.add(SourceCommand.of(0, "RENAME", KEY, imported));
                requests.subList(0, WHILE_BUILDING).forEach(writer::add);
                assertEquals(0L, writer.read(SourceCommand.of(0, "EXISTS", KEY)));
            }
            cluster.kill(cluster.primaryOf("large"));

            try (TargetWriter writer =
                    new TargetWriter(at(cluster.nodes().get(0).port()), COMMANDS)) {
                assertEquals(0L, writer.read(SourceCommand.of(0, "EXISTS", KEY)));
                requests.subList(WHILE_BUILDING - 1, requests.size()).forEach(writer::add);
                for (byte[] key : List.of(KEY, imported)) {
                    assertIsValue(writer.read(SourceCommand.of(0, "HGETALL", key)));
                }
            }
        }
    }

    @Test
    void eachRequestMayComeTwiceAndTheKeyAppearsAtOnce() throws Exception {
        try (RondoServer server = single()) {
            List<SourceCommand> requests = requests();
            for (int i = 0; i < requests.size(); i++) {
                send(server.port(), Collections.nCopies(2, requests.get(i)));
                assertEquals(i < requests.size() - 2 ? "0" : "1", ask(server.port(), "EXISTS large"));
            }
            assertHasOnlyTheKey(server.port());
        }
    }

    @Test
    void piecesOfAnAbortedToolExpireOrGiveWayToItsNextRun() throws Exception {
        try (RondoServer server = single(SMALL_REQUESTS)) {
            List<SourceCommand> requests = requests();
            send(server.port(), requests.subList(0, WHILE_BUILDING));
            for (int i = 1; i <= 2; i++) {
                String scratchKey = Ascii.string(requests.get(0).argument(i));
                assertEquals(90, Double.parseDouble(ask(server.port(), "TTL " + scratchKey)), 30);
            }
            assertHas("exit 0: 1 keys", importTo(server.port(), file()));
            assertHas("1 keys or libraries were there already", importTo(server.port(), file()));
            assertHasOnlyTheKey(server.port());
        }
    }

    @Test
    void lostOrDamagedPiecesGiveNoKeyAndLeaveNothingInTheLog() throws Exception {
        try (RondoServer server = single("dir " + folder, "appendonly yes")) {
            List<SourceCommand> requests = requests();
            assertHas(
                    "are lost",
                    assertThrows(JedisDataException.class, () -> send(server.port(), requests.subList(2, 3)))
                            .toString());
            requests.get(1).argument(4)[100]++;
            assertHas(
                    "checksum",
                    assertThrows(JedisDataException.class, () -> send(server.port(), requests))
                            .toString());
            assertEquals("0", ask(server.port(), "DBSIZE"));
        }
        try (RondoServer server = single("dir " + folder, "appendonly yes")) {
            await(server.port(), "DBSIZE", "0");
        }
    }

    @Test
    void anImportGoesOnAfterALostReplyToItsLastStep() throws Exception {
        try (RondoServer server = single();
                BreakingProxy proxy = new BreakingProxy(server.port(), "RESTORE", false)) {
            assertHas("exit 0: 1 keys", importTo(proxy.port(), file()));
            assertHasOnlyTheKey(server.port());
        }
    }

    @ParameterizedTest
    @CsvSource({"true, [0]", "false, []"})
    void fieldsMayExpireWhileTheirHashIsBuilt(boolean isOneLeft, String fields) {
        HashValue hash = new HashValue();
        for (int i = 0; i < 50; i++) {
            hash.put(Ascii.decimal(i), new byte[100_000], Limits.DEFAULT);
            hash.expireAt(Ascii.decimal(i), i == 0 && isOneLeft ? LATE_MS : 1);
        }
        try (PlainNode server = PlainNode.shadowed()) {
            send(server.port(), requests(hash));
            assertEquals(fields, ask(server.port(), "HKEYS large"));
        }
    }

    @Test
    void piecesWithoutPaddingDontGetAroundMaxmemory() throws Exception {
        byte[] payload = DumpPayload.of(new byte[1 << 20]);
        int length = payload.length - DumpPayload.footer(0, 0).length;
        byte[] footer = Arrays.copyOfRange(payload, length, payload.length);
        byte[][] restore = Stream.of(("RONDO RESTORE s p k " + length + " footer 0 NX").split(" "))
                .map(word -> word.equals("footer") ? footer : Ascii.bytes(word))
                .toArray(byte[][]::new);
        try (RondoServer server = single()) {
            call(
                    server.port(),
                    Ascii.bytes("RPUSH"),
                    Ascii.bytes("s"),
                    Arrays.copyOf(payload, DumpPayload.PIECE_BYTES));
            ask(server.port(), "CONFIG SET maxmemory 1");

            assertHas(
                    "OOM",
                    assertThrows(JedisException.class, () -> call(server.port(), restore))
                            .getMessage());
            assertEquals("0", ask(server.port(), "DBSIZE"));
        }
    }

    @Test
    void anImportThatCantFitChangesNothing() throws Exception {
        try (RondoServer source = single();
                RondoServer target = single("maxmemory 2mb", "maxmemory-policy allkeys-lru")) {
            call(
                    source.port(),
                    SourceCommand.restore(0, KEY, -1, DumpPayload.of(VALUE)).arguments());
            ask(target.port(), "SET large old");
            assertHas("too little memory", importTo(target.port(), file() + " --replace"));
            assertHas("too little memory", importTo(target.port(), "--from 127.0.0.1:" + source.port()));
            ask(target.port(), "CONFIG SET maxmemory-policy noeviction");
            assertHas("were refused: OOM", importTo(target.port(), file() + " --replace --force"));
            assertEquals("old", ask(target.port(), "GET large"));
            assertEquals("1", ask(target.port(), "DBSIZE"));
        }
    }

    @Test
    void aGatewayTakesALargeKeyAndItsRenamingToAnotherSlot() throws Exception {
        int port = PlainNode.freePort();
        try (RondoServer server =
                single("cluster-enabled yes", "gateway-port " + port, "maxmemory 2mb", SMALL_REQUESTS)) {
            assertHas("too little memory", importTo(port, file()));
            ask(server.port(), "CONFIG SET maxmemory 0");
            assertHas("exit 0: 1 keys", importTo(port, file()));
            try (StreamImport stream = new StreamImport(
                    at(port), at(port), COMMANDS, new Selection(DatabaseMap.parse(), false, COMMANDS))) {
                byte[] other = Ascii.bytes("other");
                stream.apply(0, List.of(SourceCommand.restore(0, other, -1, DumpPayload.of(VALUE))));
                stream.apply(0, List.of(SourceCommand.of(0, "DEL", KEY), SourceCommand.of(0, "RENAME", other, KEY)));
                stream.flush();
                stream.cleanUp();
            }
            assertHasOnlyTheKey(port);
        }
    }
}
