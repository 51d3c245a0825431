package dev.rondo.server;

import dev.rondo.server.config.StartException;
import dev.rondo.server.net.RespClient;
import dev.rondo.server.process.FreePorts;
import dev.rondo.server.process.LogSetup;
import java.io.IOException;
import java.util.UUID;

/**
 * Starts nodes of several kinds on loopback, uses them and stops them, so that the JVM records the classes that a start
 * needs. The launcher does this after each build. With the resulting archive, nodes start in half the time or less.
 */
final class StartRehearsal {
    private static final int TIMEOUT_MS = 5_000;
    /** How many times the nodes are asked whether one has a copy of the other's key, each time for up to 1 s. */
    private static final int ATTEMPTS = 20;

    private StartRehearsal() {}

    /** Takes no arguments. */
    public static void main(String[] args) throws IOException, StartException, InterruptedException {
        LogSetup.install();
        Subcommands.run(new String[] {"--version"});
        // The installation of a package runs this as root. So other users of the machine must not get in.
        String secret = UUID.randomUUID().toString();
        String forClients = "requirepass " + secret;
        String forNodes = "cluster-secret " + secret;
        try (LocalCluster cluster = LocalCluster.start(2, forClients, forNodes, "appendonly yes")) {
            for (RondoServer node : cluster.nodes()) {
                use(node, secret, ATTEMPTS);
            }
        }
        try (LocalCluster cluster = LocalCluster.start(1, forClients, forNodes, "commit-mode raft")) {
            use(cluster.nodes().get(0), secret, 0);
        }
        try (LocalCluster cluster =
                LocalCluster.start(1, forClients, forNodes, "console-port " + FreePorts.takeOne())) {
            use(cluster.nodes().get(0), secret, 0);
        }
    }

    private static void use(RondoServer server, String password, int attempts) throws IOException {
        try (RespClient client = RespClient.connect("127.0.0.1", server.port(), TIMEOUT_MS)) {
            client.command("HELLO", "2", "AUTH", "default", password);
            client.command("CLUSTER", "SLOTS");
            client.command("CLUSTER", "INFO");
            client.command("INFO");
            for (int i = 0; i < attempts && !isCopied(client, "key" + i); i++) {
                client.command("PING");
            }
        }
    }

    /** Whether the other node has got a copy of a new key. */
    private static boolean isCopied(RespClient client, String key) throws IOException {
        try {
            client.command("SET", key, "value", "EX", "100");
            client.command("GET", key);
            return Long.valueOf(1).equals(client.command("WAIT", "1", "1000"));
        } catch (RespClient.ReplyException moved) {
            return false; // the key belongs to the other node
        }
    }
}
