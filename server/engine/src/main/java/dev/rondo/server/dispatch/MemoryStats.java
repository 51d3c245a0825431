package dev.rondo.server.dispatch;

import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.net.SharedBytes;
import dev.rondo.server.scripting.FunctionLibraries;

/**
 * Memory use of a node, as INFO shows it in used_memory: the entries of all slots, and the present use of clients and
 * scripts. It excludes the JVM's own objects and garbage. It also excludes streams to other nodes, just as Redis
 * excludes the buffers of replicas.
 *
 * @param data bytes of all entries with their keys and values
 * @param tables the part of {@code data} that is neither key nor value
 * @param clients bytes of clients with their buffers and queued commands
 * @param scripts bytes of interpreters and stored scripts
 */
public record MemoryStats(long data, long tables, long clients, long scripts) {
    /** As in Redis, a node without keys uses some memory. So {@code maxmemory 1} refuses all writes. */
    private static final long EMPTY_NODE_BYTES = 1024;

    /** Collects the present stats. Thread-safe. */
    public static MemoryStats of(Node node) {
        return new MemoryStats(
                node.databases().memory().usage().dataBytes(),
                Footprint.ofEntries(node.databases().existing().stream()
                        .mapToLong(Keyspace::keysAndCopies)
                        .sum()),
                countSharedOnce(node, node.clients().memoryBytes()),
                node.scripts().memoryBytes() + storedScriptBytes(node));
    }

    private static long storedScriptBytes(Node node) {
        Scripts scripts = node.scripts();
        FunctionLibraries functions = scripts.functions();
        return functions.memoryBytes() + scripts.cache().bytes() + functions.codeBytes();
    }

    /** Bytes of all clients at the last call of {@link #measure}. */
    static long measuredClientBytes(Node node) {
        return countSharedOnce(node, node.clients().memory().bytes());
    }

    /** A large value that is being sent to several clients takes its memory only once. */
    private static long countSharedOnce(Node node, long clientBytes) {
        return Math.max(0, clientBytes - node.network().shared.savedBytes());
    }

    /** Adds the use of clients and scripts, which no slot reports, to the memory account. Must be called regularly. */
    public static void measure(Node node) {
        node.clients().memory().measure();
        // Large replies can fill the heap between two measurements, so they count as they come and go.
        SharedBytes large = node.network().shared;
        long restBytes = Math.max(0, measuredClientBytes(node) - large.distinctBytes())
                + node.scripts().memoryBytes();
        NodeMemory memory = node.databases().memory();
        memory.usage().clientBytes(() -> restBytes + large.distinctBytes());
        long ghostBytes = memory.eviction().ghosts().sizeBytes();
        memory.usage().otherBytes(EMPTY_NODE_BYTES + storedScriptBytes(node) + ghostBytes);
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
