package dev.rondo.server.cluster;

import dev.rondo.membership.NodeId;
import dev.rondo.server.cluster.table.SimulatedNode;
import dev.rondo.server.keyspace.Slot;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Prints the events of a simulation, to find out why a schedule fails. Run that schedule with these options:
 * {@code -Drondo.trace=true -Drondo.schedule=SEED}. Each slot has one column for each node, with these parts:
 *
 * <ul>
 *   <li>the role, and {@code +} for a complete copy
 *   <li>the sequence number
 *   <li>the node that it follows
 *   <li>the node that it was handed over to
 *   <li>a digest of the entries
 * </ul>
 */
public final class SimulationTrace {
    private final @Nullable Consumer<String> lines;
    private String last = "";

    public SimulationTrace(boolean enabled) {
        this.lines = enabled ? System.out::println : null;
    }

    /** Passes the lines on instead of printing them. */
    public SimulationTrace(Consumer<String> lines) {
        this.lines = lines;
    }

    public void event(String text) {
        if (lines != null) {
            lines.accept(text.stripTrailing());
        }
    }

    /** Prints the states of the slots if they have changed. */
    public void states(long nowNs, int[] slots, Collection<SimulatedNode> nodes) {
        if (lines == null) {
            return;
        }
        StringBuilder line = new StringBuilder();
        for (int index : slots) {
            line.append(index).append(':');
            nodes.forEach(node -> describe(node, index, line));
            line.append(" | ");
        }
        if (!last.contentEquals(line)) {
            last = line.toString();
            event(nowNs / 1_000_000 + " " + last);
        }
    }

    private static void describe(SimulatedNode node, int index, StringBuilder line) {
        Slot slot = node.keyspace.slot(index);
        slot.lock();
        try {
            NodeId source = node.replication.states().of(slot).source();
            line.append(' ').append(slot.role()).append(slot.isInSync() ? '+' : '-');
            line.append(slot.position().sequence()).append('/');
            line.append(source == null ? "_" : source.hex().substring(39));
            if (node.replication.states().of(index).newOwner() != null) {
                line.append('h')
                        .append(node.replication
                                .states()
                                .of(index)
                                .newOwner()
                                .id()
                                .hex()
                                .substring(39));
            }
            line.append('#').append(SimulatedCommands.contents(slot).hashCode() & 0xfff);
        } finally {
            slot.unlock();
        }
    }
}
