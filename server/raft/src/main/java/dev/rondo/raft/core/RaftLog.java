package dev.rondo.raft.core;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * A member's log in memory, from its newest checkpoint on. It also knows the members in force, the commit index, and
 * how much was handed out to be stored and applied.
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
    private final List<Entry> entries = new ArrayList<>();
    /** All lists of members in the log, and the one in force at its start, by index. */
    private final TreeMap<Long, Members> memberships = new TreeMap<>();

    private long sizeBytes;
    private long commitIndex;
    private long writtenIndex;
    private long appliedIndex;

    RaftLog(Snapshot start, List<Entry> stored, Set<Rule> rules) {
        this.rules = rules;
        this.start = start;
        restore(start);
        stored.forEach(this::append);
        writtenIndex = lastIndex();
    }

    // ---- reading ----

    /** The checkpoint that the log begins after. */
    Snapshot start() {
        return start;
    }

    long lastIndex() {
        return start.index() + entries.size();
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
        if (index == start.index()) {
            return start.term();
        }
        return index < start.index() || index > lastIndex()
                ? UNKNOWN
                : at(index).term();
    }

    private Entry at(long index) {
        return entries.get((int) (index - start.index() - 1));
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

    /** Returns the entries from an index on: at least one, and no more than fit into a message. */
    List<Entry> from(long index, int maxBytes) {
        return upTo(lastIndex(), index, maxBytes);
    }

    /** Like {@link #from}, but without entries after {@code last}. So there may be none. */
    List<Entry> upTo(long last, long index, int maxBytes) {
        long end = index;
        long bytes = 0;
        while (end <= last) {
            bytes += at(end).sizeBytes();
            if (bytes > maxBytes && end > index) {
                break;
            }
            end++;
        }
        return between(index, end);
    }

    /** Returns the index before the newest entries up to {@code index} that fit into the size together. */
    long indexBefore(long index, long maxBytes) {
        long before = index;
        long bytes = 0;
        while (before > start.index()) {
            bytes += at(before).sizeBytes();
            if (bytes > maxBytes) {
                break;
            }
            before--;
        }
        return before;
    }

    private List<Entry> between(long from, long end) {
        return from == end
                ? List.of()
                : List.copyOf(entries.subList((int) (from - start.index() - 1), (int) (end - start.index() - 1)));
    }

    // ---- changing ----

    void append(Entry entry) {
        if (entry.index() != lastIndex() + 1) {
            throw new IllegalStateException("entry " + entry.index() + " does not follow " + lastIndex());
        }
        entries.add(entry);
        sizeBytes += entry.sizeBytes();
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
        writtenIndex = Math.min(writtenIndex, index - 1);
        if (rules.contains(Rule.ROLL_BACK_CHANGES)) {
            memberships.tailMap(index, true).clear();
        }
    }

    private void remove(long from, long end) {
        List<Entry> removed = entries.subList((int) (from - start.index() - 1), (int) (end - start.index() - 1));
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

    /** Removes the entries up to a checkpoint. */
    void cut(long index) {
        Snapshot newStart = snapshotAt(index);
        remove(start.index() + 1, index + 1);
        memberships.headMap(index, true).clear();
        memberships.put(index, newStart.members());
        start = newStart;
    }

    // ---- handing out ----

    /** Returns the entries that were not handed out to be stored yet. */
    List<Entry> takeUnwritten() {
        List<Entry> unwritten = between(writtenIndex + 1, lastIndex() + 1);
        writtenIndex = lastIndex();
        return unwritten;
    }

    /** Returns the committed entries that were not handed out to be applied yet. */
    List<Entry> takeCommitted() {
        List<Entry> committed = between(appliedIndex + 1, commitIndex + 1);
        appliedIndex = commitIndex;
        return committed;
    }
}
