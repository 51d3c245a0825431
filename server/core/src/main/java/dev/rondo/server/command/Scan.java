package dev.rondo.server.command;

import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * One call of SCAN, HSCAN, SSCAN or ZSCAN. Confined to the thread of its {@link Call}. The limits are those of Redis
 * 7.2:
 *
 * <ul>
 *   <li>The call visits about COUNT elements, including those that do not match.
 *   <li>It visits at most ten buckets for each element of COUNT. So a call does not take long if most buckets are
 *       empty.
 * </ul>
 */
public final class Scan {
    private static final long BUCKETS_PER_ELEMENT = 10;

    private final ScanOptions options;
    private final List<byte[]> found = new ArrayList<>();
    private long elementsLeft;
    private long bucketsLeft;

    public Scan(ScanOptions options) {
        this.options = options;
        elementsLeft = options.count();
        bucketsLeft = Math.min(options.count(), Long.MAX_VALUE / BUCKETS_PER_ELEMENT) * BUCKETS_PER_ELEMENT;
    }

    /** Visits the elements of one bucket and returns the next cursor; 0 at the end. */
    @FunctionalInterface
    public interface Step {
        long from(long cursor);
    }

    /** Whether the call has reached one of its limits. */
    public boolean isOver() {
        return elementsLeft <= 0 || bucketsLeft <= 0;
    }

    /**
     * Runs at least one step, and continues until the end, until a limit of the call, or until {@code maxSteps} steps
     * are done. Returns the next cursor.
     */
    public long walk(long from, Step step, long maxSteps) {
        long cursor = from;
        long stepsLeft = maxSteps;
        do {
            cursor = step.from(cursor);
            bucketsLeft--;
        } while (cursor != 0 && --stepsLeft > 0 && !isOver());
        return cursor;
    }

    /** Counts a visited element. Returns whether its name matches the pattern. */
    public boolean meets(byte[] name) {
        elementsLeft--;
        return options.matches(name);
    }

    /** Adds a matching element to the reply. */
    public void add(byte[] name) {
        found.add(name);
    }

    /** Adds a matching element to the reply, with its value unless the options omit values. */
    public void add(byte[] name, byte[] value) {
        found.add(name);
        if (!options.namesOnly()) {
            found.add(value);
        }
    }

    /** Replies with the next cursor and the elements found. */
    public void answer(ReplyWriter reply, long next) {
        answer(reply, Long.toString(next));
    }

    /** The same with a cursor that is not a number. */
    public void answer(ReplyWriter reply, String next) {
        reply.array(2);
        reply.bulk(next);
        reply.array(found.size());
        found.forEach(reply::bulk);
    }

    /** Scans one collection from the cursor of a request, and replies. */
    public void answer(ReplyWriter reply, long cursor, Step step) {
        TableCursor from = TableCursor.of(cursor);
        answer(reply, from.at(walk(from.position(), step, Long.MAX_VALUE)).number());
    }

    /** Replies to the scan of a missing key. */
    public static void answerNothing(ReplyWriter reply) {
        reply.array(2);
        reply.bulkLong(0);
        reply.array(0);
    }
}
