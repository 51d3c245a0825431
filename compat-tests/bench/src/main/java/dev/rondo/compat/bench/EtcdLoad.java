package dev.rondo.compat.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.rondo.compat.testkit.Measurement;
import dev.rondo.compat.testkit.ServerProcess;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Loads etcd as redis-benchmark loads Redis: with a fixed number of requests over many connections, each with several
 * requests in flight. It asks the leader or all members, whichever was faster in the first run of a test. For one
 * thread.
 */
final class EtcdLoad {
    /** The requests in flight on each connection. */
    static final int DEPTH = 16;

    static final int VALUE_BYTES = 100;

    private static final ByteSequence VALUE = ByteSequence.from("x".repeat(VALUE_BYTES), US_ASCII);

    private final EtcdCluster cluster;
    private final int connections;
    private final int keys;
    private final Map<String, List<ServerProcess>> fastest = new HashMap<>();
    private long refused;

    EtcdLoad(EtcdCluster cluster, int connections, int keys) {
        this.cluster = cluster;
        this.connections = connections;
        this.keys = keys;
    }

    /**
     * Runs one test: "SET" sends Put, and everything else a linearizable Range of one key.
     *
     * @throws IllegalStateException if a connection breaks, or if etcd refuses many requests
     */
    Measurement run(String test, int count) {
        boolean isPut = test.equals("SET");
        List<ServerProcess> asked = fastest.get(test);
        if (asked != null) {
            return run(asked, isPut, count);
        }
        List<ServerProcess> leader = List.of(cluster.leader());
        run(leader, isPut, count); // the JVM compiles
        Measurement ofLeader = run(leader, isPut, count);
        Measurement ofAll = run(cluster.members(), isPut, count);
        boolean isLeaderFaster = ofLeader.requestsPerSecond() > ofAll.requestsPerSecond();
        fastest.put(test, isLeaderFaster ? leader : cluster.members());
        return isLeaderFaster ? ofLeader : ofAll;
    }

    /** The number of requests that etcd has refused so far. */
    long refused() {
        return refused;
    }

    /** Runs one test with connections that are spread over these members. */
    private Measurement run(List<ServerProcess> members, boolean isPut, int count) {
        Vertx eventLoops = Vertx.vertx();
        List<Client> clients = new ArrayList<>();
        try {
            List<Supplier<CompletableFuture<?>>> senders = new ArrayList<>();
            for (int i = 0; i < connections; i++) {
                Client client = Client.builder()
                        .endpoints(
                                EtcdCluster.url(members.get(i % members.size()).port()))
                        .vertx(eventLoops)
                        .retryMaxAttempts(0)
                        .waitForReady(false)
                        .build();
                clients.add(client);
                KV store = client.getKVClient();
                store.get(randomKey())
                        .orTimeout(EtcdRequests.REPLY_TIMEOUT_S, TimeUnit.SECONDS)
                        .join(); // connects
                senders.add(() -> isPut ? store.put(randomKey(), VALUE) : store.get(randomKey()));
            }
            EtcdRequests requests = new EtcdRequests(count);
            Measurement result = requests.run(senders, DEPTH);
            refused += requests.refused();
            return result;
        } catch (CompletionException e) {
            throw new IllegalStateException("etcd can't be measured: " + e.getCause(), e);
        } finally {
            clients.forEach(Client::close);
            eventLoops.close();
        }
    }

    /** A key in the form of redis-benchmark's keys. */
    private ByteSequence randomKey() {
        String number = Integer.toString(ThreadLocalRandom.current().nextInt(keys));
        return ByteSequence.from("key:" + "0".repeat(12 - number.length()) + number, US_ASCII);
    }
}
