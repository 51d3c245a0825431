package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.JavaProgram;
import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.Reference;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.cli.Rondo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Redis 8.8 and Valkey 9.1 run every write command. Rondo takes their data in every way, and gives it back. */
class ReferenceDataIT {
    private static final String HOST = "127.0.0.1";
    private static final Reply OK = Reply.status("OK");
    private static final String LIBRARY = "#!lua name=l\nredis.register_function('f', function() return 5 end)";
    /** Vector sets, and commands that need a cluster. */
    private static final Set<String> NOT_RUN = Set.of("vadd", "vrem", "vsetattr", "trimslots", "cluster|flushslot");
    /** Writes that the random ones lack, or that seldom succeed there. */
    private static final String RARE_WRITES = """
        DEL _l _z _h _s; RPUSH _l 1 2 3 4 5 6 7; BLPOP _l 1; BRPOP _l 1; BRPOPLPUSH _l _m 1; LSET _l 0 9
        BLMOVE _l _m LEFT RIGHT 1; BLMPOP 1 1 _l LEFT; ZADD _z 1 a 2 b 3 c 4 d; BZPOPMIN _z 1; BZPOPMAX _z 1
        BZMPOP 1 1 _z MIN; HSET _h a 1 b 2 c 3 d 4 e 5; HEXPIRE _h 9999 FIELDS 1 a; HINCRBYFLOAT _h a 1.5
        HPEXPIRE _h 9999000 NX FIELDS 2 a b; HEXPIREAT _h 4102444800 GT FIELDS 2 b c; HINCRBY _h b 1
        HPEXPIREAT _h 4102444800001 FIELDS 2 d e; HPERSIST _h FIELDS 1 e; PFADD _p a; PFDEBUG TODENSE _p
        XADD _s 1-1 f v; XSETID _s 2-0; XGROUP CREATE _s g 0; XGROUP SETID _s g 0; XGROUP CREATECONSUMER _s g c
        XREADGROUP GROUP g c STREAMS _s >; XCLAIM _s g d 0 1-1; XAUTOCLAIM _s g c 0 0
        XGROUP DELCONSUMER _s g c; XGROUP DESTROY _s g; LMPOP 1 _m LEFT; PFMERGE _q _p
        ZADD _z 1 a 2 b 3 c 4 d 5 e 6 f; ZINCRBY _z 1.5 f; ZDIFFSTORE _z1 1 _z; ZMPOP 1 _z MIN; ZPOPMAX _z
        ZINTERSTORE _z2 2 _z _z1; ZUNIONSTORE _z3 2 _z _z1; ZRANGESTORE _z4 _z 0 0; ZPOPMIN _z
        ZREMRANGEBYRANK _z1 0 0; ZREMRANGEBYSCORE _z1 2 2; ZREMRANGEBYLEX _z4 - +
        """;

    /** The ids are far in the future, because each server removes expired messages of producers at its own time. */
    private static final String RARE_WRITES_OF_REDIS = """
        DEL _t; XADD _t 9000000000000-1 f v; XADD _t 9000000000000-2 f v; XADD _t 9000000000000-3 f v
        XGROUP CREATE _t g 0; XCFGSET _t IDMP-MAXSIZE 9; XIDMPRECORD _t p i 9000000000000-1
        XREADGROUP GROUP g c STREAMS _t >; XNACK _t g FAIL IDS 1 9000000000000-1; XACKDEL _t g IDS 1 9000000000000-2
        XDELEX _t DELREF IDS 1 9000000000000-3; XADD _t IDMP p j * f v
        """;

    private final List<ServerProcess> servers = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stopServers() {
        ServerProcess.closeAll(servers);
    }

    private ServerProcess own(ServerProcess server) {
        servers.add(server);
        return server;
    }

    private ServerProcess startSource(Reference reference) {
        return own(reference.start(
                "--appendonly", "yes", "--appendfsync", "no", "--repl-diskless-sync-delay", "0", "--hz", "500"));
    }

    @Test
    @Tag("redis8")
    void allWritesOfRedisMoveInAndOut() throws IOException {
        moveInAndOut(Reference.REDIS, "redis-8");
    }

    @Test
    @Tag("valkey")
    void allWritesOfValkeyMoveInAndOut() throws IOException {
        moveInAndOut(Reference.VALKEY, "valkey-9");
    }

    private void moveInAndOut(Reference reference, String dialect) throws IOException {
        ServerProcess source = startSource(reference);
        RandomWrites writes = new RandomWrites(
                Families.of(Model.at(source.port())),
                command -> command.toString().matches("(?is).*(flush|swapdb).*"));
        ServerProcess model =
                own(reference.start("--hz", "500")); // in a few cases, a replica of Redis differs from its primary
        ServerProcess rondo = own(RondoNodes.plain());
        write(writes, source);
        source.ask("BGREWRITEAOF");
        RedisReplicationIT.awaitInfo(source, "aof_rewrite_in_progress:0");
        follow(source, model);
        follow(source, rondo);
        assertEqual(model, rondo);

        run(source, "CONFIG RESETSTAT; FLUSHDB; FLUSHALL; FUNCTION FLUSH");
        write(writes, source);
        run(source, "SWAPDB 0 2");
        ServerProcess imported = importLive(writes, source);
        assertEquals(Set.of(), writesThatNeverRan(source));
        RedisReplicationIT.awaitCaughtUp(source, model);
        RedisReplicationIT.awaitCaughtUp(source, rondo);
        imported.ask("SET", "mark", source.ask("GET", "mark").asText());
        assertEqual(model, rondo);
        assertEqual(model, imported);

        source.stop();
        assertEqual(model, own(RondoNodes.plain("--dir", source.folder().toString(), "--appendonly", "yes")));
        run(rondo, "REPLICAOF NO ONE");
        manual(rondo).replacing("valkey-9", dialect).run("Go back to Redis");
        assertEqual(own(reference.start("--dir", folder.toString(), "--sanitize-dump-payload", "yes")), rondo);
        feed(writes, rondo, model);
    }

    private ManualPage manual(ServerProcess rondo) throws IOException {
        return new ManualPage("operating/moving-data.md", folder).replacing("10.0.0.1:6379", HOST + ":" + rondo.port());
    }

    private static void run(ServerProcess server, String commands) {
        try (RespConnection connection = server.connect()) {
            for (String line : commands.strip().split("; |\n", -1)) {
                Reply reply = connection.command(line.split(" "));
                assertFalse(reply.isError(), () -> line + ": " + reply);
            }
        }
    }

    private static void write(RandomWrites writes, ServerProcess server) {
        for (int round = 0; round < 4 * RandomWrites.ROUNDS; round++) {
            writes.play(server);
        }
        run(server, RARE_WRITES);
        if (!server.ask("COMMAND", "INFO", "XNACK").asList().get(0).isNil()) {
            run(server, RARE_WRITES_OF_REDIS);
        }
        run(server, "XADD _s * f " + "x".repeat(16_378)); // the servers disagree on the encoding of this length
        for (String key : List.of("_h", "_s")) {
            assertEquals(
                    OK,
                    server.ask(
                            "RESTORE-ASKING",
                            key + "2",
                            "0",
                            server.ask("DUMP", key).asText(),
                            "REPLACE"));
        }
        server.ask("FUNCTION", "LOAD", "REPLACE", LIBRARY);
        String libraries = server.ask("FUNCTION", "DUMP").asText();
        run(server, "FUNCTION DELETE l");
        assertEquals(OK, server.ask("FUNCTION", "RESTORE", libraries, "REPLACE"));
    }

    private static void assertEqual(ServerProcess model, ServerProcess rondo) {
        RandomWrites.assertEqual(model, rondo);
        for (String key : List.of("_h", "_h2")) {
            String[] exactTimes = {"HPEXPIRETIME", key, "FIELDS", "5", "a", "b", "c", "d", "e"};
            assertEquals(model.ask(exactTimes), rondo.ask(exactTimes));
        }
    }

    private static void follow(ServerProcess primary, ServerProcess replica) {
        run(replica, "REPLICAOF " + HOST + " " + primary.port());
        RedisReplicationIT.awaitCaughtUp(primary, replica);
    }

    private ServerProcess importLive(RandomWrites writes, ServerProcess source) {
        ServerProcess target = own(RondoNodes.plain());
        run(source, "SET _gone 1; MIGRATE " + HOST + " " + target.port() + " _gone 0 60000");
        run(target, "DEL _gone");
        try (JavaProgram program = JavaProgram.start(
                Rondo.class,
                "import",
                "--from",
                HOST + ":" + source.port(),
                "--to",
                HOST + ":" + target.port(),
                "--follow")) {
            program.awaitLine("The target has what the source has");
            write(writes, source);
            program.interrupt();
            program.awaitEnd();
        }
        return target;
    }

    private static Set<String> writesThatNeverRan(ServerProcess server) {
        Set<String> names = new TreeSet<>();
        server.ask("COMMAND").asList().stream()
                .flatMap(command -> Stream.concat(Stream.of(command), command.asList().get(9).asList().stream()))
                .map(Reply::asList)
                .filter(command -> command.get(2).asTexts().contains("write"))
                .forEach(command -> names.add(command.get(0).asText().toLowerCase(Locale.ROOT)));
        Pattern.compile("cmdstat_(.*):calls=(\\d+).*failed_calls=(\\d+)")
                .matcher(server.ask("INFO", "commandstats").asText())
                .results()
                .filter(line -> Long.parseLong(line.group(2)) > Long.parseLong(line.group(3)))
                .forEach(line -> names.remove(line.group(1)));
        names.removeAll(NOT_RUN);
        return names;
    }

    /** The replica gets a full sync, a stream, and at last a command that only the other server has. */
    private static void feed(RandomWrites writes, ServerProcess rondo, ServerProcess replica) {
        follow(rondo, replica);
        assertEqual(replica, rondo);
        int logged = replica.output().length();
        writes.play(rondo);
        run(rondo, RARE_WRITES);
        RedisReplicationIT.awaitCaughtUp(rondo, replica);
        assertEqual(replica, rondo);
        run(rondo, "GEOADD _g 1 1 a; GEOSEARCHSTORE _in _g BYPOLYGON 3 0 0 5 0 0 5; SET _b x; BITOP ONE _one _b");
        RedisReplicationIT.awaitCaughtUp(rondo, replica);
        assertEquals(Reply.integer(2), replica.ask("EXISTS", "_in", "_one"));
        assertFalse(replica.output().substring(logged).contains("CRITICAL"), replica::output);
    }

    @Test
    @Tag("valkey")
    void aReplicaLearnsWhichKeyItCantLoad() {
        ServerProcess rondo = own(RondoNodes.plain());
        ServerProcess valkey = own(Reference.VALKEY.start());
        run(rondo, "XADD s IDMP p 1 * f v; XGROUP CREATE s g 0");
        follow(rondo, valkey);
        run(rondo, "ARSET a 0 v");
        RedisReplicationIT.eventually().until(() -> valkey.output().contains("the key 'a' has an array"));
        assertEquals(Reply.integer(1), valkey.ask("XLEN", "s"));
    }

    @Test
    @Tag("redis8")
    void anImportChoosesDatabasesAndSkipsVectorSets() throws IOException {
        ServerProcess source = startSource(Reference.REDIS);
        ServerProcess rondo = own(RondoNodes.plain());
        run(source, "VADD v VALUES 1 1 x; SET a 1; BGREWRITEAOF");
        RedisReplicationIT.awaitInfo(source, "aof_rewrite_in_progress:0");
        run(source, "VADD v VALUES 1 1 y; SET b 1; RENAME v b; SELECT 1; SET c 1; SELECT 3; SET d 1; SAVE");
        for (String name : List.of("appendonlydir", "dump.rdb")) {
            String said = manual(rondo)
                    .replacing("dump.rdb", source.folder().resolve(name))
                    .run("Import only a part");
            assertTrue(said.contains("Skipped: data of the module type 'vectorset' (1)"), said);
            assertEquals(List.of("a"), rondo.ask("KEYS", "*").asTexts());
            run(rondo, "SWAPDB 0 1");
            assertEquals(List.of("d"), rondo.ask("KEYS", "*").asTexts());
            run(rondo, "FLUSHALL");
        }
    }
}
