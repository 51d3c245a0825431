package dev.rondo.server.dispatch;

import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.config.Config;
import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.memory.MemoryPolicy;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.LargeOutput;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disconnects clients if the buffers of all clients together take more memory than maxmemory-clients allows. Clients
 * that have not logged in go first, then those that take the most memory. Thread-safe; takes no slot lock.
 *
 * <p>Without that directive the limit is half of the JVM's heap, because beyond it a node could serve nobody. It is
 * never more than the data leaves free. CLIENT NO-EVICT protects a client only below these two limits. Otherwise all
 * other clients would be disconnected, and memory would still be short.
 *
 * <p>Replies share the chunks of large strings. A chunk does not count while a key has it. Afterwards it must fit into
 * the free memory, which the key has just left. It counts as a buffer only if the client has stopped reading.
 */
public final class ClientEvictor {
    private static final Logger log = LoggerFactory.getLogger(ClientEvictor.class);

    /** A client with buffers up to this size may just be logging in. */
    private static final int LOGIN_BYTES = 1024;
    /** A client has stopped reading if it takes no chunk in this time. */
    static final long STALL_MS = 10_000;

    /** A value of {@link LargeOutput#progress}, and when it was first seen. */
    private record Progress(long count, long sinceMs) {}

    /** Memory of a client at one moment. The actual value changes all the time, but sorting needs constant numbers. */
    private record Load(Client client, long ownBytes, List<byte[]> arrays, long bytes) {
        Load(Client client, long ownBytes, List<byte[]> arrays) {
            this(client, ownBytes, arrays, ownBytes + lengthOf(arrays.stream()));
        }

        Load counting(Predicate<byte[]> counts) {
            return new Load(client, ownBytes, arrays.stream().filter(counts).toList());
        }

        /** Clients that have not logged in go first, so that strangers can't displace users. */
        boolean isUnauthenticated() {
            return !client.login().isAuthenticated();
        }
    }

    private final RateLimitedWarning evictions;
    private final Node node;
    private final MemoryPolicy memory;
    private final Config config;
    private final long heapBytes;
    private final Map<Client, Progress> readers = new HashMap<>(); // empty while all output is within the limit

    public ClientEvictor(Node node, Config config) {
        this(node, config, Runtime.getRuntime().maxMemory());
    }

    ClientEvictor(Node node, Config config, long heapBytes) {
        NodeRuntime runtime = node.runtime();
        this.evictions = new RateLimitedWarning(
                runtime, log, "Clients closed because the buffers of all clients take too much memory");
        this.node = node;
        this.memory = node.databases().memory().policy();
        this.config = config;
        this.heapBytes = heapBytes;
    }

    /** Limit in bytes. The directive contains a number of bytes, or a percentage of maxmemory as a negative number. */
    private long limitBytes() {
        long limit = config.get(Config.MAX_MEMORY_CLIENTS);
        long chosen = limit < 0 ? config.get(Config.MAX_MEMORY) / 100 * -limit : limit;
        return Math.min(chosen == 0 ? heapBytes / 2 : chosen, memory.maxClientBytes());
    }

    private void limitUnauthenticated() {
        long leftBytes = memory.maxUnauthenticatedClientBytes();
        for (Client client : node.clients().memory().active()) {
            Connection connection = client.connection();
            if (!client.login().isAuthenticated() && connection.isServed()) {
                long bytes = connection.pendingInputBytes() + connection.pendingOutputBytes();
                leftBytes -= bytes;
                if (leftBytes < 0 && bytes > LOGIN_BYTES) {
                    evict(client, bytes);
                }
            }
        }
    }

    /** Disconnects clients if necessary. Uses the last measurement. Must be called several times a second. */
    public synchronized void run() {
        limitUnauthenticated();
        if (MemoryStats.measuredClientBytes(node) <= limitBytes()) {
            readers.clear();
            return;
        }
        List<Load> loads = measure();
        evictDownTo(memory.maxClientBytes(), loads, /* sparesSome= */ false);
        loads.removeIf(load -> !load.client.connection().isServed());
        readers.keySet().removeIf(client -> !client.connection().isServed());
        loads.replaceAll(load -> isReading(load) ? load.counting(array -> !isChunk(array)) : load);
        evictDownTo(limitBytes(), loads, /* sparesSome= */ totalBytes(loads) <= heapBytes / 2);
    }

    /**
     * Disconnects clients whose memory a write from another node needs now. Waits for a {@link #run} in progress, whose
     * measurements refer to the same memory.
     */
    public synchronized void makeRoomFor(long growthBytes) {
        evictDownTo(memory.maxClientBytesBeside(growthBytes), measure(), /* sparesSome= */ false);
    }

    /** Measures all clients, without the chunks that keys have. */
    private List<Load> measure() {
        List<Load> loads = new ArrayList<>();
        Set<byte[]> unstored = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Client client : node.clients().all()) {
            List<byte[]> arrays = client.connection().largeOutput().arrays();
            loads.add(new Load(client, client.ownBytes(), arrays));
            unstored.addAll(arrays);
        }
        if (unstored.stream().anyMatch(ClientEvictor::isChunk)) {
            node.databases().memory().allocator().storedChunks().peek(unstored::remove);
            loads.replaceAll(load -> load.counting(unstored::contains));
        }
        return loads;
    }

    private static boolean isChunk(byte[] array) {
        return array.length == ChunkPool.LARGE_CHUNK_BYTES;
    }

    private boolean isReading(Load load) {
        if (load.arrays.isEmpty()) {
            return false;
        }
        Progress now = new Progress(
                load.client.connection().largeOutput().progress(), node.clock().nowMs());
        Progress last = readers.merge(load.client, now, (old, next) -> old.count == next.count ? old : next);
        return now.sinceMs - last.sinceMs < STALL_MS;
    }

    /** An array that several clients get counts once. */
    private static long totalBytes(List<Load> loads) {
        return loads.stream().mapToLong(Load::ownBytes).sum()
                + lengthOf(loads.stream().flatMap(load -> load.arrays.stream()).distinct());
    }

    private static long lengthOf(Stream<byte[]> arrays) {
        return arrays.mapToLong(array -> array.length).sum();
    }

    private void evictDownTo(long limitBytes, List<Load> loads, boolean sparesSome) {
        long excess = totalBytes(loads) - limitBytes;
        if (excess <= 0) {
            return;
        }
        loads.sort(Comparator.comparing(Load::isUnauthenticated)
                .thenComparingLong(Load::bytes)
                .reversed());
        IdentityHashMap<byte[], Integer> readersOf = new IdentityHashMap<>();
        loads.forEach(load -> load.arrays.forEach(array -> readersOf.merge(array, 1, Integer::sum)));
        for (Load load : loads) {
            boolean leaves = !load.client.connection().isServed(); // it may still have its last replies
            if (excess > 0 && (leaves || !sparesSome || !load.client.options().isNoEvict())) {
                excess -= load.ownBytes;
                for (byte[] array : load.arrays) {
                    excess -= readersOf.merge(array, -1, Integer::sum) == 0 ? array.length : 0;
                }
                if (leaves) {
                    load.client.connection().evict();
                } else {
                    evict(load.client, load.bytes);
                }
            }
        }
    }

    private void evict(Client client, long bytes) {
        evictions.happened(client.connection().remoteAddress() + ", " + bytes + " bytes");
        client.connection().evict();
        node.network().clientsEvicted.increment();
    }
}
