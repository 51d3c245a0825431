package dev.rondo.server.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.server.RondoServer;
import dev.rondo.server.bootstrap.Commands;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.config.StartException;
import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.psync.UnfollowableException;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.hash.HashValue;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClient;

class StreamImportTest {
    private static final CommandTable COMMANDS = new CommandTable(Commands.ofData(() -> Long.MAX_VALUE));

    private static List<SourceCommand> commands(String... lines) {
        return Stream.of(lines)
                .map(line -> new SourceCommand(
                        0, Stream.of(line.split(" ")).map(Ascii::bytes).toArray(byte[][]::new)))
                .toList();
    }

    @Test
    void aKeyOutlivesItsExpiryUntilItsRenewalArrives() throws IOException, StartException {
        try (RondoServer server =
                RondoServer.builder().set("cluster-enabled", "no").start()) {
            Remote target = new Remote(new HostAndPort("127.0.0.1", server.port()), null, null, null);
            try (StreamImport stream = new StreamImport(
                            target, target, COMMANDS, new Selection(DatabaseMap.parse(), false, COMMANDS));
                    RedisClient client = target.server(0)) {
                stream.apply(0, commands("SET renewed 41 PXAT 1", "SET over 1 EXAT 1", "SETEX relative 1000 v"));
                stream.apply(0, commands("MSETEX 2 a 1 b 2 NX PXAT 1", "PERSIST b"));
                stream.flush();
                stream.apply(0, commands("INCR renewed", "PEXPIREAT renewed 9000000000000 GT"));
                stream.flush();
                stream.cleanUp();

                assertEquals("42", client.get("renewed"));
                assertEquals(9_000_000_000_000L, client.pexpireTime("renewed"));
                assertEquals(Arrays.asList(null, "2"), client.mget("a", "b"));
                assertFalse(client.exists("over"));
                assertEquals(1000, (double) client.ttl("relative"), 500);
            }
            try (StreamImport second =
                    new StreamImport(target, target, COMMANDS, new Selection(DatabaseMap.parse(), false, COMMANDS))) {
                for (String onOlderKeys : List.of("FLUSHALL", "FLUSHDB", "SWAPDB 1 0", "CLUSTER FLUSHSLOT 1")) {
                    assertThrows(UnfollowableException.class, () -> second.apply(0, commands(onOlderKeys)));
                }
            }
        }
    }

    /** Applies a stream of database 0 to an empty server, and checks the result. */
    private static void follow(Selection selection, List<SourceCommand> commands, Consumer<Jedis> check)
            throws IOException, StartException {
        try (RondoServer server =
                        RondoServer.builder().set("cluster-enabled", "no").start();
                StreamImport stream = new StreamImport(at(server.port()), at(server.port()), COMMANDS, selection);
                Jedis client = new Jedis(at(server.port()).connection())) {
            stream.apply(0, commands);
            stream.flush();
            stream.checkTarget();
            stream.cleanUp();
            check.accept(client);
        }
    }

    @Test
    void aFieldOutlivesItsExpiryAndKeepsTheConditionsOfValkey() throws IOException, StartException {
        List<SourceCommand> stream = commands(
                "HSETEX h FIELDS 2 renewed 41 over 1 PXAT 1",
                "HINCRBY h renewed 1",
                "HSET h never 1",
                "HPEXPIREAT h 9000000000000 XX GT FIELDS 2 renewed never",
                "HPEXPIREAT h 8000000000000 XX LT FIELDS 3 renewed never over",
                "HSETEX h PXAT 9000000000000000 FIELDS 1 late 1");
        follow(new Selection(DatabaseMap.parse(), false, COMMANDS), stream, client -> {
            assertEquals("42", client.hget("h", "renewed"));
            assertEquals(
                    List.of(8_000_000_000_000L, -1L, -2L, HashValue.MAX_EXPIRY_MS),
                    client.hpexpireTime("h", "renewed", "never", "over", "late"));
        });
    }

    @Test
    void aSkippedKeyStillReplacesOthers() throws IOException, StartException {
        List<SourceCommand> stream = commands(
                "MSET a 1 b 1 c 1",
                "VADD v VALUES 1 1 x",
                "TS.ADD t 1 1",
                "COPY v a REPLACE",
                "RENAME t b",
                "RENAME c d");
        follow(
                new Selection(DatabaseMap.parse(), true, COMMANDS),
                stream,
                client -> assertEquals(Set.of("d"), client.keys("*")));
    }

    @Test
    void commandsBetweenDatabasesAreMapped() throws IOException, StartException {
        List<SourceCommand> stream =
                commands("MSET a 1 b 1 c 1", "MOVE a 1", "MOVE b 2", "COPY c d DB 1", "COPY c e DB 2", "SWAPDB 2 3");
        follow(new Selection(DatabaseMap.parse("0:5", "1:0"), false, COMMANDS), stream, client -> {
            assertEquals(Set.of("a", "d"), client.keys("*"));
            client.select(5);
            assertEquals(Set.of("c"), client.keys("*"));
            client.select(2);
            assertEquals(0, client.dbSize());
        });
        assertNull(DatabaseMap.parse("1").map(commands("FLUSHDB").get(0)));
        assertThrows(
                UnfollowableException.class,
                () -> DatabaseMap.parse("1").map(commands("MOVE a 1").get(0)));
        assertThrows(IOException.class, () -> DatabaseMap.parse("0", "1:0"));
        assertThrows(IOException.class, () -> DatabaseMap.parse("-1"));
    }

    @Test
    void flushesAndSwapsAreFollowedIfTheTargetWasEmpty() throws IOException, StartException {
        List<SourceCommand> stream = commands(
                "MSET a 1 b 1",
                "MOVE a 1",
                "FLUSHALL",
                "MSET c 1 d 1",
                "MOVE c 1",
                "FLUSHDB",
                "SET e 1",
                "SWAPDB 0 1",
                "FUNCTION FLUSH");
        follow(new Selection(DatabaseMap.parse("0:5", "1:0"), false, COMMANDS), stream, client -> {
            assertEquals(Set.of("e"), client.keys("*"));
            client.select(5);
            assertEquals(Set.of("c"), client.keys("*"));
        });
    }

    @Test
    void aFlushOfOneShardKeepsTheKeysOfTheOthers() throws IOException, StartException {
        try (RondoServer server = RondoServer.builder().start();
                StreamImport stream = new StreamImport(
                        at(server.port()),
                        at(server.port()),
                        COMMANDS,
                        new Selection(DatabaseMap.parse(), false, COMMANDS));
                Jedis client = new Jedis(at(server.port()).connection())) {
            stream.apply(1, commands("SET a 1", "SET b 1", "CLUSTER FLUSHSLOT 3300"));
            client.functionLoad(Ascii.bytes("#!lua name=l\nredis.register_function('f', function() end)"));
            stream.apply(0, commands("SET c 1", "FLUSHALL", "FUNCTION FLUSH"));
            assertThrows(UnfollowableException.class, () -> stream.apply(0, commands("SWAPDB 0 1")));
            stream.checkTarget();
            stream.cleanUp();
            assertEquals(Set.of("a"), client.keys("*"));
            assertEquals(List.of(), client.functionList());
        }
    }

    @Test
    void aShardedTargetGetsTheWritesOfRedis8ThatCrossSlots() throws IOException, StartException {
        try (RondoServer server = RondoServer.builder().start();
                StreamImport stream = new StreamImport(
                        at(server.port()),
                        at(server.port()),
                        COMMANDS,
                        new Selection(DatabaseMap.parse(), false, COMMANDS));
                RedisClient client = at(server.port()).server(0)) {
            stream.apply(0, commands("MSETEX 2 a 1 b 2 NX PXAT 9000000000000", "JSON.MSET c $ [1] d $ 2 c $[0] 3"));
            stream.apply(0, commands("CMS.INITBYDIM e 9 2", "CMS.INITBYDIM f 9 2", "CMS.INCRBY e x 3"));
            stream.apply(0, commands("TDIGEST.CREATE g", "TDIGEST.ADD g 7"));
            stream.apply(0, commands("CMS.MERGE f 1 e WEIGHTS 2", "TDIGEST.MERGE h 1 g"));
            stream.flush();
            stream.cleanUp();

            assertEquals(Set.of("a", "b", "c", "d", "e", "f", "g", "h"), client.keys("*"));
            assertEquals(9_000_000_000_000L, client.pexpireTime("b"));
            assertEquals("[3]", client.eval("return redis.call('JSON.GET', KEYS[1])", 1, "c"));
            assertEquals(List.of(6L), client.cmsQuery("f", "x"));
            assertEquals(7, client.tdigestMax("h"));
        }
    }

    private static Remote at(int port) {
        return new Remote(new HostAndPort("127.0.0.1", port), null, null, null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriteWithoutAReplyRunsOnce(boolean arrivesLate) throws Exception {
        try (RondoServer server =
                        RondoServer.builder().set("cluster-enabled", "no").start();
                BreakingProxy proxy = new BreakingProxy(server.port(), "EXEC", arrivesLate);
                TargetWriter writer = new TargetWriter(at(proxy.port()), COMMANDS);
                RedisClient client = at(server.port()).server(0)) {
            commands("INCR n").forEach(writer::add);
            writer.flush();
            proxy.deliver();
            writer.checkCounters();
            writer.removeCounters();

            assertEquals("1", client.get("n"));
            assertEquals(Set.of("n"), client.keys("*"));
        }
    }

    @Test
    @Timeout(120)
    void aFlushGoesOnAfterALostConnectionToTheTarget() throws Exception {
        Selection all = new Selection(DatabaseMap.parse(), false, COMMANDS);
        try (RondoServer server =
                        RondoServer.builder().set("cluster-enabled", "no").start();
                BreakingProxy proxy = new BreakingProxy(server.port(), "SCAN", false);
                StreamImport stream = new StreamImport(at(server.port()), at(proxy.port()), COMMANDS, all);
                RedisClient client = at(server.port()).server(0)) {
            stream.apply(0, commands("SET before 1", "FLUSHALL", "SET after 1"));
            stream.flush();
            proxy.deliver();
            stream.cleanUp();
            assertEquals(Set.of("after"), client.keys("*"));
        }
    }

    @Test
    @Timeout(120)
    void aChangeOfFunctionsGoesOnAfterALostReply() throws Exception {
        Selection all = new Selection(DatabaseMap.parse(), false, COMMANDS);
        try (RondoServer server =
                        RondoServer.builder().set("cluster-enabled", "no").start();
                BreakingProxy proxy = new BreakingProxy(server.port(), "DELETE", false);
                StreamImport stream = new StreamImport(at(server.port()), at(proxy.port()), COMMANDS, all);
                RedisClient client = at(server.port()).server(0)) {
            client.functionLoad("#!lua name=l\nredis.register_function('f', function() end)");
            stream.apply(0, commands("FUNCTION DELETE l"));
            proxy.deliver();
            assertEquals(List.of(), client.functionList());
        }
    }

    @Test
    void readsFollowTheBatchAndOutliveALostReply() throws Exception {
        try (RondoServer server =
                        RondoServer.builder().set("cluster-enabled", "no").start();
                BreakingProxy proxy = new BreakingProxy(server.port(), "EXEC", false);
                TargetWriter writer = new TargetWriter(at(proxy.port()), COMMANDS);
                RedisClient client = at(server.port()).server(0)) {
            commands("RPUSH a x y", "SET b 1").forEach(writer::add);
            assertEquals(List.of(2L, -1L), writer.readAll(commands("LLEN a", "TTL a")));
            assertEquals("1", client.get("b"));
        }
    }

    @Test
    void aTargetThatHasLostAcknowledgedWritesIsNoticed() throws IOException, StartException {
        try (RondoServer server =
                        RondoServer.builder().set("cluster-enabled", "no").start();
                TargetWriter writer = new TargetWriter(at(server.port()), COMMANDS);
                RedisClient client = at(server.port()).server(0)) {
            commands("INCR n").forEach(writer::add);
            writer.flush();
            client.flushAll();
            assertThrows(UnfollowableException.class, writer::checkCounters);
        }
    }
}
