package dev.rondo.compat.testkit;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/**
 * A cluster client that never waits before a retry, so that tests measure the cluster and not the back-off of a client.
 * It asks the node that last answered for the key, and follows MOVED at once. If a node fails, it forgets the node and
 * throws the exception. For one thread.
 */
public final class ClusterConversation implements AutoCloseable {
    private static final int MAX_REDIRECTIONS = 3;
    private static final int TIMEOUT_MS = 2000;

    private final RondoCluster cluster;
    private final Map<Integer, RespConnection> connections = new HashMap<>();
    private final Map<String, Integer> portOfKey = new HashMap<>();

    public ClusterConversation(RondoCluster cluster) {
        this.cluster = cluster;
    }

    /** Sends a command about one key to the owner of the key. The reply may be an error of the owner. */
    public Reply ask(String key, String... command) {
        int port = portOfKey.getOrDefault(key, cluster.anyNode().port());
        for (int i = 0; i < MAX_REDIRECTIONS; i++) {
            Reply reply = askNode(port, command);
            if (!reply.isError() || !reply.asText().startsWith("MOVED ")) {
                portOfKey.put(key, port);
                return reply;
            }
            port = Integer.parseInt(reply.asText().substring(reply.asText().lastIndexOf(':') + 1));
        }
        throw new IllegalStateException("the nodes send one another the key " + key);
    }

    @Override
    public void close() {
        connections.values().forEach(RespConnection::close);
    }

    private Reply askNode(int port, String... command) {
        try {
            return connections
                    .computeIfAbsent(port, p -> RespConnection.to(p, TIMEOUT_MS))
                    .command(command);
        } catch (UncheckedIOException e) {
            RespConnection broken = connections.remove(port);
            if (broken != null) {
                broken.close();
            }
            portOfKey.values().removeIf(known -> known == port);
            throw e;
        }
    }
}
