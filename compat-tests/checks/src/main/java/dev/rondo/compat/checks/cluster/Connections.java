package dev.rondo.compat.checks.cluster;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.keyspace.KeySlot;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one client, at most one to each node, and the node that it asks for each slot. The client asks a
 * random node first, and stays with it until it redirects or fails. For one thread.
 */
public final class Connections implements AutoCloseable {
    private final ClusterView cluster;
    private final Port port;
    private final int database;
    private final int timeoutMs;
    private final SplittableRandom random;
    private final int[] placeOfSlot = new int[KeySlot.SLOTS];
    private final Map<Integer, RespConnection> open = new HashMap<>();
    private long sent;

    /** Opens no connection yet. */
    public Connections(ClusterView cluster, Port port, int database, int timeoutMs, SplittableRandom random) {
        this.cluster = cluster;
        this.port = port;
        this.database = database;
        this.timeoutMs = timeoutMs;
        this.random = random;
        Arrays.fill(placeOfSlot, -1);
    }

    /** The port of all these connections. */
    public Port port() {
        return port;
    }

    /** The time of the client. */
    public long nanoTime() {
        return cluster.runtime().nanoTime();
    }

    /** Counts commands, whether they reach a node or not. */
    public void countSent(int commands) {
        sent += commands;
    }

    /** The number of commands that were counted. */
    public long sent() {
        return sent;
    }

    /** The node to ask for this key. */
    public int placeOf(String key) {
        int slot = Request.slotOf(key);
        if (placeOfSlot[slot] < 0) {
            placeOfSlot[slot] = anyMember();
        }
        return placeOfSlot[slot];
    }

    /** Makes the next request for this key go to a random node. */
    public void forget(String key) {
        placeOfSlot[Request.slotOf(key)] = -1;
    }

    /** Notes the new node of a slot if the reply is MOVED. Returns whether it is. */
    public boolean follow(Reply reply) {
        if (!reply.isError() || !reply.asText().startsWith("MOVED ")) {
            return false;
        }
        String[] words = reply.asText().split(" ");
        placeOfSlot[Integer.parseInt(words[1])] = cluster.placeOf(words[2]);
        return true;
    }

    /** Returns the connection to a node, or null if none can be opened. */
    public @Nullable RespConnection to(int place) {
        try {
            return open.computeIfAbsent(place, this::connect);
        } catch (UncheckedIOException | IllegalStateException e) {
            return null;
        }
    }

    private RespConnection connect(int place) {
        RespConnection connection = cluster.connect(place, port, timeoutMs);
        try {
            if (database != 0
                    && connection.command("SELECT", Integer.toString(database)).isError()) {
                throw new IllegalStateException("node " + place + " refuses database " + database);
            }
            return connection;
        } catch (RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** Closes a connection that has failed. */
    public void drop(RespConnection broken) {
        open.values().remove(broken);
        broken.close();
    }

    /** If no node runs, returns the first place, which refuses the connection. */
    private int anyMember() {
        List<Integer> members = cluster.members();
        return members.isEmpty() ? 0 : members.get(random.nextInt(members.size()));
    }

    @Override
    public void close() {
        open.values().forEach(RespConnection::close);
    }
}
