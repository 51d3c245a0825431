package dev.rondo.server.acl;

import dev.rondo.server.resp.Ascii;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * ACL LOG: denied access, newest first. Denials of the same kind within a minute share one entry with a count. Keeps at
 * most acllog-max-len entries, each with only the beginning of the denied object. Thread-safe.
 */
public final class AccessLog {
    private static final long SAME_WITHIN_MS = 60_000;
    /** Number of newest entries that are searched for one of the same kind. */
    private static final int ENTRIES_COMPARED = 10;
    /** Maximum number of bytes that are kept of a denied key or channel. */
    static final int MAX_OBJECT_BYTES = 4096;

    /** Where a request came from. */
    public enum Context {
        TOPLEVEL("toplevel"),
        MULTI("multi"),
        SCRIPT("lua");

        private final String logName;

        Context(String logName) {
            this.logName = logName;
        }

        /** The name in ACL LOG. */
        public String logName() {
            return logName;
        }
    }

    /**
     * One denial, or several of the same kind.
     *
     * @param object the denied command, key or channel, or the command of a failed login; one char for each byte
     * @param client the latest client, in the format of CLIENT LIST
     */
    public record Entry(
            long id,
            long count,
            Denial.Reason reason,
            Context context,
            String object,
            String user,
            String client,
            long createdMs,
            long updatedMs) {
        private boolean isSimilarTo(Entry other) {
            return reason == other.reason
                    && context == other.context
                    && Math.abs(updatedMs - other.updatedMs) <= SAME_WITHIN_MS
                    && object.equals(other.object)
                    && user.equals(other.user);
        }

        private Entry repeated(Entry latest) {
            return new Entry(id, count + 1, reason, context, object, user, latest.client, createdMs, latest.updatedMs);
        }
    }

    private final LongSupplier maxEntries;
    private final Deque<Entry> entries = new ArrayDeque<>();
    private final AtomicLongArray counts = new AtomicLongArray(Denial.Reason.values().length);
    private long nextId;

    public AccessLog(LongSupplier maxEntries) {
        this.maxEntries = maxEntries;
    }

    /** Records a denial. */
    public void add(Denial.Reason reason, Context context, byte[] object, String user, String client, long nowMs) {
        counts.incrementAndGet(reason.ordinal());
        String kept = Ascii.string(object).substring(0, Math.min(object.length, MAX_OBJECT_BYTES));
        synchronized (this) {
            add(new Entry(nextId, 1, reason, context, kept, user, client, nowMs, nowMs));
        }
    }

    private void add(Entry added) {
        Iterator<Entry> newest = entries.iterator();
        for (int i = 0; i < ENTRIES_COMPARED && newest.hasNext(); i++) {
            Entry present = newest.next();
            if (present.isSimilarTo(added)) {
                newest.remove();
                entries.addFirst(present.repeated(added));
                return;
            }
        }
        nextId++;
        entries.addFirst(added);
        while (entries.size() > maxEntries.getAsLong()) {
            entries.removeLast();
        }
    }

    /** The newest entries, at most {@code count}. */
    public synchronized List<Entry> newest(long count) {
        List<Entry> result = new ArrayList<>();
        Iterator<Entry> all = entries.iterator();
        while (result.size() < count && all.hasNext()) {
            result.add(all.next());
        }
        return result;
    }

    /** Removes all entries, but keeps the counts. */
    public synchronized void clear() {
        entries.clear();
    }

    /** The number of denials for a reason. */
    public long count(Denial.Reason reason) {
        return counts.get(reason.ordinal());
    }
}
