package dev.rondo.compat.testkit;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Queries the owners of all slots from one node, including the replicas, which clients do not see in CLUSTER SLOTS. The
 * node must have been started with {@link #DIRECTIVE}. Stateless.
 */
public final class SlotOwners {
    /** Allows a node to answer the query. */
    public static final List<String> DIRECTIVE = List.of("--enable-admin-command", "yes");

    private SlotOwners() {}

    /**
     * Returns the addresses {@code host:port} of each slot's owners, the primary first. A slot without owners has an
     * empty list.
     */
    public static List<List<String>> ask(RespConnection connection) {
        return ask(connection, Function.identity());
    }

    /** Like {@link #ask(RespConnection)}, with each address converted to what the caller knows as a node. */
    public static <N> List<List<N>> ask(RespConnection connection, Function<String, N> nodeAt) {
        List<List<N>> owners = new ArrayList<>();
        for (Reply each : connection.command("RONDO", "SLOTS").asList()) {
            List<Reply> range = each.asList(); // first slot, last slot, owners, future owners
            List<N> nodes = range.get(2).asList().stream()
                    .map(Reply::asText)
                    .map(nodeAt)
                    .toList();
            for (long slot = range.get(0).asLong(); slot <= range.get(1).asLong(); slot++) {
                owners.add(nodes);
            }
        }
        return owners;
    }
}
