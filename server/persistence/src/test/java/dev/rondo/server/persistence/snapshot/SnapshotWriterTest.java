package dev.rondo.server.persistence.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.config.Config;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.aof.Aof;
import dev.rondo.server.persistence.aof.AofCommitsTest;
import dev.rondo.server.persistence.aof.AofRewrites;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A file is in progress from the reply that announces it, until its result is recorded. The tests hold the monitor of
 * the writer, so that the new thread can't begin.
 */
class SnapshotWriterTest {
    @TempDir
    Path folder;

    private final Config config = new Config();
    private final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, BuiltIns.TYPES);
    private final SnapshotWriter writer = new SnapshotWriter(config, databases, AofCommitsTest.NO_SCRIPTS);

    private Snapshots snapshots(Path in) {
        return new Snapshots(config, in, databases, AofCommitsTest.NO_SCRIPTS, writer);
    }

    @AfterEach
    void cancel() {
        writer.cancel();
    }

    @Test
    void aSnapshotIsInProgressBeforeItsThreadRuns() throws Exception {
        Snapshots snapshots = snapshots(folder);
        synchronized (writer) {
            assertTrue(snapshots.saveInBackground(() -> {}));
            assertTrue(snapshots.isSaving());
            assertFalse(snapshots.saveInBackground(() -> {}));
            assertFalse(snapshots.save());
        }
        writer.awaitEnd(SnapshotWriter.Purpose.SNAPSHOT);
        assertEquals(1, snapshots.starts());
        assertTrue(Files.exists(folder.resolve("dump.rdb")));
    }

    @Test
    void aFailureIsKnownWhenTheSnapshotIsNoLongerInProgress() throws Exception {
        Snapshots snapshots = snapshots(folder.resolve("missing"));
        snapshots.saveInBackground(() -> {});
        writer.awaitEnd(SnapshotWriter.Purpose.SNAPSHOT);
        assertTrue(snapshots.hasFailed());
        assertEquals(1, snapshots.starts());
    }

    @Test
    void aPartOfAFullSyncNeverReplacesTheSnapshot() throws Exception {
        config.set("cluster-enabled", "no");
        Snapshots snapshots = snapshots(folder);
        databases.source("LOADING ");
        databases.countFlush();

        snapshots.tick();
        assertFalse(snapshots.isSaving());
        snapshots.saveLast();
        assertFalse(Files.exists(folder.resolve("dump.rdb")));

        databases.source("");
        snapshots.saveLast();
        assertTrue(Files.exists(folder.resolve("dump.rdb")));
    }

    @Test
    void aRewriteIsInProgressBeforeItsThreadRuns() throws Exception {
        Aof log = new Aof(NodeRuntime.system(), config, folder, writer, isBehind -> {});
        AofRewrites rewrites = log.rewrites();
        synchronized (writer) {
            rewrites.runInBackground();
            assertTrue(rewrites.isRunning());
            assertFalse(rewrites.isScheduled());
        }
        writer.awaitEnd(SnapshotWriter.Purpose.LOG_BASE);
        assertEquals(1, rewrites.starts());
        assertTrue(log.isOn());
        log.end();
    }

    @Test
    void aRewriteWaitsForASnapshotWhoseThreadHasNotRunYet() throws Exception {
        config.set("appendonly", "yes");
        AofRewrites rewrites = new Aof(NodeRuntime.system(), config, folder, writer, isBehind -> {}).rewrites();
        synchronized (writer) {
            snapshots(folder).saveInBackground(() -> {});
            rewrites.runInBackground();
            assertTrue(rewrites.isScheduled());
        }
    }

    @Test
    void onlyTheLastSnapshotIsSavedWhenTheNodeStops() throws Exception {
        Snapshots snapshots = snapshots(folder);
        snapshots.schedule();
        snapshots.end();
        synchronized (writer) {
            snapshots.tick();
            assertFalse(snapshots.isSaving());
        }
        assertThrows(IOException.class, snapshots::save);
        assertFalse(Files.exists(folder.resolve("dump.rdb")));
        snapshots.saveLast();
        assertTrue(Files.exists(folder.resolve("dump.rdb")));
    }

    @Test
    void aSnapshotCanBeCancelledBeforeItsThreadRuns() {
        Snapshots snapshots = snapshots(folder);
        synchronized (writer) {
            snapshots.saveInBackground(() -> {});
            assertTrue(snapshots.cancel());
        }
        writer.cancel();
        assertNull(writer.present());
        assertFalse(Files.exists(folder.resolve("dump.rdb")));
        assertFalse(snapshots.hasFailed());
    }
}
