package dev.rondo.server.cluster.raft;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.SimulatedDisk;
import dev.rondo.raft.core.StoredState;
import dev.rondo.raft.node.Checkpoint;
import dev.rondo.raft.node.Environment;
import dev.rondo.raft.node.NodeOptions;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.raft.wal.GroupStore;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.Commands;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointFolder;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointTransfers;
import dev.rondo.server.cluster.raft.checkpoint.MemoryCluster;
import dev.rondo.server.cluster.raft.data.RaftCommits;
import dev.rondo.server.cluster.raft.data.RaftCommitsTest;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.cluster.transaction.MetadataEffects;
import dev.rondo.server.cluster.transaction.Transactions;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.dispatch.replay.Replayer;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.protocol.EffectApplier;
import dev.rondo.server.replication.state.PlainStates;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Nodes with the Raft groups of some keys, which can crash and start again. One thread does everything step by step,
 * and also moves the clock. A step is a task of a thread, a message, a write to a disk, or a turn of a raft thread.
 */
final class TransactionCluster {
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final long TICK_NS = NodeOptions.DEFAULT.tick().toNanos();
    private static final int MAX_TICKS = 2000;

    final CommandTable table = new CommandTable(Commands.ofData(() -> 64 << 20));
    final List<Integer> groups;
    private final Path folder;
    private final List<Node> nodes = new ArrayList<>();
    private final Deque<Runnable> work = new ArrayDeque<>();
    private long nowNs = 1;
    private long steps;
    private long nextEventStep = Long.MAX_VALUE;
    private Runnable nextEvent = () -> {};

    TransactionCluster(Path folder, int count, String... keys) {
        this.folder = folder;
        this.groups = List.of(keys).stream()
                .map(TransactionCluster::groupOf)
                .distinct()
                .toList();
        for (int i = 1; i <= count; i++) {
            nodes.add(new Node(i));
        }
        Members all = new Members(nodes.stream().map(node -> node.member).toList(), List.of());
        nodes.forEach(Node::start);
        groups.forEach(group -> nodes.forEach(node -> node.process().raft.found(group, all)));
        runUntil("every group has a leader", () -> groups.stream().allMatch(group -> leader(group) != null));
    }

    static int groupOf(String key) {
        return SlotGroups.of(KeySlot.of(Ascii.bytes(key)));
    }

    List<Node> nodes() {
        return nodes;
    }

    // ---- steps ----

    /** Lets something happen after some more steps. */
    void after(long more, Runnable event) {
        nextEventStep = steps + more;
        nextEvent = event;
    }

    /** Whether the event has not happened yet. It then does not happen any more. */
    boolean cancelEvent() {
        boolean isDue = nextEventStep != Long.MAX_VALUE;
        nextEventStep = Long.MAX_VALUE;
        return isDue;
    }

    private void step() {
        steps++;
        if (steps >= nextEventStep) {
            nextEventStep = Long.MAX_VALUE;
            nextEvent.run();
        }
    }

    /** Does everything that needs no time. */
    void run() {
        boolean isBusy = true;
        while (isBusy) {
            isBusy = false;
            for (Runnable task = work.poll(); task != null; task = work.poll()) {
                isBusy = true;
                task.run();
                step();
            }
            for (Node node : nodes) {
                if (node.process != null && node.process.raft.run()) {
                    isBusy = true;
                    step();
                }
            }
        }
    }

    /** Lets a moment pass. */
    void pass() {
        run();
        nowNs += TICK_NS;
        for (Node node : nodes) {
            RunningNode process = node.process;
            if (process != null) {
                process.slots.tick();
                process.transactions.tick();
            }
        }
        run();
    }

    void runUntil(String goal, BooleanSupplier condition) {
        for (int i = 0; i < MAX_TICKS; i++) {
            if (condition.getAsBoolean()) {
                return;
            }
            pass();
        }
        throw new AssertionError("not in time: " + goal);
    }

    // ---- leaders ----

    /** The node that serves a group in the highest term; null if there is none. */
    @Nullable Node leader(int group) {
        Node leader = null;
        for (Node node : nodes) {
            if (node.term(group) > (leader == null ? 0 : leader.term(group))) {
                leader = node;
            }
        }
        return leader;
    }

    /** Makes a node the leader of a key's group. */
    void lead(String key, Node successor) {
        runUntil(successor + " leads the group of " + key, () -> {
            Node leader = leader(groupOf(key));
            if (leader != null && leader != successor) {
                leader.process().raft.transfer(groupOf(key), successor.member);
            }
            return leader == successor;
        });
    }

    /** Whether no slot has a trace of a transaction, and all nodes have the same keys. */
    boolean isSettled() {
        return groups.stream().allMatch(group -> leader(group) != null)
                && nodes.stream().allMatch(node -> node.process != null && node.notes() == 0)
                && nodes.stream().map(Node::keys).distinct().count() == 1;
    }

    // ---- nodes ----

    /** A node with its disk. */
    final class Node {
        final MemberId member;
        final NodeId id;
        private final MemoryStore store = new MemoryStore();
        private final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.ABSENT, BuiltIns.TYPES);
        private final Replayer replayer = new Replayer(databases, () -> table, new CommandStats(table.size()));
        private @Nullable RunningNode process; // null while the node is down

        Node(int number) {
            this.member = new MemberId(number, 1);
            this.id = new NodeId(Integer.toHexString(number).repeat(40));
        }

        void start() {
            if (process == null) {
                try {
                    process = new RunningNode(this);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }

        /** Ends the process at once. What is not on the disk is lost. */
        void crash() {
            process = null;
            slots().forEach(
                            slot -> { // a new process would create its slots, which takes long
                                slot.lock();
                                slot.become(Slot.Role.ABSENT, false);
                                slot.displace();
                                slot.clear();
                                slot.reset(0, 0);
                                slot.unlock();
                            });
        }

        private List<Slot> slots() {
            return groups.stream()
                    .flatMap(group -> SlotGroups.slots(databases.get(0), group).stream())
                    .toList();
        }

        RunningNode process() {
            return Objects.requireNonNull(process, "the node is down");
        }

        boolean isUp() {
            return process != null;
        }

        private long term(int group) {
            return process == null || process.served.of(group) == null
                    ? 0
                    : Objects.requireNonNull(process.served.of(group)).term();
        }

        /** All strings on this node. */
        Map<String, String> keys() {
            Map<String, String> keys = new TreeMap<>();
            slots().forEach(slot -> slot.forEach(entry -> keys.put(Ascii.string(entry.key()), text(entry))));
            return keys;
        }

        private int notes() {
            return slots().stream()
                    .mapToInt(slot -> slot.metadata().size() + (slot.isOccupied() ? 1 : 0))
                    .sum();
        }

        @Override
        public String toString() {
            return "node " + member.node();
        }
    }

    private static String text(Entry entry) {
        return Ascii.string(StringValue.bytes(entry.value()));
    }

    /** What a node loses in a crash. */
    final class RunningNode {
        final Node node;
        final Databases databases;
        final ServedGroups served = new ServedGroups();
        final Transactions transactions;
        final CommitLedger ledger;
        private final SlotStateMachine slots;
        private final RaftNode raft;

        RunningNode(Node node) throws IOException {
            this.node = node;
            CheckpointFolder checkpoints = new CheckpointFolder(folder.resolve(node.member.toString()));
            this.databases = node.databases;
            EffectApplier effects = new MetadataEffects(node.replayer::apply);
            SlotChangeCodec changes = new SlotChangeCodec(effects, BuiltIns.TYPES);
            RaftCommits commits = new RaftCommits(
                    served,
                    changes,
                    RaftCommitsTest.RULES,
                    slot -> 2,
                    new Nowhere(),
                    () -> nowNs,
                    MemoryCluster.MAX_REQUEST_BYTES);
            this.ledger = commits.newLedger(() -> {});
            this.transactions = new Transactions(
                    new TransactionGroups(served, node.id, this::leader, this::send),
                    databases,
                    commits,
                    effects,
                    () -> nowNs,
                    () -> NOW_MS,
                    this::later);
            this.slots = new SlotStateMachine(
                    databases,
                    PlainStates.of(databases.get(0)),
                    changes,
                    served,
                    checkpoints,
                    new CheckpointTransfers(
                            checkpoints, (to, kind, body) -> {}, any -> null, () -> nowNs, this::later, file -> true),
                    any -> null,
                    slot -> {},
                    commits::progressed,
                    this::later,
                    this::later,
                    () -> NOW_MS,
                    new Events());
            this.raft = new RaftNode(
                    group -> node.member,
                    NodeOptions.DEFAULT,
                    new Environment(
                            node.store,
                            this::later,
                            (to, messages) -> nodes.forEach(other -> {
                                if (other.member.equals(to)) {
                                    deliver(other, process -> process.raft.receive(messages));
                                }
                            }),
                            () -> nowNs,
                            new SplittableRandom(node.member.node() + steps)),
                    slots);
        }

        /** Runs a task of this process, unless it has crashed before. */
        void later(Runnable task) {
            work.add(() -> {
                if (node.process == this) {
                    task.run();
                }
            });
        }

        private void deliver(Node to, Consumer<RunningNode> message) {
            work.add(() -> {
                RunningNode receiver = to.process;
                if (receiver != null) {
                    message.accept(receiver);
                }
            });
        }

        private @Nullable NodeId leader(int group) {
            Node leader = TransactionCluster.this.leader(group);
            return leader == null ? null : leader.id;
        }

        private void send(NodeId to, byte[] message) {
            nodes.forEach(other -> {
                if (other.id.equals(to)) {
                    deliver(other, process -> process.transactions.received(node.id, message));
                }
            });
        }

        private final class Events implements SlotStateMachine.Listener {
            @Override
            public void leaderChanged() {}

            @Override
            public void serves(Slot slot) {
                transactions.serves(slot);
            }

            @Override
            public void failed(Throwable cause) {
                throw new AssertionError(node + " has failed", cause);
            }
        }
    }

    /** Clients find no other node. */
    private static final class Nowhere implements RaftCommits.Whereabouts {
        @Override
        public boolean isElsewhere(int slot) {
            return false;
        }

        @Override
        public String redirection(int slot, boolean withTls) {
            return "MOVED";
        }
    }

    /** A disk that outlives the process. */
    private static final class MemoryStore implements GroupStore {
        private final Map<Integer, SimulatedDisk> disks = new HashMap<>();

        @Override
        public Map<Integer, StoredState> groups() {
            Map<Integer, StoredState> stored = new TreeMap<>();
            disks.forEach((group, disk) -> stored.put(group, disk.read()));
            return stored;
        }

        @Override
        public void write(List<Change> records) {
            for (Change each : records) {
                SimulatedDisk disk =
                        disks.computeIfAbsent(each.group(), any -> new SimulatedDisk(StoredState.ofNewcomer()));
                if (each instanceof Step step) {
                    disk.write(step.output());
                } else if (each instanceof Checkpoint checkpoint) {
                    disk.write(checkpoint.snapshot());
                } else {
                    throw new AssertionError("no node leaves a group");
                }
                disk.sync(1);
            }
        }

        @Override
        public void close() {}
    }
}
