package dev.rondo.server.state;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The other members of the cluster at one moment, each with its client address.
 *
 * @param present those that this node reaches
 * @param away those that may return, or may serve clients behind a partition
 * @param areAllSlotsServed if false, there may be further nodes that this one does not know of
 */
public record StateMembers(Map<Identity, String> present, Map<NodeId, String> away, BooleanSupplier areAllSlotsServed) {
    /** The addresses of all, by the text of their ids. */
    public Map<String, String> addresses() {
        Map<String, String> all = new HashMap<>();
        away.forEach((id, address) -> all.put(id.hex(), address));
        present.forEach((node, address) -> all.put(node.id().hex(), address));
        return all;
    }
}
