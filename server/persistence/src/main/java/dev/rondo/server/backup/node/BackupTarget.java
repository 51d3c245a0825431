package dev.rondo.server.backup.node;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.StoreAwayException;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a node can use its {@code backup-target}, long before it needs to.
 *
 * <p>A wrong target keeps only a new node from starting. A missing mount or a revoked key looks the same, and must not
 * keep all nodes of a cluster down. {@link BackupSchedule} reports such a fault while the node runs.
 */
public final class BackupTarget {
    private static final long TIMEOUT_SECONDS = 5;

    private BackupTarget() {}

    /**
     * Refuses the first start with a target that denies access. Must be called before the node writes to its folder.
     *
     * @param isMember whether the folder is that of a node of a cluster already
     */
    public static void checkFirstStart(NodeRuntime runtime, Config config, boolean isMember) throws StartException {
        if (!isMember && !BackupIdFile.exists(config.dir())) {
            IOException failure = failureOf(runtime, config);
            if (failure != null && !(failure instanceof StoreAwayException)) {
                throw new StartException(explain(failure), failure);
            }
        }
    }

    /** Refuses a planned restart with another target, unless that one works. */
    public static void checkChange(NodeRuntime runtime, Config running, Config next) throws StartException {
        if (!next.get(Config.BACKUP_TARGET).equals(running.get(Config.BACKUP_TARGET))) {
            IOException failure = failureOf(runtime, next);
            if (failure != null) {
                throw new StartException(explain(failure), failure);
            }
        }
    }

    /** Lists the target, and begins a file in it. Leaves nothing behind, also in a bucket with Object Lock. */
    static void probe(Config config) throws IOException {
        try (BackupStore store = BackupStore.open(config.get(Config.BACKUP_TARGET), config.dir())) {
            store.list("");
            store.create("check", 0).close();
        }
    }

    static String explain(IOException failure) {
        String reason = String.valueOf(failure.getMessage());
        return "backup-target: " + reason
                + (reason.contains("Read-only file system")
                        ? "; under systemd, add the folder to ReadWritePaths with systemctl edit rondo"
                        : "");
    }

    /** Probes on another thread, because a mount that is away can block for ever. */
    private static @Nullable IOException failureOf(NodeRuntime runtime, Config config) throws StartException {
        String target = config.get(Config.BACKUP_TARGET);
        if (target.isEmpty()) {
            return null;
        }
        FutureTask<Boolean> probe = new FutureTask<>(() -> {
            probe(config);
            return true;
        });
        runtime.spawn("backup-check", probe);
        try {
            runtime.get(probe, TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
            return null;
        } catch (ExecutionException e) {
            return e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        } catch (TimeoutException e) {
            return new StoreAwayException(target + " does not answer within " + TIMEOUT_SECONDS + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while checking backup-target", e);
        }
    }
}
