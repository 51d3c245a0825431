package dev.rondo.server.cluster.raft.data;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.StoredState;
import dev.rondo.raft.node.Environment;
import dev.rondo.raft.node.Network;
import dev.rondo.raft.node.NodeOptions;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.raft.wal.GroupStore;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.Commands;
import dev.rondo.server.cluster.raft.ClusterClock;
import dev.rondo.server.cluster.raft.ReplicatedForm;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointFolder;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointTransfers;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.cluster.raft.peer.Heartbeat;
import dev.rondo.server.cluster.raft.peer.PeerSender;
import dev.rondo.server.cluster.raft.peer.PeerTable;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.replication.digest.SlotDigest;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A replicated server of three nodes. One thread does everything, and moves the clock. Only checkpoints are files. */
final class MemoryGroup {
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final int MAX_TICKS = 2000;
    private static final CommandTable TABLE = new CommandTable(
            Stream.concat(Commands.ofData(() -> 64 << 20).stream(), Stream.of(unreplayable(), malformed()))
                    .toList());

    final List<Node> nodes = new ArrayList<>();
    boolean dropsRepairRequests;
    private final Deque<Runnable> work = new ArrayDeque<>();
    private long nowNs;

    MemoryGroup(Path folder, String commitMode) throws IOException {
        NodeOptions real = ReplicatedForm.optionsFor(commitMode);
        NodeOptions inMemory = new NodeOptions(1, real.tick(), real.raft(), 0, real.maxUnappliedBytes(), false, true);
        for (int i = 1; i <= 3; i++) {
            nodes.add(new Node(i, folder, inMemory));
        }
        Members first = new Members(nodes.stream().map(node -> node.member).toList(), List.of());
        for (Node node : nodes) {
            nodes.forEach(other -> node.peers.met(other.id));
            node.raft.found(0, first);
        }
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

    void tick() {
        pass(NodeOptions.DEFAULT.tick());
    }

    void pass(Duration time) {
        nowNs += time.toNanos();
        for (Node node : nodes) {
            node.data.tick(node.raft, group -> false);
            node.data.paused(node.hasFullDisk ? 1 : 0);
            node.transfers.tick();
            node.sendHeartbeat();
        }
        for (boolean isBusy = true; isBusy; ) {
            for (Runnable task = work.poll(); task != null; task = work.poll()) {
                task.run();
            }
            isBusy = false;
            for (Node node : nodes) {
                isBusy |= node.raft.run() || !work.isEmpty();
            }
        }
    }

    void until(BooleanSupplier condition) {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            assertTrue(i < MAX_TICKS, "the group stands still");
            tick();
        }
    }

    /** Waits for a primary that is not cut off. */
    Node primary() {
        Supplier<Optional<Node>> find = () -> nodes.stream()
                .filter(node -> !node.isCutOff && node.data.term() > 0)
                .findAny();
        until(() -> find.get().isPresent());
        return find.get().orElseThrow();
    }

    /** Ends all partitions, and checks that all nodes get the keys of the primary. */
    void heal() {
        nodes.forEach(node -> node.isCutOff = false);
        for (int i = 0; i < 2 * NodeOptions.DEFAULT.raft().electionTicks(); i++) {
            tick();
        }
        Node primary = primary();
        until(() -> nodes.stream()
                .allMatch(node -> node.data.loaded() != 0 && node.data.offset() == primary.data.offset()));
        until(() -> nodes.stream().noneMatch(node -> node.databases.isReplaying()));
        nodes.forEach(node -> assertEquals(primary.contents(), node.contents()));
    }

    final class Node implements GroupStore, SlotStateMachine.Listener {
        final Databases databases = new Databases(NodeRuntime.system(), 2, Slot.Role.PRIMARY, BuiltIns.TYPES);
        final Scripts scripts = new Scripts(NodeRuntime.system(), () -> fail("no script runs"), false, () -> 0);
        final ServedGroups served = new ServedGroups();
        final PauseGate pauseGate = new PauseGate();
        final ReplicatedForm data;
        long commandTimeMs = NOW_MS;
        boolean isCutOff;
        boolean losesLargeMessages;
        /** Whether it takes no entries, because a majority goes on without it. */
        boolean hasFullDisk;
        /** Whether commands come from a client of the replica port. */
        boolean readsLocally;
        /** Lets the log seem long, until the next checkpoint. */
        boolean wantsCheckpoint;

        private final NodeId id;
        private final MemberId member;
        private final PeerTable peers;
        private final CheckpointTransfers transfers;
        private final RaftNode raft;
        private final CommitLedger ledger;
        private final Call call;

        Node(int number, Path folder, NodeOptions options) throws IOException {
            id = new NodeId(Integer.toString(number).repeat(40));
            member = new MemberId(PeerTable.number(id), 1);
            peers = new PeerTable(id, 1, () -> nowNs);
            CheckpointFolder files = new CheckpointFolder(folder.resolve("node" + number));
            transfers = new CheckpointTransfers(files, this::send, peers::node, () -> nowNs, work::add, file -> true);
            CommandStats stats = new CommandStats(TABLE.size());
            data = new ReplicatedForm(
                    new GroupParts(
                            NodeRuntime.system(),
                            databases,
                            served,
                            files,
                            transfers,
                            peers,
                            this::send,
                            new ClusterClock(() -> NOW_MS, () -> 0),
                            work::add,
                            work::add,
                            group -> 2,
                            this),
                    new ReplicatedForm.Commands(
                            () -> TABLE, stats, scripts, pauseGate, new Watchdog(NodeRuntime.system(), () -> 1000)),
                    RaftCommitsTest.RULES,
                    options);
            ledger = requireNonNull(data.commitMode().newLedger(() -> {}));
            call = new Call(
                    databases,
                    ledger,
                    stats.newShard(),
                    new SplittableRandom(1),
                    new KeyspaceEvents(new Broker(Relay.NONE)));
            Network network = (to, messages) ->
                    deliver(requireNonNull(peers.node(to)), node -> node.raft.receive(passing(messages)));
            raft = new RaftNode(
                    group -> member,
                    options,
                    new Environment(this, Runnable::run, network, () -> nowNs, new SplittableRandom(number)),
                    data.stateMachine());
            raft.pauseFollowing(group -> hasFullDisk);
        }

        long blockedLeaderships() {
            return raft.blockedLeaderships();
        }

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
                    default -> {
                        if (!dropsRepairRequests) {
                            node.data.received(id, body);
                        }
                    }
                }
            });
        }

        private void sendHeartbeat() {
            Heartbeat heartbeat = new Heartbeat("test", member, List.of(), data.loaded(), List.of());
            nodes.forEach(other -> deliver(other.id, node -> node.peers.heard(id, heartbeat)));
        }

        private void deliver(NodeId to, Consumer<Node> message) {
            nodes.stream()
                    .filter(node -> node.id.equals(to) && !node.isCutOff && !isCutOff)
                    .forEach(node -> work.add(() -> message.accept(node)));
        }

        /** Runs a command without any gate, unless it needs a quarantined key. */
        Reply run(int database, String line) {
            byte[][] command = Stream.of(line.split(" ")).map(Ascii::bytes).toArray(byte[][]::new);
            CommandSpec spec = requireNonNull(TABLE.named(command));
            SlotLocks locks = new SlotLocks();
            locks.add(
                    databases.get(database),
                    TABLE.keysOf(command),
                    spec.hasOtherDatabase() ? databases.get(1 - database) : null);
            locks.lock();
            try {
                call.begin(null, databases.get(database), new ReplyWriter(), commandTimeMs);
                if (spec.hasKeys()) {
                    call.locked(null, locks.first());
                }
                call.command(spec, command);
                if (!new Quarantine(databases).blocks(database, spec, command)) {
                    spec.body().run(call);
                }
                call.effects().collect();
                call.commit();
            } finally {
                locks.unlock();
            }
            if (readsLocally) {
                ledger.readLocally(0);
            }
            return new Reply(ledger.size(), ledger.take());
        }

        /** The expiries and hashes of all keys, by database and name. */
        Map<String, String> contents() {
            Map<String, String> all = new TreeMap<>();
            for (Keyspace each : databases.existing()) {
                for (Slot slot = each.nextWithKeys(0); slot != null; slot = each.nextWithKeys(slot.index() + 1)) {
                    slot.forEach(entry -> all.put(
                            each.database() + ":" + Ascii.string(entry.key()),
                            entry.expireAtMs() + " " + SlotDigest.hashOf(entry.value())));
                }
            }
            return all;
        }

        Map<String, QuarantinedValue> quarantined() {
            Map<String, QuarantinedValue> all = new TreeMap<>();
            new Quarantine(databases)
                    .forEach((slot, entry) ->
                            all.put(slot.database() + ":" + Ascii.string(entry.key()), Quarantine.valueOf(entry)));
            return all;
        }

        long info(String field) {
            InfoText text = new InfoText();
            data.describe(text);
            return Long.parseLong(text.toString().replaceAll("(?s).*" + field + ":(\\d+).*", "$1"));
        }

        /** Loads the checkpoint and replays the log, as after a restart. */
        void reload() {
            long loads = machine().loads();
            data.state().log().invalidate("a test wants it");
            until(() -> machine().loads() > loads && !databases.isReplaying());
        }

        GroupStateMachine machine() {
            return (GroupStateMachine) data.stateMachine();
        }

        @Override
        public Map<Integer, StoredState> groups() {
            return Map.of();
        }

        @Override
        public void write(List<GroupStore.Change> records) {
            wantsCheckpoint &= records.stream().noneMatch(GroupStore.Checkpoint.class::isInstance);
        }

        @Override
        public GroupStore.Size size() {
            return new GroupStore.Size(0, wantsCheckpoint ? 1 << 28 : 0);
        }

        @Override
        public void close() {}

        @Override
        public void leaderChanged() {}

        @Override
        public void failed(Throwable cause) {
            throw new AssertionError("a node has failed", cause);
        }
    }

    record Reply(int commits, Condition condition) {
        boolean mayLeave() {
            return condition.decide();
        }

        @Nullable String error() {
            return condition.error(0, commits);
        }
    }
}
