package dev.rondo.server.dispatch;

import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.script.FunctionLibraries;

/**
 * Memory use of a node, as far as it counts for maxmemory: the entries of all slots, and the present use of clients and
 * scripts. It excludes the JVM's own objects and garbage. It also excludes streams to other nodes, just as Redis
 * excludes the buffers of replicas.
 *
 * @param data bytes of all entries with their keys and values
 * @param tables the part of {@code data} that is neither key nor value
 * @param clients bytes of clients with their buffers and queued commands
 * @param scripts bytes of interpreters and stored scripts
 */
public record MemoryFigures(long data, long tables, long clients, long scripts) {
    /** Collects the present figures. Thread-safe. */
    public static MemoryFigures of(Node node) {
        return new MemoryFigures(
                node.databases().memory().dataBytes(),
                Footprint.ofEntries(node.databases().existing().stream()
                        .mapToLong(Keyspace::keysAndCopies)
                        .sum()),
                countSharedOnce(node, node.clients().memoryBytes()),
                scriptBytes(node));
    }

    private static long scriptBytes(Node node) {
        ScriptLanes lanes = node.scripts();
        FunctionLibraries functions = lanes.functions();
        return lanes.memoryBytes() + functions.memoryBytes() + lanes.cache().bytes() + functions.codeBytes();
    }

    /** Bytes of all clients at the last call of {@link #measure}. */
    static long measuredClientBytes(Node node) {
        return countSharedOnce(node, node.clients().memory().bytes());
    }

    /** A large value that is being sent to several clients takes its memory only once. */
    static long countSharedOnce(Node node, long clientBytes) {
        return Math.max(0, clientBytes - node.network().shared.savedBytes());
    }

    /** Adds the use of clients and scripts, which no slot reports, to the memory account. Must be called regularly. */
    public static void measure(Node node) {
        node.clients().memory().measure();
        node.databases().memory().other(measuredClientBytes(node) + scriptBytes(node));
    }

    public long used() {
        return data + clients + scripts;
    }

    public long overhead() {
        return tables + clients + scripts;
    }

    /** Bytes of keys and values. */
    public long dataset() {
        return data - tables;
    }
}
