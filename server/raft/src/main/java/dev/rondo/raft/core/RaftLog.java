package dev.rondo.raft.core;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A member's log, from its newest checkpoint on. It also knows the members in force, the commit index, and
 * how much was handed out to be stored and applied.
 *
 * <p>The older entries can be <em>evicted</em>: they are only on disk, and the log knows only their terms.
 *
 * <p>Throws IllegalStateException if a committed entry would change. The member must then stop.
 */
final class RaftLog {
    /** The term of an entry that is not in the log. */
    private static final long UNKNOWN = -1;
    /** What the objects of an entry take besides its {@link Entry#sizeBytes}. This is half of a small entry. */
    static final long OBJECT_BYTES = 64;

    private final Set<Rule> rules;
    private Snapshot start;
    /** The entries after {@link #evictedIndex}. */
    private final List<Entry> entries = new ArrayList<>();
    /** The last entry that is only on disk, or the start of the log. */
    private long evictedIndex;
    /** The terms that begin among the evicted entries, by their first index. */
    private final TreeMap<Long, Long> evictedTerms = new TreeMap<>();
    /** The disk has no entries up to this index. The log can still have them in memory. */
    private long checkpointIndex;

    private final ReadBuffer readBuffer = new ReadBuffer();
    /** All lists of members in the log, and the one in force at its start, by index. */
    private final TreeMap<Long, Members> memberships = new TreeMap<>();

    private long sizeBytes;
    private long commitIndex;
    private long writtenIndex;
    private long appliedIndex;

    RaftLog(StoredState stored, Set<Rule> rules) {
        this.rules = rules;
        this.start = stored.snapshot();
        restore(start);
        if (stored.hasAllEntries()) {
            stored.entries().forEach(this::append);
        } else {
            for (Entry entry : stored.entries()) { // each term begins with an entry without a command
                evictedTerms.put(entry.index(), entry.term());
                noteMembers(entry);
            }
            evictedIndex = stored.lastIndex();
        }
        writtenIndex = lastIndex();
    }

    // ---- reading ----

    /** The checkpoint that the log begins after. */
    Snapshot start() {
        return start;
    }

    long lastIndex() {
        return evictedIndex + entries.size();
    }

    Position last() {
        return new Position(lastIndex(), termAt(lastIndex()));
    }

    long commitIndex() {
        return commitIndex;
    }

    /** The size of all entries in memory. */
    long sizeBytes() {
        return sizeBytes + OBJECT_BYTES * entries.size();
    }

    /** The members in force: those of the newest list in the log, committed or not (thesis 4.1). */
    Members members() {
        return memberships.lastEntry().getValue();
    }

    /** The index of the entry with the members in force. */
    long membersIndex() {
        return memberships.lastKey();
    }

    /**
     * Whether a member may start elections. One that is removed still may until that is committed, because it could be
     * the only one that has this entry (thesis 4.2.2).
     */
    boolean mayElect(MemberId member) {
        return possibleMembers().stream().anyMatch(each -> each.isVoter(member));
    }

    /** The last list of members that is committed, and those after it. */
    private Collection<Members> possibleMembers() {
        return memberships.tailMap(memberships.floorKey(commitIndex), true).values();
    }

    /** The members in force, and those whose removal is not committed yet. */
    List<MemberId> neededMembers() {
        Set<MemberId> needed = new LinkedHashSet<>();
        for (Members each : possibleMembers()) {
            needed.addAll(each.all());
        }
        return List.copyOf(needed);
    }

    private long termAt(long index) {
        if (index < start.index() || index > lastIndex()) {
            return UNKNOWN;
        }
        if (isInMemory(index)) {
            return at(index).term();
        }
        Map.Entry<Long, Long> begun = evictedTerms.floorEntry(index);
        return begun == null ? start.term() : begun.getValue();
    }

    private Entry at(long index) {
        return entries.get((int) (index - evictedIndex - 1));
    }

    /** Returns the position at an index from the start to the end of the log. */
    Position positionAt(long index) {
        return new Position(index, termAt(index));
    }

    /** Whether the log has the entry at this position. It had those that a checkpoint has replaced. */
    boolean has(Position position) {
        return position.index() < start.index() || termAt(position.index()) == position.term();
    }

    /**
     * Returns the newest entry that another log may share which has the given entry. Terms never fall along a log. So
     * entries with a later term, up to the same index, are not shared. One question is enough to skip a whole term
     * (paper, end of 5.3).
     *
     * @return a position before the start of the log if no later entry is possible
     */
    Position newestShared(Position other) {
        long index = Math.min(other.index(), lastIndex());
        while (index >= start.index() && termAt(index) > other.term()) {
            index--;
        }
        return positionAt(index);
    }

    boolean isInMemory(long index) {
        return index > evictedIndex;
    }

    /**
     * Returns the entries from an index on: at least one, and no more than fit into a message. Returns none if the
     * caller must read them from the disk first.
     */
    List<Entry> from(long index, int maxBytes) {
        return upTo(lastIndex(), index, maxBytes);
    }

    /** Like {@link #from}, but without entries after {@code last}. */
    List<Entry> upTo(long last, long index, int maxBytes) {
        if (index > last) {
            return List.of();
        }
        return isInMemory(index) ? firstOf(view(index, last + 1), maxBytes) : readBuffer.take(last, index, maxBytes);
    }

    /** Returns the first entries that fit into the size together, but at least one. */
    static List<Entry> firstOf(List<Entry> some, int maxBytes) {
        int count = 0;
        long bytes = 0;
        while (count < some.size()) {
            bytes += some.get(count).sizeBytes();
            if (bytes > maxBytes && count > 0) {
                break;
            }
            count++;
        }
        return List.copyOf(some.subList(0, count));
    }

    /** See {@link RaftGroup#hasCommittedMoreThan}. */
    boolean hasCommittedMoreThan(long index, int maxBytes) {
        long before = Math.max(index, evictedIndex);
        long bytes = 0;
        for (long each = before + 1; each <= commitIndex && bytes <= maxBytes; each++) {
            bytes += at(each).sizeBytes();
        }
        return bytes > maxBytes && commitIndex > before + 1;
    }

    /** Returns the index before the newest entries up to {@code index} that fit into the size together. */
    private long indexBefore(long index, long maxBytes) {
        long before = index;
        long bytes = 0;
        while (isInMemory(before)) {
            bytes += at(before).sizeBytes();
            if (bytes > maxBytes) {
                break;
            }
            before--;
        }
        return before;
    }

    private List<Entry> between(long from, long end) {
        return from == end ? List.of() : List.copyOf(view(from, end));
    }

    /** The entries of a range that are in memory. */
    private List<Entry> view(long from, long end) {
        return entries.subList((int) Math.max(0, from - evictedIndex - 1), (int) Math.max(0, end - evictedIndex - 1));
    }

    // ---- changing ----

    void append(Entry entry) {
        if (entry.index() != lastIndex() + 1) {
            throw new IllegalStateException("entry " + entry.index() + " does not follow " + lastIndex());
        }
        entries.add(entry);
        sizeBytes += entry.sizeBytes();
        noteMembers(entry);
    }

    private void noteMembers(Entry entry) {
        if (entry.content() instanceof Members members) {
            memberships.put(entry.index(), members);
        }
    }

    /** Returns the index from which {@link #merge} would remove entries. It is after the end if there are none. */
    long firstReplacedBy(List<Entry> received) {
        for (Entry entry : received) {
            if (entry.index() <= lastIndex() && !has(entry.position())) {
                return entry.index();
            }
        }
        return lastIndex() + 1;
    }

    /** Takes entries of another log. The log must have the entry before them. */
    void merge(List<Entry> received) {
        if (!received.isEmpty() && !rules.contains(Rule.KEEP_MATCHING_ENTRIES)) {
            removeFrom(received.get(0).index());
        }
        for (Entry entry : received) {
            boolean isKnown = entry.index() <= lastIndex();
            if (isKnown && has(entry.position())) {
                continue;
            }
            if (isKnown) {
                if (!rules.contains(Rule.REPLACE_CONFLICTING_ENTRIES)) {
                    continue;
                }
                removeFrom(entry.index());
            }
            append(entry);
        }
    }

    private void removeFrom(long index) {
        if (index <= commitIndex) {
            throw new IllegalStateException("entry " + index + " is committed and would change");
        }
        remove(index, lastIndex() + 1);
        evictedIndex = Math.min(evictedIndex, index - 1);
        evictedTerms.tailMap(index, true).clear();
        readBuffer.clear();
        writtenIndex = Math.min(writtenIndex, index - 1);
        if (rules.contains(Rule.ROLL_BACK_CHANGES)) {
            memberships.tailMap(index, true).clear();
        }
    }

    private void remove(long from, long end) {
        List<Entry> removed = view(from, end);
        removed.forEach(entry -> sizeBytes -= entry.sizeBytes());
        removed.clear();
    }

    /** Raises the commit index. Lower values are ignored. */
    void commit(long index) {
        if (index > lastIndex()) {
            throw new IllegalStateException("entry " + index + " is committed, but the log ends at " + lastIndex());
        }
        commitIndex = Math.max(commitIndex, index);
    }

    /** Replaces the whole log. */
    void restore(Snapshot snapshot) {
        start = snapshot;
        entries.clear();
        evictedIndex = snapshot.index();
        evictedTerms.clear();
        checkpointIndex = snapshot.index();
        readBuffer.clear();
        sizeBytes = 0;
        memberships.clear();
        memberships.put(snapshot.index(), snapshot.members());
        commitIndex = snapshot.index();
        writtenIndex = snapshot.index();
        appliedIndex = snapshot.index();
    }

    /** Describes a checkpoint at an index whose entry was handed out to be applied. */
    Snapshot snapshotAt(long index) {
        if (index < start.index() || index > appliedIndex) {
            throw new IllegalArgumentException("no checkpoint is possible at " + index);
        }
        return new Snapshot(index, termAt(index), memberships.floorEntry(index).getValue());
    }

    /** Removes the entries up to a checkpoint, except for the newest ones in memory that fit into the size. */
    void cut(long index, long keptBytes) {
        checkpointIndex = index;
        startAfter(indexBefore(index, keptBytes));
    }

    private void startAfter(long index) {
        Snapshot newStart = snapshotAt(index);
        remove(start.index() + 1, index + 1);
        memberships.headMap(index, true).clear();
        memberships.put(index, newStart.members());
        evictedIndex = Math.max(evictedIndex, index);
        evictedTerms.headMap(index, true).clear();
        start = newStart;
    }

    // ---- entries that are only on disk ----

    /** See {@link RaftGroup#evict}. */
    void evict(long index, long keptBytes) {
        long limit = Math.min(index, Math.min(writtenIndex, appliedIndex));
        long last = evictedIndex;
        long bytes = sizeBytes();
        while (bytes > keptBytes && last < limit) {
            Entry entry = at(last + 1);
            if (entry.term() != termAt(last)) {
                evictedTerms.put(entry.index(), entry.term());
            }
            bytes -= entry.sizeBytes() + OBJECT_BYTES;
            last++;
        }
        if (last > evictedIndex) {
            remove(evictedIndex + 1, last + 1);
            evictedIndex = last;
            startAfter(Math.max(start.index(), Math.min(last, checkpointIndex)));
        }
    }

    /** Takes entries that were read from the disk, unless others have replaced them meanwhile. */
    void loaded(List<Entry> batch) {
        if (!batch.isEmpty() && has(batch.getLast().position())) {
            readBuffer.add(batch);
        }
    }

    ReadBuffer readBuffer() {
        return readBuffer;
    }

    // ---- handing out ----

    /** Returns the entries that were not handed out to be stored yet. */
    List<Entry> takeUnwritten() {
        List<Entry> unwritten = between(writtenIndex + 1, lastIndex() + 1);
        writtenIndex = lastIndex();
        return unwritten;
    }

    /** Returns the committed entries in memory that were not handed out to be applied yet. */
    List<Entry> takeCommitted() {
        List<Entry> committed = between(appliedIndex + 1, commitIndex + 1);
        appliedIndex = commitIndex;
        return committed;
    }
}
