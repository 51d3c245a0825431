package dev.rondo.server.consensus;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.GroupChannel;
import dev.rondo.membership.security.ProtocolVersions;
import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Message;
import dev.rondo.raft.wal.PacketCodec;
import dev.rondo.raft.wal.WriteAheadLog;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.ClusterUpgrade;
import dev.rondo.server.cluster.SimulatedRules;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.consensus.peer.Heartbeat;
import dev.rondo.server.consensus.peer.PeerSender;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.consensus.proto.RaftProtos.ClockReading;
import dev.rondo.server.consensus.proto.RaftProtos.NodeStatus;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.TombstoneBudget;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.replication.protocol.EffectApplier;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.stream.PublishedMessages;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A single node without a bus. The test sends the messages of another one. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RaftClusterTest {
    private static final Member SELF = member("1", 7001);
    private static final Member OTHER = member("2", 7002);
    private static final String ID = "89abcdef01234567".repeat(2) + "00000000";
    private static final long MARK = 0x89abcdef01234567L;
    private static final long LATE_TERM = 1000;
    private static final EffectApplier NO_EFFECTS =
            (slot, version, nowMs, command, value) -> "ERR no effect is expected";

    @TempDir
    Path folder;

    private final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.ABSENT, BuiltIns.TYPES);
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final ClusterClock clock = new ClusterClock(Clock.of(NodeRuntime.system()), System::nanoTime);
    private ClusterService service;
    private ShardService shards;
    private RaftParts parts;
    private RaftCluster cluster;

    private static final class NewFolder implements ClusterUpgrade.Store {
        @Override
        public ProtocolVersions supported() {
            return ProtocolVersions.SUPPORTED;
        }

        @Override
        public @Nullable ClusterVersion versionAtStart() {
            return null;
        }

        @Override
        public void keep(ClusterVersion version) {}
    }

    private static Member member(String digit, int port) {
        return new Member(new NodeId(digit.repeat(40)), 1, "127.0.0.1", port, port + 10_000, "", 100);
    }

    @BeforeEach
    void prepare() {
        service = new ClusterService(
                Sockets.system(),
                GroupChannel.jgroups(NodeRuntime.system()),
                SELF,
                new NewFolder(),
                new Watchdog(NodeRuntime.system(), () -> 0),
                failures::add);
        PublishedMessages.Sink noSubscribers = new PublishedMessages.Sink() {
            @Override
            public void published(byte[] channel, byte[] message, long term) {}

            @Override
            public void publishedToShard(int slot, byte[] channel, byte[] message, long term) {}
        };
        shards = new ShardService(
                service,
                databases.get(0),
                new TombstoneBudget(),
                new ShardService.StreamParts(
                        ReplicationSettings.of(NodeRuntime.system()),
                        () -> 0,
                        command -> new byte[0][],
                        NO_EFFECTS,
                        noSubscribers),
                new Broker(Relay.NONE),
                () -> 0,
                slot -> {});
    }

    private void open() throws IOException {
        parts = new RaftParts(
                service,
                databases,
                GroupScheme.SLOT_RANGES,
                folder,
                clock,
                () -> new CommandTable(List.of()),
                new PauseGate(),
                new Watchdog(NodeRuntime.system(), () -> 0),
                failures::add);
        cluster = new RaftCluster(
                parts,
                new ShardedForm(parts, shards, NO_EFFECTS, new SimulatedRules(), slot -> {}),
                new RaftCluster.Settings(
                        Duration.ofMillis(500),
                        List.of(),
                        () -> new PlacementSettings("", 1, 1, Duration.ofMinutes(5)),
                        null));
        parts.members.agreedOn(List.of(SELF, OTHER));
        cluster.load();
    }

    /** Starts a node that leads all groups alone. */
    private void serve() throws IOException, InterruptedException {
        ClusterFile file = new ClusterFile(folder.resolve("raft"));
        file.join(ID);
        file.choose(List.of());
        open();
        cluster.start();
    }

    @AfterEach
    void close() {
        cluster.close();
        service.close();
        assertEquals(List.of(), failures);
    }

    /** The other node says that it leads a group. */
    private void hear(long mark, int group) {
        Heartbeat.Led led = new Heartbeat.Led(group, LATE_TERM, PeerTable.number(OTHER.id()), 0, List.of());
        hear(OTHER.id(), mark, Clock.of(NodeRuntime.system()), List.of(led));
    }

    private void hear(NodeId from, long mark, Clock itsClock, List<Heartbeat.Led> led) {
        NodeStatus status = new Heartbeat(ID, null, List.of(), 0, led)
                .toMessage(new ClusterClock(itsClock, System::nanoTime).reading());
        receive(from, PeerSender.Kind.HEARTBEAT, mark, status.toByteArray());
    }

    private void receive(NodeId from, PeerSender.Kind kind, long mark, byte[] body) {
        ByteBuffer message = ByteBuffer.allocate(1 + Long.BYTES + body.length);
        message.put((byte) kind.ordinal()).putLong(mark).put(body);
        parts.messenger.received(from, message.array(), 0, message.capacity());
    }

    private boolean isElsewhere(int group) {
        return shards.clientRouting().isElsewhere(SlotGroups.first(group));
    }

    @Test
    void messagesOfAnotherClusterAreIgnored() throws IOException, InterruptedException {
        serve();
        await().until(() -> {
            hear(MARK + 1, 3);
            hear(0, 4); // of a node that does not belong to a cluster yet
            hear(MARK, 5);
            return isElsewhere(4) && isElsewhere(5);
        });
        assertFalse(isElsewhere(3));
    }

    @Test
    void newsBringTheTimeOfOtherNodes() throws IOException, InterruptedException {
        serve();
        long hourMs = Duration.ofHours(1).toMillis();
        Clock ahead = () -> System.currentTimeMillis() + hourMs;
        await().until(() -> {
            hear(OTHER.id(), MARK, ahead, List.of());
            hear(new NodeId("3".repeat(40)), MARK, ahead, List.of());
            return clock.nowMs() > System.currentTimeMillis() + hourMs / 2;
        });
    }

    @Test
    void malformedNewsDoNotSetTheTime() throws IOException, InterruptedException {
        serve();
        long hourMs = Duration.ofHours(1).toMillis();
        ClockReading ahead = new ClusterClock(() -> System.currentTimeMillis() + hourMs, System::nanoTime).reading();
        byte[] onlyReading = NodeStatus.newBuilder().setClock(ahead).build().toByteArray();

        receive(OTHER.id(), PeerSender.Kind.HEARTBEAT, MARK, onlyReading);
        receive(new NodeId("3".repeat(40)), PeerSender.Kind.HEARTBEAT, MARK, onlyReading);
        clock.tick();

        assertTrue(clock.nowMs() < System.currentTimeMillis() + hourMs / 2);
    }

    @Test
    void aLeaderIsKnownByItsFirstMessage() throws IOException, InterruptedException {
        Path raft = Files.createDirectory(folder.resolve("raft"));
        MemberId self;
        try (WriteAheadLog log =
                WriteAheadLog.open(NodeRuntime.system(), raft.resolve("log"), ID, PeerTable.number(SELF.id()))) {
            self = log.self();
        }
        serve();
        NodeId newcomer = new NodeId("3".repeat(40)); // nobody has announced it yet
        MemberId leader = new MemberId(PeerTable.number(newcomer), 1);
        AtomicLong term = new AtomicLong(LATE_TERM);
        SlotState slot = shards.replication().states().of(0);
        await().until(() -> {
            Message heartbeat = new Message.Heartbeat(leader, self, term.incrementAndGet(), 0, 0, false);
            ByteBuffer packet = PacketCodec.encode(List.of(new GroupMessage(0, heartbeat)))[0];
            byte[] body = new byte[packet.remaining()];
            packet.get(body);
            receive(newcomer, PeerSender.Kind.RAFT, MARK, body);
            return slot.phase() == SlotState.Phase.IN_SYNC;
        });
    }

    @Test
    void aNodeCountsAsInSyncOnlyWhenItServesClients() throws IOException, InterruptedException {
        serve();
        await().until(() -> service.authority().replicaSets().size() == SlotGroups.GROUPS);
        assertTrue(service.authority().replicaSets().stream()
                .allMatch(set -> set.inSync().isEmpty()));
        cluster.markStarted();
        await().until(() -> service.authority().replicaSets().stream()
                .allMatch(set -> set.inSync().contains(SELF.id())));
    }
}
