package dev.rondo.compat.testkit;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/**
 * Queries the owners of all slots from one node, including the replicas, which clients do not see in CLUSTER SLOTS. The
 * node must have been started with {@link #DIRECTIVE}. Stateless.
 */
public final class SlotOwners {
    /** Allows a node to answer the query. */
    public static final List<String> DIRECTIVE = List.of("--enable-admin-command", "yes");

    /**
     * Consecutive slots with the same owners, the primary first.
     *
     * @param futureOwners the nodes to which the slots are assigned; other ones than the owners while they move
     */
    public record Range<N>(int first, int last, List<N> owners, List<N> futureOwners) {}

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
        for (Range<N> range : ranges(connection, nodeAt)) {
            owners.addAll(Collections.nCopies(range.last() - range.first() + 1, range.owners()));
        }
        return owners;
    }

    /** Like {@link #ask(RespConnection, Function)}, with one entry for each range of slots. */
    public static <N> List<Range<N>> ranges(RespConnection connection, Function<String, N> nodeAt) {
        return connection.command("RONDO", "SLOTS").asList().stream()
                .map(Reply::asList)
                .map(range -> new Range<>(
                        (int) range.get(0).asLong(),
                        (int) range.get(1).asLong(),
                        range.get(2).asTexts().stream().map(nodeAt).toList(),
                        range.get(3).asTexts().stream().map(nodeAt).toList()))
                .toList();
    }
}
