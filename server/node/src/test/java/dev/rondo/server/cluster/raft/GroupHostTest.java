package dev.rondo.server.cluster.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointFolder;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointTransfers;
import dev.rondo.server.cluster.raft.group.GroupPlan;
import dev.rondo.server.cluster.raft.group.HashedPlan;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.cluster.raft.peer.Heartbeat;
import dev.rondo.server.cluster.raft.peer.PeerTable;
import dev.rondo.server.command.Clock;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.proto.RaftProtos.NodeStatus;
import dev.rondo.server.replication.protocol.SlotChangeCodec;
import dev.rondo.server.replication.state.PlainStates;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The groups of several nodes in one process, with real threads and logs. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class GroupHostTest {
    private static final long MAX_AGE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int TICK_MS = 20;

    @TempDir
    Path parent;

    private final List<Node> nodes = new CopyOnWriteArrayList<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private volatile List<MemberId> founders = List.of();
    /** Whether the leaders may change the members of their groups, and pass groups on to other nodes. */
    private volatile boolean mayChange = true;

    /** How much time has passed that the test has not waited for. */
    private volatile long skippedNs;

    private long nanoTime() {
        return System.nanoTime() + skippedNs;
    }

    private final class Node implements SlotStateMachine.Listener, RaftCommits.Whereabouts {
        final NodeId id;
        final PeerTable peerTable;
        final ServedGroups served = new ServedGroups();
        final ExecutorService loader = Executors.newSingleThreadExecutor();
        final ExecutorService replayer = Executors.newSingleThreadExecutor();
        final Databases databases = new Databases(1, Slot.Role.ABSENT, BuiltIns.TYPES);
        final SlotChangeCodec changes = new SlotChangeCodec((slot, version, nowMs, command) -> false, BuiltIns.TYPES);
        final PlanGossip plans;
        final GroupData data;
        final GroupHost host;

        Node(int number) throws IOException {
            id = new NodeId(Integer.toHexString(number).repeat(40));
            peerTable = new PeerTable(id, SlotGroups.GROUPS, GroupHostTest.this::nanoTime);
            Member member = new Member(id, 1, "127.0.0.1", 7000 + number, 17_000 + number, "", 1);
            plans = new PlanGossip(
                    member,
                    peerTable,
                    databases.get(0),
                    () -> new PlacementSettings("", 1, 1, Duration.ofMinutes(5)),
                    GroupHostTest.this::nanoTime);
            Path folder = parent.resolve(Integer.toString(number));
            CheckpointFolder checkpoints = new CheckpointFolder(folder.resolve("checkpoints"));
            CheckpointTransfers copies = new CheckpointTransfers(
                    checkpoints, (to, kind, body) -> {}, peerTable::node, System::nanoTime, loader, file -> true);
            ClusterClock clock = new ClusterClock(Clock.system(), System::nanoTime);
            GroupParts parts = new GroupParts(
                    databases,
                    served,
                    checkpoints,
                    copies,
                    peerTable,
                    (to, kind, body) -> {},
                    clock,
                    loader,
                    replayer,
                    group -> 0,
                    this);
            data = new ShardedData(
                    parts,
                    id,
                    PlainStates.of(databases.get(0)),
                    this,
                    (slot, version, nowMs, command) -> false,
                    RaftCommitsTest.RULES,
                    slot -> {});
            host = GroupHost.open(
                    new RaftFolder(folder),
                    "cluster",
                    PeerTable.number(id),
                    GroupHostTest.this::deliver,
                    data,
                    served,
                    GroupHostTest.this::nanoTime);
            host.start();
        }

        List<Integer> led() {
            return IntStream.range(0, SlotGroups.GROUPS)
                    .filter(group -> served.of(group) != null)
                    .boxed()
                    .toList();
        }

        /** The number of groups whose state the node has. */
        int replicas() {
            return Long.bitCount(host.heartbeat(List.of(), List.of(), List.of()).loaded());
        }

        boolean isCurrent(int group) {
            return (host.heartbeat(List.of(), List.of(), List.of()).loaded() >>> group & 1) != 0;
        }

        Slot slot(int group) {
            return databases.get(0).slot(SlotGroups.first(group));
        }

        /** Changes a slot of a group that the node serves. */
        LeaderTerm change(int group) {
            Slot slot = slot(group);
            slot.lock();
            try {
                slot.position().nextSequence();
                LeaderTerm term = Objects.requireNonNull(served.of(group));
                term.propose(changes.ofAll(slot));
                return term;
            } finally {
                slot.unlock();
            }
        }

        void close() {
            host.close();
            data.close();
            loader.shutdown();
            replayer.shutdown();
        }

        @Override
        public void leaderChanged() {}

        @Override
        public boolean isElsewhere(int slot) {
            return false;
        }

        @Override
        public String redirection(int slot, boolean withTls) {
            throw new AssertionError("there are no clients");
        }

        @Override
        public void failed(Throwable cause) {
            failures.add(cause);
        }
    }

    private void deliver(MemberId to, List<GroupMessage> messages) {
        nodes.stream()
                .filter(node -> PeerTable.number(node.id) == to.node())
                .forEach(node -> node.host.receive(messages));
    }

    private void start(int count) throws IOException {
        for (int number = 1; number <= count; number++) {
            nodes.add(new Node(number));
        }
        founders = nodes.stream()
                .map(node ->
                        node.host.heartbeat(List.of(), List.of(), List.of()).member())
                .toList();
        nodes.forEach(node -> node.host.found(founders));
        timer.scheduleWithFixedDelay(this::tick, 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        try {
            for (Node from : nodes) {
                Heartbeat heartbeat = from.host.heartbeat(
                        List.of(), from.peerTable.heardOf(MAX_AGE_NS), from.peerTable.seen(from.plans.rememberNs()));
                NodeStatus status = NodeStatus.newBuilder()
                        .setPlacement(from.plans.status())
                        .build();
                nodes.forEach(to -> to.plans.heard(from.id, status));
                nodes.forEach(to -> to.peerTable.heard(from.id, heartbeat));
            }
            if (mayChange) {
                nodes.forEach(node -> node.plans.tick());
                nodes.forEach(node -> node.host.tick(node.peerTable, node.plans));
            }
        } catch (RuntimeException | Error e) {
            failures.add(e);
        }
    }

    @AfterEach
    void close() throws InterruptedException {
        timer.shutdown();
        timer.awaitTermination(10, TimeUnit.SECONDS);
        nodes.forEach(Node::close);
        assertEquals(List.of(), failures);
    }

    /** Whether every group has the leader that it should have, so that no leadership moves any more. */
    private boolean isSettled() {
        return nodes.stream().allMatch(node -> node.led().equals(wanted(node)))
                && nodes.stream().mapToInt(node -> node.led().size()).sum() == SlotGroups.GROUPS;
    }

    private List<Integer> wanted(Node node) {
        GroupPlan plan = node.plans.plan();
        return IntStream.range(0, SlotGroups.GROUPS)
                .filter(group -> plan.voters(group).indexOf(PeerTable.number(node.id)) == 0)
                .boxed()
                .toList();
    }

    @Test
    void aNodeThatStopsHandsItsGroupsToTheOthers() throws IOException {
        start(3);
        await().atMost(Duration.ofSeconds(30)).until(this::isSettled);
        mayChange = false;
        Node stopping = nodes.get(0);
        List<Integer> handedOver = stopping.led();
        stopping.host.markLeaving();
        stopping.host.passOnAll(stopping.peerTable);
        assertEquals(List.of(), stopping.led());
        for (int group : handedOver) {
            assertEquals(
                    1,
                    nodes.stream().filter(node -> node.served.of(group) != null).count(),
                    "group " + group);
        }
    }

    private List<List<Integer>> leaderships() {
        return nodes.stream().map(Node::led).toList();
    }

    /** A command like ZUNIONSTORE can take seconds. Here, the lock of its slot is held instead. */
    @Test
    void aSlowChangeDoesNotCostAFollowerItsLeaderships() throws IOException {
        start(3);
        await().atMost(Duration.ofSeconds(30)).until(this::isSettled);
        mayChange = false;
        List<List<Integer>> before = leaderships();
        int group = before.get(0).get(0);
        Slot copy = nodes.get(1).slot(group);
        copy.lock();
        try {
            LeaderTerm term = nodes.get(0).change(group);
            await().until(() -> term.committed() == 1);
            await().during(Duration.ofMillis(1500)).until(() -> leaderships().equals(before));
            assertEquals(0, copy.position().sequence());
        } finally {
            copy.unlock();
        }
        await().until(() -> copy.position().sequence() == 1);
    }

    private static boolean leads(Node node, int group) {
        InfoText text = new InfoText();
        node.host.describe(text);
        return text.toString().contains("raft_group" + group + ":role=leader");
    }

    /** A leader stops while both followers apply a slow change. One of them leads, but the other one is done first. */
    @Test
    void aLeaderWhoseStateIsBehindPassesTheGroupOn() throws IOException {
        start(3);
        await().atMost(Duration.ofSeconds(30)).until(this::isSettled);
        Node stopping = nodes.get(0);
        int group = stopping.led().get(0);
        Slot second = nodes.get(1).slot(group);
        Slot third = nodes.get(2).slot(group);
        second.lock();
        third.lock();
        try {
            LeaderTerm term = stopping.change(group);
            await().until(() -> term.committed() == 1);
            await().until(() -> Stream.of(nodes.get(1), nodes.get(2)).noneMatch(each -> each.isCurrent(group)));
            stopping.host.markLeaving();
            stopping.host.passOnAll(stopping.peerTable);
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> leads(nodes.get(1), group) || leads(nodes.get(2), group));
            Node other = nodes.get(leads(nodes.get(1), group) ? 2 : 1);
            other.slot(group).unlock();
            await().atMost(Duration.ofSeconds(30)).until(() -> other.served.of(group) != null);
        } finally {
            Stream.of(second, third).filter(Slot::isLockedByMe).forEach(Slot::unlock);
        }
    }

    /** A fourth node takes over a share of the copies. Then it is away for so long that the others need them again. */
    @Test
    void aNodeReturnsToGroupsThatItHasLeft() throws Exception {
        start(3);
        await().atMost(Duration.ofSeconds(30)).until(this::isSettled);
        Node fourth = new Node(4);
        nodes.add(fourth);
        int copies = HashedPlan.VOTERS * SlotGroups.GROUPS;
        await().atMost(Duration.ofSeconds(30))
                .until(() -> fourth.replicas() > 0
                        && nodes.stream().mapToInt(Node::replicas).sum() == copies);
        timer.submit(() -> nodes.remove(fourth)).get(); // so that nobody hears it after the jump in time
        fourth.close();
        skippedNs = TimeUnit.MINUTES.toNanos(6);
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertTrue(
                        nodes.stream().mapToInt(Node::replicas).sum() == copies && isSettled(), this::describe));
    }

    private String describe() {
        InfoText text = new InfoText();
        nodes.forEach(node -> node.host.describe(text));
        return text.toString();
    }

    /** A crash has interrupted the departure before the checkpoint was deleted. */
    @Test
    void aNodeDoesNotFoundAGroupAgainThatItHasLeft() throws IOException {
        Path folder = Files.createDirectories(parent.resolve("1"));
        Path checkpoint = Files.createDirectories(folder.resolve("checkpoints")).resolve("0-9-2.rdb");
        Files.writeString(checkpoint, "content");
        new MemberIdFile(folder.resolve("departures"), new MemberId(1, 1), true).leave(0);
        start(1);
        Node only = nodes.get(0);
        await().until(() -> only.led().size() == SlotGroups.GROUPS - 1);
        assertEquals(SlotGroups.GROUPS - 1, only.replicas());
        await().until(() -> !Files.exists(checkpoint));
    }

    @Test
    void aSingleNodeHasNobodyToWaitFor() throws IOException {
        start(1);
        await().until(this::isSettled);
        Node only = nodes.get(0);
        // A node that waits for a successor gives up only after three seconds.
        assertTimeout(Duration.ofMillis(2900), () -> only.host.passOnAll(only.peerTable));
        assertEquals(SlotGroups.GROUPS, only.led().size(), "it serves until its end");
    }
}
