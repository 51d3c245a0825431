package dev.rondo.server.types.stream;

import dev.rondo.server.encoding.ObjectSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Pending entries in the order of their ids. They are in sorted runs of at most {@link #RUN_CAPACITY} entries, and are
 * found by binary search.
 *
 * <p>New entries mostly come at the end and fill the runs. Acknowledged entries can be anywhere. A run that is nearly
 * empty is joined with a neighbour if both together fill at most half a run.
 *
 * <p>Copies share their runs. A shared run never changes: a write replaces it.
 */
public final class PendingEntries {
    static final int RUN_CAPACITY = 128;

    private static final int FIRST_CAPACITY = 4;
    private static final long OBJECT_BYTES =
            ObjectSize.of(ObjectSize.REFERENCE + 4 + 8) + ObjectSize.of(ObjectSize.REFERENCE + 2 * 4);
    private static final long RUN_BYTES = ObjectSize.of(ObjectSize.REFERENCE + 4) + 2 * ObjectSize.REFERENCE;

    /** A sorted run of entries. */
    private static final class Run {
        @Nullable PendingEntry[] entries = new PendingEntry[FIRST_CAPACITY];

        int count;
        boolean isShared;

        PendingEntry get(int index) {
            PendingEntry entry = entries[index];
            assert entry != null;
            return entry;
        }

        void insert(int index, PendingEntry entry) {
            if (count == entries.length) {
                entries = Arrays.copyOf(entries, 2 * count);
            }
            System.arraycopy(entries, index, entries, index + 1, count - index);
            entries[index] = entry;
            count++;
        }

        void remove(int index) {
            count--;
            System.arraycopy(entries, index + 1, entries, index, count - index);
            entries[count] = null;
        }

        /** Moves the upper half into a new run. */
        Run split() {
            Run upper = new Run();
            int kept = count / 2;
            upper.entries = Arrays.copyOfRange(entries, kept, kept + entries.length);
            upper.count = count - kept;
            Arrays.fill(entries, kept, count, null);
            count = kept;
            return upper;
        }

        /** Appends the entries of the next run. */
        void append(Run other) {
            entries = Arrays.copyOf(entries, Math.max(entries.length, count + other.count));
            System.arraycopy(other.entries, 0, entries, count, other.count);
            count += other.count;
        }
    }

    private final List<Run> runs = new ArrayList<>(1); // none of them empty
    private int size;
    private long steps;

    public int size() {
        return size;
    }

    /** The number of entries compared or visited so far. Tests use it to check the complexity. */
    long steps() {
        return steps;
    }

    // ---- finding ----

    private int compare(PendingEntry entry, StreamId id) {
        steps++;
        return StreamId.compare(entry.ms, entry.sequence, id);
    }

    /** The last run that begins with this id or a lower one; the first run if there is none. */
    private int runOf(StreamId id) {
        int low = 0;
        int high = runs.size() - 1;
        while (low < high) {
            int middle = low + high + 1 >>> 1;
            if (compare(runs.get(middle).get(0), id) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The first entry of the run with this id or a higher one. */
    private int indexIn(Run run, StreamId id) {
        int low = 0;
        int high = run.count;
        while (low < high) {
            int middle = low + high >>> 1;
            if (compare(run.get(middle), id) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static boolean isAt(Run run, int index, StreamId id) {
        return index < run.count && StreamId.compare(run.get(index).ms, run.get(index).sequence, id) == 0;
    }

    /** The entry with this id; null if it is not pending. */
    public @Nullable PendingEntry find(StreamId id) {
        if (size == 0) {
            return null;
        }
        Run run = runs.get(runOf(id));
        int index = indexIn(run, id);
        return isAt(run, index, id) ? run.get(index) : null;
    }

    /** The entry with the lowest id. There must be one. */
    public PendingEntry first() {
        return runs.get(0).get(0);
    }

    /** The entry with the highest id. There must be one. */
    public PendingEntry last() {
        Run run = runs.getLast();
        return run.get(run.count - 1);
    }

    /**
     * Visits entries in order, starting with this id, until the visitor returns false. Entries must not be added or
     * removed meanwhile.
     */
    public void forEach(StreamId from, Predicate<PendingEntry> visitor) {
        if (size == 0) {
            return;
        }
        int place = runOf(from);
        int index = indexIn(runs.get(place), from);
        for (; place < runs.size(); place++) {
            Run run = runs.get(place);
            for (; index < run.count; index++) {
                steps++;
                if (!visitor.test(run.get(index))) {
                    return;
                }
            }
            index = 0;
        }
    }

    /** The entries in order. They must not change meanwhile. */
    Iterator<PendingEntry> iterator() {
        return runs.stream()
                .flatMap(run -> IntStream.range(0, run.count).mapToObj(run::get))
                .iterator();
    }

    // ---- changing ----

    /** Makes an empty object a copy of another. */
    void share(PendingEntries other) {
        other.runs.forEach(run -> run.isShared = true);
        runs.addAll(other.runs);
        size = other.size;
    }

    private Run writable(int place) {
        Run run = runs.get(place);
        if (!run.isShared) {
            return run;
        }
        Run own = new Run();
        own.entries = run.entries.clone();
        own.count = run.count;
        runs.set(place, own);
        return own;
    }

    /** Adds an entry, or replaces the one with its id. Returns that one. */
    @Nullable PendingEntry put(PendingEntry entry) {
        StreamId id = entry.id();
        if (size == 0 || compare(last(), id) < 0) {
            addLast(entry);
            return null;
        }
        int place = runOf(id);
        Run run = writable(place);
        int index = indexIn(run, id);
        if (isAt(run, index, id)) {
            PendingEntry old = run.get(index);
            run.entries[index] = entry;
            return old;
        }
        size++;
        if (run.count < RUN_CAPACITY) {
            run.insert(index, entry);
        } else {
            Run upper = run.split();
            runs.add(place + 1, upper);
            if (index <= run.count) {
                run.insert(index, entry);
            } else {
                upper.insert(index - run.count, entry);
            }
        }
        return null;
    }

    /** Adds an entry with a higher id than all others. The runs before it stay full. */
    private void addLast(PendingEntry entry) {
        if (size == 0 || runs.getLast().count == RUN_CAPACITY) {
            runs.add(new Run());
        }
        Run run = writable(runs.size() - 1);
        run.insert(run.count, entry);
        size++;
    }

    /** Removes and returns the entry with this id; null if it is not present. */
    @Nullable PendingEntry remove(StreamId id) {
        if (size == 0) {
            return null;
        }
        int place = runOf(id);
        Run run = runs.get(place);
        int index = indexIn(run, id);
        if (!isAt(run, index, id)) {
            return null;
        }
        PendingEntry removed = run.get(index);
        run = writable(place);
        run.remove(index);
        if (run.count == 0) {
            runs.remove(place);
        } else if (run.count <= RUN_CAPACITY / 4 && !join(place)) {
            join(place - 1);
        }
        size--;
        return removed;
    }

    /** Joins a run with the next one if both together are at most half full. Returns whether it did. */
    private boolean join(int place) {
        if (place < 0 || place + 1 == runs.size()) {
            return false;
        }
        Run run = runs.get(place);
        Run other = runs.get(place + 1);
        boolean joins = run.count + other.count <= RUN_CAPACITY / 2;
        if (joins) {
            writable(place).append(other);
            runs.remove(place + 1);
        }
        return joins;
    }

    /** Bytes of the runs, without the entries. */
    long footprintBytes() {
        long perRun = RUN_BYTES + ObjectSize.ofArray((long) RUN_CAPACITY * ObjectSize.REFERENCE);
        return OBJECT_BYTES + (runs.size() < 2 ? RUN_BYTES + (long) size * ObjectSize.REFERENCE : runs.size() * perRun);
    }
}
