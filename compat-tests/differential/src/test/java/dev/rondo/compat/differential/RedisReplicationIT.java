package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.JavaProgram;
import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.server.cli.Rondo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Data moves from a real redis-server to Rondo and back, while clients write. */
class RedisReplicationIT {
    private static final Reply OK = Reply.status("OK");
    private static final String HOST = "127.0.0.1";

    private final ServerProcess redis = RedisServers.plain(
            "--hz",
            "500",
            "--repl-backlog-size",
            "32mb",
            "--repl-diskless-sync-delay",
            "0",
            "--enable-debug-command",
            "yes");
    private final RandomWrites writes = new RandomWrites(command -> false);

    @TempDir
    private Path folder;

    @AfterEach
    void stopRedis() {
        redis.close();
    }

    static ConditionFactory eventually() {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsInstanceOf(RuntimeException.class);
    }

    static void awaitInfo(ServerProcess server, String text) {
        eventually().untilAsserted(() -> {
            String info =
                    server.ask("INFO", "replication", "stats", "persistence").asText();
            assertTrue(info.contains(text), info);
        });
    }

    static void awaitCaughtUp(ServerProcess primary, ServerProcess replica) {
        String mark = UUID.randomUUID().toString();
        assertEquals(OK, primary.ask("SET", "mark", mark));
        eventually()
                .untilAsserted(() -> assertEquals(
                        Reply.bulk(mark),
                        replica.ask("GET", "mark"),
                        () -> replica.ask("INFO", "replication").asText()));
    }

    private void writeAndCompare(ServerProcess primary, ServerProcess replica) {
        for (int round = 0; round < RandomWrites.ROUNDS; round++) {
            writes.play(primary);
            awaitCaughtUp(primary, replica);
            RandomWrites.assertEqual(redis, primary.equals(redis) ? replica : primary);
        }
    }

    private ManualPage manual(ServerProcess rondo) throws IOException {
        return new ManualPage("operating/moving-data.md", folder)
                .replacing("-h OLD-HOST", "-p " + redis.port())
                .replacing("-h 10.0.0.1", "-p " + rondo.port())
                .replacing("OLD-HOST 6379", HOST + " " + redis.port())
                .replacing("10.0.0.1 6379", HOST + " " + rondo.port());
    }

    @Test
    void aSourceThatCantFitLeavesTheOldKeysAndOneLargeKeyFitsAgainAndAgain() {
        try (ServerProcess rondo = RondoNodes.plainWithHeap("128m")) {
            String[] follow = {"REPLICAOF", HOST, "" + redis.port()};
            rondo.ask("SET", "own", "key");
            redis.ask("EVAL", "for i = 1, 130 do redis.call('SETRANGE', i, 1000000, 'x') end", "0");
            rondo.ask(follow);
            awaitInfo(rondo, "the data of the source does not fit into the heap: it needs");
            assertEquals(Reply.bulk("key"), rondo.ask("GET", "own"));

            redis.ask("FLUSHALL");
            redis.ask("SETRANGE", "large", "60000000", "x");
            rondo.ask(follow);
            awaitInfo(rondo, "master_link_status:up");
            assertEquals(OK, redis.ask("DEBUG", "CHANGE-REPL-ID"));
            redis.ask("CLIENT", "KILL", "TYPE", "replica");
            awaitCaughtUp(redis, rondo);
            awaitInfo(redis, "sync_full:3");
            assertEquals(Reply.integer(60_000_001), rondo.ask("STRLEN", "large"));
        }
    }

    @Test
    void aSingleServerMovesInAndOutAsTheManualSays() throws IOException {
        try (ServerProcess rondo = RondoNodes.plain()) {
            ManualPage manual = manual(rondo);
            rondo.ask("SET", "own", "key");
            writes.play(redis);
            manual.run("Follow a running Redis");
            awaitInfo(rondo, "master_link_status:up");
            assertEquals(Reply.integer(1), redis.ask("CLIENT", "KILL", "TYPE", "replica"));
            writeAndCompare(redis, rondo);
            awaitInfo(redis, "sync_full:1\r\nsync_partial_ok:1");

            manual.run("Switch the clients");
            manual.run("Keep a Redis as a replica");
            awaitInfo(rondo, "port=" + redis.port() + ",state=online");
            writeAndCompare(rondo, redis);
            assertFalse(redis.output().contains("CRITICAL"), redis::output);
            assertNewerFormatsLoseNoKeys(rondo);
        }
    }

    /** Redis 7.0 knows neither the expiry of fields nor RDB version 11. */
    private void assertNewerFormatsLoseNoKeys(ServerProcess rondo) {
        rondo.ask(
                "EVAL",
                "redis.call('HSET', KEYS[1], 'f', 'v') redis.call('HEXPIRE', KEYS[1], 999, 'FIELDS', 1, 'f')",
                "1",
                "fields");
        assertEquals(OK, rondo.ask("RESTORE", "newer", "0", DumpPayload.of("\0\1v", 11)));
        awaitCaughtUp(rondo, redis);
        assertEquals(Reply.bulk("v"), redis.ask("HGET", "fields", "f"));
        assertEquals(Reply.bulk("v"), redis.ask("GET", "newer"));
    }

    @Test
    void aGroupMovesInAndOutAcrossFailovers() {
        try (RondoGroup group = RondoGroup.start(3)) {
            ServerProcess first = group.primary();
            ServerProcess other = group.replicas().get(0);
            assertEquals(OK, other.ask("REPLICAOF", HOST, "" + redis.port()));
            awaitInfo(other, "master_link_status:up");
            writes.play(redis);
            first.kill();
            group.restart(first);
            writeAndCompare(redis, other);
            awaitInfo(redis, "sync_full:1\r\n");

            ServerProcess entry = group.awaitWhole().replicas().get(0);
            assertEquals(OK, entry.ask("REPLICAOF", "NO", "ONE"));
            assertEquals(OK, redis.ask("REPLICAOF", HOST, "" + entry.port()));
            awaitInfo(entry, "port=" + redis.port() + ",state=online");
            writes.play(entry);
            group.primary().kill();
            eventually().until(() -> entry.ask("SET", "after", "failover").equals(OK));
            writeAndCompare(entry, redis);
        }
    }

    @Test
    void anImportIntoShardsAppliesTheStreamWithoutDumps() {
        RandomWrites importable = new RandomWrites(command -> command.toString().matches("(?is).*(flush|swapdb|dump).*")
                || command.name().equals("FUNCTION")
                || command.name().equals("SORT")
                        && command.args().stream().anyMatch(word -> word.matches("(?i)by|get")));
        importable.play(redis);
        try (RondoCluster target = RondoCluster.start(1);
                JavaProgram program = JavaProgram.start(
                        Rondo.class,
                        "import",
                        "--from",
                        HOST + ":" + redis.port(),
                        "--to",
                        HOST + ":" + target.anyNode().port(),
                        "--follow")) {
            program.awaitLine("The target has what the source has");
            for (int round = 0; round < RandomWrites.ROUNDS; round++) {
                importable.play(redis);
            }
            program.interrupt();
            program.awaitEnd();
            assertFalse(redis.ask("INFO", "commandstats").asText().contains("cmdstat_dump"));
            RandomWrites.assertEqual(redis, target.anyNode());
        }
    }
}
