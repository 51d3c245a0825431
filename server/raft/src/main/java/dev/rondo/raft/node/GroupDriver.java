package dev.rondo.raft.node;

import static java.util.Objects.requireNonNull;

import dev.rondo.raft.core.Acknowledgement;
import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.Flow;
import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.Intake;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Message;
import dev.rondo.raft.core.Output;
import dev.rondo.raft.core.Position;
import dev.rondo.raft.core.RaftGroup;
import dev.rondo.raft.core.ReadTicket;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.wal.GroupStore;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives one group of a node: does what the outputs of the {@link RaftGroup} ask for, and decides when the machine
 * serves. Confined to the raft thread.
 */
final class GroupDriver {
    private static final Logger log = LoggerFactory.getLogger(GroupDriver.class);

    /** If no reply waits for entries, they are at least this far apart. Otherwise a fast network gets one per write. */
    private static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private record Fetch(MemberId owner, CompletableFuture<Snapshot> answer) {}

    private final int number;
    private final RaftNode node;
    private final StateMachine machine;
    private final StoreWriter writer;
    private final Set<NodeInvariant> invariants;
    private final RaftGroup group;
    private final Applier applier;
    private final Checkpoints checkpoints;
    /** The size of an entry, unless a single record is larger. */
    private final int maxEntryBytes;

    /** Not null while the machine serves. */
    private @Nullable LeaderTerm serving;

    private long lingersUntilNs;

    /** Not null while the machine serves. */
    private @Nullable ReplicationTracker tracker;

    /** The size of the entries that wait for the disk. */
    private long unsyncedBytes;
    /** The first indexes of the reads from the disk that are under way. */
    private final Set<Long> reading = new HashSet<>();

    /** The confirmation that reads wait for, and the last of these reads. */
    private @Nullable ReadTicket ticket;

    private long lastReadOfTicket;

    /** What the machine knows about the leader. */
    private long toldTerm;

    private @Nullable MemberId toldLeader;
    /** The state that this node was waiting for when it last declined to lead. */
    private @Nullable Object declinedSource;

    /** The last entries that found no room. The answer tells the leader where to go on, sooner than its timeout. */
    private @Nullable Message postponed;

    /** The copy of a checkpoint that is under way. */
    private @Nullable Fetch fetching;

    /** What the log last said about this member's links. */
    private boolean wasBlocked;

    /** For how long this member has heard a leader, and has not passed its probation. */
    private int probationTicks;

    private boolean isEnded;
    /** Whether the node will call {@link #step} soon. Changed only by the node. */
    boolean isTouched;

    GroupDriver(int number, RaftNode node, RaftGroup group, Snapshot checkpoint) {
        this.number = number;
        this.node = node;
        this.machine = node.machine();
        this.writer = node.writer();
        this.invariants = node.invariants();
        this.group = group;
        this.maxEntryBytes = node.options().raft().maxMessageBytes();
        this.applier = new Applier(number, group, checkpoint, machine, this::later, invariants, maxEntryBytes);
        this.checkpoints = new Checkpoints(
                number, group, applier, this::write, invariants, node.options().keptLogBytes());
    }

    int number() {
        return number;
    }

    RaftGroup group() {
        return group;
    }

    Checkpoints checkpoints() {
        return checkpoints;
    }

    /**
     * Takes a message of another node. Entries are lost while the machine is far behind. Then the leader sends them
     * again, and holds back its clients if it has no other majority.
     */
    void receive(Message message) {
        if (message instanceof Message.AppendRequest && isFull()) {
            postponed = message;
        } else {
            group.receive(message);
        }
    }

    private boolean isFull() {
        return isPaused() || applier.isBehindBy(node.options().maxUnappliedBytes());
    }

    /** A former leader first learns the fate of its last entries. Until then, none of its checkpoints can count. */
    private boolean isPaused() {
        return node.isPaused(number) && !applier.hasTail();
    }

    /**
     * A tick has passed. Returns whether the group needs a step.
     *
     * @param isHeartbeatTick whether all leaders of the node send their heartbeats now, so that these share packets
     */
    boolean tick(boolean isHeartbeatTick) {
        if (isHeartbeatTick) {
            group.makeHeartbeatDue();
        }
        boolean mayApply = applier.tick();
        boolean wasRecovering = group.isRecovering();
        group.intake(isPaused() ? Intake.PAUSED : postponed == null ? Intake.READY : Intake.BUSY);
        boolean hasWork = group.tick();
        logLinks();
        if (wasRecovering && !group.isRecovering()) {
            log.warn("No leader has emerged since this node's restart, so it no longer waits for all voters."
                    + " Writes that only the absent voters have may be lost");
        }
        if (group.isSteppingDown()) {
            if (!wasBlocked && group.members().voters().contains(group.self())) {
                log.info("Group {}: this node stops leading, because no majority has answered in time", number);
            }
            stopServing(); // its records still get into the log, so they count if it is elected again
        }
        if (applier.isLoaded()) {
            group.evict(applier.appliedIndex(), node.options().keptLogBytes());
        }
        return hasWork || mayApply;
    }

    /** A small entry that is lost holds up the heartbeats behind it. Then only the probation shows the cause. */
    private void logLinks() {
        boolean isLeader = group.role() == RaftGroup.Role.LEADER;
        probationTicks = group.isOnProbation() && group.leader() != null ? probationTicks + 1 : 0;
        boolean isBlocked = isLeader && group.flow() == Flow.BLOCKED
                || group.isOnProbation()
                        && (wasBlocked || probationTicks > node.options().raft().blockedTicks());
        if (isBlocked && !wasBlocked) {
            node.countBlockedLeadership();
            log.warn(
                    "Group {}: this node's heartbeats reach a majority, but its entries don't. {}."
                            + " Check the MTU, firewalls and proxies between the nodes",
                    number,
                    group.isSteppingDown() || !isLeader ? "It gives way" : "No other node can take over");
        } else if (wasBlocked && !isBlocked) {
            log.info("Group {}: this node's large messages reach a majority again", number);
        }
        wasBlocked = isBlocked;
    }

    /** See {@link RaftNode#hasFaultyLinks}. */
    boolean hasFaultyLinks() {
        return wasBlocked;
    }

    /** Runs a task of this group on the raft thread. Called on any thread. */
    private void later(Runnable task) {
        node.later(unlessEnded(task));
    }

    /** An action for later. If the group has ended before, its promises are void. */
    private Runnable unlessEnded(Runnable action) {
        return () -> {
            if (!isEnded) {
                action.run();
                node.touch(this);
            }
        };
    }

    // ---- the order of things ----

    /**
     * Does everything that the input since the last step makes possible. The order matters: the machine stops serving
     * before it gets records of other leaders, and it serves only with a current state.
     *
     * @return whether there is more to do at once
     */
    boolean step() {
        if (postponed != null && !isFull()) {
            group.receive(postponed);
            postponed = null;
        }
        if (serving != null && mayServe(serving)) {
            if (isEntryDue(serving)) {
                log(serving);
            }
            askForConfirmation(serving);
        }
        Output output = group.step();
        treat(output);
        if (serving != null && (!mayServe(serving) || serving.hasDiverged())) {
            stopServing();
        }
        if (serving == null && !applier.isApplying()) {
            reportLeaderChange();
        }
        boolean isBehind = applier.advance(!checkpoints.isStoring());
        checkpoints.review();
        boolean hasMoreReads = serving != null && confirmReads(serving, output);
        if (serving == null) {
            announce();
        } else {
            publish(serving);
        }
        group.takeMissingEntries().forEach(this::read);
        return isBehind || hasMoreReads || serving != null && isEntryDue(serving);
    }

    private void treat(Output output) {
        send(output.sendNow());
        if (output.restore() != null) {
            applier.replace(output.restore());
        }
        if (output.isToStore()) {
            unsyncedBytes += Entry.sizeBytes(output.entries());
            writer.add(new GroupStore.Step(number, output), unlessEnded(() -> stored(output)), isSyncAwaited(output));
        } else if (!output.sendWhenStored().isEmpty() && !writer.isCongested()) {
            writer.afterwards(unlessEnded(() -> send(output.sendWhenStored())));
        }
        if (output.fetch() != null && output.fetchFrom() != null) {
            fetch(output.fetch(), output.fetchFrom());
        }
    }

    /** Whether the sync is urgent. It is not for writes whose replies need only the memory of a majority. */
    private boolean isSyncAwaited(Output output) {
        return node.options().raft().acknowledgement() != Acknowledgement.IN_MEMORY
                || group.members().voters().size() == 1
                || output.hardState() != null
                || output.restore() != null
                || output.entries().stream().anyMatch(entry -> !(entry.content() instanceof Entry.Command))
                || unsyncedBytes >= maxEntryBytes;
    }

    private void write(GroupStore.Change record, Runnable stored) {
        writer.add(record, unlessEnded(stored));
    }

    private void read(long index) {
        if (reading.add(index)) {
            writer.read(number, index, node.options().readBytes(), entries -> loaded(index, entries));
        }
    }

    private void loaded(long index, List<Entry> entries) {
        reading.remove(index);
        group.loaded(entries);
        node.touch(this);
    }

    private void stored(Output output) {
        unsyncedBytes -= Entry.sizeBytes(output.entries());
        send(output.sendWhenStored());
        group.stored(output);
        if (output.restore() != null) {
            applier.stored(output.restore());
        }
    }

    private void send(List<Message> messages) {
        for (Message message : messages) {
            node.send(message.to(), new GroupMessage(number, message));
        }
    }

    /**
     * Gets a checkpoint of another member. The group repeats its wish until it has one. A new leader replaces the owner
     * of a copy that is under way, since that owner may be dead. Other members don't, or they could take turns forever.
     */
    private void fetch(Snapshot wanted, MemberId owner) {
        if (fetching != null && (owner.equals(fetching.owner) || !owner.equals(group.leader()))) {
            return;
        }
        if (wanted.index() == 0) { // the empty state of a new group has no content
            fetched(wanted);
            return;
        }
        Fetch begun = new Fetch(owner, machine.fetch(number, owner, wanted));
        fetching = begun;
        begun.answer.whenComplete((snapshot, failure) -> later(() -> {
            if (!begun.equals(fetching)) {
                return; // a later copy has replaced this one
            }
            fetching = null;
            if (failure == null) {
                fetched(snapshot);
            } else {
                log.info("Group {} has not got its checkpoint from {} yet: {}", number, owner, failure.toString());
            }
        }));
    }

    /** Replaces the log and the state together, so that nothing can meet only one of them. */
    private void fetched(Snapshot snapshot) {
        group.fetched(snapshot);
        treat(group.step());
        node.touch(this);
    }

    // ---- serving ----

    private boolean mayServe(LeaderTerm term) {
        return group.role() == RaftGroup.Role.LEADER && group.term() == term.term() && !group.isHandingOver();
    }

    /** Tells the machine who leads, if that has changed. */
    private void reportLeaderChange() {
        if (!Objects.equals(group.leader(), toldLeader) || (toldLeader != null && group.term() != toldTerm)) {
            reportLeader();
        }
    }

    /** Lets the machine serve if this node leads and has the whole state. */
    @SuppressWarnings("ReferenceEquality")
    private void announce() {
        boolean isReady = group.role() == RaftGroup.Role.LEADER
                && !group.isHandingOver()
                && !node.isDraining()
                && (group.commitIndex() == group.lastIndex()
                        || !invariants.contains(NodeInvariant.SERVE_WITH_COMMITTED_LOG))
                && (applier.isCurrent() || !invariants.contains(NodeInvariant.SERVE_WITH_CURRENT_STATE));
        if (isReady) {
            serve();
            return;
        }
        if (group.role() == RaftGroup.Role.LEADER && !applier.isLoaded() && declinedSource != applier.source()) {
            decline();
        }
    }

    /**
     * Hands the leadership on, since the state has to be loaded first. It does so once for each load. If all nodes are
     * loading, one of them stays the leader.
     */
    private void decline() {
        MemberId successor = group.readySuccessor();
        if (successor != null && group.transferLeadership(successor)) {
            declinedSource = applier.source();
            node.touch(this);
        }
    }

    private void serve() {
        LeaderTerm term = new LeaderTerm(group.term(), node.options(), this::signalled, node::progressed);
        serving = term;
        ticket = null;
        lingersUntilNs = node.nowNs();
        tracker = new ReplicationTracker(group);
        publish(term);
        machine.leads(number, term);
    }

    private void publish(LeaderTerm term) {
        term.markFlow(group.flow());
        term.markDiskBehind(unsyncedBytes > node.options().maxUnappliedBytes());
        term.replicated(requireNonNull(tracker).now());
    }

    private void reportLeader() {
        toldTerm = group.term();
        toldLeader = group.leader();
        machine.follows(number, toldTerm, toldLeader);
    }

    /** Stops the machine if it serves, and puts its last records into the log if that is still possible. */
    void stopServing() {
        LeaderTerm term = serving;
        if (term == null) {
            return;
        }
        reportLeader();
        term.end();
        boolean isInLog = log(term) && !term.hasDiverged();
        if (!isInLog && invariants.contains(NodeInvariant.REMOVE_UNLOGGED_RECORDS)) {
            applier.diverged();
        }
        serving = null;
        tracker = null;
        node.touch(this); // the log may have new entries
    }

    void reload() {
        stopServing();
        applier.diverged();
    }

    /** There is something new to take. Called on any thread. */
    private void signalled(LeaderTerm term) {
        later(() -> {
            if (term != serving && term.newBytes() > 0) {
                throw new IllegalStateException(
                        "Group " + number + " got a record of term " + term.term() + " after the end of the term");
            }
        });
    }

    /**
     * Whether the new records go into the log now. While an entry waits for its majority, they gather for the next one,
     * until that is full. Each entry costs four messages and three syncs, however small it is.
     */
    private boolean isEntryDue(LeaderTerm term) {
        long bytes = term.newBytes();
        return bytes > 0
                && (!awaitsMajority() && lingerNs(node.nowNs()) <= 0
                        || bytes >= maxEntryBytes
                        || checkpoints.needsAllRecords());
    }

    private long lingerNs(long nowNs) {
        return node.options().raft().acknowledgement() == Acknowledgement.AT_ONCE ? lingersUntilNs - nowNs : 0;
    }

    /** The time after which records become an entry without any further input; {@link Long#MAX_VALUE} if none do. */
    long untilEntryNs(long nowNs) {
        boolean lingers = node.options().raft().acknowledgement() == Acknowledgement.AT_ONCE
                && serving != null
                && serving.newBytes() > 0
                && !awaitsMajority();
        return lingers ? lingerNs(nowNs) : Long.MAX_VALUE;
    }

    private boolean awaitsMajority() {
        return node.options().raft().acknowledgement().isBeforeSync()
                ? group.receivedIndex() < applier.executedIndex()
                : applier.hasTail();
    }

    /**
     * Puts the new records of the machine into the log.
     *
     * @return false if there are some, and this member does not lead any more
     */
    private boolean log(LeaderTerm term) {
        lingersUntilNs = node.nowNs() + LINGER_NS;
        for (RecordAccumulator.Batch batch : term.takeBatches()) {
            Position position = group.term() == term.term() ? group.propose(batch.bytes()) : null;
            if (position == null) {
                return false;
            }
            applier.executed(term, position);
            requireNonNull(tracker).logged(position.index(), batch.records());
        }
        return true;
    }

    /** Lets another voter lead. The machine stops first, so that the successor gets all its records. */
    boolean transfer(MemberId successor) {
        boolean isPossible = group.role() == RaftGroup.Role.LEADER
                && !group.isHandingOver()
                && !successor.equals(group.self())
                && group.members().voters().contains(successor);
        if (isPossible) {
            stopServing();
        }
        return isPossible && group.transferLeadership(successor);
    }

    // ---- reads ----

    /** All reads that wait share a confirmation. Those that come during one share the next. */
    private void askForConfirmation(LeaderTerm term) {
        if (ticket == null) {
            long lastRead = term.takeReads();
            if (lastRead > term.confirmed()) {
                ticket = group.read();
                lastReadOfTicket = lastRead;
            }
        }
    }

    /** Returns whether other reads need another confirmation. */
    private boolean confirmReads(LeaderTerm term, Output output) {
        if (ticket == null || (!ticket.isConfirmedBy(output) && invariants.contains(NodeInvariant.CONFIRM_READS))) {
            return false;
        }
        ticket = null;
        term.confirm(invariants.contains(NodeInvariant.CONFIRM_EARLIER_READS) ? lastReadOfTicket : term.takeReads());
        return term.hasReads();
    }

    /** The node stops, or leaves the group. The machine stops serving. */
    void end() {
        isEnded = true;
        LeaderTerm term = serving;
        serving = null;
        if (term != null) {
            try {
                machine.follows(number, group.term(), null);
            } finally {
                term.end();
            }
        }
    }
}
