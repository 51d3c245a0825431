package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.datatype.ModuleCodec;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.datatype.ValueDigest;
import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What the replicas of each slot are told in a cluster, when a transaction or script changes several, or breaks off.
 */
@Tag("slow")
class SlotEffectsTest {
    private static final int SLOT_OF_A = 15495;
    private static final int SLOT_OF_B = 3300;
    private static final int SLOT_OF_C = 7365;

    private final List<String> batches = new CopyOnWriteArrayList<>();
    private final PlainNode node = PlainNode.with(
            TestHooks.NONE
                    .withType(Faulty.TYPE)
                    .withCommits(mode ->
                            CommitMode.async((effects, nowMs) -> batches.add(text(effects)), slot -> 0, mode.rules())),
            PlainNode.clusterOfOne("enable-debug-command", "yes"));
    private final WireClient client = node.connect();

    /** Has no values, only a command that runs out of memory. */
    private enum Faulty implements TypeDefinition<Value> {
        TYPE;

        @Override
        public String redisName() {
            return "faulty";
        }

        @Override
        public ValueCodec<Value> codec() {
            return new ModuleCodec<>(new ModuleId("faulty-ty", 1), (value, out) -> fail(), in -> fail());
        }

        @Override
        public void digest(Value value, ValueDigest digest) {}

        @Override
        public List<CommandSpec> commands() {
            return List.of(CommandSpec.command("faulty.write", 2)
                    .flags(Flag.WRITE)
                    .keys(1, 1, 1, "RW", "update")
                    .runs(call -> {
                        throw new OutOfMemoryError("of a test");
                    }));
        }

        @Override
        public List<String> docGroups() {
            return List.of();
        }
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static String text(Effects effects) {
        return effects.slot().index() + ": "
                + IntStream.range(0, effects.size())
                        .mapToObj(i ->
                                Stream.of(effects.command(i)).map(Ascii::string).collect(Collectors.joining(" ")))
                        .collect(Collectors.joining("; "))
                + (effects.isIncomplete() ? " and more" : "");
    }

    private Object call(String command) {
        return client.call(command.split(" "));
    }

    private void expectBatches(String... expected) {
        assertEquals(Set.of(expected), Set.copyOf(batches));
        assertEquals(expected.length, batches.size());
    }

    @Test
    void aTransactionThatEmptiesTheKeyspaceTellsTheReplicasOfEachSlot() {
        call("SET a 1");
        call("SET b 1");
        batches.clear();
        call("MULTI");
        call("FLUSHALL");
        call("SET a 2");
        assertEquals(List.of("OK", "OK"), call("EXEC"));
        expectBatches(SLOT_OF_B + ": FLUSHDB", SLOT_OF_A + ": FLUSHDB; SET a 2");
    }

    @Test
    void aScriptThatEmptiesTheKeyspaceTellsTheReplicasOfEachSlot() {
        call("SET a 1");
        call("SET b 1");
        batches.clear();
        client.call("EVAL", "redis.call('SET', KEYS[1], 2) redis.call('FLUSHALL')", "1", "a");
        expectBatches(SLOT_OF_B + ": FLUSHDB", SLOT_OF_A + ": SET a 2; FLUSHDB");
    }

    @Test
    void aScriptMayTouchKeysOfAllSlotsThatItsNodeServes() {
        String script = "redis.call('SET', 'a', 1) redis.call('SET', 'b', 2) return redis.call('INCR', 'a')";
        assertEquals(2L, client.call("EVAL", script, "0"));
        expectBatches(SLOT_OF_A + ": SET a 1; INCR a", SLOT_OF_B + ": SET b 2");
        assertEquals(2L, client.call("EVAL", "#!lua flags=allow-cross-slot-keys\n" + script, "0"));
        Err refused = assertInstanceOf(Err.class, client.call("EVAL", "#!lua\n" + script, "0"));
        assertTrue(
                refused.text()
                        .startsWith("ERR Script attempted to access keys that do not hash to the same slot script: "),
                refused::text);
    }

    @Test
    void scriptsThatWantEachOthersSlotsDoNotMeet() {
        WireClient other = node.connect();
        String there = "redis.call('INCR', 'a') for i = 1, 1000 do end redis.call('INCR', 'b') return 1";
        String back = "redis.call('INCR', 'b') for i = 1, 1000 do end redis.call('INCR', 'a') return 1";
        for (int i = 0; i < 300; i++) {
            client.send("EVAL", there, "0");
            other.send("EVAL", back, "0");
            assertEquals(1L, client.read());
            assertEquals(1L, other.read());
        }
        assertEquals("600", call("GET a"));
    }

    @Test
    void anExpiredKeyOfAnotherSlotIsToldToThatSlotsReplicas() {
        assertEquals("OK", call("DEBUG SET-ACTIVE-EXPIRE 0"));
        call("SET a 1 PX 1");
        long expiredAtMs = System.currentTimeMillis() + 2;
        await().until(() -> System.currentTimeMillis() > expiredAtMs);
        batches.clear();
        call("MULTI");
        call("RANDOMKEY");
        call("SET b 1");
        call("EXEC");
        expectBatches(SLOT_OF_A + ": DEL a", SLOT_OF_B + ": SET b 1");
    }

    @Test
    void aCommandThatBreaksOffLeavesItsSlotToBeCompared() {
        call("MULTI");
        call("INCR c");
        call("FAULTY.WRITE c");
        call("INCR c");
        List<?> replies = assertInstanceOf(List.class, call("EXEC"));
        assertEquals(1L, replies.get(0));
        assertEquals(
                "OOM command not allowed: the server is out of memory",
                assertInstanceOf(Err.class, replies.get(1)).text());
        assertEquals(2L, replies.get(2));
        expectBatches(SLOT_OF_C + ": INCR c; INCR c and more");
        assertEquals("PONG", call("PING"));
    }

    @Test
    void aCommandThatOnlyReadsLeavesNothingToBeCompared() {
        call("SET c 1");
        batches.clear();
        call("GET c");
        expectBatches();
    }
}
