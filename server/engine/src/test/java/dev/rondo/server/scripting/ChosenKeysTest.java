package dev.rondo.server.scripting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.lua.LuaString;
import dev.rondo.server.resp.Ascii;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client who chooses keys with the same hash slows down no script, and {@code pairs} has the order of Redis. */
class ChosenKeysTest {
    private static final int BLOCK = 4; // letters
    private static final int MAX_SLOWDOWN = 25; // it is about 3, and far more without an index

    /**
     * 2^blocks strings with one hash. The hash goes through a string from its end. So two blocks that lead from one
     * state to the same next one can be exchanged, at each place (A. Joux, "Multicollisions in iterated hash
     * functions", 2004).
     */
    private static List<String> withOneHash(int blocks) {
        List<String> ends = List.of("");
        int state = BLOCK * blocks;
        for (int i = 0; i < blocks; i++) {
            Map<Integer, String> byState = new HashMap<>();
            String one = block(0);
            String other = null;
            for (int number = 0; other == null; number++) {
                one = block(number);
                other = byState.put(after(state, one), one);
            }
            state = after(state, one);
            List<String> longer = new ArrayList<>();
            for (String end : ends) {
                longer.add(one + end);
                longer.add(other + end);
            }
            ends = longer;
        }
        return ends;
    }

    private static String block(int number) {
        char[] letters = new char[BLOCK];
        for (int i = 0, left = number; i < BLOCK; i++, left /= 26) {
            letters[i] = (char) ('a' + left % 26);
        }
        return new String(letters);
    }

    private static int after(int state, String block) {
        int hash = state;
        for (int i = BLOCK - 1; i >= 0; i--) {
            hash ^= (hash << 5) + (hash >>> 2) + block.charAt(i);
        }
        return hash;
    }

    @Test
    @Tag("slow")
    void anObjectOfChosenKeysIsReadAsFastAsAnother() {
        List<String> keys = withOneHash(16);
        assertEquals(
                1,
                keys.stream()
                        .map(key -> LuaString.of(Ascii.bytes(key)).hashCode())
                        .distinct()
                        .count());
        List<String> usual =
                IntStream.range(0, keys.size()).mapToObj(i -> keys.get(i) + i).toList();

        long usualNs = processorNsToRead(usual);
        long chosenNs = processorNsToRead(keys);

        assertTrue(chosenNs < MAX_SLOWDOWN * usualNs, () -> chosenNs + " ns against " + usualNs);
    }

    /** Unlike the time on the clock, this does not include waiting for the processor or the garbage collector. */
    private static long processorNsToRead(List<String> keys) {
        String object = keys.stream().collect(Collectors.joining("\":1,\"", "{\"", "\":1}"));
        String script = "local n = 0 for _ in pairs(cjson.decode(ARGV[1])) do n = n + 1 end return n";
        long beforeNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        assertEquals(":" + keys.size() + "|", new Evaluation().eval(script, object));
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - beforeNs;
    }

    /** The digest is that of Redis 7.0.15: keys are added, some are removed, and others take their places. */
    @Test
    void chosenKeysHaveTheOrderOfRedis() {
        List<String> keys = withOneHash(10);
        IntStream.range(0, 900).forEach(i -> keys.add("other" + i));
        String script = "local t, all = {}, {} for i = 1, #ARGV do t[ARGV[i]] = i"
                + " if i % 3 == 0 then t[ARGV[i / 3]] = nil t[i + 0.5] = i t[-i] = i end end"
                + " for k in pairs(t) do all[#all + 1] = k end return redis.sha1hex(table.concat(all, ' '))";
        String digest = new Evaluation().eval(script, keys.toArray(new String[0]));
        assertEquals("$40|d4f2c42034937ecfbc8f2f54e9fd0e8d00799f2b|", digest);
    }
}
