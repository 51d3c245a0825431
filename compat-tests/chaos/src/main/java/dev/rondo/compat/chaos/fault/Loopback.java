package dev.rondo.compat.chaos.fault;

import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Runs all nodes on 127.0.0.1, each with its own ports. The nodes cut links themselves (RONDO BREAK-LINK): the sender
 * drops its outgoing packets.
 */
public final class Loopback implements Network {
    private static final int TIMEOUT_MS = 5000;

    private final List<Integer> ports;
    private final Set<Integer> cutting = new HashSet<>();

    /** Reserves a port for each node. */
    public Loopback(int nodes) {
        this.ports = RondoNodes.freePorts(nodes);
    }

    @Override
    public String host(int node) {
        return "127.0.0.1";
    }

    @Override
    public int port(int node) {
        return ports.get(node);
    }

    @Override
    public List<String> launcher(int node) {
        return List.of();
    }

    @Override
    public String cutting() {
        return "by the nodes themselves";
    }

    @Override
    public void cut(int from, int to) {
        cutting.add(from);
        try (RespConnection connection = RespConnection.to(port(from), TIMEOUT_MS)) {
            Reply reply = connection.command("RONDO", "BREAK-LINK", host(to) + ":" + port(to), "ONEWAY", "OUT");
            if (!reply.equals(Reply.status("OK"))) {
                throw new IllegalStateException("node " + from + " does not cut its link to node " + to + ": " + reply);
            }
        }
    }

    @Override
    public void heal() {
        for (int node : cutting) {
            try (RespConnection connection = RespConnection.to(port(node), TIMEOUT_MS)) {
                connection.command("RONDO", "HEAL-ALL");
            } catch (UncheckedIOException killed) {
                // The node was killed. The next process on this port has no cut links.
            }
        }
        cutting.clear();
    }
}
