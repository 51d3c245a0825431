package dev.rondo.compat.chaos.scenario;

import dev.rondo.compat.chaos.fault.ChaosCluster;
import dev.rondo.compat.chaos.fault.Connections;
import dev.rondo.compat.chaos.fault.Port;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Gives the scenario of one client its connections, its new keys and its random numbers. For one thread. */
final class Context implements AutoCloseable {
    /** Longer than a node waits for an election or for replicas, so that the client sees the errors that follow. */
    static final int TIMEOUT_MS = 3000;
    /** Few slots are used, so that clients soon know their nodes. */
    private static final int TAGS = 128;

    /** The scenarios use the same slots in so many databases. */
    private static final int DATABASES = 3;

    final ChaosCluster cluster;
    final Port port;
    /** Whether a request may have keys of several slots. */
    final boolean isCrossSlot;

    final SplittableRandom random;
    private final String prefix;
    private final int database;
    private final List<Connections> all = new ArrayList<>();
    private long names;

    Context(ScenarioKind kind, Port port, ChaosCluster cluster, boolean isCrossSlot, SplittableRandom random) {
        this.cluster = cluster;
        this.port = port;
        this.database = (kind.ordinal() + port.ordinal()) % DATABASES;
        this.isCrossSlot = isCrossSlot;
        this.random = random;
        this.prefix = (kind + ":" + port + ":").toLowerCase(Locale.ROOT);
    }

    /** Returns further connections to the client's port. */
    Connections connect() {
        return connect(port, TIMEOUT_MS);
    }

    Connections connect(Port to, int timeoutMs) {
        Connections connections = new Connections(cluster, to, database, timeoutMs, random.split());
        all.add(connections);
        return connections;
    }

    /** Returns a prefix that no key has yet. */
    String newPrefix() {
        return prefix + ++names + ":";
    }

    /** Returns a new key in a random slot. A suffix does not change the slot. */
    String newKey() {
        return newPrefix() + anyTag();
    }

    /** Returns different keys with this prefix, in random slots. */
    List<String> keys(String common, int count) {
        return IntStream.range(0, count).mapToObj(i -> common + i + anyTag()).toList();
    }

    private String anyTag() {
        return "{" + random.nextInt(TAGS) + "}";
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Does nothing for a random time, so that faults hit the current state of the round. No check depends on it. */
    void linger(int maxMs) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(maxMs)));
    }

    @Override
    public void close() {
        all.forEach(Connections::close);
    }
}
