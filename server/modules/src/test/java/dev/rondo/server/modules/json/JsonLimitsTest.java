package dev.rondo.server.modules.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.rondo.server.command.CommandTester;
import dev.rondo.server.command.Errors;
import dev.rondo.server.resp.Ascii;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What commands cost, and what hostile input can't do. */
class JsonLimitsTest {
    private static final String TOO_MANY_STEPS =
            "-ERR the JSON command needs too many steps for a document of this size";

    private final CommandTester tester = new CommandTester(JsonType.JSON);

    private static String nested(int depth) {
        return "[".repeat(depth) + "]".repeat(depth);
    }

    private static String zeros(int count) {
        return "[" + "0,".repeat(count - 1) + "0]";
    }

    private void store(String document) {
        assertEquals("+OK", tester.call("JSON.SET", "k", "$", document));
    }

    private long footprintBytes() {
        return ((JsonDocument) tester.value("k")).footprintBytes();
    }

    @Test
    void aChangeAllocatesAccountsAndReplicatesOnlyItself() {
        tester.checked(false);
        store(IntStream.range(0, 20_000)
                .mapToObj(i -> "\"f" + i + "\":1")
                .collect(Collectors.joining(",", "{", ",\"l\":" + zeros(20_000) + "}")));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        for (String change : List.of(
                "SET k $.f# 2",
                "SET k $.new# 2",
                "DEL k $.f#",
                "ARRINSERT k $.l # 2",
                "ARRPOP k $.l #",
                "MERGE k $ {\"x#\":1}")) {
            tester.run("JSON." + change.replace('#', '1')); // loads classes
            String command = "JSON." + change.replace('#', '2');
            long footprintBefore = footprintBytes();
            long allocatedBefore = threads.getCurrentThreadAllocatedBytes();
            tester.run(command);
            long allocated = threads.getCurrentThreadAllocatedBytes() - allocatedBefore;
            assertTrue(allocated < footprintBefore / 32, command + " allocates " + allocated);
            assertTrue(Math.abs(footprintBytes() - footprintBefore) < 1000, command);
            assertEquals(List.of(command), tester.effects());
        }
    }

    @Test
    void onlyChangesHaveEffectsAndEvents() {
        store("[[]]");
        assertEquals(List.of("json.set"), tester.events());
        for (String idle : List.of("ARRPOP k $[0]", "TOGGLE k $", "DEL k x", "CLEAR k [0]", "SET k $ 1 NX")) {
            tester.run("JSON." + idle);
            assertEquals(List.of(), tester.effects());
            assertEquals(List.of(), tester.events());
        }
        tester.run("JSON.FORGET k [0]");
        assertEquals(List.of("JSON.DEL k"), tester.effects());
        assertEquals(List.of("json.del"), tester.events());
    }

    @Test
    void noCommandNestsDeeperThan128Levels() {
        assertEquals("-recursion limit exceeded at line 1 column 129", tester.run("JSON.SET k $ " + nested(100_000)));
        store(nested(128));
        for (String command : List.of("SET k $[0] ", "MSET k $[0] ", "MERGE k $[0] ", "ARRAPPEND k $ ")) {
            assertEquals("-ERR recursion limit exceeded", tester.run("JSON." + command + nested(128)));
        }
        assertEquals("-ERR recursion limit exceeded", tester.run("JSON.GET k $[?" + "(".repeat(2000)));
        assertEquals("-ERR recursion limit exceeded", tester.run("JSON.GET k $" + "[?@".repeat(1000)));
    }

    @Test
    void pathsAndRepliesThatExplodeAreRefused() {
        store(nested(100));
        for (String path : List.of("$" + "..*".repeat(20) + ".x", "$" + "[0,0]".repeat(90), "$..[?$..[?$..[?$..x]]]")) {
            assertEquals(TOO_MANY_STEPS, tester.call("JSON.DEL", "k", path));
        }
        assertEquals(TOO_MANY_STEPS, tester.call("JSON.GET", "k", "INDENT", " ".repeat(10_000)));
        assertEquals("'" + nested(100) + "'", tester.run("JSON.GET k"));
    }

    @Test
    void aValueNeedsRoomForEachMatch() {
        store(zeros(2000));
        long before = footprintBytes();
        assertEquals("-ERR the JSON value is too large", tester.run("JSON.SET k $[*] " + zeros(20_000)));
        tester.memory().limits().heapBytes(128 << 20);
        assertEquals("-" + Errors.OUT_OF_MEMORY, tester.run("JSON.SET k $[*] " + zeros(5000)));
        assertEquals(before, footprintBytes());
    }

    @Test
    void aLongTextComesBackAsItWas() {
        String text = "[\"" + "ä€\\n".repeat(50_000) + "\"," + zeros(1000) + "]";
        store(text);
        assertEquals("'" + text + "'", tester.run("JSON.GET k"));
        assertEquals("1001", tester.run("JSON.ARRAPPEND k [1] 1"));
    }

    @Test
    void invalidUtf8IsRefused() {
        store("{}");
        for (String arguments : List.of("$ \"\300\200\"", "$ \"" + "a".repeat(20_000) + "\377\"", "$.\377 1")) {
            byte[][] command = Stream.of(("JSON.SET k " + arguments).split(" "))
                    .map(Ascii::bytes)
                    .toArray(byte[][]::new);
            assertEquals("-Couldn't parse as UTF-8 string\r\n", Ascii.string(tester.raw(command)));
        }
    }

    @Test
    void aLongNameThatMovesInEachRemovalCounts() {
        tester.checked(false);
        store(IntStream.range(0, 500)
                .mapToObj(i -> "\"" + i + "\":0")
                .collect(Collectors.joining(",", "{", ",\"" + "x".repeat(100_000) + "\":1}")));
        assertEquals(TOO_MANY_STEPS, tester.run("JSON.DEL k $[?@==0]"));
    }

    @Test
    void aLargeDocumentBuysNoMoreTimeForRegularExpressions() {
        tester.checked(false);
        store(zeros(100));
        tester.run("JSON.SET k $[*] \"" + "a".repeat(200_000) + "\"");
        assertTrue(tester.run("JSON.GET k $[?@=~'(a?){900}b']").startsWith("-ERR too much work"));
    }

    @Test
    void noDocumentOutgrowsTheLimitOfItsNode() {
        store(zeros(1000));
        tester.memory().limits().defaultLimitBytes(1 << 20);
        assertEquals("-" + Errors.OUT_OF_MEMORY, tester.run("JSON.SET k $[*] " + zeros(100)));
    }

    @Test
    void anEmptyNodeRefusesAStringThatItCouldNotLoadWhenFull() {
        tester.memory().limits().defaultLimitBytes(3_000_000);
        String half = "a".repeat(60_000);
        store('"' + half + '"');
        assertEquals("-" + Errors.OUT_OF_MEMORY, tester.run("JSON.STRAPPEND k $ \"" + half + '"'));
        assertEquals("-" + Errors.OUT_OF_MEMORY, tester.run("JSON.SET k $ \"" + half + half + '"'));
    }

    @Test
    void anEffectHasNoOptionThatNeedsResp3() {
        store("[1,2]");
        tester.resp3(true);
        tester.run("JSON.ARRPOP k FORMAT EXPAND $");
        assertEquals(List.of("JSON.ARRPOP k $ -1"), tester.effects());
    }

    @Test
    void theStepsOfAHugeDocumentHaveAMaximum() {
        tester.checked(false);
        store(zeros(1000));
        tester.run("JSON.SET k $[*] \"" + "a".repeat(600_000) + "\"");
        assertEquals("-ERR too much work: the JSON command visits too many values", tester.run("JSON.GET k $[?@!=@]"));
    }
}
