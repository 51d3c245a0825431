package dev.rondo.server.backup.node;

import dev.rondo.runtime.Agent;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Worker;
import dev.rondo.server.backup.Backup;
import dev.rondo.server.backup.ClusterLinks;
import dev.rondo.server.backup.SnapshotLink;
import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.Progress;
import dev.rondo.server.backup.store.Retention;
import dev.rondo.server.backup.store.StoredBackup;
import dev.rondo.server.config.Config;
import dev.rondo.server.metrics.Metrics;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the backups of {@code backup-target} while this node is the coordinator. The target says when the next one is
 * due, so the schedule survives restarts and failovers. Every node also checks the target when it starts, and again
 * until the check succeeds. Thread-safe.
 */
public final class BackupSchedule implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BackupSchedule.class);
    private static final String THIS_NODE = "this node";
    private static final long CHECK_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long RETRY_MS = TimeUnit.MINUTES.toMillis(5);
    private static final long PROBE_MS = TimeUnit.MINUTES.toMillis(1);
    private static final long STOP_TIMEOUT_MS = 2000;

    private final NodeRuntime runtime;
    private final SnapshotSessions sessions;
    private final Config config;
    private final String target;
    private final long intervalMs;
    private volatile @Nullable Worker worker;
    private volatile boolean isClosed;
    private volatile boolean hasTargetFailed;

    // Confined to the worker.
    private long dueAtNs;
    private long probeAtNs;
    private boolean isProbed;
    private @Nullable String singleServerId;

    public BackupSchedule(NodeRuntime runtime, SnapshotSessions sessions) {
        this.runtime = runtime;
        this.sessions = sessions;
        this.config = sessions.config;
        this.target = config.get(Config.BACKUP_TARGET);
        this.intervalMs = TimeUnit.SECONDS.toMillis(config.get(Config.BACKUP_INTERVAL));
    }

    /** Called when the node serves. */
    public void start() {
        if (!target.isEmpty()) {
            dueAtNs = runtime.nanoTime() + CHECK_NS;
            probeAtNs = runtime.nanoTime();
            worker = runtime.start("backup", this::step);
        }
    }

    private long step() {
        if (!isClosed && !isProbed && runtime.nanoTime() - probeAtNs >= 0) {
            probe();
        }
        try {
            if (!isClosed && runtime.nanoTime() - dueAtNs >= 0 && sessions.cluster.isCoordinator()) {
                long waitMs = backUpIfDue();
                dueAtNs = runtime.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
            }
        } catch (InterruptedException e) {
            log.debug("The node stops", e);
        }
        return isClosed ? Agent.END : CHECK_NS;
    }

    private void probe() {
        try {
            BackupTarget.probe(config);
            isProbed = true;
        } catch (IOException e) {
            if (!isClosed && !hasTargetFailed) {
                log.error("This node can't take scheduled backups: {}", BackupTarget.explain(e));
            }
        } catch (RuntimeException | Error e) {
            Guard.tell(log, "The check of backup-target has failed", e);
        }
        hasTargetFailed = !isProbed;
        probeAtNs = runtime.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(intervalMs, PROBE_MS));
    }

    private String clusterId() {
        String id = sessions.cluster.id();
        if (!id.isEmpty()) {
            return id;
        }
        if (singleServerId == null) {
            singleServerId = BackupIdFile.open(config.dir(), runtime.secureRandom());
        }
        return singleServerId;
    }

    /** Returns the milliseconds until the next look. */
    private long backUpIfDue() throws InterruptedException {
        try (BackupStore store = BackupStore.open(target, config.dir())) {
            Instant now = Instant.ofEpochMilli(runtime.wallMs());
            Retention retention = new Retention(store, clusterId());
            Instant newest = retention.newest(now).orElse(null);
            if (newest != null) {
                sessions.stats.taken(newest.toEpochMilli());
            }
            if (newest == null || !newest.plusMillis(intervalMs).isAfter(now)) {
                backUp(store, retention, now);
                newest = now;
            }
            return intervalMs - Math.max(0, runtime.wallMs() - newest.toEpochMilli());
        } catch (IOException | RuntimeException | Error e) {
            if (!isClosed) {
                sessions.stats.failures.increment();
                if (e instanceof IOException) {
                    log.error("The scheduled backup has failed: {}", e.getMessage());
                } else {
                    Guard.tell(log, "The scheduled backup has failed", e);
                }
            }
            return Math.min(intervalMs, RETRY_MS);
        }
    }

    private void backUp(BackupStore store, Retention retention, Instant time) throws IOException, InterruptedException {
        try (ClusterLinks links = new ClusterLinks(THIS_NODE, this::open)) {
            StoredBackup backup = new Backup(runtime, links, store, retention.scheduledName(time), Progress.NONE)
                    .take(Backup.TIMEOUT);
            log.info("Backed up {} keys to {}", backup.manifest().keys(), backup.location());
            Backup.announce(runtime, links, backup.manifest());
        }
        try {
            retention.apply(config.get(Config.BACKUP_KEEP), time);
        } catch (IOException e) {
            if (!isClosed) {
                log.warn("Old backups can't be deleted: {}", e.getMessage());
            }
        }
    }

    private SnapshotLink open(String address) throws IOException {
        return address.equals(THIS_NODE)
                ? new SnapshotSession(runtime, sessions, config.get(Config.PORT) == 0).start(() -> {})
                : sessions.cluster.open(address);
    }

    public void addTo(Metrics metrics) {
        metrics.gauge(
                        "rondo_backup_age_seconds",
                        "Age of the newest backup that this node knows of; infinite without one.",
                        sessions.stats.ageSeconds())
                .gauge(
                        "rondo_backup_interval_seconds",
                        "Time between scheduled backups; 0 without a schedule.",
                        target.isEmpty() ? 0 : intervalMs / 1e3)
                .gauge(
                        "rondo_backup_target_failed",
                        "1 if this node fails the check of backup-target.",
                        hasTargetFailed)
                .counter(
                        "rondo_backup_failures",
                        "Scheduled backups that have failed on this node.",
                        sessions.stats.failures.sum());
    }

    /** Gives up a backup that is under way. */
    @Override
    public void close() {
        isClosed = true;
        Worker running = worker;
        if (running != null) {
            running.interrupt();
            running.wake();
            running.awaitEnd(TimeUnit.MILLISECONDS.toNanos(STOP_TIMEOUT_MS));
        }
    }
}
