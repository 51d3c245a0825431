package dev.rondo.server.bootstrap;

import dev.rondo.server.bootstrap.directives.ClusterAddress;
import dev.rondo.server.bootstrap.process.KnownPeers;
import dev.rondo.server.bootstrap.process.NodeIdFile;
import dev.rondo.server.bootstrap.state.ClusterState;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.PeerReporter;
import dev.rondo.server.cluster.Replicator;
import dev.rondo.server.cluster.safety.SafetyCheck;
import dev.rondo.server.cluster.safety.Surveyor;
import dev.rondo.server.cluster.status.ClusterMetrics;
import dev.rondo.server.cluster.status.SlotCoverage;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.OutputLimits;
import dev.rondo.server.config.StartException;
import dev.rondo.server.dispatch.SharedState;
import dev.rondo.server.engine.ConfiguredUsers;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.net.Listener;
import dev.rondo.server.transport.Purpose;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What all forms with several nodes have: the membership, the shared state, and the life cycle of a {@link Replicator}.
 */
abstract class ClusterNode implements NodeForm {
    private static final long MS_PER_S = 1000;

    /** How long a node waits at least until its clients have their last replies. */
    private static final long LAST_REPLIES_TIMEOUT_MS = 1_000;

    final CoreParts core;
    final Config config;
    final ClusterService cluster;
    final ClusterState state;
    private final ClusterAddress address;

    ClusterNode(CoreParts core) throws StartException {
        NodeSetup setup = core.setup;
        this.core = core;
        this.config = core.config;
        this.address = new ClusterAddress(config, setup.addresses());
        core.engine.heap().tick(); // the first report and the first syncs need the limit
        NodeIdFile idFile = NodeIdFile.open(
                core.runtime.secureRandom(),
                core.folder(),
                config.get(Config.NODE_NAME),
                setup.hooks().versions());
        this.cluster = setup.rollback()
                .add(
                        new ClusterService(
                                setup.platform().sockets(),
                                setup.platform().groups(),
                                address.member(idFile.id(), core.runtime),
                                idFile,
                                core.engine.watchdog(),
                                core::stopRefused),
                        ClusterService::close);
        this.state = setup.rollback()
                .add(
                        new ClusterState(
                                cluster,
                                config,
                                core.folder(),
                                core.engine.scripts(),
                                announcement -> core.logLibrary(announcement, announcement.version())),
                        ClusterState::close);
    }

    abstract Replicator replicator();

    abstract Surveyor newSurveyor();

    /** The maximum number of bytes that may wait in the stream to one node; 0 = no limit. */
    final long streamLimitBytes() {
        return config.get(Config.OUTPUT_LIMITS)
                .of(OutputLimits.ClientClass.REPLICA)
                .hardBytes();
    }

    /** Lets in the gateways, consoles and backups of other nodes. */
    final void acceptLinks(Listener listener) {
        cluster.transport().accept(Purpose.GATEWAY, listener.loops(), (caller, link) -> listener.acceptFromNode(link));
    }

    @Override
    public CoreParts core() {
        return core;
    }

    @Override
    public String commitModeName() {
        return config.get(Config.COMMIT_MODE);
    }

    @Override
    public SharedState shared() {
        return state;
    }

    @Override
    public ClusterService cluster() {
        return cluster;
    }

    @Override
    public SafetyCheck newSafetyCheck(Supplier<Health> health, Supplier<StopSequence> stop) {
        return new SafetyCheck(cluster, newSurveyor(), new CheckedNode(this, health, stop));
    }

    @Override
    public void addTo(Metrics metrics) {
        new ClusterMetrics(cluster, core.node().commitMode().stats()).addTo(metrics);
        state.addTo(metrics);
    }

    // ---- the start ----

    @Override
    public void prepare(ConfiguredUsers users) throws StartException {
        state.open(core.node(), users);
    }

    /**
     * The node opens its port when it gets its place in the cluster, before other nodes redirect clients to it. It does
     * not open the port earlier, so that no client connects to a node that can't serve.
     */
    @Override
    public void start(Listener listener) throws StartException, IOException, InterruptedException {
        CompletableFuture<Void> bound = new CompletableFuture<>();
        cluster.whenTakenIn(() -> bind(listener, bound));
        KnownPeers peers = KnownPeers.load(core.setup.directory());
        replicator().load();
        replicator()
                .join(
                        address.bus(
                                peers, core.setup.platform().users(), core.runtime.nanoTime() - core.setup.startNs()),
                        core.setup.hooks().tables());
        config.whenChanged(() -> cluster.bus().setZoneAndWeight(config.get(Config.ZONE), config.get(Config.WEIGHT)));
        state.joined();
        PeerReporter.start(cluster, peers::met);
        replicator().start();
        state.catchUp();
        core.runtime.join(bound);
    }

    private static void bind(Listener listener, CompletableFuture<Void> bound) {
        try {
            listener.bind();
            bound.complete(null);
        } catch (IOException | RuntimeException e) {
            bound.completeExceptionally(e);
        }
    }

    @Override
    public void markStarted() {
        replicator().markStarted();
    }

    @Override
    public Consumer<Watchdog.Verdict> watchThreads() {
        replicator().watchBy(core.engine.watchdog());
        return cluster.watchThreads();
    }

    // ---- health ----

    @Override
    public String startingSentence() {
        return "The node is starting: it loads its data or joins its cluster.";
    }

    @Override
    public @Nullable String outage(boolean mustBeDependable) {
        String unfit = mustBeDependable ? replicator().whyUndependable() : null;
        return unfit != null ? unfit : replicator().outage();
    }

    @Override
    public @Nullable String linkFault() {
        return replicator().linkFault();
    }

    @Override
    public boolean knowsNoServer() {
        return SlotCoverage.of(cluster.table(), cluster.reachable()).isEmpty();
    }

    @Override
    public @Nullable String pendingWork() {
        return replicator().pendingWork();
    }

    // ---- the stop ----

    @Override
    public List<Runnable> handoverSteps(Listener listener, boolean isOrderly) {
        long beganAtNs = core.runtime.nanoTime();
        long timeoutMs = isOrderly ? config.get(Config.LEAVE_TIMEOUT) * MS_PER_S : 0;
        return List.of(
                cluster::stopJoining,
                core.engine.scripts()::killOverdue,
                () -> handOver(listener, timeoutMs, isOrderly),
                () -> {
                    long usedMs = TimeUnit.NANOSECONDS.toMillis(core.runtime.nanoTime() - beganAtNs);
                    listener.finish(Math.max(LAST_REPLIES_TIMEOUT_MS, stopBudgetMs() - usedMs));
                });
    }

    /** Lets other nodes serve this node's slots. See {@link Replicator#handOver} for the timeout. */
    void handOver(Listener listener, long timeoutMs, boolean isOrderly) {
        replicator().handOver(timeoutMs);
    }

    /** The time that the handover and the last replies share. */
    long stopBudgetMs() {
        return 0;
    }

    @Override
    public void stopSharing() {
        state.close();
    }

    @Override
    public List<Runnable> leaveSteps(long drainTimeoutMs, boolean isCrash) {
        return List.of(
                () -> replicator().drain(drainTimeoutMs),
                replicator()::close,
                () -> cluster.streams().endpoint().drain(drainTimeoutMs),
                isCrash ? cluster::crash : cluster::close);
    }
}
