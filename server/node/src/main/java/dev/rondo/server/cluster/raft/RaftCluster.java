package dev.rondo.server.cluster.raft;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.group.RateLimitedWarning;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Message;
import dev.rondo.raft.wal.PacketCodec;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.backup.node.CommonCut;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointFolder;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointTransfers;
import dev.rondo.server.cluster.raft.data.GroupData;
import dev.rondo.server.cluster.raft.data.GroupParts;
import dev.rondo.server.cluster.raft.group.GroupStatus;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.cluster.raft.peer.Heartbeat;
import dev.rondo.server.cluster.raft.peer.Packet;
import dev.rondo.server.cluster.raft.peer.PeerSender;
import dev.rondo.server.cluster.raft.peer.PeerTable;
import dev.rondo.server.cluster.routing.DiskReport;
import dev.rondo.server.cluster.routing.ReplicaSet;
import dev.rondo.server.cluster.routing.SlotAuthority;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.config.Form;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.file.Folders;
import dev.rondo.server.group.Group;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.KeyCounts;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.metrics.Info;
import dev.rondo.server.metrics.InfoSection;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.persistence.snapshot.CheckpointFile;
import dev.rondo.server.persistence.snapshot.LoadException;
import dev.rondo.server.proto.RaftProtos.NodeStatus;
import dev.rondo.server.transport.Purpose;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's part in a replicated server, or in a sharded cluster with commit mode {@code raft}. It finds the other
 * members of the Raft groups, or founds the groups, and tells who leads them. {@link GroupData} has their keys.
 * Thread-safe.
 *
 * <p>The class is long because it creates and connects all parts of this package.
 */
public final class RaftCluster implements SlotAuthority, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RaftCluster.class);
    private static final long TICK_MS = 100;
    private static final long LAST_TICK_S = 2;
    private static final long REMINDER_NS = TimeUnit.SECONDS.toNanos(10);
    /** If no group moves for this time, nobody can take the places of a node that retires. */
    private static final long STANDSTILL_NS = TimeUnit.SECONDS.toNanos(20);
    /** Older heartbeats do not count. */
    static final long FRESH_NS = TimeUnit.SECONDS.toNanos(1);
    /** Clients are not sent to a leader that was silent for longer. */
    static final long SILENT_NS = TimeUnit.SECONDS.toNanos(2);

    /** The disk of an idle node is measured, and any disk is reported, once in so many ticks. */
    private static final int DISK_TICKS = 5;

    /** A node that has no room for its first files tries again after so many ticks. */
    private static final int NO_ROOM_TICKS = 50;

    private static final int LOADERS = 2;
    /** The number of groups whose changes can be applied at the same time. */
    private static final int REPLAYERS = 4;
    /** The size of a message's kind and of the mark of its cluster. */
    private static final int HEAD_BYTES = 9;

    private static final int MARK_DIGITS = 16;
    private static final Heartbeat NOTHING = new Heartbeat("", null, List.of(), 0, List.of());
    private static final Comparator<Member> BY_ID = Comparator.comparing(Member::id);

    private final NodeRuntime runtime;
    private final ClusterService service;
    private final ClusterFile file;
    private final ClusterClock clock;
    private final Duration electionTimeout;
    private final PeerTable peerTable;
    private final ServedGroups served = new ServedGroups();
    private final LeaderWaitTimeout leaderWaitTimeout;
    private final LeaderlessSlots leaderless;
    private final RaftForm raftForm;
    private final GroupData data;
    private final @Nullable ReplicatedGroup replicated; // null in a sharded cluster
    private final CheckpointTransfers transfers;
    private final Databases databases;
    private final Consumer<String> stop;
    private final Founding founding;
    private final PlanGossip plans;
    private final PeerDisks disks;
    private final GroupHealth health;
    private final ExecutorService loader;
    private final ExecutorService replayer;
    private final ExecutorService files;
    private final ExecutorService lookups;
    private final ScheduledExecutorService timer;

    /** The members that the nodes of the bus agree on. */
    private volatile List<Member> agreed = List.of();
    /** All members that were ever agreed on, each as it was the last time. */
    private final Map<NodeId, Member> met = new ConcurrentHashMap<>();

    private volatile @Nullable GroupHost host; // null until this node belongs to a cluster
    private final RateLimitedWarning strangers;
    /** Tells messages of different clusters apart; 0 while this node does not belong to one. */
    private volatile long clusterMark;

    private final AtomicBoolean isAnnouncementDue = new AtomicBoolean();
    private volatile boolean isKnown; // whether every group has a leader
    private volatile boolean isStarting = true;
    private volatile boolean isRetiring;
    /** The groups in which this node is silent because it is stuck, a bit for each. They elect other leaders. */
    private volatile long yieldedGroups;

    // All fields below belong to the timer thread.
    private long ticks;
    private long nextFoundingTick;
    private long tableEpoch;
    private List<Member> shownMembers = List.of();
    private List<List<NodeId>> shownGroups = List.of();
    private boolean hasFounded;

    /**
     * Opens what the node has on disk.
     *
     * @param folder the node's data folder
     * @param seeds the bus addresses that this node was told to join
     * @param firstKeys writes the data of the single server that this node was; null if it has none
     * @param commands need not be complete before {@link #resume}
     * @param stop stops the node with a sentence for the user
     */
    public RaftCluster(
            ClusterService service,
            Databases databases,
            Form form,
            Function<GroupParts, RaftForm> newForm,
            ClusterClock clock,
            Duration electionTimeout,
            Path folder,
            List<String> seeds,
            Supplier<PlacementSettings> settings,
            RaftFolder.@Nullable CheckpointSource firstKeys,
            Supplier<CommandTable> commands,
            PauseGate pauseGate,
            Watchdog watchdog,
            Consumer<String> stop)
            throws IOException {
        this.runtime = service.runtime();
        this.leaderWaitTimeout = new LeaderWaitTimeout(runtime::nanoTime);
        this.loader = runtime.newExecutor("raft-loader", LOADERS);
        this.replayer = runtime.newExecutor("raft-replayer", REPLAYERS);
        this.files = runtime.newExecutor("raft-copies", 1);
        this.lookups = runtime.newExecutor("raft-seeds", 1);
        this.timer = runtime.newScheduler("raft-members");
        this.strangers = new RateLimitedWarning(
                runtime,
                log,
                "messages ignored of nodes that belong to another Raft cluster; stop them, or give them an empty folder");

        this.electionTimeout = electionTimeout;
        this.service = service;
        this.peerTable = new PeerTable(service.self().id(), SlotGroups.count(form), runtime::nanoTime);
        this.plans = new PlanGossip(service.self(), peerTable, databases.get(0), settings, runtime::nanoTime);
        this.disks = new PeerDisks(service.self().id(), runtime::nanoTime);
        this.health = new GroupHealth(peerTable, plans);
        this.databases = databases;
        this.stop = stop;
        this.leaderless = new LeaderlessSlots(databases.get(0), this::isServedElsewhere, leaderWaitTimeout::mayWait);
        RaftFolder raft = RaftFolder.in(folder, form);
        CheckpointFolder checkpoints = new CheckpointFolder(raft.checkpoints());
        this.file = new ClusterFile(raft.path());
        this.founding = new Founding(service, peerTable, plans, file, new Seeds(seeds, lookups), firstKeys);
        this.clock = clock;
        databases.expireOnlyAt(clock::isAgreed);
        this.transfers = new CheckpointTransfers(
                checkpoints, this::send, peerTable::node, runtime::nanoTime, files, this::isSound);
        this.replicated = form == Form.REPLICATED
                ? new ReplicatedGroup(runtime, service.self(), peerTable, served, met, this::passOn, this::isRepairing)
                : null;
        this.raftForm = newForm.apply(new GroupParts(
                runtime,
                databases,
                commands,
                served,
                checkpoints,
                transfers,
                peerTable,
                this::send,
                clock,
                loader,
                replayer,
                pauseGate,
                watchdog,
                new GroupEvents()));
        this.data = raftForm.data();
        if (file.cluster() != null) {
            host = open(file.cluster());
        }
    }

    private GroupHost open(String cluster) throws IOException {
        clusterMark = Long.parseUnsignedLong(cluster.substring(0, MARK_DIGITS), 16);
        GroupHost opened = GroupHost.open(
                runtime,
                new RaftFolder(file.folder()),
                cluster,
                PeerTable.number(service.self().id()),
                this::send,
                data,
                electionTimeout,
                served);
        if (replicated != null) {
            opened.switchBy(replicated::resign);
        }
        return opened;
    }

    /** Null in a sharded cluster. */
    public @Nullable Group group() {
        return replicated;
    }

    public RaftForm form() {
        return raftForm;
    }

    /** Adds the threads of the groups to the watchdog. Call this after {@link #start}. */
    public void watchBy(Watchdog watchdog) {
        watchdog.watch("raft-members", timer);
        GroupHost running = host;
        if (running != null) {
            running.watchBy(watchdog);
        }
    }

    /** Adds what INFO shows. */
    public void addTo(Info info) {
        info.add(InfoSection.of("Raft", text -> {
            GroupHost running = host;
            if (running != null) {
                text.field("raft_absent_voters", String.join(",", absentVoters()));
                if (replicated != null) {
                    replicated.describe(text);
                    text.field("raft_node_id", service.self().id().hex())
                            .field("raft_pending", requireNonNullElse(pendingWork(), ""));
                }
                diskReport(running).describe(text);
                running.describe(text);
            }
        }));
    }

    /** Adds the metrics of the groups. Never blocks. */
    public void addTo(Metrics metrics) {
        GroupHost running = host;
        if (running != null) {
            running.addTo(metrics);
            diskReport(running).addTo(metrics);
            if (replicated != null) {
                replicated.addTo(metrics);
            }
            SyncProgress progress = syncProgress();
            metrics.gauge(
                            "rondo_raft_slots_incomplete",
                            "Slots of the cluster that lack an in-sync voter",
                            progress.incompleteSlots())
                    .gauge(
                            "rondo_raft_slots_moving",
                            "Slots of the cluster that get other voters",
                            progress.movingSlots());
        }
    }

    /** What the groups of all nodes still wait for, as a sentence; null if each could lose a member now. */
    public @Nullable String pendingWork() {
        return host == null ? "The node does not belong to a cluster yet." : health.pendingWork();
    }

    /** Why this node does not serve all commands, as a sentence; null if it does. */
    public @Nullable String outage() {
        if (peerTable.groups(SILENT_NS).stream().allMatch(List::isEmpty)) {
            return replicated == null ? "The node knows no leader of any Raft group." : "The node knows no primary.";
        }
        GroupHost running = host;
        if (running != null && running.isDiskFailing() && served.any() < 0) { // it has given its leaderships away
            return "The disk is full or failing: the Raft log or its checkpoints can't be written.";
        }
        if (running != null
                && (running.stats().leadsBlockedGroup() || running.stats().areAllBlocked())) {
            return "The primary's writes reach no majority, and no other node can take over.";
        }
        String refusal = plans.admissionRefusal();
        if (refusal != null) {
            return refusal;
        }
        return clock.isAgreed(clock.nowMs()) ? null : "The clocks of the nodes do not agree on the time.";
    }

    /** Why this node may not lead, as a sentence; null if its links are not known to be faulty. */
    public @Nullable String linkFault() {
        GroupHost running = host;
        return running != null && running.stats().losesLargeMessages()
                ? "The node's large messages do not reach the other nodes. Check the MTU, firewalls and proxies."
                : null;
    }

    @Override
    public List<ReplicaSet> replicaSets() {
        return health.replicaSets(service.self().id());
    }

    /** The number of slots that would lack a voter for want of memory, if some nodes were gone. Runs the planner. */
    public int slotsWithoutRoom(Set<NodeId> lost) {
        return health.groupsWithoutRoom(lost) * peerTable.slotsPerGroup();
    }

    @Override
    public SyncProgress syncProgress() {
        int loading = databases.get(0).keyCounts().slots(KeyCounts.Holding.INCOMPLETE_REPLICA);
        List<GroupStatus> statuses = peerTable.statuses(SILENT_NS);
        return new SyncProgress(
                Math.max(loading, health.incompleteGroups(statuses) * peerTable.slotsPerGroup()),
                (long) health.movingGroups(statuses) * peerTable.slotsPerGroup(),
                transfers.sentBytes());
    }

    @Override
    public List<String> absentVoters() {
        return health.absentVoters().stream().map(HexFormat.of()::toHexDigits).toList();
    }

    @Override
    public List<Member> absentMembers() {
        List<Long> absent = health.absentVoters();
        return met.values().stream()
                .filter(member -> absent.contains(PeerTable.number(member.id())))
                .toList();
    }

    @Override
    public void removeVoter(String voter) {
        plans.remove(HexFormat.fromHexDigitsToLong(voter));
    }

    /** Decides when the clients' replies may leave. */
    public CommitMode commitMode() {
        return data.commits();
    }

    /** The beginning of the cluster's id; 0 while this node belongs to no cluster. */
    public long clusterMark() {
        return clusterMark;
    }

    public @Nullable CommonCut commonCut() {
        return raftForm.commonCut();
    }

    /**
     * Continues the groups that are on disk. They load their keys and run the commands in their logs, so the node must
     * be complete and configured. Must be called once, before {@link #start}.
     */
    public void resume() {
        GroupHost opened = host;
        if (opened != null) {
            opened.start();
        }
    }

    /**
     * Begins to look for the other nodes. The node must have joined the bus. Returns when every group has a leader, or
     * when this seems to take long.
     */
    public void start() throws InterruptedException {
        repeat(this::tick);
        repeat(this::lookForMajorities);
        long remindAtNs = runtime.nanoTime() + REMINDER_NS;
        while (!isKnown && !timer.isShutdown()) {
            runtime.sleep(TimeUnit.MILLISECONDS.toNanos(10));
            if (runtime.nanoTime() - remindAtNs > 0) {
                remindAtNs = runtime.nanoTime() + REMINDER_NS;
                if (host != null) {
                    log.warn(
                            "{}: a majority of the nodes with their data must be there."
                                    + " If their folders are lost, see rondo recover",
                            replicated == null ? "Not all slots have a leader" : "The group has no primary");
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

    /** Tells the other nodes that this one serves clients. Before that, they don't balance leaders onto it. */
    public void markStarted() {
        isStarting = false;
        announceSoon();
    }

    // ---- regular work, on the timer thread ----

    private void repeat(Runnable task) {
        timer.scheduleWithFixedDelay(
                () -> Guard.run(log, "A regular task of the Raft groups failed", task),
                0,
                TICK_MS,
                TimeUnit.MILLISECONDS);
    }

    /** Ends the wait of requests for groups that can't elect a leader on this node's side of a split. */
    private void lookForMajorities() {
        boolean isCutOff = false;
        for (int group = 0; group < peerTable.groupCount(); group++) {
            isCutOff |= leaderWaitTimeout.looked(group, peerTable.mayHearMajority(group, FRESH_NS));
        }
        if (isCutOff) {
            service.releaseParked();
        }
    }

    private void sendHeartbeat() {
        GroupHost running = host;
        Heartbeat own = running == null
                ? NOTHING
                : running.heartbeat(
                        founding.chosen(), peerTable.heardOf(SILENT_NS), peerTable.seen(plans.rememberNs()));
        if (isStarting) {
            own = own.whileStarting();
        }
        peerTable.heard(service.self().id(), own);
        clock.tick();
        NodeStatus.Builder message = own.toMessage(clock.reading()).toBuilder();
        if (replicated != null) {
            message.setReplica(replicated.report(data.log(0).offset()));
        }
        NodeStatus status = message.setPlacement(plans.status()
                        .setBringsData(running == null && founding.bringsData())
                        .setAwaitsSeeds(
                                running == null && !founding.missingSeeds().isEmpty()))
                .build();
        plans.heard(service.self().id(), status);
        sendToAll(PeerSender.Kind.HEARTBEAT, status.toByteArray());
    }

    private void announceLeaders() {
        isAnnouncementDue.set(false);
        sendHeartbeat();
        publishTable();
    }

    private void tick() {
        ticks++;
        GroupHost running = host;
        sendHeartbeat();
        if (isRetiring) {
            peerTable.retires(PeerTable.number(service.self().id()));
            sendToAll(PeerSender.Kind.RETIRING, new byte[0]);
        }
        if (running == null) {
            join();
        } else {
            if (!hasFounded && ticks >= nextFoundingTick) {
                found(running);
            }
            service.transport().takeAdvanced(Purpose.BULK).forEach(running::sendingTo);
            service.transport().takeDisconnected(Purpose.CONTROL).forEach(running::disconnectedFrom);
            plans.tick();
            running.tick(peerTable, plans);
            raftForm.tick();
            transfers.tick();
            watchDisks(running);
        }
        publishTable();
    }

    private void watchDisks(GroupHost running) {
        boolean isDue = ticks % DISK_TICKS == 0;
        running.measureDisk(databases.memory().usage()::dataBytes, isDue);
        DiskReport own = diskReport(running);
        if (disks.heard(service.self().id(), own) || isDue) {
            sendToAll(PeerSender.Kind.DISK, own.toBytes());
        }
        running.limit(disks.limits(() -> peerTable.statuses(SILENT_NS)));
    }

    private DiskReport diskReport(GroupHost running) {
        long maxBytes = databases.memory().rules().maxBytes();
        return running.disk()
                .report(maxBytes > 0 ? maxBytes : databases.memory().usage().dataBytes());
    }

    @Override
    public Map<NodeId, DiskReport> disks() {
        return disks.reports();
    }

    private void join() {
        try {
            if (ticks >= nextFoundingTick && founding.enterCluster()) {
                GroupHost opened = open(requireNonNull(file.cluster()));
                opened.start();
                host = opened;
            }
        } catch (IOException e) {
            foundingFailed(e);
        }
    }

    private void foundingFailed(IOException e) {
        if (Folders.isOutOfRoom(file.folder(), e)) {
            nextFoundingTick = ticks + NO_ROOM_TICKS;
            log.error("This node waits for room on its disk before it joins the Raft groups: {}", e.getMessage());
        } else {
            fail(e);
        }
    }

    private void fail(IOException e) {
        log.error("This node can't be a member of the Raft groups", e);
        stop.accept(String.valueOf(e.getMessage()));
    }

    /** Checks a checkpoint before another node gets it. Stops this node if it is damaged: a restart would fail too. */
    private boolean isSound(Path checkpoint) {
        try {
            CheckpointFile.check(checkpoint);
            return true;
        } catch (LoadException e) {
            fail(CheckpointFolder.damaged(checkpoint, e));
        } catch (IOException e) {
            log.warn("{} can't be read now", checkpoint, e);
        }
        return false;
    }

    /** Starts the groups of a new cluster, if their first members are chosen. */
    private void found(GroupHost running) {
        try {
            List<MemberId> founders = founding.findFounders();
            if (!founders.isEmpty()) {
                hasFounded = true;
                running.found(founders);
            }
        } catch (IOException e) {
            foundingFailed(e);
        }
    }

    /** Shows clients the present leaders, and lets requests go on that wait for one. */
    private void publishTable() {
        if (replicated != null) {
            replicated.look();
        }
        List<Member> present = members();
        List<List<NodeId>> groups = peerTable.groups(SILENT_NS);
        if (!present.equals(shownMembers) || !groups.equals(shownGroups)) {
            shownMembers = present;
            shownGroups = groups;
            tableEpoch++;
            service.publish(PeerTable.table(tableEpoch, present, groups));
        } else if (leaderWaitTimeout.hasEnded()) {
            service.releaseParked();
        }
        for (int group = 0; group < groups.size(); group++) {
            if (served.of(group) != null || service.isServedElsewhere(SlotGroups.first(group))) {
                leaderWaitTimeout.leaderFound(group); // perhaps the same one again, so the table need not have changed
            }
        }
        boolean mayBeRefused = host == null && founding.bringsData();
        isKnown = isKnown || !mayBeRefused && groups.stream().noneMatch(List::isEmpty);
    }

    // ---- messages ----

    private void send(NodeId to, PeerSender.Kind kind, byte[] body) {
        send(to, kind, body.length, body.length > Packet.LARGE_BYTES, () -> new ByteBuffer[] {ByteBuffer.wrap(body)});
    }

    /**
     * The transport makes the body, because that could delay the heartbeats of the raft thread.
     *
     * @param sizeBytes about the size of the body
     */
    private void send(NodeId to, PeerSender.Kind kind, long sizeBytes, boolean isBulk, Supplier<ByteBuffer[]> body) {
        ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES)
                .put((byte) kind.ordinal())
                .putLong(clusterMark)
                .flip();
        service.directMessages().toAuthority(to, isBulk ? Purpose.BULK : Purpose.CONTROL, head, sizeBytes, body);
    }

    /**
     * Sends to all members, and to nodes that have recently sent a Raft message. After a split, Raft messages resume
     * seconds before the bus merges its views.
     */
    private void sendToAll(PeerSender.Kind kind, byte[] body) {
        Set<NodeId> receivers = new HashSet<>(peerTable.recentRaftSenders(SILENT_NS));
        for (Member member : members()) {
            receivers.add(member.id());
        }
        receivers.remove(service.self().id());
        for (NodeId id : receivers) {
            send(id, kind, body);
        }
    }

    /** Sends messages of Raft groups. */
    private void send(MemberId to, List<GroupMessage> messages) {
        NodeId node = peerTable.node(to);
        List<GroupMessage> sent = withoutYielded(messages);
        if (node == null || sent.isEmpty()) {
            return;
        }
        for (Packet packet : Packet.of(sent)) {
            send(
                    node,
                    PeerSender.Kind.RAFT,
                    packet.sizeBytes(),
                    packet.isBulk(),
                    () -> PacketCodec.encode(packet.messages()));
        }
    }

    private List<GroupMessage> withoutYielded(List<GroupMessage> messages) {
        long yielded = yieldedGroups;
        return yielded == 0
                ? messages
                : messages.stream()
                        .filter(each -> (yielded >>> each.group() & 1) == 0)
                        .toList();
    }

    @Override
    public void received(NodeId from, byte[] buffer, int offset, int length) {
        try {
            ByteBuffer message = ByteBuffer.wrap(buffer, offset, length);
            PeerSender.Kind kind = PeerSender.Kind.of(message.get());
            long theirs = message.getLong();
            boolean isBeginning = kind == PeerSender.Kind.HEARTBEAT && (theirs == 0 || clusterMark == 0);
            if (theirs != clusterMark && !isBeginning) {
                if (clusterMark != 0) { // otherwise the sender has only joined the common cluster first
                    strangers.happened(from.hex());
                }
                return;
            }
            Supplier<byte[]> body = () -> Arrays.copyOfRange(buffer, offset + HEAD_BYTES, offset + length);
            switch (kind) {
                case HEARTBEAT -> {
                    NodeStatus status = NodeStatus.parseFrom(message);
                    Heartbeat heartbeat = Heartbeat.of(status);
                    clock.heard(from, status.getClock()); // only now, because a malformed message must not set the time
                    plans.heard(from, status);
                    peerTable.heard(from, heartbeat);
                    if (replicated != null) {
                        replicated.heard(from, status.getReplica());
                        if (replicated.hasNews()) {
                            announceSoon(); // clients wait for the new primary
                        }
                    }
                }
                case RAFT -> {
                    GroupHost running = host;
                    if (running != null) {
                        peerTable.sentRaftMessage(from);
                        running.receive(usable(PacketCodec.decode(buffer, offset + HEAD_BYTES, length - HEAD_BYTES)));
                    }
                }
                case CHECKPOINT_REQUEST -> transfers.requested(from, body.get());
                case CHECKPOINT_PART -> transfers.received(from, body.get());
                case TRANSACTION -> raftForm.received(from, body.get());
                case REPAIR -> data.repairRequested(from, body.get());
                case DISK -> disks.heard(from, DiskReport.read(message));
                case RETIRING -> peerTable.retires(PeerTable.number(from));
            }
        } catch (IOException | RuntimeException e) {
            log.warn("A message of {} about the Raft groups can't be used", from.hex(), e);
        }
    }

    /** Drops votes until clocks were compared. So with correct clocks, a leader never serves without an agreed time. */
    private List<GroupMessage> usable(List<GroupMessage> messages) {
        return clock.hasHeardAnyone()
                ? messages
                : messages.stream()
                        .filter(each -> !(each.message() instanceof Message.VoteAnswer))
                        .toList();
    }

    // ---- events ----

    /** Only the members count. In this mode, the coordinator's tables have no slots. */
    @Override
    public void tableChanged(SlotTable previous, SlotTable next, Runnable beforeServing) {
        membersChanged(next.members());
        beforeServing.run();
    }

    void membersChanged(List<Member> newMembers) {
        newMembers.forEach(member -> {
            peerTable.met(member.id());
            met.put(member.id(), member);
        });
        agreed = List.copyOf(newMembers);
    }

    @Override
    public boolean yieldTo(Set<NodeId> successors) {
        GroupHost running = host;
        if (running != null) {
            running.markStuck(!successors.isEmpty());
        }
        yieldedGroups = successors.isEmpty() ? 0 : peerTable.groupsWithMajorityOf(successors);
        return yieldedGroups != 0;
    }

    @Override
    public void retry() {
        // The groups have their own timers.
    }

    @Override
    public boolean needsLease() {
        return false; // a leader needs its quorum for each reply
    }

    @Override
    public boolean isDue(Slot slot) {
        return leaderless.isDue(slot);
    }

    /** Others can hear of a new leader before its slots and table are ready. It must not send their clients back. */
    private boolean isServedElsewhere(int slot) {
        return served.of(SlotGroups.of(slot)) == null && service.isServedElsewhere(slot);
    }

    @Override
    public int nextDue(int from) {
        return leaderless.next(from);
    }

    @Override
    public List<Member> reachable(List<Member> inView) {
        return members().stream()
                .filter(member -> inView.contains(member) || peerTable.isThere(member.id(), SILENT_NS))
                .toList();
    }

    @Override
    public boolean wasHeardAfter(NodeId node, long atNs) {
        return peerTable.wasHeardAfter(node, atNs);
    }

    @Override
    public boolean commitsByQuorum() {
        return true;
    }

    @Override
    public int replicaCount() {
        GroupHost running = host;
        return running == null ? 0 : running.replicasOfWrites();
    }

    /**
     * The members that the nodes agree on, and those that this node hears or hears of nevertheless. Two nodes that
     * can't reach each other don't agree on a common view, even if a third one reaches both.
     */
    private List<Member> members() {
        List<Member> together = agreed;
        List<Member> members = new ArrayList<>();
        for (Member member : met.values()) {
            if (together.contains(member) || peerTable.isThere(member.id(), SILENT_NS)) {
                members.add(member);
            }
        }
        members.sort(BY_ID);
        return members;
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

    private final class GroupEvents implements GroupParts.Listener {
        @Override
        public void leads() {
            clock.leads();
        }

        @Override
        public void leaderChanged() {
            announceSoon();
        }

        @Override
        public void failed(Throwable cause) {
            Throwable reason = cause;
            while (!(reason instanceof IOException) && reason.getCause() != null) {
                reason = reason.getCause();
            }
            if (reason instanceof OutOfMemoryError) {
                databases.memory().applyFailed(reason);
                return;
            }
            log.error("This node stops, because its Raft log has failed: {}", reason.getMessage());
            stop.accept("the Raft log has failed: " + reason.getMessage());
        }
    }

    /**
     * Takes this node out of its groups. Other nodes take its places, or the groups shrink. Meanwhile, clients are
     * still served.
     *
     * @return false if a group still counts on this node after the timeout, or when no group moves any more
     */
    public boolean retire(long timeoutMs) {
        isRetiring = true;
        service.bus().setState(MemberState.LEAVING); // otherwise the node would count as away afterwards
        NodeId self = service.self().id();
        long startNs = runtime.nanoTime();
        long movedNs = startNs;
        while (health.needs(PeerTable.number(self)) || service.bus().table().state(self) == MemberState.UP) {
            long nowNs = runtime.nanoTime();
            movedNs = health.movingGroups(peerTable.statuses(SILENT_NS)) > 0 ? nowNs : movedNs;
            if (nowNs - movedNs > STANDSTILL_NS) {
                log.warn("The handover is incomplete, because Raft groups lack a quorum or room on other nodes");
                return false;
            }
            if (nowNs - startNs > TimeUnit.MILLISECONDS.toNanos(timeoutMs) || timer.isShutdown()) {
                return false;
            }
            runtime.pause(TimeUnit.MILLISECONDS.toNanos(TICK_MS));
        }
        return true;
    }

    /** Undoes {@link #retire}. The groups count on this node again after a few seconds. */
    public void stay() {
        isRetiring = false;
        service.bus().stay();
    }

    /** Hands the leadership of all groups to other nodes, if there are any. Meanwhile, clients are still served. */
    public void handOver() {
        GroupHost running = host;
        if (running == null) {
            return;
        }
        running.markLeaving();
        if (replicated == null) {
            awaitRepairs();
            passOn();
        } else {
            replicated.handOver();
        }
    }

    /** Waits while the other members of a group need keys that only this node has. They would quarantine these keys. */
    private void awaitRepairs() {
        long self = PeerTable.number(service.self().id());
        long endNs = runtime.nanoTime() + ReplicatedGroup.MAX_REPAIR_NS;
        while (runtime.nanoTime() - endNs < 0
                && IntStream.range(0, peerTable.groupCount())
                        .anyMatch(group -> data.isRepairing(group)
                                && peerTable.ready(group, FRESH_NS).stream()
                                        .allMatch(member -> member.node() == self))) {
            runtime.pause(TimeUnit.MILLISECONDS.toNanos(TICK_MS));
        }
    }

    private boolean isRepairing() {
        return data.isRepairing(0);
    }

    private void passOn() {
        requireNonNull(host).passOnAll(peerTable);
    }

    /** Waits until the last writes of a replicated server are committed. Their replies may have left before. */
    public void drain(long timeoutMs) {
        long endNs = runtime.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (group() != null && served.waitingBytes() > 0 && runtime.nanoTime() - endNs < 0) {
            runtime.pause(TimeUnit.MILLISECONDS.toNanos(1));
        }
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
        GroupHost running = host;
        if (running != null) {
            running.close();
        }
        raftForm.close();
        files.shutdown();
        lookups.shutdown();
        loader.shutdown();
        replayer.shutdown();
    }
}
