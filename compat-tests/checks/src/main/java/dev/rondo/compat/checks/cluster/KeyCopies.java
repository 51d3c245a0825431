package dev.rondo.compat.checks.cluster;

import static java.util.Objects.requireNonNull;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads keys from every node that owns a copy of them. */
public final class KeyCopies {
    private static final int BATCH = 200;
    private static final int TIMEOUT_MS = 10_000;
    private static final long LOOK_NS = 100_000_000L;
    /** How long copies that differ are usually read again. */
    public static final Duration PATIENCE = Duration.ofSeconds(20);

    private final ClusterView cluster;
    private final Duration patience;

    /**
     * Reads from a cluster.
     *
     * @param patience how long copies that differ are read again, because effects may be on their way
     */
    public KeyCopies(ClusterView cluster, Duration patience) {
        this.cluster = cluster;
        this.patience = patience;
    }

    /**
     * Returns the value of each key on all owners, the primary first. Copies that differ are read again for a while.
     */
    public Map<String, List<Reply>> read(Collection<String> keys) {
        Map<String, List<Reply>> result = new LinkedHashMap<>();
        Collection<String> open = keys;
        long deadlineNs = cluster.runtime().nanoTime() + patience.toNanos();
        while (!open.isEmpty()) {
            try {
                result.putAll(readOnce(open));
            } catch (UncheckedIOException | IllegalStateException e) {
                Reply failure = Reply.error(String.valueOf(e.getMessage()));
                open.forEach(key -> result.put(key, List.of(failure, failure)));
            }
            open = open.stream()
                    .filter(key -> !agree(requireNonNull(result.get(key))))
                    .toList();
            if (cluster.runtime().nanoTime() > deadlineNs) {
                break;
            }
            if (!open.isEmpty()) {
                cluster.runtime().pause(LOOK_NS);
            }
        }
        return result;
    }

    /** Whether all copies are equal and none is an error. */
    public static boolean agree(List<Reply> copies) {
        return copies.stream().allMatch(copy -> !copy.isError() && copy.equals(copies.get(0)));
    }

    private Map<String, List<Reply>> readOnce(Collection<String> keys) {
        List<List<Integer>> owners = cluster.owners();
        Map<Integer, List<String>> keysOf = new HashMap<>();
        for (String key : keys) {
            for (int place : owners.get(Request.slotOf(key))) {
                keysOf.computeIfAbsent(place, p -> new ArrayList<>()).add(key);
            }
        }
        Map<Integer, Map<String, Reply>> held = new HashMap<>();
        keysOf.forEach((place, theirs) -> held.put(place, readAt(place, theirs)));
        Map<String, List<Reply>> result = new HashMap<>();
        for (String key : keys) {
            List<Reply> copies = new ArrayList<>();
            for (int place : owners.get(Request.slotOf(key))) {
                copies.add(held.getOrDefault(place, Map.of()).getOrDefault(key, Reply.error("not read")));
            }
            result.put(key, copies);
        }
        return result;
    }

    private Map<String, Reply> readAt(int place, List<String> keys) {
        Map<String, Reply> values = new HashMap<>();
        try (RespConnection connection = cluster.connect(place, Port.REPLICA, TIMEOUT_MS)) {
            for (int from = 0; from < keys.size(); from += BATCH) {
                List<String> batch = keys.subList(from, Math.min(keys.size(), from + BATCH));
                batch.forEach(key -> connection.queue(List.of("GET", key)));
                connection.flush();
                batch.forEach(key -> values.put(key, connection.read()));
            }
        } catch (UncheckedIOException e) {
            keys.forEach(key -> values.putIfAbsent(key, Reply.error(String.valueOf(e.getMessage()))));
        }
        return values;
    }
}
