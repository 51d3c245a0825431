package dev.rondo.server.consensus.data;

import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.raft.node.StateMachine;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Passes the calls of the Raft engine to the state machine of each group. */
record StateMachines(List<GroupStateMachine> groups, GroupParts parts, Runnable progress) implements StateMachine {

    @Override
    public CompletableFuture<?> restore(int group, Snapshot checkpoint) {
        return groups.get(group).restore(checkpoint);
    }

    @Override
    public CompletableFuture<?> apply(int group, Iterable<ByteBuffer> records) {
        return groups.get(group).apply(records);
    }

    @Override
    public void replayed(int group) {
        groups.get(group).replayed();
    }

    @Override
    public void leads(int group, LeaderTerm term) {
        groups.get(group).leads(term);
    }

    @Override
    public void follows(int group, long term, @Nullable MemberId leader) {
        groups.get(group).follows(leader);
    }

    @Override
    public void leave(int group) {
        groups.get(group).leave();
    }

    @Override
    public CompletableFuture<Snapshot> fetch(int group, MemberId owner, Snapshot wanted) {
        return parts.transfers().fetch(group, owner, wanted);
    }

    @Override
    public void keep(int group, Snapshot checkpoint) {
        parts.transfers().offer(group, checkpoint);
    }

    @Override
    public void progressed() {
        progress.run();
    }

    @Override
    public void failed(Throwable cause) {
        groups.forEach(group -> group.follows(null));
        parts.listener().failed(cause);
    }
}
