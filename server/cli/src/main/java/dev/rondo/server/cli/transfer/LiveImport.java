package dev.rondo.server.cli.transfer;

import dev.rondo.server.psync.UnfollowableException;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Copies a running redis-server, or all primaries of a Redis Cluster, while their clients write. For one thread.
 *
 * <p>Slots of the source may move between the primaries. After a failover, the import goes on with the replica that has
 * taken over, as other replicas do. But if a new node gets slots, nobody knows what it has changed before. That ends
 * the import.
 */
final class LiveImport implements AutoCloseable {
    private static final long PAUSE_NS = 100_000_000;
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    /** Time for the source to replace a lost primary. By default, Redis needs about 20 seconds. */
    private static final long FAILOVER_NS = TimeUnit.SECONDS.toNanos(60);

    private final Remote source;
    private final KeyCopier target;
    private final StreamImport stream;
    private final @Nullable RedisClusterClient cluster; // null if the source is a single server
    private final Set<HostAndPort> addresses;
    private final List<PrimaryImport> primaries = new CopyOnWriteArrayList<>();
    private volatile boolean isCancelled;

    /**
     * Finds the primaries.
     *
     * @param source a server, or any node of a cluster
     */
    LiveImport(Remote source, KeyCopier target, StreamImport stream) throws IOException {
        this.source = source;
        this.target = target;
        this.stream = stream;
        this.cluster = source.isCluster() ? source.cluster(0) : null;
        this.addresses = cluster == null ? Set.of(source.address()) : owners(cluster);
        if (addresses.isEmpty()) {
            throw new IOException("no node of the source serves any slots");
        }
    }

    /** The primaries with slots, as the source knows them now. */
    private Set<HostAndPort> owners(RedisClusterClient client) {
        return new LinkedHashSet<>(source.primaries(client).values());
    }

    /** Stores a snapshot of each primary, and writes nothing to the target. Returns what the snapshots need of it. */
    Demand receiveAll() throws IOException, RdbFormatException {
        Demand demand = new Demand("import");
        for (HostAndPort address : addresses) {
            try {
                PrimaryImport primary =
                        new PrimaryImport(source.at(address), cluster != null, target, stream, primaries.size());
                primaries.add(primary);
                if (isCancelled) {
                    throw new CancellationException();
                }
                primary.receive(demand);
            } catch (IOException | JedisException e) {
                throw named(address, e);
            }
        }
        return demand;
    }

    /** Copies the snapshots, one after the other. */
    void copyAll(PrintStream out) throws IOException, RdbFormatException {
        for (PrimaryImport primary : primaries) {
            HostAndPort address = primary.address();
            try {
                long bytes = primary.copyAll();
                out.printf(
                        Locale.ROOT,
                        "%s has sent %d bytes (%d of %d); %d keys are copied so far.%n",
                        address,
                        bytes,
                        primaries.indexOf(primary) + 1,
                        addresses.size(),
                        target.keys);
            } catch (IOException | JedisException e) {
                throw named(address, e);
            }
        }
    }

    /** Makes the copy fail soon. For any thread. */
    void cancel() {
        isCancelled = true;
        primaries.forEach(PrimaryImport::cancel);
    }

    boolean isCancelled() {
        return isCancelled;
    }

    private IOException named(HostAndPort address, Exception failure) {
        String reason = Remote.reason(failure);
        return new IOException(cluster == null ? reason : address + ": " + reason);
    }

    /** Copies all changes that the source had made when this method was called. */
    void catchUp() throws IOException, InterruptedException {
        do {
            int next = 0;
            while (next < primaries.size()) {
                try {
                    primaries.get(next).catchUp();
                    next++;
                } catch (UnfollowableException e) {
                    throw e;
                } catch (IOException | JedisException e) {
                    awaitSuccessor(primaries.get(next), e); // which has the same place
                }
            }
        } while (followSuccessors());
    }

    /** Waits for the failover of a lost primary. Throws the failure if there is none in time. */
    private void awaitSuccessor(PrimaryImport lost, Exception failure) throws IOException, InterruptedException {
        long endNs = System.nanoTime() + FAILOVER_NS;
        while (cluster != null && !isCancelled && System.nanoTime() < endNs) {
            try {
                followSuccessors();
            } catch (JedisException e) {
                failure.addSuppressed(e); // perhaps the client has asked the lost node
            }
            if (!primaries.contains(lost)) {
                return;
            }
            TimeUnit.NANOSECONDS.sleep(RETRY_NS);
        }
        throw named(lost.address(), failure);
    }

    /**
     * Goes on with the nodes that have taken over from a primary. Returns whether there are any.
     *
     * @throws IOException if another node has slots
     */
    private boolean followSuccessors() throws IOException {
        boolean areThere = false;
        for (HostAndPort owner : cluster == null ? Set.<HostAndPort>of() : owners(cluster)) {
            if (primaries.stream().noneMatch(each -> each.address().equals(owner))) {
                follow(source.at(owner));
                areThere = true;
            }
        }
        return areThere;
    }

    private void follow(Remote successor) throws IOException {
        try {
            for (int i = 0; i < primaries.size(); i++) {
                if (primaries.get(i).isSucceededBy(successor)) {
                    primaries.set(i, primaries.get(i).continueAt(successor));
                    return;
                }
            }
        } catch (IOException | JedisException e) {
            throw named(successor.address(), e);
        }
        throw new IOException(successor.address() + " has got slots of the source, and had none when the import began;"
                + " its earlier changes are unknown");
    }

    /** Copies changes until it is stopped, and then the last ones. */
    void followUntil(BooleanSupplier isStopped) throws IOException, InterruptedException {
        boolean isLast = false;
        while (!isLast) {
            isLast = isStopped.getAsBoolean();

            catchUp();
            if (!isLast) {
                TimeUnit.NANOSECONDS.sleep(PAUSE_NS);
            }
        }
    }

    /**
     * Compares the names of all keys. Nobody may write to the source any more.
     *
     * @throws IOException if the target lacks a key
     */
    void compare(KeyCopier copy, PrintStream out) throws IOException {
        List<String> examples = new ArrayList<>(1);
        long[] counts = new long[2]; // keys of the source, and those that are missing
        for (PrimaryImport each : primaries) {
            counts[0] += each.findMissing(copy, key -> {
                counts[1]++;
                if (examples.isEmpty()) {
                    examples.add(Ascii.string(key));
                }
            });
        }
        if (counts[1] > 0) {
            throw new IOException("the target lacks " + counts[1] + " of " + counts[0]
                    + " keys of the source, such as '" + examples.get(0)
                    + "'; are there still clients that write to the source?");
        }
        out.printf(Locale.ROOT, "The target has all %d keys of the source.%n", counts[0]);
    }

    @Override
    public void close() throws IOException {
        for (PrimaryImport each : primaries) {
            each.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }
}
