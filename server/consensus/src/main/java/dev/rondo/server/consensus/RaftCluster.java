package dev.rondo.server.consensus;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.BusConfig;
import dev.rondo.membership.bus.ClusterListener;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.Message;
import dev.rondo.raft.wal.PacketCodec;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.DirectMessages;
import dev.rondo.server.cluster.Replicator;
import dev.rondo.server.consensus.data.GroupData;
import dev.rondo.server.consensus.peer.PeerSender;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.peer.RaftMessenger;
import dev.rondo.server.consensus.proto.RaftProtos.NodeStatus;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.transport.Purpose;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates with Raft groups: the one group of a replicated server, or those of a sharded cluster in commit mode
 * {@code raft}. One timer thread drives all parts. {@link GroupData} has the keys. Thread-safe.
 */
public final class RaftCluster implements Replicator {
    private static final Logger log = LoggerFactory.getLogger(RaftCluster.class);
    private static final long TICK_MS = 100;
    private static final long LAST_TICK_S = 2;
    private static final long REMINDER_NS = TimeUnit.SECONDS.toNanos(10);

    /** The disk of an idle node is measured once in so many ticks. */
    private static final int DISK_TICKS = 5;

    /**
     * The configuration of a node.
     *
     * @param seeds the bus addresses that this node was told to join
     * @param firstKeys writes the data of the single server that this node was; null if it has none
     */
    public record Settings(
            Duration electionTimeout,
            List<String> seeds,
            Supplier<PlacementSettings> placement,
            RaftFolder.@Nullable CheckpointSource firstKeys) {}

    private final NodeRuntime runtime;
    private final RaftParts parts;
    private final RaftForm form;
    private final PlanGossip plans;
    private final Founding founding;
    private final GroupStartup startup;
    private final Heartbeats heartbeats;
    private final LeaderTable leaders;
    private final RaftAuthority authority;
    private final RaftStatus status;
    private final Retirement retirement;
    private final ExecutorService lookups;
    private final ScheduledExecutorService timer;
    private final AtomicBoolean isAnnouncementDue = new AtomicBoolean();
    private volatile boolean isKnown; // whether every group has had a leader
    private long ticks; // confined to the timer thread

    /** Opens what the node has on disk, and becomes the authority of its slots. */
    public RaftCluster(RaftParts parts, RaftForm form, Settings settings) throws IOException {
        this.runtime = parts.runtime;
        this.parts = parts;
        this.form = form;
        this.lookups = runtime.newExecutor("raft-seeds", 1);
        this.timer = runtime.newScheduler("raft-members");
        this.plans = new PlanGossip(
                parts.service.self(),
                parts.scheme,
                parts.peers,
                parts.databases.get(0),
                settings.placement,
                runtime::nanoTime);
        ClusterFile file = new ClusterFile(parts.folder.path());
        this.founding = new Founding(
                parts.service, parts.peers, plans, file, new Seeds(settings.seeds, lookups), settings.firstKeys);
        this.heartbeats = new Heartbeats(parts, form, plans, founding);
        this.leaders = new LeaderTable(parts, form);
        this.startup = new GroupStartup(parts, form, settings.electionTimeout, file, founding);
        GroupHealth health = new GroupHealth(parts.scheme, parts.peers, plans);
        this.authority = new RaftAuthority(parts, startup, plans, health);
        this.status = new RaftStatus(parts, form, startup, plans, health);
        this.retirement = new Retirement(parts, heartbeats, health, timer::isShutdown);
        parts.whenLeaderChanges(this::announceSoon);
        for (PeerSender.Kind kind : PeerSender.Kind.values()) {
            parts.messenger.receive(kind, receiverOf(kind));
        }
        parts.service.governBy(authority);
    }

    private DirectMessages.Receiver receiverOf(PeerSender.Kind kind) {
        return switch (kind) {
            case HEARTBEAT -> this::receiveHeartbeat;
            case RAFT -> this::receivePacket;
            case CHECKPOINT_REQUEST -> RaftMessenger.withCopies(parts.transfers::requested);
            case CHECKPOINT_PART -> RaftMessenger.withCopies(parts.transfers::received);
            case TRANSACTION -> RaftMessenger.withCopies(form::receiveTransaction);
            case REPAIR -> RaftMessenger.withCopies(form.data()::repairRequested);
        };
    }

    public RaftStatus status() {
        return status;
    }

    /** The beginning of the cluster's id; 0 while this node belongs to no cluster. */
    public long clusterMark() {
        return parts.messenger.clusterMark();
    }

    // ---- the start ----

    /** Continues the groups that are on disk. They load their keys and run the commands in their logs. */
    @Override
    public void load() {
        GroupHost opened = startup.host();
        if (opened != null) {
            opened.start();
        }
    }

    @Override
    public void join(BusConfig config, UnaryOperator<ClusterListener> seam) throws IOException, InterruptedException {
        parts.service.connect(
                config.withSecurity(config.security().inRaftCluster(this::clusterMark)), SlotTable.NONE, seam);
        parts.service.awaitPlace();
    }

    /**
     * Begins to look for the other nodes. The node must have joined the bus. Returns when every group has a leader, or
     * when this seems to take long.
     */
    @Override
    public void start() throws InterruptedException {
        repeat(this::tick);
        repeat(form::tick);
        long remindAtNs = runtime.nanoTime() + REMINDER_NS;
        while (!isKnown && !timer.isShutdown()) {
            runtime.sleep(TimeUnit.MILLISECONDS.toNanos(10));
            if (runtime.nanoTime() - remindAtNs > 0) {
                remindAtNs = runtime.nanoTime() + REMINDER_NS;
                GroupHost running = startup.host();
                if (running != null) {
                    explainMissingLeaders(running.stats());
                    return; // this node may be able to serve the others
                }
                List<String> missingSeeds = founding.missingSeeds();
                log.warn(
                        "This node does not belong to a cluster yet. A new one begins only when all nodes of --join are"
                                + " there, because any of them may have data. Missing here: {}",
                        missingSeeds.isEmpty()
                                ? "none. Others may miss some, or a cluster still counts on this address"
                                : String.join(", ", missingSeeds));
            }
        }
    }

    /** A long replay must not look like a lost majority: the remedy for that can lose writes. */
    private void explainMissingLeaders(GroupStats stats) {
        List<List<NodeId>> groups = parts.peers.groups(PeerTable.SILENT_NS);
        IntStream unserved = IntStream.range(0, groups.size())
                .filter(group -> groups.get(group).isEmpty());
        if (stats.haveLeaders(unserved)) {
            log.info(parts.scheme.sentence(
                    "The elected primary still loads its keys", "Some elected leaders still load their keys"));
        } else {
            log.warn(
                    "{}: a majority of the nodes with their data must be there."
                            + " If their folders are lost, see rondo recover",
                    parts.scheme.sentence("The group has no primary", "Not all slots have a leader"));
        }
    }

    @Override
    public void markStarted() {
        heartbeats.markStarted();
        announceSoon();
    }

    @Override
    public void watchBy(Watchdog watchdog) {
        watchdog.watch("raft-members", timer);
        GroupHost running = startup.host();
        if (running != null) {
            running.watchBy(watchdog);
        }
    }

    // ---- regular work, on the timer thread ----

    /** A task that fails does not keep the others from running. */
    private void repeat(Runnable task) {
        timer.scheduleWithFixedDelay(
                () -> Guard.run(log, "A regular task of the Raft groups failed", task),
                0,
                TICK_MS,
                TimeUnit.MILLISECONDS);
    }

    private void tick() {
        ticks++;
        GroupHost running = startup.host();
        heartbeats.send(running);
        if (running == null) {
            startup.join();
        } else {
            startup.found(running);
            parts.service.transport().takeAdvanced(Purpose.BULK).forEach(running::sendingTo);
            parts.service.transport().takeDisconnected(Purpose.CONTROL).forEach(running::disconnectedFrom);
            plans.tick();
            running.tick(parts.peers, plans);
            parts.transfers.tick();
            running.measureDisk(parts.databases.memory().usage()::dataBytes, ticks % DISK_TICKS == 0);
            running.limit(DiskLimits.of(
                    parts.service.self().id(), authority.disks(), () -> parts.peers.statuses(PeerTable.SILENT_NS)));
        }
        showLeaders();
    }

    private void showLeaders() {
        boolean areAllLed = leaders.publish();
        boolean mayBeRefused = startup.host() == null && founding.bringsData();
        isKnown = isKnown || areAllLed && !mayBeRefused;
    }

    private void announceLeaders() {
        isAnnouncementDue.set(false);
        heartbeats.send(startup.host());
        showLeaders();
    }

    private void announceSoon() {
        if (!isAnnouncementDue.getAndSet(true)) {
            try {
                timer.execute(() -> Guard.run(log, "The new leader can't be announced", this::announceLeaders));
            } catch (RejectedExecutionException e) {
                log.debug("The node stops", e);
            }
        }
    }

    // ---- messages ----

    private void receiveHeartbeat(NodeId from, byte[] buffer, int offset, int length) throws IOException {
        heartbeats.received(from, NodeStatus.parser().parseFrom(buffer, offset, length));
        if (form.mustAnnounceLeader()) {
            announceSoon();
        }
    }

    private void receivePacket(NodeId from, byte[] buffer, int offset, int length) throws IOException {
        GroupHost running = startup.host();
        if (running != null) {
            parts.peers.sentRaftMessage(from);
            running.receive(usable(PacketCodec.decode(buffer, offset, length)));
        }
    }

    /** Drops votes until clocks were compared. So with correct clocks, a leader never serves without an agreed time. */
    private List<GroupMessage> usable(List<GroupMessage> messages) {
        return parts.clock.hasHeardAnyone()
                ? messages
                : messages.stream()
                        .filter(each -> !(each.message() instanceof Message.VoteAnswer))
                        .toList();
    }

    // ---- health ----

    @Override
    public @Nullable String outage() {
        return status.outage();
    }

    @Override
    public @Nullable String linkFault() {
        return status.linkFault();
    }

    @Override
    public @Nullable String pendingWork() {
        return status.pendingWork();
    }

    // ---- the end ----

    @Override
    public boolean retire(long timeoutMs) {
        return retirement.run(timeoutMs);
    }

    @Override
    public void stay() {
        retirement.cancel();
    }

    /** Hands the leadership of all groups to other nodes, if there are any. They have the data already. */
    @Override
    public long handOver(long timeoutMs) {
        GroupHost running = startup.host();
        if (running != null) {
            running.markLeaving();
            form.handOver(running);
        }
        return timeoutMs;
    }

    @Override
    public void drain(long timeoutMs) {
        form.drain(timeoutMs);
    }

    @Override
    public void close() {
        timer.shutdownNow(); // first, because a tick uses all that is closed below
        try {
            if (!runtime.await(timer::awaitTermination, TimeUnit.SECONDS.toNanos(LAST_TICK_S))) {
                log.warn("A regular task of the Raft groups does not end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        GroupHost running = startup.host();
        if (running != null) {
            running.close();
        }
        form.close();
        lookups.shutdown();
        parts.close();
    }
}
