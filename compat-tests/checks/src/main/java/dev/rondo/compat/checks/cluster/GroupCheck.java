package dev.rondo.compat.checks.cluster;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.keyspace.KeySlot;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Asks each node of a replicated server for its own state. */
record GroupCheck(ClusterView cluster) implements FormCheck {
    private static final String PRIMARY = "raft_role:primary";
    private static final Duration LOOK = Duration.ofMillis(100);

    /** All members must be in sync with one primary. */
    @Override
    public @Nullable String flaw() {
        List<Integer> members = cluster.members();
        List<String> whole = List.of("raft_pending:", "raft_replicas_in_sync:" + (members.size() - 1));
        int primaries = 0;
        for (int place : members) {
            List<String> info = info(place);
            if (!info.containsAll(whole)) {
                return "node " + place + ": " + info;
            }
            primaries += info.contains(PRIMARY) ? 1 : 0;
        }
        return primaries == 1 ? null : primaries + " nodes are the primary";
    }

    @Override
    public List<List<Integer>> owners() {
        List<Integer> members = cluster.members();
        List<Integer> primaries =
                members.stream().filter(place -> info(place).contains(PRIMARY)).toList();
        List<Integer> primaryFirst = members.stream()
                .sorted(Comparator.comparing(place -> !primaries.contains(place)))
                .toList();
        return Collections.nCopies(KeySlot.SLOTS, primaryFirst);
    }

    @Override
    public Holdings holdingsOf(int place, int timeoutMs) {
        try (RespConnection connection = cluster.connectLocally(place, timeoutMs)) {
            Reply info = connection.command("INFO", "raft");
            if (!info.asText().contains("raft_role:")) {
                throw new IllegalStateException("node " + place + " tells no role: " + info);
            }
            BitSet all = new BitSet();
            all.set(0, KeySlot.SLOTS);
            return new Holdings(info.asText().contains(PRIMARY) ? all : new BitSet(), all);
        }
    }

    @Override
    public @Nullable String differenceOfCopies(Duration patience) {
        return new Polling(cluster.runtime(), LOOK).awaitNone(this::differenceOfDigests, patience);
    }

    private @Nullable String differenceOfDigests() {
        List<Integer> members = cluster.members();
        List<Reply> digests = members.stream()
                .map(place -> cluster.ask(place, "DEBUG", "DIGEST"))
                .toList();
        return KeyCopies.agree(digests) ? null : "nodes " + members + " have the digests " + digests;
    }

    private List<String> info(int place) {
        return cluster.ask(place, "INFO", "raft").asText().lines().toList();
    }
}
