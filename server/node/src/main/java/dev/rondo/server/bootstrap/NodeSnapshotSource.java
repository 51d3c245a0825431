package dev.rondo.server.bootstrap;

import dev.rondo.server.command.Clock;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.persistence.snapshot.SnapshotSource;
import dev.rondo.server.scripting.FunctionLibrary;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What snapshots need of this node.
 *
 * @param history null without a cluster
 */
record NodeSnapshotSource(
        Scripts scripts,
        @Nullable SlotHistory history,
        CommandStats stats,
        Clock clock,
        PauseGate pauseGate,
        boolean hasPeers)
        implements SnapshotSource {
    @Override
    public void pauseRequests(boolean yes) {
        if (yes) {
            pauseGate.pause(PauseGate.Cause.SNAPSHOT, PauseGate.Mode.ALL, Long.MAX_VALUE);
        } else {
            pauseGate.unpause(PauseGate.Cause.SNAPSHOT);
        }
    }

    @Override
    public void betweenScripts(Runnable action) throws InterruptedException {
        scripts.betweenScripts(action);
    }

    @Override
    public List<byte[]> libraries() {
        return scripts.functions().all().stream().map(FunctionLibrary::code).toList();
    }

    @Override
    public String libraryVersions(List<byte[]> libraries) {
        return scripts.functions().announcements().stream()
                .filter(announced -> announced.isDeletion()
                        || libraries.stream().anyMatch(code -> Arrays.equals(code, announced.code())))
                .map(announced -> announced.version() + " " + announced.name() + "\n")
                .collect(Collectors.joining());
    }

    @Override
    public long changes() {
        return stats.sum(shard -> shard.changes);
    }

    @Override
    public long nowMs() {
        return clock.nowMs();
    }
}
