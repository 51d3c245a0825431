package dev.rondo.compat.testkit;

import static java.util.Objects.requireNonNull;

import dev.rondo.compat.testkit.resp.Escaped;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.compat.testkit.resp.WholeValue;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.replication.verify.ReplicaComparison;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the replicas of every slot on the nodes of a cluster. Ignores nodes that do not answer, and replicas of a
 * primary that does not answer. Waits for incomplete replicas, but not for long. The nodes must allow RONDO to local
 * clients. For one thread at a time.
 */
public final class ReplicaCheck implements AutoCloseable {
    private static final int TIMEOUT_MS = 2000;
    private static final long FIRST_LOOK_NS = 5_000_000;
    private static final long MAX_LOOK_NS = 100_000_000;
    private static final int MAX_SLOTS_TOLD = 5;
    private static final int MAX_KEYS_TOLD = 10;
    private static final int MAX_CHARS_TOLD = 200;

    /**
     * A real or simulated node.
     *
     * @param connector opens a connection with a timeout in milliseconds
     */
    public record Node(String name, IntFunction<RespConnection> connector) {}

    /** A node that answers. */
    private record Holder(Node node, RespConnection connection) {}

    private final NodeRuntime runtime;
    private final Map<String, Holder> holders = new HashMap<>();

    /** Connects to these nodes. */
    public ReplicaCheck(Collection<ServerProcess> nodes) {
        this(
                NodeRuntime.system(),
                nodes.stream()
                        .map(node -> new Node(node.toString(), node::connect))
                        .toList());
    }

    /** Connects to these nodes, and takes the time from this runtime. */
    public ReplicaCheck(NodeRuntime runtime, List<Node> nodes) {
        this.runtime = runtime;
        for (Node node : nodes) {
            try {
                RespConnection connection = node.connector.apply(TIMEOUT_MS);
                holders.put(connection.command("CLUSTER", "MYID").asText(), new Holder(node, connection));
            } catch (UncheckedIOException hangsOrHasEnded) {
                // its replicas do not count
            }
        }
    }

    /**
     * Describes which keys differ. Returns null if none differ, or if none could be compared.
     *
     * @param patience how long to wait for replicas that are incomplete or behind their primary
     */
    public @Nullable String difference(Duration patience) {
        return difference(0, patience);
    }

    /**
     * Like {@link #difference(Duration)}, but also reports if fewer than {@code least} replicas are complete and equal
     * in the end. If there are enough, no data may be missing after the loss of a primary.
     */
    public @Nullable String difference(int least, Duration patience) {
        long deadlineNs = runtime.nanoTime() + patience.toNanos();
        for (long lookNs = FIRST_LOOK_NS; ; lookNs = Math.min(2 * lookNs, MAX_LOOK_NS)) {
            ReplicaComparison comparison = compare();
            if (!comparison.differences().isEmpty()) {
                return describe(comparison.differences());
            }
            if (comparison.undecided().isEmpty() && comparison.equal() >= least) {
                return null;
            }
            if (runtime.nanoTime() > deadlineNs) {
                return comparison.equal() >= least
                        ? null
                        : "only " + comparison.equal() + " copies are complete and equal after " + patience;
            }
            runtime.pause(lookNs);
        }
    }

    private ReplicaComparison compare() {
        holders.values().removeIf(holder -> !isAsked(holder.connection));
        ReplicaComparison comparison = new ReplicaComparison();
        Map<String, Holder> reconnected = new HashMap<>();
        holders.forEach((id, holder) -> {
            try {
                addTo(comparison, id, holder.connection.read().asList());
            } catch (
                    UncheckedIOException
                            hangsOrHasEnded) { // a late reply would be taken for the reply to the next command
                holder.connection.close();
                try {
                    reconnected.put(id, new Holder(holder.node, holder.node.connector.apply(TIMEOUT_MS)));
                } catch (UncheckedIOException hasEnded) {
                    reconnected.put(id, holder); // the next request fails and removes it
                }
            }
        });
        holders.putAll(reconnected);
        return comparison.compare();
    }

    private static boolean isAsked(RespConnection connection) {
        try {
            connection.queue(List.of("RONDO", "DIGEST"));
            connection.flush();
            return true;
        } catch (UncheckedIOException hasEnded) {
            return false;
        }
    }

    private static void addTo(ReplicaComparison comparison, String id, List<Reply> digests) {
        for (int i = 0; i < digests.size(); i += 2) {
            LongStream runs = digests.get(i + 1).asList().stream().mapToLong(Reply::asLong);
            comparison.add(id, digests.get(i).asText(), runs.toArray());
        }
    }

    @Override
    public void close() {
        holders.values().forEach(holder -> holder.connection.close());
    }

    // ---- what differs ----

    private String describe(List<ReplicaComparison.Difference> differences) {
        StringBuilder text = new StringBuilder("copies of " + differences.size() + " slots differ:");
        for (ReplicaComparison.Difference difference :
                differences.subList(0, Math.min(MAX_SLOTS_TOLD, differences.size()))) {
            Holder primary = requireNonNull(holders.get(difference.primary()));
            Holder replica = requireNonNull(holders.get(difference.replica()));
            text.append("\nslot ")
                    .append(difference.slot())
                    .append(", primary ")
                    .append(primary.node.name);
            text.append(", replica ").append(replica.node.name).append(':');
            try {
                describe(difference.slot(), primary.connection, replica.connection, text);
            } catch (UncheckedIOException | IllegalStateException e) {
                text.append("\n  its keys can't be read: ").append(e.getMessage());
            }
        }
        return text.toString();
    }

    private static void describe(int slot, RespConnection primary, RespConnection replica, StringBuilder text) {
        Map<String, String> expected = entries(primary, slot);
        Map<String, String> actual = entries(replica, slot);
        TreeSet<String> keys = new TreeSet<>(expected.keySet());
        keys.addAll(actual.keySet());
        keys.removeIf(key -> String.valueOf(expected.get(key)).equals(actual.get(key)));
        keys.stream().limit(MAX_KEYS_TOLD).forEach(key -> {
            text.append("\n  ").append(Escaped.quoted(key));
            text.append("\n    primary: ").append(entry(expected.get(key), key, primary));
            text.append("\n    replica: ").append(entry(actual.get(key), key, replica));
        });
        text.append(keys.isEmpty() ? "\n  no key differs any more" : "");
    }

    private static Map<String, String> entries(RespConnection connection, int slot) {
        List<Reply> reply =
                connection.command("RONDO", "DIGEST", Integer.toString(slot)).asList();
        Map<String, String> entries = new HashMap<>();
        for (int i = 0; i < reply.size(); i += 2) {
            entries.put(reply.get(i).asText(), reply.get(i + 1).asText());
        }
        return entries;
    }

    private static String entry(@Nullable String digest, String key, RespConnection connection) {
        if (digest == null) {
            return "none";
        }
        if (key.matches("(?s).* in database \\d+")) { // the digest names it so, and the connection is in database 0
            return digest;
        }
        connection.command("READONLY");
        String type = connection.command("TYPE", key).asText();
        String value = type.equals("none")
                ? "(past its time)"
                : connection
                        .command(WholeValue.reader(type, key).toArray(String[]::new))
                        .toString();
        boolean isLong = value.length() > MAX_CHARS_TOLD;
        return (isLong ? value.substring(0, MAX_CHARS_TOLD) + "..." : value) + ", " + digest;
    }
}
