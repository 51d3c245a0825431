package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.ClusterView;
import dev.rondo.compat.checks.cluster.Connections;
import dev.rondo.compat.checks.cluster.Port;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Gives the scenario of one client its connections, its new keys and its random numbers. For one thread. */
final class Context implements AutoCloseable {
    /** Longer than a node waits for an election or for replicas, so that the client sees the errors that follow. */
    static final int TIMEOUT_MS = 3000;
    /** Few slots are used, so that clients soon know their nodes. */
    private static final int TAGS = 128;

    /** The scenarios use the same slots in so many databases. */
    private static final int DATABASES = 3;

    final ClusterView cluster;
    final Port port;
    final Style style;
    final SplittableRandom random;
    private final String prefix;
    private final int database;
    private final List<Connections> all = new ArrayList<>();
    private long names;

    Context(ScenarioKind kind, Port port, ClusterView cluster, Style style, SplittableRandom random) {
        this.cluster = cluster;
        this.port = port;
        this.database = (kind.ordinal() + port.ordinal()) % DATABASES;
        this.style = style;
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

    /** The number of commands that were sent on all connections. */
    long sent() {
        return all.stream().mapToLong(Connections::sent).sum();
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

    /** Returns at most so many members, which are neighbours from a random one on. */
    List<Integer> someMembers(int most) {
        List<Integer> places = new ArrayList<>(cluster.members());
        Collections.rotate(places, random.nextInt(Math.max(1, places.size())));
        return places.subList(0, Math.min(most, places.size()));
    }

    /** Does nothing for a random time, so that faults hit the current state of the round. No check depends on it. */
    void linger(int maxMs) {
        cluster.runtime().pause(TimeUnit.MILLISECONDS.toNanos(random.nextInt(maxMs)));
    }

    @Override
    public void close() {
        all.forEach(Connections::close);
    }
}
