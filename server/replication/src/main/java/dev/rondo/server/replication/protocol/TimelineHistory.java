package dev.rondo.server.replication.protocol;

import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * The branches of a slot's history that a replica descends from, like the timeline history of PostgreSQL. A branch
 * begins with each failover, because the old primary may still be writing. A handover continues the branch. So if two
 * replicas have a change with the same sequence number from the same branch, they share all changes up to it.
 * Immutable.
 */
public final class TimelineHistory {
    /** Knows no branch. */
    public static final TimelineHistory NONE = new TimelineHistory(new long[0]);

    /** The branch of a change that is older than all known branches. */
    public static final long UNKNOWN = 0;

    /** Older branches are forgotten. The text must fit into a comment of the AOF. */
    private static final int MAX_BRANCHES = 16;

    /** For each branch, the newest first: its id, and the sequence number of the last change before it. */
    private final long[] pairs;

    private TimelineHistory(long[] pairs) {
        this.pairs = pairs;
    }

    /** Adds a branch that begins after the change with this number. Branches without changes are left out. */
    public TimelineHistory fork(long id, long afterSequence) {
        int from = indexOf(afterSequence);
        long[] next = new long[Math.min(2 + pairs.length - from, 2 * MAX_BRANCHES)];
        next[0] = id;
        next[1] = afterSequence;
        System.arraycopy(pairs, from, next, 2, next.length - 2);
        return new TimelineHistory(next);
    }

    /** The branch that has made the change with this number, or {@link #UNKNOWN}. */
    public long branchOf(long sequence) {
        int at = indexOf(sequence);
        return at < pairs.length ? pairs[at] : UNKNOWN;
    }

    private int indexOf(long sequence) {
        int at = 0;
        while (at < pairs.length && pairs[at + 1] >= sequence) {
            at += 2;
        }
        return at;
    }

    public void write(RecordWriter record) {
        record.number(pairs.length / 2);
        for (int at = 0; at < pairs.length; at += 2) {
            record.fixed(pairs[at]).number(pairs[at + 1]);
        }
    }

    public static TimelineHistory read(RecordReader record) {
        long[] pairs = new long[checkedLength(2 * record.number())];
        for (int at = 0; at < pairs.length; at += 2) {
            pairs[at] = record.fixed();
            pairs[at + 1] = record.number();
        }
        return new TimelineHistory(pairs);
    }

    /** Returns a text of hexadecimal numbers and commas, which {@link #parse} reads. */
    public String text() {
        return Arrays.stream(pairs).mapToObj(Long::toHexString).collect(Collectors.joining(","));
    }

    /** Throws an {@link IllegalArgumentException} if the text has another form. */
    public static TimelineHistory parse(String text) {
        String[] numbers = text.isEmpty() ? new String[0] : text.split(",");
        long[] pairs = new long[checkedLength(numbers.length)];
        Arrays.setAll(pairs, at -> Long.parseUnsignedLong(numbers[at], 16));
        return new TimelineHistory(pairs);
    }

    private static int checkedLength(long numbers) {
        if (numbers < 0 || numbers > 2 * MAX_BRANCHES || numbers % 2 != 0) {
            throw new IllegalArgumentException("a lineage of " + numbers + " numbers");
        }
        return (int) numbers;
    }
}
