package dev.rondo.server.cluster.raft.checkpoint;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.RaftGroup;
import dev.rondo.raft.core.StoredState;
import dev.rondo.raft.node.Environment;
import dev.rondo.raft.node.NodeOptions;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.raft.wal.GroupStore;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.Commands;
import dev.rondo.server.cluster.raft.data.RaftCommits;
import dev.rondo.server.cluster.raft.data.RaftCommitsTest;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.cluster.raft.peer.PeerSender;
import dev.rondo.server.command.CommandRunner;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.dispatch.replay.Replayer;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.state.PlainStates;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Nodes with the Raft group of the hash tag {@code {t}}. One thread does everything, and also moves the clock. Messages
 * and logs stay in memory, and checkpoints are files.
 */
public final class MemoryCluster {
    static final int GROUP = SlotGroups.of(KeySlot.of(Ascii.bytes("{t}")));
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final long TICK_NS = NodeOptions.DEFAULT.tick().toNanos();
    private static final int MAX_TICKS = 1000;
    public static final int MAX_REQUEST_BYTES = 5 << 20;

    private final CommandTable table = new CommandTable(Commands.ofData(() -> 64 << 20));
    private final Path folder;
    private final List<Node> nodes = new ArrayList<>();
    private final Deque<Runnable> work = new ArrayDeque<>();
    private long nowNs;
    private @Nullable Throwable failure;

    MemoryCluster(Path folder, int count) throws IOException {
        this.folder = folder;
        for (int i = 0; i < count; i++) {
            add();
        }
        Members first = new Members(nodes.stream().map(node -> node.member).toList(), List.of());
        nodes.forEach(node -> node.raft.found(GROUP, first));
    }

    /** Adds a node that is not a member of the group. */
    Node add() throws IOException {
        Node node = new Node(nodes.size() + 1);
        nodes.add(node);
        return node;
    }

    List<Node> nodes() {
        return nodes;
    }

    private @Nullable NodeId idOf(MemberId member) {
        return nodes.stream()
                .filter(node -> node.member.equals(member))
                .map(node -> node.id)
                .findFirst()
                .orElse(null);
    }

    /** Does everything that needs no time. */
    void run() {
        boolean isBusy = true;
        while (isBusy) {
            isBusy = !work.isEmpty();
            for (Runnable task = work.poll(); task != null; task = work.poll()) {
                task.run();
            }
            for (Node node : nodes) {
                isBusy |= node.raft.run();
            }
        }
        if (failure != null) {
            throw new AssertionError("a node has failed", failure);
        }
    }

    /** Lets some time pass, so that all nodes hear of the last commits. */
    void settle() {
        for (int i = 0; i < NodeOptions.DEFAULT.raft().electionTicks(); i++) {
            run();
            nowNs += TICK_NS;
        }
        run();
    }

    /** Lets at least this time pass. */
    void pass(Duration time) {
        long endNs = nowNs + time.toNanos();
        while (nowNs < endNs) {
            settle();
        }
    }

    /** Lets time pass until a node serves the group. */
    Node leader() {
        for (int i = 0; i < MAX_TICKS; i++) {
            run();
            for (Node node : nodes) {
                if (node.served.of(GROUP) != null) {
                    return node;
                }
            }
            nowNs += TICK_NS;
        }
        throw new AssertionError("nobody serves the group");
    }

    /** A node, with all parts of the commit mode that a single group needs. */
    final class Node {
        boolean isVoterAway;
        final MemberId member;
        final NodeId id;
        final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.ABSENT, BuiltIns.TYPES);
        final CheckpointFolder checkpoints;
        final CommandRunner commands;
        final RaftCommits commits;
        private final RaftNode raft;
        private final ServedGroups served = new ServedGroups();
        private final CheckpointTransfers copies;
        private final CommitLedger ledger;
        private MemberId identity;

        Node(int number) throws IOException {
            this.member = new MemberId(number, 1);
            this.identity = member;
            this.id = new NodeId(Integer.toHexString(number).repeat(40));
            this.checkpoints = new CheckpointFolder(folder.resolve(member.toString()));
            this.copies = new CheckpointTransfers(
                    checkpoints, this::send, MemoryCluster.this::idOf, () -> nowNs, work::add, file -> true);
            Replayer replayer = new Replayer(databases, () -> table, new CommandStats(table.size()));
            SlotChangeCodec changes = new SlotChangeCodec(replayer::apply, BuiltIns.TYPES);
            this.commits = new RaftCommits(
                    served, changes, RaftCommitsTest.RULES, slot -> 0, new Nowhere(), () -> nowNs, MAX_REQUEST_BYTES);
            this.ledger = commits.newLedger(() -> {});
            this.commands = new CommandRunner(table, databases, ledger);
            this.raft = new RaftNode(
                    group -> identity,
                    NodeOptions.DEFAULT,
                    new Environment(
                            new NoStore(),
                            Runnable::run,
                            (to, messages) -> work.add(() -> nodes.forEach(node -> {
                                if (node.member.equals(to)) {
                                    node.raft.receive(messages);
                                }
                            })),
                            () -> nowNs,
                            new SplittableRandom(number)),
                    slots(changes, commits));
        }

        private SlotStateMachine slots(SlotChangeCodec changes, RaftCommits commits) {
            return new SlotStateMachine(
                    databases,
                    PlainStates.of(databases.get(0)),
                    changes,
                    served,
                    checkpoints,
                    copies,
                    MemoryCluster.this::idOf,
                    slot -> {},
                    commits::progressed,
                    work::add,
                    work::add,
                    () -> NOW_MS,
                    new SlotStateMachine.Listener() {
                        @Override
                        public void leaderChanged() {}

                        @Override
                        public void failed(Throwable cause) {
                            failure = cause;
                        }
                    });
        }

        private void send(NodeId to, PeerSender.Kind kind, byte[] body) {
            work.add(() -> nodes.forEach(node -> {
                if (node.id.equals(to)) {
                    node.receive(id, kind, body);
                }
            }));
        }

        private void receive(NodeId from, PeerSender.Kind kind, byte[] body) {
            if (kind == PeerSender.Kind.CHECKPOINT_REQUEST) {
                copies.requested(from, body);
            } else {
                copies.received(from, body);
            }
        }

        /** Runs a command, and returns the condition that the client's reply waits for. */
        Condition run(String... words) {
            commands.run(NOW_MS, words);
            return ledger.take();
        }

        /** The condition of everything that the node has done since the last one. */
        Condition condition() {
            return ledger.take();
        }

        /** Runs an action with this node's part in the group. */
        <T extends @Nullable Object> T ask(Function<RaftGroup, T> action) {
            return ask(GROUP, action);
        }

        /** Starts another group, with this node as its only member. */
        void found(int group) {
            raft.found(group, new Members(List.of(member), List.of()));
            pass(Duration.ofSeconds(2));
        }

        /** Lets the log of a group grow by a record that changes nothing here. No other node must get it. */
        void pad(int group, int bytes) {
            Objects.requireNonNull(served.of(group)).propose(new byte[bytes]);
            MemoryCluster.this.run();
        }

        <T extends @Nullable Object> T ask(int group, Function<RaftGroup, T> action) {
            CompletableFuture<T> answer = raft.execute(group, action);
            MemoryCluster.this.run();
            return answer.join();
        }

        /** Makes a checkpoint if the log has grown. */
        void makeCheckpoint() {
            makeCheckpoint(RaftLogBudget.ofHeap(NodeRuntime.system()));
        }

        void makeCheckpoint(RaftLogBudget budget) {
            tick(checkpointer(budget, work::add));
        }

        CheckpointPolicy checkpointer(RaftLogBudget budget, Executor writer) {
            return checkpointer(checkpoints, budget, writer);
        }

        CheckpointPolicy checkpointer(CheckpointFolder target, RaftLogBudget budget, Executor writer) {
            return new CheckpointPolicy(target, copies, databases, writer, budget, served, () -> nowNs);
        }

        void tick(CheckpointPolicy checkpointer) {
            for (int tick = 0; tick < 2; tick++) { // the first one learns the size of all logs
                checkpointer.tick(raft, group -> isVoterAway);
                MemoryCluster.this.run();
            }
        }

        /** Leaves the group, without asking its other members. */
        void leave() {
            identity = new MemberId(member.node(), 2);
            raft.forget(GROUP);
        }

        /** Passes the leadership of the group to another node. */
        void transferTo(Node successor) {
            raft.transfer(GROUP, successor.member);
            MemoryCluster.this.run();
            if (leader() != successor) {
                throw new AssertionError("the successor has not taken over");
            }
        }
    }

    /** Clients find no other node for the group. */
    private static final class Nowhere implements RaftCommits.Whereabouts {
        @Override
        public boolean isElsewhere(int slot) {
            return SlotGroups.of(slot) != GROUP;
        }

        @Override
        public String redirection(int slot, boolean withTls) {
            return "CLUSTERDOWN";
        }
    }

    /** Keeps nothing, because no node starts again. */
    private static final class NoStore implements GroupStore {
        @Override
        public Map<Integer, StoredState> groups() {
            return Map.of();
        }

        @Override
        public void write(List<Change> records) {}

        @Override
        public void close() {}
    }
}
