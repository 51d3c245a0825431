package dev.rondo.compat.chaos.fault;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/** Asks each node of a replicated server for its own state. */
record GroupCheck(ChaosCluster cluster) {
    private static final int TIMEOUT_MS = 3000;
    private static final String PRIMARY = "raft_role:primary";

    /** Returns null if all members are in sync with one primary, and otherwise what is wrong. */
    @Nullable String flaw() {
        List<String> whole = List.of(
                "raft_pending:", "raft_replicas_in_sync:" + (cluster.members().size() - 1));
        int primaries = 0;
        for (int place : cluster.members()) {
            List<String> info = info(place);
            if (!info.containsAll(whole)) {
                return "node " + place + ": " + info;
            }
            primaries += info.contains(PRIMARY) ? 1 : 0;
        }
        return primaries == 1 ? null : primaries + " nodes are the primary";
    }

    /** The places of the members, the primary first. */
    List<Integer> primaryFirst() {
        List<Integer> primaries = cluster.members().stream()
                .filter(place -> info(place).contains(PRIMARY))
                .toList();
        return cluster.members().stream()
                .sorted(Comparator.comparing(place -> !primaries.contains(place)))
                .toList();
    }

    /** Returns null if the digests of all members become equal in time. */
    @Nullable String difference(Duration patience) {
        try {
            Awaitility.await().pollDelay(Duration.ZERO).atMost(patience).until(this::digests, Copies::agree);
            return null;
        } catch (ConditionTimeoutException e) {
            return "nodes " + cluster.members() + " have the digests " + digests();
        }
    }

    private List<Reply> digests() {
        return cluster.members().stream()
                .map(place -> ask(place, "DEBUG", "DIGEST"))
                .toList();
    }

    private List<String> info(int place) {
        return ask(place, "INFO", "raft").asText().lines().toList();
    }

    private Reply ask(int place, String... command) {
        try (RespConnection connection = cluster.connect(place, TIMEOUT_MS)) {
            connection.command("RONDO", "LOCAL");
            return connection.command(command);
        } catch (UncheckedIOException | IllegalStateException e) {
            return Reply.error(String.valueOf(e.getMessage()));
        }
    }
}
