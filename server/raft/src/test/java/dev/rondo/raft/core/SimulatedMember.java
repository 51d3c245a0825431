package dev.rondo.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A node with one member: it treats outputs as a caller must, and applies entries. All its data is on a simulated disk.
 */
final class SimulatedMember {

    /** What all members of a simulation share. */
    record Setting(
            Set<Rule> rules,
            Set<Mistake> mistakes,
            RaftOptions options,
            SafetyChecks checks,
            Consumer<Message> network) {}

    private record Read(ReadTicket ticket, long mustSee) {}

    final MemberId id;
    final SimulatedDisk disk;
    private final Setting setting;
    private final RandomGenerator random;

    /** Null while the node is down. */
    private @Nullable RaftGroup group;

    private long appliedIndex;
    /** Outputs that are on disk, which the group does not know yet. */
    private final List<Output> synced = new ArrayList<>();

    private final Set<Position> proposals = new HashSet<>();
    private final List<Read> reads = new ArrayList<>();
    /** A checkpoint that the group wants to have. */
    @Nullable Snapshot wanted;

    SimulatedMember(MemberId id, StoredState initial, Setting setting, RandomGenerator random) {
        this.id = id;
        this.disk = new SimulatedDisk(initial);
        this.setting = setting;
        this.random = random;
        start();
    }

    // ---- life ----

    void start() {
        StoredState stored = disk.read();
        group = new RaftGroup(id, stored, setting.options, random, setting.rules);
        appliedIndex = stored.snapshot().index();
        setting.checks.started(group);
    }

    void crash(int survivingWrites) {
        setting.checks.failed();
        disk.crash(survivingWrites);
        group = null;
        synced.clear();
        proposals.clear();
        reads.clear();
        wanted = null;
    }

    boolean isUp() {
        return group != null;
    }

    RaftGroup group() {
        if (group == null) {
            throw new AssertionError(id + " is down");
        }
        return group;
    }

    boolean isLeader() {
        return group != null && group.role() == RaftGroup.Role.LEADER;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    // ---- inputs ----

    void receive(Message message) {
        group().receive(message);
        step();
    }

    void tick() {
        boolean wasRecovering = group().isRecovering();
        group().tick();
        if (wasRecovering && !group().isRecovering()) {
            setting.checks.failed();
        }
        step();
    }

    boolean propose(byte[] command) {
        Position position = group().propose(ByteBuffer.wrap(command));
        if (position != null) {
            proposals.add(position);
        }
        step();
        return position != null;
    }

    boolean read() {
        ReadTicket ticket = group().read();
        if (ticket != null) {
            reads.add(new Read(ticket, setting.checks.acknowledgedIndex()));
        }
        step();
        return ticket != null;
    }

    int waitingReads() {
        return reads.size();
    }

    /** Passes on another wish. */
    <T> T wish(Function<RaftGroup, T> wish) {
        T answer = wish.apply(group());
        step();
        return answer;
    }

    /** The content of a checkpoint has arrived and is on disk. */
    void fetched(Snapshot snapshot) {
        wanted = null;
        group().fetched(snapshot);
        step();
    }

    /**
     * Gets the checkpoint that each new node needs, if it is empty. Returns false if another one is wanted, or none.
     */
    boolean fetchStateOfNewGroup() {
        boolean isWanted = wanted != null && wanted.index() == 0;
        if (isWanted) {
            fetched(wanted);
        }
        return isWanted;
    }

    // ---- outputs ----

    private void step() {
        Output output = group().step();
        setting.checks.stepped(group(), output);
        output.sendNow().forEach(setting.network);
        wanted = output.fetch() == null ? wanted : output.fetch();
        if (output.isToStore() || !output.sendWhenStored().isEmpty()) {
            disk.write(output);
        }
        apply(output);
        answerReads(output);
        if (!disk.isSynced() && setting.mistakes.contains(Mistake.NO_FSYNC) && output.isToStore()) {
            output.sendWhenStored().forEach(setting.network);
            group().stored(output);
        }
    }

    private void apply(Output output) {
        if (output.restore() != null) {
            appliedIndex = output.restore().index();
        }
        for (Entry entry : output.committed()) {
            assertEquals(++appliedIndex, entry.index(), () -> id + " applies entries out of order");
            if (proposals.remove(entry.position())) {
                setting.checks.acknowledged(entry.position());
            }
        }
    }

    private void answerReads(Output output) {
        for (Read read : List.copyOf(reads)) {
            if (read.ticket.isConfirmedBy(output) && appliedIndex >= read.ticket.index()) {
                reads.remove(read);
                setting.checks.answered(read.ticket, read.mustSee);
            }
        }
    }

    /** Syncs some writes. The node can still crash before it sends what had to wait for them. */
    void sync(int writes) {
        synced.addAll(disk.sync(writes));
    }

    /** Sends what had to wait for the disk, and tells the group. Returns false if there was nothing. */
    boolean finishSync() {
        if (synced.isEmpty()) {
            return false;
        }
        List<Output> finished = List.copyOf(synced);
        synced.clear();
        finished.forEach(output -> output.sendWhenStored().forEach(setting.network));
        group().stored(finished.getLast());
        step();
        return true;
    }

    /** Makes a checkpoint of the current state. */
    void checkpoint() {
        Snapshot snapshot = group().snapshotAt(appliedIndex);
        if (setting.mistakes.contains(Mistake.CHECKPOINT_BEFORE_LOG)) {
            disk.store(snapshot);
        } else {
            disk.write(snapshot);
        }
    }

    /** Removes the part of the log that the checkpoint on disk covers, except for the last entries. */
    void cutLog(int keptEntries) {
        long index = disk.checkpoint().index() - keptEntries;
        if (index > group().log().start().index()) {
            group().cutLog(index, 0);
        }
    }
}
