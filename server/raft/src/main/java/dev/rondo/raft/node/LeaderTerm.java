package dev.rondo.raft.node;

import dev.rondo.raft.core.Flow;
import dev.rondo.raft.core.FollowerStatus;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * The time for which this node serves a group. A machine hands over the records of the commands that it has executed,
 * and asks here whether a reply may leave. Thread-safe.
 *
 * <table>
 *   <caption>When a reply may leave</caption>
 *   <tr><td>to a write</td><td>when its record is {@link #acknowledged}</td></tr>
 *   <tr><td>to a read</td><td>when it is {@link #confirmed}, and all that it saw is acknowledged</td></tr>
 *   <tr><td>if that is not true and the term {@link #isOver}</td><td>as an error: the outcome is unknown</td></tr>
 * </table>
 *
 * <p>Commits of a past term can still become known, so ask {@link #isOver} first and {@link #committed} afterwards. A
 * node can serve twice in the same Raft term. It then gets two objects.
 */
public final class LeaderTerm {
    private final long term;
    private final NodeOptions options;
    private final Consumer<LeaderTerm> signal;
    private final Runnable progressed;

    private final RecordAccumulator newRecords; // guarded by this, like the next fields
    private long newBytes; // of these records
    private final Queue<RecordAccumulator.Batch> uncommitted = new ArrayDeque<>(); // taken before them
    private boolean areReadsSignalled;
    private long reads;

    private volatile long proposed; // changed only under the same lock
    private volatile long waitingBytes; // changed only under the same lock
    private volatile long committed; // changed only by the raft thread, like the next fields
    private volatile long confirmed;
    private volatile Replication replication = Replication.UNKNOWN;
    private volatile boolean isDiskBehind;
    private volatile Flow flow = Flow.MOVING;
    private volatile boolean isOver;
    private volatile boolean hasDiverged;

    /**
     * @param signal called on any thread if there is something new to take
     * @param progressed called on the raft thread if there is something new for event loops
     */
    LeaderTerm(long term, NodeOptions options, Consumer<LeaderTerm> signal, Runnable progressed) {
        this.term = term;
        this.options = options;
        this.signal = signal;
        this.progressed = progressed;
        this.newRecords = new RecordAccumulator(options.maxBatchBytes());
    }

    /** The number of the Raft term. */
    public long term() {
        return term;
    }

    // ---- for event loops ----

    /**
     * Hands over the effects of a command. The caller holds the lock under which it has executed the command. So the
     * log gets conflicting records in the right order. Does not block.
     *
     * @param encoder runs under the monitor of this term, so a large record should take the other method
     * @return the number of the record. The first one has number 1. It is 0 after {@link #diverged}, when no record can
     *     be used any more
     */
    public long propose(int sizeBytes, RecordEncoder encoder) {
        long number;
        boolean isFirst;
        synchronized (this) {
            if (hasDiverged) {
                return 0;
            }
            newRecords.add(sizeBytes, encoder);
            isFirst = newBytes == 0;
            number = count(Records.OVERHEAD_BYTES + sizeBytes);
        }
        if (isFirst) {
            signal.accept(this);
        }
        return number;
    }

    /** The same for the result of {@link Records#entryOf}, which must not be changed afterwards. */
    public long propose(byte[] entry) {
        long number;
        synchronized (this) {
            if (hasDiverged) {
                return 0;
            }
            newRecords.add(entry);
            number = count(entry.length);
        }
        signal.accept(this);
        return number;
    }

    private synchronized long count(int recordBytes) {
        newBytes += recordBytes;
        waitingBytes += recordBytes;
        proposed++;
        return proposed;
    }

    /** The records after the last {@link #committed} one. For a machine that takes them back after the term. */
    public synchronized Iterable<ByteBuffer> uncommittedRecords() {
        takeBatches();
        return Records.of(
                uncommitted.stream().map(RecordAccumulator.Batch::bytes).toList());
    }

    /**
     * Asks for a confirmation that this node is still the leader. One call is enough for all reads that the caller has
     * made before it.
     *
     * @return the number that {@link #confirmed} must reach
     */
    public long read() {
        long number;
        boolean isNew;
        synchronized (this) {
            reads++;
            number = reads;
            isNew = !areReadsSignalled;
            areReadsSignalled = true;
        }
        if (isNew) {
            signal.accept(this);
        }
        return number;
    }

    /** The number of the last record. A read has not seen any later one. */
    public long proposed() {
        return proposed;
    }

    /** The number of the last record that is committed. */
    public long committed() {
        return committed;
    }

    /** The number of the last record that a reply may report. */
    public long acknowledged() {
        return switch (options.raft().acknowledgement()) {
            case AT_ONCE -> proposed;
            case IN_MEMORY -> Math.max(committed, replication.records().receivedByMajority());
            case SYNCED -> committed;
        };
    }

    /** The number of the last read that is confirmed. */
    public long confirmed() {
        return confirmed;
    }

    /** Whether this node has stopped serving. */
    public boolean isOver() {
        return isOver;
    }

    /**
     * The size of all records that are not committed. It has no limit. The machine must hold back commands before their
     * execution while this is too much.
     */
    public long waitingBytes() {
        return waitingBytes;
    }

    /** Whether the machine must hold back writes, because the majority or this node's disk does not keep up. */
    public boolean isBacklogFull() {
        return waitingBytes > options.maxUnappliedBytes() || isDiskBehind || flow == Flow.STALLED;
    }

    /** Whether the machine must refuse writes, because entries reach no majority and nobody can take over. */
    public boolean isBlocked() {
        return flow == Flow.BLOCKED;
    }

    /**
     * Tells that the state has changes that will never be records, or lacks some that are. This ends the term, and the
     * node restores the state from the log. The machine can also call this in {@link StateMachine#follows}, but not
     * later.
     */
    public void diverged() {
        synchronized (this) {
            hasDiverged = true;
        }
        signal.accept(this);
    }

    // ---- for any thread. Record 0 stands for all entries before the term ----

    /** The number of other voters that answer, and have a record at least in memory. */
    public int followersThatReceived(long record) {
        return (int) replication.records().copies().stream()
                .filter(copy -> copy.received() >= record)
                .count();
    }

    /** The number of other voters that answer, and have a record on disk. */
    public int followersThatSynced(long record) {
        return (int) replication.records().copies().stream()
                .filter(copy -> copy.synced() >= record)
                .count();
    }

    public boolean isSyncedLocally(long record) {
        return replication.records().syncedLocally() >= record;
    }

    public List<FollowerStatus> followers() {
        return replication.followers();
    }

    /** The end of the log. */
    public long lastIndex() {
        return replication.lastIndex();
    }

    // ---- for the raft thread ----

    void replicated(Replication now) {
        boolean isNew = !now.records().equals(replication.records());
        replication = now;
        if (isNew) {
            progressed.run();
        }
    }

    void markDiskBehind(boolean isBehind) {
        if (isBehind != isDiskBehind) {
            isDiskBehind = isBehind;
            progressed.run();
        }
    }

    void markFlow(Flow now) {
        if (now != flow) {
            flow = now;
            progressed.run();
        }
    }

    boolean hasDiverged() {
        return hasDiverged;
    }

    /** Returns the new records. Later ones cause a signal. */
    synchronized List<RecordAccumulator.Batch> takeBatches() {
        List<RecordAccumulator.Batch> taken = newRecords.take();
        uncommitted.addAll(taken);
        newBytes = 0;
        return taken;
    }

    /** The size of the records that were not taken yet. */
    synchronized long newBytes() {
        return newBytes;
    }

    synchronized boolean hasReads() {
        return reads > confirmed;
    }

    /** Returns the number of the last read. Later ones cause a signal. */
    synchronized long takeReads() {
        areReadsSignalled = false;
        return reads;
    }

    /** The next batch is committed. */
    void commitBatch() {
        synchronized (this) {
            RecordAccumulator.Batch batch = uncommitted.remove();
            committed += batch.records();
            waitingBytes -= batch.bytes().remaining();
        }
        progressed.run();
    }

    /** All reads up to a number are confirmed. */
    void confirm(long number) {
        confirmed = number;
        progressed.run();
    }

    void end() {
        isOver = true;
        progressed.run();
    }
}
