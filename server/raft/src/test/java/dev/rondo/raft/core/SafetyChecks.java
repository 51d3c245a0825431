package dev.rondo.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the promises of Raft (paper, figure 3) after each step of each member. It knows everything that has ever been
 * in a log.
 */
final class SafetyChecks {

    private record Known(Entry entry, long termBefore) {}

    /** Each entry that has been in a log, with the term of the entry before it. */
    private final Map<Position, Known> entries = new HashMap<>();

    private final Map<Long, RaftGroup> leaders = new HashMap<>();
    private final List<Entry> committed = new ArrayList<>();
    /** The term in which each entry was committed. */
    private final List<Long> committedIn = new ArrayList<>();

    /** Crashes, lost disks, and recoveries that were given up. */
    private int failures;
    /** The number of failures before each entry was made. */
    private final Map<Position, Integer> failuresBefore = new HashMap<>();
    /** The entries that a leader has counted as received by a majority, and that are not committed yet. */
    private final Set<Position> received = new HashSet<>();

    private long acknowledgedIndex;
    private int reads;
    private int restores;

    /** The number of committed entries. */
    long committed() {
        return committed.size();
    }

    /** The number of terms with a leader. */
    long leaders() {
        return leaders.size();
    }

    /** The number of committed changes of members. */
    long changes() {
        return committed.stream()
                .filter(entry -> entry.content() instanceof Members)
                .count();
    }

    /** Whether a node belongs to the newest members that are committed. The first members count until a change. */
    boolean isMember(MemberId node, Members first) {
        Members newest = first;
        for (Entry entry : committed) {
            newest = entry.content() instanceof Members members ? members : newest;
        }
        return newest.contains(node);
    }

    /** The number of answered reads. */
    long reads() {
        return reads;
    }

    /** How often a member got a checkpoint. */
    long restores() {
        return restores;
    }

    /** The last index that a client knows to be committed, from an acknowledgement or a read. */
    long acknowledgedIndex() {
        return acknowledgedIndex;
    }

    void acknowledged(Position position) {
        assertEquals(position, committed.get((int) position.index() - 1).position(), "an acknowledged entry is lost");
        acknowledgedIndex = Math.max(acknowledgedIndex, position.index());
    }

    /** A read that was made when {@code mustSee} was acknowledged gets its answer. */
    void answered(ReadTicket read, long mustSee) {
        assertTrue(read.index() >= mustSee, () -> read + " does not see entry " + mustSee);
        acknowledgedIndex = Math.max(acknowledgedIndex, read.index());
        reads++;
    }

    void failed() {
        failures++;
    }

    void started(RaftGroup group) {
        RaftLog log = group.log();
        checkMatching(group, log.from(log.start().index() + 1, Integer.MAX_VALUE));
    }

    void stepped(RaftGroup group, Output output) {
        if (output.restore() != null) {
            checkCheckpoint(output.restore());
            restores++;
        }
        checkMatching(group, output.entries());
        checkMembers(group, output);
        if (group.role() == RaftGroup.Role.LEADER) {
            RaftGroup other = leaders.put(group.term(), group);
            assertTrue(other == null || other == group, () -> "two leaders in term " + group.term());
            if (other == null) {
                checkCompleteness(group);
            }
        }
        output.committed().forEach(entry -> checkCommitted(group, entry));
        checkReceived(group);
    }

    /** An entry that a majority has received is lost only after two failures. */
    private void checkReceived(RaftGroup group) {
        for (long index = group.receivedIndex(); index > group.commitIndex(); index--) {
            received.add(group.log().positionAt(index));
        }
        received.removeIf(position -> {
            boolean isDecided = position.index() <= committed.size();
            boolean isLost = isDecided
                    && !committed.get((int) position.index() - 1).position().equals(position);
            assertTrue(
                    !isLost || failures - failuresBefore.get(position) > 1, () -> "one failure has lost " + position);
            return isDecided;
        });
    }

    /** Log matching: an entry is the same in all logs, and so is the one before it. By induction, all before it are. */
    private void checkMatching(RaftGroup group, List<Entry> added) {
        for (Entry entry : added) {
            Known now =
                    new Known(entry, group.log().positionAt(entry.index() - 1).term());
            failuresBefore.putIfAbsent(entry.position(), failures);
            Known known = entries.putIfAbsent(entry.position(), now);
            assertTrue(known == null || known.equals(now), () -> group.self() + " has " + now + " and not " + known);
        }
    }

    private static void checkMembers(RaftGroup group, Output output) {
        if (output.entries().isEmpty()) {
            return;
        }
        RaftLog log = group.log();
        Members newest = log.start().members();
        for (Entry entry : log.from(log.start().index() + 1, Integer.MAX_VALUE)) {
            newest = entry.content() instanceof Members members ? members : newest;
        }
        assertEquals(newest, group.members(), "the members in force are not those of the log");
    }

    /** Leader completeness: a leader has all entries that were committed in earlier terms. */
    private void checkCompleteness(RaftGroup leader) {
        for (int i = 0; i < committed.size(); i++) {
            if (committedIn.get(i) < leader.term()) {
                checkHas(leader, committed.get(i));
            }
        }
    }

    private static void checkHas(RaftGroup leader, Entry entry) {
        assertTrue(
                leader.log().has(entry.position()),
                () -> leader.self() + " leads term " + leader.term() + " without the committed " + entry);
    }

    /** State machine safety: all members apply the same entries. */
    private void checkCommitted(RaftGroup group, Entry entry) {
        int i = (int) entry.index() - 1;
        if (i < committed.size()) {
            assertEquals(committed.get(i), entry, () -> group.self() + " applies another entry");
            return;
        }
        assertEquals(committed.size(), i, "a gap between committed entries");
        committed.add(entry);
        committedIn.add(group.term());
        for (RaftGroup leader : leaders.values()) {
            if (leader.role() == RaftGroup.Role.LEADER && leader.term() > group.term()) {
                checkHas(leader, entry);
            }
        }
    }

    private void checkCheckpoint(Snapshot checkpoint) {
        if (checkpoint.index() == 0) {
            return; // the state of a new group
        }
        Entry last = committed.get((int) checkpoint.index() - 1);
        assertEquals(last.position(), checkpoint.position(), "a checkpoint has entries that are not committed");
        Members newest = null;
        for (Entry entry : committed.subList(0, (int) checkpoint.index())) {
            newest = entry.content() instanceof Members members ? members : newest;
        }
        assertTrue(newest == null || newest.equals(checkpoint.members()), "a checkpoint has other members");
    }
}
