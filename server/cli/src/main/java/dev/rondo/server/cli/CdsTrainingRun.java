package dev.rondo.server.cli;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.RondoServer;
import dev.rondo.server.bootstrap.process.LogSetup;
import dev.rondo.server.config.StartException;
import dev.rondo.server.net.FreePorts;
import dev.rondo.server.net.RespClient;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Starts nodes of several kinds on loopback, uses them and stops them, so that the JVM records the classes that a start
 * needs. The launcher does this after each build. With the resulting archive, nodes start in half the time or less.
 *
 * <p>It also sends a command of each family. Otherwise their classes would be loaded from the jars at their first use,
 * while the clients of an event loop wait. The archive also tells the compiler which code is hot. So the nodes of both
 * forms get some load.
 */
final class CdsTrainingRun {
    private static final int TIMEOUT_MS = 5_000;
    /** How many times the nodes are asked whether one has a copy of the other's key, each time for up to 1 s. */
    private static final int ATTEMPTS = 20;

    /** The writes for each form. The compiler's profiles need many. */
    private static final int WRITES = 40_000;

    private static final int WRITES_IN_FLIGHT = 8;

    /** One command in a line. Its words have no spaces. */
    private static final String COMMANDS = """
            CLIENT SETNAME rehearsal
            SET string 1 EX 100 NX
            INCRBYFLOAT string 1.5
            EXPIRE string 100
            HSET hash field 1
            HGETALL hash
            LPUSH list a b c
            LRANGE list 0 -1
            BLPOP list 1
            BLPOP nothing 0.001
            SORT list ALPHA
            SADD set a b
            SINTER set set
            ZADD zset 1 a 2 b
            ZRANGE zset 0 -1 WITHSCORES
            ZRANGEBYSCORE zset 0 5
            XADD stream * field 1
            XGROUP CREATE stream group 0
            XREADGROUP GROUP group consumer STREAMS stream >
            XRANGE stream - +
            PFADD counter a
            PFCOUNT counter
            SETBIT bits 1 1
            GEOADD places 1 1 a
            GEOSEARCH places FROMLONLAT 1 1 BYRADIUS 1 km
            DUMP hash
            SCAN 0
            KEYS *
            WATCH string
            MULTI
            GET string
            EXEC
            EVAL return(cjson.encode({string.format('%s',redis.call('GET',KEYS[1]))})) 1 string
            PUBLISH channel message
            CLIENT LIST
            COMMAND
            COMMAND DOCS
            CONFIG GET *
            INFO all
            LATENCY HISTOGRAM
            MEMORY STATS
            SLOWLOG GET
            SUBSCRIBE channel
            """;

    private CdsTrainingRun() {}

    /** Takes no arguments. */
    public static void main(String[] args) throws IOException, StartException, InterruptedException {
        LogSetup.install();
        Subcommands.run(List.of("--version"));
        // The installation of a package runs this as root. So other users of the machine must not get in.
        String secret = UUID.randomUUID().toString();
        String forClients = "requirepass " + secret;
        String forNodes = "cluster-secret " + secret;
        try (LocalCluster cluster = LocalCluster.start(2, forClients, forNodes, "appendonly yes")) {
            for (RondoServer node : cluster.nodes()) {
                use(node, secret, ATTEMPTS);
            }
            load(cluster.primaryOf("load"), secret);
        }
        try (LocalCluster cluster = LocalCluster.start(2, forClients, forNodes, "cluster-enabled no")) {
            load(cluster.primary(), secret);
            sendCommands(cluster.replicas().get(0), secret);
        }
        try (LocalCluster cluster = LocalCluster.start(1, forClients, forNodes, "commit-mode raft")) {
            use(cluster.nodes().get(0), secret, 0);
        }
        try (LocalCluster cluster =
                LocalCluster.start(1, forClients, forNodes, "console-port " + FreePorts.takeOne())) {
            use(cluster.nodes().get(0), secret, 0);
            sendCommands(cluster.nodes().get(0), secret);
        }
    }

    private static void sendCommands(RondoServer server, String password) throws IOException {
        try (RespClient client = RespClient.connect(Sockets.system(), "127.0.0.1", server.port(), TIMEOUT_MS)) {
            client.command("AUTH", password);
            for (String line : COMMANDS.lines().toList()) {
                client.command(line.split(" "));
            }
        }
    }

    private static void load(RondoServer server, String password) throws IOException {
        try (RespClient client = RespClient.connect(Sockets.system(), "127.0.0.1", server.port(), TIMEOUT_MS)) {
            client.command("AUTH", password);
            for (int i = 0; i < WRITES; i++) {
                byte[] key = Ascii.bytes("{load}" + i % (WRITES / 2 + 1));
                client.send(Ascii.bytes("SET"), key, new byte[1 + i % 200]);
                CompletableFuture<Object> value = client.send(Ascii.bytes("GET"), key);
                if (i % WRITES_IN_FLIGHT == 0) {
                    client.await(value);
                }
            }
        }
    }

    private static void use(RondoServer server, String password, int attempts) throws IOException {
        try (RespClient client = RespClient.connect(Sockets.system(), "127.0.0.1", server.port(), TIMEOUT_MS)) {
            client.command("HELLO", "2", "AUTH", "default", password);
            client.command("CLUSTER", "SLOTS");
            client.command("CLUSTER", "NODES");
            client.command("CLUSTER", "SHARDS");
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
