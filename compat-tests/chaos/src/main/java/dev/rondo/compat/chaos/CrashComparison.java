package dev.rondo.compat.chaos;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Compares the keys that a crash has left with the writes of one client. */
final class CrashComparison {
    private CrashComparison() {}

    /** Returns the number of writes after which the keys had the values found; -1 if they never had them together. */
    static int present(Map<String, String> before, List<CrashWrite> writes, Map<String, String> found) {
        Map<String, String> values = new HashMap<>(before);
        int present = values.equals(found) ? 0 : -1;
        for (int i = 0; i < writes.size(); i++) {
            writes.get(i).applyTo(values);
            if (values.equals(found)) {
                present = i + 1;
            }
        }
        return present;
    }

    /** Describes the moment at which the fewest keys had other values than those found. */
    static String closest(Map<String, String> before, List<CrashWrite> writes, Map<String, String> found) {
        Map<String, String> values = new HashMap<>(before);
        Map<String, String> least = differences(values, found);
        int moment = 0;
        for (int i = 0; i < writes.size(); i++) {
            writes.get(i).applyTo(values);
            Map<String, String> differences = differences(values, found);
            if (differences.size() <= least.size()) {
                least = differences;
                moment = i + 1;
            }
        }
        long acknowledged = writes.stream().filter(CrashWrite::isAcknowledged).count();
        return "after write " + moment + " (" + acknowledged + " of " + writes.size() + " were acknowledged): " + least;
    }

    /** Describes the keys that should have other values after these writes. */
    static String difference(Map<String, String> before, List<CrashWrite> writes, Map<String, String> found) {
        Map<String, String> values = new HashMap<>(before);
        writes.forEach(write -> write.applyTo(values));
        return differences(values, found).toString();
    }

    private static Map<String, String> differences(Map<String, String> expected, Map<String, String> found) {
        Map<String, String> differences = new TreeMap<>();
        TreeSet<String> keys = new TreeSet<>(expected.keySet());
        keys.addAll(found.keySet());
        for (String key : keys) {
            String wanted = expected.getOrDefault(key, CrashWrite.ABSENT);
            String present = found.getOrDefault(key, CrashWrite.ABSENT);
            if (!wanted.equals(present)) {
                differences.put(key, "expected " + wanted + ", found " + present);
            }
        }
        return differences;
    }
}
