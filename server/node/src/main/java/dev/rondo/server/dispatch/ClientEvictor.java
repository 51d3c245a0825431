package dev.rondo.server.dispatch;

import dev.rondo.membership.group.RateLimitedWarning;
import dev.rondo.server.client.Client;
import dev.rondo.server.config.Config;
import dev.rondo.server.net.Connection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disconnects clients if the buffers of all clients together take more memory than maxmemory-clients allows. Clients
 * that have not logged in go first, then those that take the most memory. Confined to one thread.
 *
 * <p>Without that directive the limit is half of the JVM's heap, because beyond it a node could serve nobody. It is
 * never more than the data leaves free. CLIENT NO-EVICT protects a client only below these two limits. Otherwise all
 * other clients would be disconnected, and memory would still be short.
 */
public final class ClientEvictor {
    private static final Logger log = LoggerFactory.getLogger(ClientEvictor.class);
    /** The buffers of clients that have not logged in may take the free memory divided by this number. */
    private static final int UNAUTHENTICATED_DIVISOR = 8;
    /** A client with buffers up to this size may just be logging in. */
    private static final int LOGIN_BYTES = 1024;

    /** Memory of a client at one moment. The actual value changes all the time, but sorting needs constant numbers. */
    private record Load(Client client, long bytes) {
        /** Clients that have not logged in go first, so that strangers can't displace users. */
        boolean isUnauthenticated() {
            return !client.isAuthenticated();
        }
    }

    private final RateLimitedWarning evictions =
            new RateLimitedWarning(log, "Clients closed because the buffers of all clients take too much memory");
    private final Node node;
    private final Config config;
    private final long heapBytes;

    public ClientEvictor(Node node, Config config) {
        this(node, config, Runtime.getRuntime().maxMemory());
    }

    ClientEvictor(Node node, Config config, long heapBytes) {
        this.node = node;
        this.config = config;
        this.heapBytes = heapBytes;
    }

    /** Limit in bytes. The directive contains a number of bytes, or a percentage of maxmemory as a negative number. */
    private long limitBytes() {
        long limit = config.get(Config.MAX_MEMORY_CLIENTS);
        long chosen = limit < 0 ? config.get(Config.MAX_MEMORY) / 100 * -limit : limit;
        return Math.min(chosen == 0 ? heapBytes / 2 : chosen, freeBytes());
    }

    private long freeBytes() {
        return node.databases().memory().clientLimitBytes();
    }

    /** Leaves most of the free memory to users, for their large requests and replies. */
    private void limitUnauthenticated() {
        long leftBytes = freeBytes() / UNAUTHENTICATED_DIVISOR;
        for (Client client : node.clients().memory().active()) {
            Connection connection = client.connection();
            if (!client.isAuthenticated() && connection.isServed()) {
                long bytes = connection.pendingInputBytes() + connection.pendingOutputBytes();
                leftBytes -= bytes;
                if (leftBytes < 0 && bytes > LOGIN_BYTES) {
                    evict(client, bytes);
                }
            }
        }
    }

    /** Disconnects clients if necessary. Uses the last measurement. Must be called several times a second. */
    public void run() {
        limitUnauthenticated();
        if (MemoryStats.measuredClientBytes(node) <= limitBytes()) {
            return;
        }
        List<Load> loads = new ArrayList<>();
        for (Client client : node.clients().all()) {
            loads.add(new Load(client, client.memoryBytes()));
        }
        long bytes = MemoryStats.countSharedOnce(
                node, loads.stream().mapToLong(Load::bytes).sum());
        long excess = bytes - limitBytes();
        boolean sparesSome = bytes <= Math.min(heapBytes / 2, freeBytes());
        loads.sort(Comparator.comparing(Load::isUnauthenticated)
                .thenComparingLong(Load::bytes)
                .reversed());
        for (Load load : loads) {
            boolean leaves = !load.client.connection().isServed(); // closed by an earlier call
            if (excess > 0 && (leaves || !sparesSome || !load.client.isNoEvict())) {
                excess -= load.bytes;
                if (!leaves) {
                    evict(load.client, load.bytes);
                }
            }
        }
    }

    private void evict(Client client, long bytes) {
        evictions.happened(client.connection().remoteAddress() + ", " + bytes + " bytes");
        client.connection().close();
        node.network().clientsEvicted.increment();
    }
}
