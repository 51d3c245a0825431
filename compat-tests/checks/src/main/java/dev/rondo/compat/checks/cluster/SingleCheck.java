package dev.rondo.compat.checks.cluster;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.server.keyspace.KeySlot;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A single server has all slots, and no second copy. */
record SingleCheck(ClusterView cluster) implements FormCheck {
    @Override
    public @Nullable String flaw() {
        List<Integer> members = cluster.members();
        if (members.isEmpty()) {
            return "the server does not run";
        }
        Reply reply = cluster.ask(members.get(0), "DBSIZE");
        return reply.isError() ? reply.asText() : null;
    }

    @Override
    public List<List<Integer>> owners() {
        return Collections.nCopies(KeySlot.SLOTS, cluster.members());
    }

    @Override
    public Holdings holdingsOf(int place, int timeoutMs) {
        BitSet all = new BitSet();
        all.set(0, KeySlot.SLOTS);
        return new Holdings(all, all);
    }

    @Override
    public @Nullable String differenceOfCopies(Duration patience) {
        return null;
    }
}
