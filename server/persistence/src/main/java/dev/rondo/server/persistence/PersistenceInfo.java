package dev.rondo.server.persistence;

import dev.rondo.server.memory.SnapshotBudget;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.persistence.aof.Aof;
import dev.rondo.server.persistence.aof.AofRewrites;
import dev.rondo.server.persistence.snapshot.Snapshots;

/** The section Persistence of INFO: snapshots, the AOF, and the last load. Fields and their order match Redis 7.2. */
final class PersistenceInfo {
    private static final long MS_PER_S = 1000;

    private PersistenceInfo() {}

    static void write(Storage storage, SnapshotBudget snapshotBudget, InfoText text) {

        Snapshots snapshots = storage.snapshots();
        Aof aof = storage.aof();
        AofRewrites rewrites = aof.rewrites();
        // The order matters. A file that is scheduled or counted, and then not in progress, must be finished.
        int saveStarts = snapshots.starts();
        int rewriteStarts = rewrites.starts();
        boolean isRewriteScheduled = rewrites.isScheduled();
        boolean isRewriting = rewrites.isRunning();
        boolean isRetryScheduled = !isRewriting && aof.hasFailedToBegin();
        Storage.Load load = storage.lastLoad();
        text.field("loading", storage.isLoading() ? 1 : 0)
                .field("async_loading", 0)
                .field("current_cow_peak", 0)
                .field("current_cow_size", snapshotBudget.keptBytes())
                .field("current_cow_size_age", 0)
                .field("current_fork_perc", 0.0, 2)
                .field("current_save_keys_processed", snapshots.keysWritten())
                .field("current_save_keys_total", snapshots.keysToWrite())
                .field("rdb_changes_since_last_save", snapshots.changesSinceSave())
                .field("rdb_bgsave_in_progress", snapshots.isSaving() ? 1 : 0)
                .field("rdb_last_save_time", snapshots.savedAtMs() / MS_PER_S)
                .field("rdb_last_bgsave_status", snapshots.hasFailed() ? "err" : "ok")
                .field("rdb_last_bgsave_time_sec", snapshots.lastSeconds())
                .field("rdb_current_bgsave_time_sec", snapshots.presentSeconds())
                .field("rdb_saves", saveStarts)
                .field("rdb_last_cow_size", 0)
                .field("rdb_last_load_keys_expired", load == null ? 0 : load.expired())
                .field("rdb_last_load_keys_loaded", load == null ? 0 : load.keys())
                .field("aof_enabled", aof.isEnabled() ? 1 : 0)
                .field("aof_rewrite_in_progress", isRewriting ? 1 : 0)
                .field("aof_rewrite_scheduled", isRewriteScheduled || isRetryScheduled ? 1 : 0)
                .field("aof_last_rewrite_time_sec", rewrites.lastSeconds())
                .field("aof_current_rewrite_time_sec", rewrites.presentSeconds())
                .field("aof_last_bgrewrite_status", rewrites.failedInARow() > 0 ? "err" : "ok")
                .field("aof_rewrites", rewriteStarts)
                .field("aof_rewrites_consecutive_failures", rewrites.failedInARow())
                .field("aof_last_load_keys_lost", storage.lostKeys())
                .field("aof_last_write_status", aof.hasFailed() ? "err" : "ok")
                .field("aof_last_cow_size", 0)
                .field("module_fork_in_progress", 0)
                .field("module_fork_last_cow_size", 0)
                .field("snapshots_out_of_memory", snapshotBudget.givenUp());
        if (aof.isEnabled()) {
            text.field("aof_current_size", aof.bytes())
                    .field("aof_base_size", aof.baseBytes())
                    .field("aof_pending_rewrite", 0)
                    .field("aof_buffer_length", aof.unwrittenBytes())
                    .field("aof_pending_bio_fsync", 0)
                    .field("aof_delayed_fsync", 0);
        }
        if (load != null && storage.isLoading()) {
            text.field("loading_start_time", load.startedAtMs() / MS_PER_S)
                    .field("loading_total_bytes", load.totalBytes())
                    .field("loading_rdb_used_mem", 0)
                    .field("loading_loaded_bytes", load.loadedBytes())
                    .field("loading_loaded_perc", 100.0 * load.loadedBytes() / Math.max(1, load.totalBytes()), 2)
                    .field("loading_eta_seconds", load.secondsLeft());
        }
    }
}
