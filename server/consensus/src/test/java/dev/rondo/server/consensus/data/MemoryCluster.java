package dev.rondo.server.consensus.data;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.Acknowledgement;
import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.RaftGroup;
import dev.rondo.raft.node.Environment;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.raft.node.Network;
import dev.rondo.raft.node.NodeOptions;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.raft.node.SimulatedStore;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.ManualRuntime;
import dev.rondo.server.cluster.SimulatedRules;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandRunner;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.config.Form;
import dev.rondo.server.consensus.ClusterClock;
import dev.rondo.server.consensus.ReplicatedForm;
import dev.rondo.server.consensus.ShardedData;
import dev.rondo.server.consensus.checkpoint.CheckpointFolder;
import dev.rondo.server.consensus.checkpoint.CheckpointTransfers;
import dev.rondo.server.consensus.peer.Heartbeat;
import dev.rondo.server.consensus.peer.PeerSender;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.placement.ServedGroups;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.replay.Replayer;
import dev.rondo.server.replication.digest.SlotDigest;
import dev.rondo.server.replication.state.PlainStates;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.DataCommands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Raft groups of some nodes, in either form. One thread does everything step by step, and moves the clock. A step
 * is a task of a thread, a message, a write to a disk, or a turn of a raft thread. Only checkpoints are files.
 */
public final class MemoryCluster {
    public static final long NOW_MS = 1_700_000_000_000L;

    public static final CommandTable TABLE =
            new CommandTable(Stream.concat(DataCommands.classic().stream(), Stream.of(unreplayable(), malformed()))
                    .toList());

    private static final NodeOptions TIMES = NodeOptions.of(1, Acknowledgement.SYNCED, Long.MAX_VALUE);
    private static final int MAX_TICKS = 2000;

    public final List<Node> nodes = new ArrayList<>();
    boolean dropsRepairRequests;
    /** The size of all logs at which checkpoints become due, for the nodes that start from now on. */
    public int checkpointLogBytes = 64 << 20;

    private final Path folder;
    private final Form form;
    private final String commitMode;
    private final List<Integer> groups;
    /** Precedes each key that {@link Node#run} gets. */
    private final String tag;

    final Deque<Runnable> work = new ArrayDeque<>();
    private final AtomicLong nowNs = new AtomicLong(1);
    private long steps;
    private long nextEventStep = Long.MAX_VALUE;
    private Runnable nextEvent = () -> {};

    /** Three nodes with one group. In a sharded cluster, all keys get the hash tag {@code {t}} behind the scenes. */
    public static MemoryCluster of(Path folder, Form form, String commitMode) {
        return form == Form.SHARDED
                ? new MemoryCluster(folder, form, commitMode, 3, List.of(groupOf("{t}")), "{t}")
                : new MemoryCluster(folder, form, commitMode, 3, List.of(0), "");
    }

    /** A sharded cluster in which only the groups of some keys exist. */
    public static MemoryCluster sharded(Path folder, int nodes, String... keys) {
        List<Integer> groups =
                Stream.of(keys).map(MemoryCluster::groupOf).distinct().toList();
        return new MemoryCluster(folder, Form.SHARDED, "raft", nodes, groups, "");
    }

    private MemoryCluster(Path folder, Form form, String commitMode, int count, List<Integer> groups, String tag) {
        this.folder = folder;
        this.form = form;
        this.commitMode = commitMode;
        this.groups = groups;
        this.tag = tag;
        for (int i = 0; i < count; i++) {
            add();
        }
        Members first = new Members(nodes.stream().map(node -> node.member).toList(), List.of());
        groups.forEach(group -> nodes.forEach(node -> node.raft.found(group, first)));
        until(() -> groups.stream().allMatch(group -> leader(group) != null));
    }

    /** Starts a node that is a member of no group. */
    Node add() {
        Node node = new Node(nodes.size() + 1);
        nodes.add(node);
        node.start();
        return node;
    }

    public static int groupOf(String key) {
        return SlotGroups.of(KeySlot.of(Ascii.bytes(key)));
    }

    /** The key that stands for a name in {@link Node#run}. */
    byte[] keyOf(String name) {
        return Ascii.bytes(tag + name);
    }

    /** A write to keys of any type that succeeds only at the primary. */
    private static CommandSpec unreplayable() {
        return CommandSpec.command("unreplayable", -2)
                .flags(Flag.WRITE)
                .keys(1, -1, 1, "RW", "update")
                .runs(call -> {
                    if (call.isApplying()) {
                        throw new CommandException("ERR a bug");
                    }
                    call.effects().propagate(call.arguments());
                });
    }

    /** Has its arguments as its effect, and changes nothing. */
    private static CommandSpec malformed() {
        return CommandSpec.command("malformed", -3)
                .flags(Flag.WRITE)
                .keys(2, 2, 1, "RW", "update")
                .runs(call -> call.effects().propagate(Arrays.copyOfRange(call.arguments(), 1, call.count())));
    }

    // ---- steps and time ----

    /** Lets something happen after some more steps. */
    public void after(long more, Runnable event) {
        nextEventStep = steps + more;
        nextEvent = event;
    }

    /** Whether the event has not happened yet. It then does not happen any more. */
    public boolean cancelEvent() {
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
    public void run() {
        for (boolean isBusy = true; isBusy; ) {
            for (Runnable task = work.poll(); task != null; task = work.poll()) {
                task.run();
                step();
            }
            isBusy = false;
            for (Node node : nodes) {
                if (node.isUp && node.raft.run()) {
                    isBusy = true;
                    step();
                }
            }
            isBusy |= !work.isEmpty();
        }
    }

    public void tick() {
        pass(TIMES.tick());
    }

    /** Moves the clock in one jump, and lets the nodes do their regular work once. */
    public void pass(Duration time) {
        nowNs.addAndGet(time.toNanos());
        nodes.stream().filter(node -> node.isUp).forEach(Node::tick);
        run();
    }

    public void until(BooleanSupplier condition) {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            assertTrue(i < MAX_TICKS, "the cluster stands still");
            tick();
        }
    }

    // ---- leaders ----

    /** The node that serves a group in the highest term and is not cut off; null if there is none. */
    public @Nullable Node leader(int group) {
        return nodes.stream()
                .filter(node -> node.isUp && !node.isCutOff && node.term(group) > 0)
                .max(Comparator.comparingLong(node -> node.term(group)))
                .orElse(null);
    }

    /** Waits for a leader of the first group. */
    public Node primary() {
        until(() -> leader(groups.get(0)) != null);
        return requireNonNull(leader(groups.get(0)));
    }

    /** The nodes besides the {@link #primary}. */
    List<Node> replicas() {
        Node primary = primary();
        return nodes.stream().filter(node -> node != primary).toList();
    }

    /** Makes a node the leader of a key's group in a sharded cluster. */
    public void lead(String key, Node successor) {
        until(() -> {
            Node leader = leader(groupOf(key));
            if (leader != null && leader != successor) {
                leader.raft.transfer(groupOf(key), successor.member);
            }
            return leader == successor;
        });
    }

    /** Ends all partitions, and checks that all nodes get the keys of the primary. */
    void heal() {
        nodes.forEach(node -> node.isCutOff = false);
        for (int i = 0; i < 2 * TIMES.raft().electionTicks(); i++) {
            tick();
        }
        Node primary = primary();
        until(() -> nodes.stream()
                .allMatch(node ->
                        node.isReady() && node.log().offset() == primary.log().offset()));
        for (Node node : nodes) {
            assertEquals(primary.contents(), node.contents());
            assertEquals(primary.sequences(), node.sequences());
        }
    }

    /** A node. A crash leaves only its disk. The methods without a group concern the first one. */
    public final class Node implements GroupParts.Listener, Redirections {
        public final MemberId member;
        public final Databases databases;
        public final CheckpointFolder checkpoints;
        final NodeId id;
        private final SimulatedStore store = new SimulatedStore();

        // What a test can change.
        public boolean isCutOff;
        /** Runs the tasks that read or write files, in place of the cluster. */
        public @Nullable Executor loader;
        /** Whether a voter lags, and will need the logs. */
        public boolean awaitsVoter;
        /** Begins a checkpoint whenever it can, until one counts. */
        public boolean wantsCheckpoint;

        long commandTimeMs = NOW_MS;
        boolean losesLargeMessages;
        /** Whether it takes no entries, because a majority goes on without it. */
        boolean hasFullDisk;
        /** Whether commands come from a client of the replica port. */
        boolean readsLocally;
        /** Whether it knows other leaders for all slots. */
        boolean knowsOtherLeaders;

        /** Gets each slot that this node ceases to serve. */
        Consumer<Slot> slotLeft = slot -> {};

        Consumer<Throwable> failure = cause -> fail("a node has failed", cause);
        int leaderChanges;

        // The parts of the present process.
        public GroupData data;
        public CommitLedger ledger;
        /** Runs commands and scripts on the hash tag {@code {t}}. */
        public CommandRunner commands;

        ServedGroups served;
        PauseGate pauseGate;
        Scripts scripts;
        SlotStates states;
        public RaftNode raft;
        private ShardedData shards; // null in a replicated server
        private PeerTable peers;
        private CheckpointTransfers transfers;
        private Call call;
        private MemberId identity;
        private int storedCheckpoints;
        private boolean isUp;
        private int crashes;

        private Node(int number) {
            id = new NodeId(Integer.toString(number).repeat(40));
            member = new MemberId(PeerTable.number(id), 1);
            identity = member;
            NodeRuntime runtime = ManualRuntime.stepped(nowNs::get);
            databases = form == Form.SHARDED
                    ? Databases.sharded(runtime, 2, BuiltIns.TYPES)
                    : new Databases(runtime, 2, Slot.Role.PRIMARY, BuiltIns.TYPES);
            try {
                checkpoints = new CheckpointFolder(folder.resolve("node" + number));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        // ---- the process ----

        /** Does nothing if the node runs. */
        public void start() {
            if (isUp) {
                return;
            }
            isUp = true;
            CommandStats stats = new CommandStats(TABLE.size());
            Executor tasks = executor();
            GroupParts parts = createParts(tasks);
            if (form == Form.SHARDED) {
                shards = new ShardedData(
                        parts,
                        id,
                        states,
                        this,
                        new Replayer(databases, () -> TABLE, stats)::apply,
                        new SimulatedRules(),
                        slot -> slotLeft.accept(slot));
                data = shards.groups();
            } else {
                data = ReplicatedForm.newData(
                        parts, stats, scripts, new SimulatedRules(), ReplicatedForm.optionsFor(commitMode));
            }
            ledger = new CommitLedger(data.commits());
            commands = new CommandRunner(TABLE, databases, ledger);
            call = new Call(
                    databases,
                    ledger,
                    stats.newShard(),
                    new SplittableRandom(1),
                    new KeyspaceEvents(new Broker(Relay.NONE)),
                    form == Form.SHARDED);
            Network network = (to, messages) -> deliver(peers.node(to), node -> node.raft.receive(passing(messages)));
            NodeOptions real = data.options();
            raft = new RaftNode(
                    group -> identity,
                    new NodeOptions(
                            real.groups(), real.tick(), real.raft(), 0, real.maxUnappliedBytes()), // keeps no log
                    new Environment(store, tasks, network, nowNs::get, new SplittableRandom(member.node() + steps)),
                    data.stateMachine());
            raft.pauseFollowing(group -> hasFullDisk);
            for (Node other : nodes) {
                peers.met(other.id);
                other.peers.met(id);
            }
        }

        private GroupParts createParts(Executor tasks) {
            NodeRuntime runtime = ManualRuntime.stepped(nowNs::get)
                    .runningTasksOn(tasks)
                    .withLimit("checkpoint-log-bytes", checkpointLogBytes);
            served = new ServedGroups();
            pauseGate = new PauseGate();
            scripts = new Scripts(runtime, () -> fail("no script runs"), false, () -> 0);
            states = PlainStates.of(databases.get(0));
            peers = new PeerTable(id, form == Form.SHARDED ? SlotGroups.GROUPS : 1, nowNs::get);
            transfers = new CheckpointTransfers(checkpoints, this::send, peers::node, nowNs::get, tasks, file -> true);
            return new GroupParts(
                    runtime,
                    databases,
                    () -> TABLE,
                    served,
                    checkpoints,
                    transfers,
                    peers,
                    this::send,
                    new ClusterClock(() -> NOW_MS, () -> 0),
                    task -> requireNonNullElse(loader, tasks).execute(task),
                    tasks,
                    pauseGate,
                    new Watchdog(runtime, () -> 1000),
                    this);
        }

        /** Runs the tasks of the present process, unless it has crashed before. */
        public Executor executor() {
            int crashesBefore = crashes;
            return task -> work.add(() -> {
                if (crashes == crashesBefore) {
                    task.run();
                }
            });
        }

        /** Ends a node of a sharded cluster at once. It keeps its slots as objects, because new ones take long. */
        public void crash() {
            isUp = false;
            crashes++;
            slots().forEach(slot -> slot.locked(() -> {
                slot.become(Slot.Role.ABSENT, false);
                slot.displace();
                slot.clear();
                slot.reset(0, 0);
            }));
        }

        public int crashes() {
            return crashes;
        }

        private void tick() {
            data.tick(raft, group -> awaitsVoter);
            if (shards != null) {
                shards.transactions().tick();
            }
            data.paused(hasFullDisk ? 1L << group() : 0);
            transfers.tick();
            wantsCheckpoint &= store.checkpoints() == storedCheckpoints;
            storedCheckpoints = store.checkpoints();
            if (wantsCheckpoint) {
                data.checkpoints().begin(raft, group());
            }
            List<Heartbeat.Led> led = groups.stream()
                    .filter(group -> term(group) > 0)
                    .map(group -> new Heartbeat.Led(group, term(group), member.node(), 0, List.of()))
                    .toList();
            Heartbeat heartbeat = new Heartbeat("test", member, List.of(), data.loaded(), led);
            nodes.forEach(other -> deliver(other.id, node -> node.peers.heard(id, heartbeat)));
        }

        // ---- messages ----

        private List<GroupMessage> passing(List<GroupMessage> messages) {
            return messages.stream()
                    .filter(each -> !losesLargeMessages || each.sizeBytes() <= 1400)
                    .toList();
        }

        private void send(NodeId to, PeerSender.Kind kind, byte[] body) {
            deliver(to, node -> {
                switch (kind) {
                    case CHECKPOINT_REQUEST -> node.transfers.requested(id, body);
                    case CHECKPOINT_PART -> node.transfers.received(id, body);
                    case TRANSACTION -> node.shards.transactions().received(id, body);
                    default -> {
                        if (!dropsRepairRequests) {
                            node.data.repairRequested(id, body);
                        }
                    }
                }
            });
        }

        private void deliver(@Nullable NodeId to, Consumer<Node> message) {
            for (Node node : nodes) {
                if (node.id.equals(to) && !node.isCutOff && !isCutOff) {
                    work.add(() -> {
                        if (node.isUp) {
                            message.accept(node);
                        }
                    });
                }
            }
        }

        // ---- clients ----

        /** Runs a command without any gate, unless it needs a quarantined key. */
        public Reply run(int database, String line) {
            byte[][] command = Stream.of(line.split(" ")).map(Ascii::bytes).toArray(byte[][]::new);
            CommandSpec spec = requireNonNull(TABLE.named(command));
            List<byte[]> names = List.of(TABLE.keysOf(command));
            Arrays.setAll(command, i -> names.contains(command[i]) ? keyOf(Ascii.string(command[i])) : command[i]);
            SlotLocks locks = new SlotLocks();
            locks.add(
                    databases.get(database),
                    TABLE.keysOf(command),
                    spec.hasOtherDatabase() ? databases.get(1 - database) : null);
            locks.lock();
            try {
                call.begin(null, databases.get(database), new ReplyWriter(), commandTimeMs);
                call.use(database);
                if (spec.hasKeys()) {
                    call.locked(null, locks.first());
                }
                call.command(spec, command);
                if (!new Quarantine(databases).blocks(database, spec, command)) {
                    call.run(spec.body());
                }
                call.effects().collect();
                call.commit();
            } finally {
                locks.unlock();
            }
            return reply();
        }

        /** What the commands since the last reply wait for. */
        Reply reply() {
            if (readsLocally) {
                ledger.readLocally(0);
            }
            return new Reply(ledger.size(), ledger.take());
        }

        // ---- the groups ----

        private int group() {
            return groups.get(0);
        }

        /** The Raft term in which this node serves; 0 if it does not. */
        long term() {
            return term(group());
        }

        private long term(int group) {
            LeaderTerm term = data.log(group).term();
            return term == null ? 0 : term.term();
        }

        GroupReplica state() {
            return data.state(group());
        }

        GroupLog log() {
            return data.log(group());
        }

        /** Whether this node has the keys, needs no repair, and keeps up. */
        boolean isReady() {
            return data.loaded() != 0;
        }

        /** Runs an action with this node's part in a group. */
        public <T extends @Nullable Object> T ask(int group, Function<RaftGroup, T> action) {
            CompletableFuture<T> answer = raft.execute(group, action);
            MemoryCluster.this.run();
            return answer.join();
        }

        /** The size of a group's log after its checkpoint. */
        public long storedLogBytes(int group) {
            return store.sizes().get(group).bytes();
        }

        /** Leaves a group, without asking its other members. The node must not use other groups afterwards. */
        public void leave(int group) {
            identity = member.after(1);
            raft.forget(group);
        }

        /** Loads the checkpoint and replays the log, as after a restart. */
        void reload() {
            long before = loads();
            log().invalidate("a test wants it");
            until(() -> loads() > before && !log().isReplaying());
        }

        long loads() {
            return info("raft_checkpoints_loaded");
        }

        long info(String field) {
            InfoText text = new InfoText();
            data.describe(text);
            return Long.parseLong(text.toString().replaceAll("(?s).*" + field + ":(\\d+).*", "$1"));
        }

        // ---- the keys ----

        /** The slots of all groups of a sharded cluster. */
        public List<Slot> slots() {
            return groups.stream()
                    .flatMap(group -> SlotGroups.slots(databases.get(0), group).stream())
                    .toList();
        }

        private List<Long> sequences() {
            return form == Form.SHARDED
                    ? slots().stream().map(slot -> slot.position().sequence()).toList()
                    : List.of();
        }

        private String nameOf(Slot slot, Entry entry) {
            return (slot.database() + entry.prefix()) + ":"
                    + Ascii.string(entry.name()).substring(tag.length());
        }

        /** The expiries and hashes of all keys, by database and name. A sharded cluster shares their versions too. */
        Map<String, String> contents() {
            Map<String, String> all = new TreeMap<>();
            for (Keyspace each : databases.existing()) {
                for (Slot slot = each.nextWithKeys(0); slot != null; slot = each.nextWithKeys(slot.index() + 1)) {
                    for (Entry entry : slot.snapshot()) {
                        long version = form == Form.SHARDED ? entry.version() : 0;
                        all.put(
                                nameOf(slot, entry),
                                entry.expireAtMs() + " " + version + " " + SlotDigest.hashOf(entry.value()));
                    }
                }
            }
            return all;
        }

        Map<String, QuarantinedValue> quarantined() {
            Map<String, QuarantinedValue> all = new TreeMap<>();
            new Quarantine(databases).forEach((slot, entry) -> all.put(nameOf(slot, entry), Quarantine.valueOf(entry)));
            return all;
        }

        // ---- what the rest of a node would do ----

        @Override
        public void leads() {}

        @Override
        public void leaderChanged() {
            leaderChanges++;
        }

        @Override
        public void failed(Throwable cause) {
            failure.accept(cause);
        }

        @Override
        public boolean isElsewhere(int slot) {
            return knowsOtherLeaders || !groups.isEmpty() && !groups.contains(SlotGroups.of(slot));
        }

        @Override
        public String error(int slot, boolean withTls) {
            return "MOVED " + slot;
        }
    }

    /** What the reply to a request waits for. */
    public record Reply(int commits, Condition condition) {
        boolean mayLeave() {
            return condition.decide();
        }

        @Nullable String error() {
            return condition.error(0, commits);
        }
    }
}
