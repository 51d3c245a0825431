package dev.rondo.server;

import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.keyspace.Slot;
import java.util.function.Consumer;

/** Forwards the abstract methods to another commit mode. A test overrides what it wants to change. */
public interface ForwardingCommitMode extends CommitMode {
    CommitMode inner();

    @Override
    default CommitPath path() {
        return inner().path();
    }

    @Override
    default CommitRules rules() {
        return inner().rules();
    }

    @Override
    default int replicas(Slot slot) {
        return inner().replicas(slot);
    }

    @Override
    default CommitStats stats() {
        return inner().stats();
    }

    @Override
    default CommitPath path(Consumer<PendingCommit> pending) {
        return inner().path(pending);
    }

    @Override
    default void whenProgressed(Runnable action) {
        inner().whenProgressed(action);
    }
}
