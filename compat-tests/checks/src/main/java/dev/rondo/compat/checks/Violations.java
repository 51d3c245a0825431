package dev.rondo.compat.checks;

import dev.rondo.compat.checks.cluster.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Groups violations by their kind and fault, so that a lost slot is one entry and not a thousand. For one thread. */
final class Violations {
    private static final int MAX_EXAMPLES = 3;
    private static final int MAX_SLOTS_TOLD = 10;

    private final Map<String, Group> groups = new LinkedHashMap<>();
    private int count;

    /** Violations of the same kind after the same fault. */
    private static final class Group {
        final String title;
        int count;
        /** The first violation of each key, in the order in which they were found. */
        final Map<String, Violation> firstOfKey = new LinkedHashMap<>();

        final Map<String, Integer> countOfKey = new LinkedHashMap<>();
        final Map<String, Integer> countOfUse = new TreeMap<>();
        final Map<Integer, Integer> countOfNode = new TreeMap<>();
        double earliestMs = Double.POSITIVE_INFINITY;
        double latestMs = Double.NEGATIVE_INFINITY;

        Group(String title) {
            this.title = title;
        }

        void add(Violation violation) {
            count++;
            KeyLog log = violation.log();
            String key = log == null ? "" : log.key();
            firstOfKey.putIfAbsent(key, violation);
            countOfKey.merge(key, 1, Integer::sum);
            if (log != null) {
                countOfUse.merge(log.kind.name().toLowerCase(Locale.ROOT), 1, Integer::sum);
            }
            Op op = violation.op();
            if (op != null) {
                countOfNode.merge(op.node, 1, Integer::sum);
                earliestMs = Math.min(earliestMs, violation.sinceFaultMs());
                latestMs = Math.max(latestMs, violation.sinceFaultMs());
            }
        }

        String headline() {
            String words = firstOfKey.values().iterator().next().words();
            return "VIOLATION " + title + (count == 1 ? ": " : ", first of " + count + ": ")
                    + words.lines().findFirst().orElse("");
        }

        List<String> lines() {
            List<String> lines = new ArrayList<>();
            if (count == 1) {
                lines.add("VIOLATION " + title + ": "
                        + firstOfKey.values().iterator().next().words());
                return lines;
            }
            StringBuilder summary = new StringBuilder("VIOLATION " + title)
                    .append(": ")
                    .append(count)
                    .append(" times");
            if (!countOfUse.isEmpty()) {
                summary.append(", in ")
                        .append(countOfKey.size())
                        .append(" keys ")
                        .append(countOfUse);
                summary.append(" of ").append(slots());
            }
            if (!countOfNode.isEmpty()) {
                summary.append(String.format(
                        Locale.ROOT,
                        "; acknowledged by nodes %s, from %.0f to %.0f ms after the fault began",
                        countOfNode,
                        earliestMs,
                        latestMs));
            }
            lines.add(summary.toString());
            firstOfKey.entrySet().stream().limit(MAX_EXAMPLES).forEach(example -> {
                int more = countOfKey.getOrDefault(example.getKey(), 1) - 1;
                lines.add("    " + example.getValue().words() + (more == 0 ? "" : " (and " + more + " more)"));
            });
            return lines;
        }

        private String slots() {
            TreeSet<Integer> slots = new TreeSet<>();
            firstOfKey.keySet().forEach(key -> slots.add(Request.slotOf(key)));
            return slots.size() <= MAX_SLOTS_TOLD ? "slots " + slots : slots.size() + " slots";
        }
    }

    void add(Violation violation) {
        count++;
        String title = violation.what().words() + " after " + violation.occasion();
        groups.computeIfAbsent(title, Group::new).add(violation);
    }

    /** Number of violations. Every write and every key counts. */
    int count() {
        return count;
    }

    /** One line for each group. */
    List<String> headlines() {
        return groups.values().stream().map(Group::headline).toList();
    }

    /** Describes the violations by group, with some examples for each. */
    List<String> lines() {
        return groups.values().stream().flatMap(group -> group.lines().stream()).toList();
    }
}
