package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;

/**
 * redis-server with two replicas and three sentinels.
 *
 * <p>Replicas and sentinels log in as a user of their own. To isolate a server, this user loses all rights there. The
 * sentinels then get no valid reply to PING, and the replicas get no stream, as in a partition.
 */
final class SentinelSetup implements FailoverSetup {
    private static final String HOST = "127.0.0.1";
    private static final String NAME = "mymaster";
    private static final String PEER = "peer";
    private static final int SIZE = 3;

    private final List<ServerProcess> servers = new ArrayList<>();
    private final List<ServerProcess> sentinels = new ArrayList<>();

    SentinelSetup(int downAfterMs) throws IOException {
        String directives =
                "--user peer on >peer ~* &* +@all --masteruser peer --masterauth peer --repl-diskless-sync-delay 0";
        for (int i = 0; i < SIZE; i++) {
            servers.add(RedisServers.plain(directives.split(" ")));
        }
        servers.subList(1, SIZE).forEach(replica -> follow(replica, servers.get(0)));
        for (int i = 0; i < SIZE; i++) {
            sentinels.add(startSentinel(servers.get(0), downAfterMs));
        }
        awaitSentinels();
    }

    private static ServerProcess startSentinel(ServerProcess primary, int downAfterMs) throws IOException {
        int port = RondoNodes.freePort();
        Path folder = ServerProcess.newFolder("sentinel-" + port);
        Files.write(
                folder.resolve("sentinel.conf"),
                List.of(
                        "bind " + HOST,
                        "port " + port,
                        "sentinel monitor " + NAME + " " + HOST + " " + primary.port() + " 2",
                        "sentinel auth-user " + NAME + " " + PEER,
                        "sentinel auth-pass " + NAME + " " + PEER,
                        "sentinel down-after-milliseconds " + NAME + " " + downAfterMs,
                        "sentinel failover-timeout " + NAME + " 5000")); // by default, a split vote costs six minutes
        List<String> command = List.of("redis-server", "sentinel.conf", "--sentinel");
        return new ServerProcess("sentinel", HOST, port, folder, command)
                .launch()
                .awaitPong();
    }

    @Override
    public String name() {
        return "redis-server, Sentinel";
    }

    @Override
    public ServerProcess primary() {
        return primaryOf(sentinels.get(0));
    }

    private ServerProcess primaryOf(ServerProcess sentinel) {
        int port = Integer.parseInt(sentinel.ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", NAME)
                .asTexts()
                .get(1));
        return servers.stream()
                .filter(server -> server.port() == port)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public int portWithout(ServerProcess lost) {
        return primary().port();
    }

    @Override
    public void isolate(ServerProcess node) {
        FailoverSetup.require(node, "ACL", "SETUSER", PEER, "-@all");
        FailoverSetup.require(node, "CLIENT", "KILL", "USER", PEER);
    }

    /** The sentinels would also make the node a replica, but only some seconds later. */
    @Override
    public void rejoin(ServerProcess node) {
        await(() -> sentinels.stream().map(this::primaryOf).noneMatch(node::equals));
        follow(node, primary());
        FailoverSetup.require(node, "ACL", "SETUSER", PEER, "+@all");
        awaitSentinels();
    }

    private static void follow(ServerProcess replica, ServerProcess primary) {
        FailoverSetup.require(replica, "REPLICAOF", HOST, Integer.toString(primary.port()));
        await(() -> replica.ask("INFO", "replication").asText().contains("master_link_status:up"));
    }

    private void awaitSentinels() {
        await(() -> sentinels.stream()
                .allMatch(sentinel ->
                        seesTwo(sentinel, "REPLICAS", "slave") && seesTwo(sentinel, "SENTINELS", "sentinel")));
    }

    /** A healthy peer has only its role as a flag. */
    private static boolean seesTwo(ServerProcess sentinel, String peers, String role) {
        return sentinel.ask("SENTINEL", peers, NAME).asList().stream()
                        .map(Reply::asTexts)
                        .filter(fields ->
                                fields.get(fields.indexOf("flags") + 1).equals(role))
                        .count()
                == 2;
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(condition);
    }

    @Override
    public void close() {
        ServerProcess.closeAll(sentinels);
        ServerProcess.closeAll(servers);
    }
}
