package dev.rondo.raft.node;

import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.Message;
import dev.rondo.raft.core.RaftGroup;
import dev.rondo.raft.core.StoredState;
import dev.rondo.raft.wal.GroupStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All Raft groups of a node. One thread, the <em>raft thread</em>, calls {@link #run} again and again, and does all the
 * work. {@link RaftLoop} is such a thread. All other methods can be called on any thread and do not block. Their
 * answers come on the raft thread.
 *
 * <p>If anything fails, such as a write to the disk, the whole node stops for good: nobody knows what it has promised.
 * It sends nothing more, all terms are over, and all open answers become errors.
 */
public final class RaftNode {
    private static final Logger log = LoggerFactory.getLogger(RaftNode.class);
    /** The number of tasks between two looks at the clock. */
    private static final int MAX_TASKS = 10_000;
    /** The size of received messages that wait for the raft thread. Further ones are lost, which Raft can bear. */
    private static final long MAX_RECEIVED_BYTES = 64L << 20;

    private final IntFunction<MemberId> identities;
    private final NodeOptions options;
    private final Environment outside;
    private final StateMachine machine;
    private final Set<NodeInvariant> invariants;
    private final StoreWriter writer;
    private final Mailbox mailbox = new Mailbox();
    private final AtomicLong receivedBytes = new AtomicLong();
    private final AtomicLong blockedLeaderships = new AtomicLong();
    /** Questions of other threads without an answer yet. */
    private final Map<Object, CompletableFuture<?>> open = new ConcurrentHashMap<>();

    // The raft thread's
    private final @Nullable GroupDriver[] groups;
    private final ArrayDeque<GroupDriver> touched = new ArrayDeque<>();
    private final Map<MemberId, List<GroupMessage>> outgoing = new LinkedHashMap<>();
    private long nextTickNs;
    private long ticks;
    private boolean hasProgressed;
    /** Whether the node serves no more, and stops when its log is on disk. */
    private boolean isDraining;
    /** The groups that this node is leaving. It can join them again when that is on disk. */
    private final BitSet leaving = new BitSet();

    private volatile IntPredicate paused = group -> false;
    private volatile boolean isStopping;
    private volatile boolean isStopped;

    /**
     * Continues all groups that are in the store.
     *
     * @param identities the identity of this node and its store in each group
     */
    public RaftNode(IntFunction<MemberId> identities, NodeOptions options, Environment outside, StateMachine machine) {
        this(identities, options, outside, machine, EnumSet.allOf(NodeInvariant.class));
    }

    /** For tests, which leave out invariants. */
    RaftNode(
            IntFunction<MemberId> identities,
            NodeOptions options,
            Environment outside,
            StateMachine machine,
            Set<NodeInvariant> invariants) {
        this.identities = identities;
        this.options = options;
        this.outside = outside;
        this.machine = machine;
        this.invariants = invariants;
        this.writer = new StoreWriter(outside.store(), outside.writer(), this::later, nowNs());
        this.groups = new @Nullable GroupDriver[options.groups()];
        this.nextTickNs = nowNs() + options.tick().toNanos();
        outside.store().groups().forEach(this::host);
        for (int group = 0; group < groups.length; group++) {
            if (groups[group] == null) {
                machine.leave(group); // a crash can have interrupted that
            }
        }
    }

    private GroupDriver host(int group, StoredState stored) {
        if (group >= groups.length) {
            throw new IllegalArgumentException("The Raft log has group " + group
                    + ", but the cluster has only groups 0 to " + (groups.length - 1));
        }
        RaftGroup member = new RaftGroup(identities.apply(group), stored, options.raft(), outside.random());
        GroupDriver driver = new GroupDriver(group, this, member, stored.snapshot());
        groups[group] = driver;
        touch(driver);
        return driver;
    }

    // ---- for any thread ----

    /** Messages of other nodes have arrived. */
    public void receive(List<GroupMessage> messages) {
        long bytes = GroupMessage.sizeBytes(messages);
        if (receivedBytes.get() < MAX_RECEIVED_BYTES) {
            receivedBytes.addAndGet(bytes);
            later(() -> {
                receivedBytes.addAndGet(-bytes);
                messages.forEach(this::deliver);
            });
        }
    }

    /** See {@link RaftGroup#sendingTo}. */
    public void sendingTo(long node) {
        tellAll(group -> group.sendingTo(node));
    }

    /** See {@link RaftGroup#disconnectedFrom}. */
    public void disconnectedFrom(long node) {
        tellAll(group -> group.disconnectedFrom(node));
    }

    private void tellAll(Consumer<RaftGroup> event) {
        later(() -> {
            for (GroupDriver driver : groups) {
                if (driver != null) {
                    event.accept(driver.group());
                }
            }
        });
    }

    /** How often this node has led a group whose majority got its heartbeats, but not its entries. */
    public long blockedLeaderships() {
        return blockedLeaderships.get();
    }

    /**
     * Starts a new group. All its first members must start it with equal lists.
     *
     * @return whether this node has started it. False if it has the group already
     */
    public CompletableFuture<Boolean> found(int group, Members members) {
        Objects.checkIndex(group, groups.length);
        return ask(answer -> {
            if (groups[group] != null) {
                answer.complete(false);
                return;
            }
            StoredState initial = StoredState.ofNewGroup(members);
            writer.add(new GroupStore.Checkpoint(group, initial.snapshot()), () -> answer.complete(true));
            host(group, initial).group().expectNoLeader();
        });
    }

    /**
     * Leaves a group. The removal of this member must be committed before. The node can return, but not as the same
     * member: it must have another identity for this group already, also after a restart. Otherwise the node stops.
     *
     * @return complete when that is on disk, and the machine knows it
     */
    public CompletableFuture<?> forget(int group) {
        return this.<Boolean>ask(group, (driver, answer) -> {
            if (identities.apply(group).equals(driver.group().self())) {
                throw new IllegalStateException("This node leaves group " + group + " and keeps its identity there");
            }
            driver.end();
            driver.checkpoints().abandon();
            groups[group] = null;
            leaving.set(group);
            writer.add(new GroupStore.Forget(group), () -> {
                leaving.clear(group);
                machine.leave(group);
                answer.complete(true);
            });
        });
    }

    /**
     * Lets another voter lead a group. Until it does, or for an election timeout, nobody serves the group.
     *
     * @return whether this node has begun to hand over
     */
    public CompletableFuture<Boolean> transfer(int group, MemberId successor) {
        return ask(group, (driver, answer) -> answer.complete(driver.transfer(successor)));
    }

    /** Sets the groups in which this node takes no entries from a leader. It still votes and answers heartbeats. */
    public void pauseFollowing(IntPredicate inGroup) {
        paused = inGroup;
    }

    /** The machine's state of a group is wrong. The node stops serving it, and restores it from checkpoint and log. */
    public void reload(int group) {
        Objects.checkIndex(group, groups.length);
        later(() -> {
            GroupDriver driver = groups[group];
            if (driver != null) {
                driver.reload();
                touch(driver);
            }
        });
    }

    /**
     * Runs an action with a group, for example to change its members or to read its stats. Use {@link #transfer} to
     * transfer the leadership. If the action throws, the node stops, because a rule of Raft may be broken.
     */
    public <T extends @Nullable Object> CompletableFuture<T> execute(int group, Function<RaftGroup, T> action) {
        return ask(group, (driver, answer) -> answer.complete(action.apply(driver.group())));
    }

    /** The size of all logs in memory. Unlike {@link #execute}, this does not wake the groups. */
    public CompletableFuture<Long> logBytes() {
        return ask(answer -> answer.complete(Stream.of(groups)
                .filter(Objects::nonNull)
                .mapToLong(driver -> driver.group().logBytes())
                .sum()));
    }

    /** The size of each group's log on disk, after its checkpoint. */
    public Map<Integer, GroupStore.Size> storedLogs() {
        return outside.store().sizes();
    }

    /**
     * Begins a checkpoint of a group. The machine then writes the state, part by part, while commands go on. It must
     * make one checkpoint of a group at a time.
     *
     * @return null if the node has left the group, if the machine has no state, or if nothing was committed since the
     *     last checkpoint
     */
    public CompletableFuture<@Nullable Checkpoint> beginCheckpoint(int group) {
        Objects.checkIndex(group, groups.length);
        return ask(answer -> {
            GroupDriver driver = groups[group];
            answer.complete(driver == null ? null : driver.checkpoints().begin());
        });
    }

    /**
     * Ends a checkpoint whose content is on disk.
     *
     * @return true as soon as the checkpoint counts. False if it never will, for example because the node has left the
     *     group, so that its content can be deleted. An error if the node stops before that is known, and cancelled
     *     if it leaves the group. A restart may then need the content
     */
    public CompletableFuture<Boolean> endCheckpoint(Checkpoint checkpoint) {
        return ask(answer -> {
            GroupDriver driver = groups[checkpoint.group()];
            if (driver == null) {
                answer.complete(false);
            } else {
                driver.checkpoints().end(checkpoint, answer);
                touch(driver);
            }
        });
    }

    /** Lets the raft thread stop the node. Records that may have been acknowledged are synced first. */
    public void stop() {
        if (options.raft().acknowledgement().isBeforeSync()) {
            later(this::drain);
        } else {
            stopNow();
        }
    }

    private void drain() {
        isDraining = true;
        for (GroupDriver driver : groups) {
            if (driver != null) {
                driver.stopServing();
            }
        }
        stepGroups();
        writer.afterwards(this::stopNow);
    }

    private void stopNow() {
        isStopping = true;
        later(() -> {}); // wakes the thread
    }

    public boolean isStopped() {
        return isStopped;
    }

    private <T extends @Nullable Object> CompletableFuture<T> ask(
            int group, BiConsumer<GroupDriver, CompletableFuture<T>> question) {
        Objects.checkIndex(group, groups.length);
        return ask(answer -> {
            GroupDriver driver = groups[group];
            if (driver == null) {
                answer.completeExceptionally(new IllegalArgumentException("this node does not have group " + group));
            } else {
                question.accept(driver, answer);
                touch(driver);
            }
        });
    }

    private <T extends @Nullable Object> CompletableFuture<T> ask(Consumer<CompletableFuture<T>> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Object key = new Object();
        open.put(key, answer);
        answer.whenComplete((value, failure) -> open.remove(key));
        later(() -> question.accept(answer));
        if (isStopped) {
            refuse(answer);
        }
        return answer;
    }

    private static void refuse(CompletableFuture<?> answer) {
        answer.completeExceptionally(new IllegalStateException("the Raft node has stopped"));
    }

    // ---- for the raft thread ----

    /**
     * Whether this node's entries or probes have reached no majority of a group for seconds, although its small
     * messages pass. A probation alone does not show that: it also follows each split.
     */
    public boolean hasFaultyLinks(int group) {
        GroupDriver driver = groups[group];
        return driver != null && driver.hasFaultyLinks();
    }

    /** Does what can be done now. Returns false if there was nothing to do. */
    public boolean run() {
        if (isStopped) {
            return false;
        }
        if (isStopping) {
            end(null);
            return false;
        }
        try {
            boolean wasBusy = mailbox.run(MAX_TASKS);
            wasBusy |= tick();
            touchDueEntries();
            wasBusy |= stepGroups();
            writer.start(nowNs());
            outgoing.forEach(outside.network()::send);
            outgoing.clear();
            if (hasProgressed) {
                hasProgressed = false;
                machine.progressed();
            }
            return wasBusy;
        } catch (RuntimeException | Error e) {
            end(e);
            return true;
        }
    }

    /** Sets what is called, on any thread, when a task comes for the raft thread. */
    void wakeBy(Runnable action) {
        mailbox.wakeBy(action);
    }

    /** When there is something to do next, unless a task comes before. It can be in the past. */
    long nextRunNs() {
        long nowNs = nowNs();
        long waitNs = Math.min(nextTickNs - nowNs, writer.untilWriteNs(nowNs));
        for (GroupDriver driver : groups) {
            waitNs = driver == null ? waitNs : Math.min(waitNs, driver.untilEntryNs(nowNs));
        }
        return touched.isEmpty() && mailbox.isEmpty() ? nowNs + waitNs : nowNs;
    }

    private void touchDueEntries() {
        long nowNs = nowNs();
        for (GroupDriver driver : groups) {
            if (driver != null && driver.untilEntryNs(nowNs) <= 0) {
                touch(driver);
            }
        }
    }

    /** Time in which the thread has not run does not count. Otherwise it would miss messages that wait for it. */
    private boolean tick() {
        long nowNs = nowNs();
        if (nowNs - nextTickNs < 0) {
            return false;
        }
        nextTickNs = nowNs + options.tick().toNanos();
        ticks++;
        boolean isHeartbeatTick = ticks % options.raft().heartbeatTicks() == 0;
        for (GroupDriver driver : groups) {
            if (driver != null && driver.tick(isHeartbeatTick)) {
                touch(driver);
            }
        }
        return true;
    }

    private boolean stepGroups() {
        int count = touched.size();
        for (int i = 0; i < count; i++) {
            GroupDriver driver = touched.remove();
            driver.isTouched = false;
            if (driver == groups[driver.number()] && driver.step()) {
                touch(driver);
            }
        }
        return count > 0;
    }

    private void deliver(GroupMessage received) {
        int group = received.group();
        Message message = received.message();
        if (group < 0 || group >= groups.length || !message.to().equals(identities.apply(group))) {
            return;
        }
        if (groups[group] == null && !leaving.get(group) && message.isFromLeader()) {
            host(group, StoredState.ofNewcomer());
        }
        GroupDriver driver = groups[group];
        if (driver != null) {
            driver.receive(message);
            touch(driver);
        }
    }

    private void end(@Nullable Throwable cause) {
        isStopped = true;
        for (GroupDriver driver : groups) {
            if (driver != null) {
                tryTo(driver::end);
            }
        }
        open.values().forEach(RaftNode::refuse);
        tryTo(machine::progressed);
        if (cause != null) {
            log.error("The Raft node has stopped, since it can't keep its promises any more", cause);
            machine.failed(cause);
        }
    }

    private static void tryTo(Runnable end) {
        try {
            end.run();
        } catch (RuntimeException | Error e) { // the others must end too
            log.error("A part of the Raft node has not ended in order", e);
        }
    }

    // ---- for the parts of the node ----

    /** Runs a task on the raft thread. Called on any thread. */
    public void later(Runnable task) {
        if (!isStopped) {
            mailbox.add(task);
        }
    }

    /** Lets {@link #run} step a group. */
    void touch(GroupDriver driver) {
        if (!driver.isTouched) {
            driver.isTouched = true;
            touched.add(driver);
        }
    }

    long nowNs() {
        return outside.nanoTime().getAsLong();
    }

    /** Sends a message together with the others of this run. */
    void send(MemberId to, GroupMessage message) {
        outgoing.computeIfAbsent(to, any -> new ArrayList<>()).add(message);
    }

    /** Lets {@link #run} tell the machine that a {@link LeaderTerm} has progressed. */
    void progressed() {
        hasProgressed = true;
    }

    void countBlockedLeadership() {
        blockedLeaderships.incrementAndGet();
    }

    boolean isPaused(int group) {
        return paused.test(group);
    }

    boolean isDraining() {
        return isDraining;
    }

    NodeOptions options() {
        return options;
    }

    StateMachine machine() {
        return machine;
    }

    StoreWriter writer() {
        return writer;
    }

    Set<NodeInvariant> invariants() {
        return invariants;
    }
}
