package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Mode {@code raft}: what a leader does with requests before it learns that it is replaced. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DeposedLeaderIT {
    private static final int PATIENCE_MS = 60_000;
    private static final int KEYS = 12;
    private static final Reply OK = Reply.status("OK");

    private static RondoCluster cluster;

    private final List<RespConnection> clients = new ArrayList<>();
    private final ServerProcess leader = cluster.awaitOk().node(0);
    private final List<ServerProcess> others = cluster.nodes().subList(1, 3);

    @BeforeAll
    static void start() {
        cluster = RondoCluster.startWithGateways(3, "--commit-mode", "raft");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void disconnect() {
        clients.forEach(RespConnection::close);
    }

    private RespConnection connect(int port) {
        RespConnection client = RespConnection.to(port, PATIENCE_MS);
        clients.add(client);
        return client;
    }

    private List<String> keysOfLeader(String prefix) {
        RespConnection client = connect(leader.port());
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> i + prefix)
                .filter(key -> !client.command("EXISTS", key).isError())
                .limit(KEYS)
                .toList();
    }

    private static boolean exists(String key) {
        return await().atMost(Duration.ofMillis(PATIENCE_MS))
                        .pollDelay(Duration.ZERO)
                        .until(() -> cluster.primaryOf(key).ask("EXISTS", key), reply -> !reply.isError())
                        .asLong()
                == 1;
    }

    private static boolean invitesRepeat(Reply reply) {
        return reply.isError() && reply.text().matches("(MOVED|TRYAGAIN|CLUSTERDOWN) .*");
    }

    /** The others get the entries of the leader, and elect a new one that commits them. The leader hears nothing. */
    private void whileLeaderIsDeaf(String key, Runnable sending) {
        RespConnection admin = connect(leader.port());
        for (ServerProcess other : others) {
            assertEquals(OK, admin.command("RONDO", "BREAK-LINK", "127.0.0.1:" + other.port(), "ONEWAY", "IN"));
        }
        sending.run();
        await().atMost(Duration.ofMillis(PATIENCE_MS)).until(() -> others.stream()
                .anyMatch(other -> !other.ask("EXISTS", key).isError()));
        admin.command("RONDO", "HEAL-ALL");
    }

    @Test
    void aCommandIsNotRedirectedIfTheNextOneTakesEffect() {
        List<String> keys = keysOfLeader("direct");
        RespConnection together = connect(leader.port());
        RespConnection silent = connect(leader.port());
        RespConnection reader = connect(leader.port());
        whileLeaderIsDeaf(keys.get(0), () -> {
            together.sendRaw("DEL %1$s\r\nSET %1$s v\r\n".formatted(keys.get(0)));
            silent.sendRaw("DEL %1$s\r\nCLIENT REPLY SKIP\r\nSET %1$s v\r\n".formatted(keys.get(1)));
            reader.sendRaw("GET %1$s\r\nDEL %1$s\r\n".formatted(keys.get(2)));
        });
        assertFalse(invitesRepeat(together.read()) && exists(keys.get(0)));
        assertFalse(invitesRepeat(silent.read()) && exists(keys.get(1)));
        Reply read = reader.read();
        assertTrue(read.isNil() || invitesRepeat(read) && invitesRepeat(reader.read()), read.toString());
    }

    @Test
    void theGatewayRepeatsNoCommandBehindALaterOne() {
        List<String> keys = keysOfLeader("gateway");
        RespConnection writer = connect(RondoCluster.gatewayOf(leader));
        RespConnection worker = connect(RondoCluster.gatewayOf(leader));
        assertEquals(Reply.integer(0), writer.command("EXISTS", keys.get(0)));
        assertEquals(Reply.integer(1), worker.command("RPUSH", keys.get(1), "job"));
        whileLeaderIsDeaf(keys.get(0), () -> {
            writer.sendRaw("DEL %1$s\r\nSET %1$s v\r\n".formatted(keys.get(0)));
            worker.sendRaw("LRANGE %1$s 0 -1\r\nDEL %1$s\r\n".formatted(keys.get(1)));
        });
        assertNotEquals(Reply.integer(1), writer.read());
        assertTrue(writer.read().isError() || exists(keys.get(0)));
        Reply jobs = worker.read();
        assertTrue(jobs.isError() || jobs.asTexts().equals(List.of("job")), jobs.toString());
    }

    /** The leader stands still until it has lost the group of a watched key. It can still lead others then. */
    @Test
    void aWatchThatANewLeaderHasBrokenNeverWrites() {
        List<String> locks = keysOfLeader("lock");
        Map<String, RespConnection> watchers = new HashMap<>(); // by the key that they will write
        for (String key : keysOfLeader("data")) {
            RespConnection client = connect(leader.port());
            boolean watchesAll = locks.stream().allMatch(lock -> OK.equals(client.command("WATCH", lock)));
            client.command("MULTI");
            if (!client.command("SET", key, "1").isError() && watchesAll) {
                watchers.put(key, client);
            }
        }
        List<RespConnection> rivals = new ArrayList<>();
        others.forEach(other -> rivals.add(connect(other.port())));
        leader.pause();
        try {
            await().atMost(Duration.ofMillis(PATIENCE_MS))
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> locks.stream().anyMatch(lock -> rivals.stream()
                            .anyMatch(rival -> OK.equals(rival.command("SET", lock, "other")))));
            watchers.values().forEach(client -> client.sendRaw("EXEC\r\n"));
        } finally {
            leader.resume();
        }
        watchers.forEach((key, client) -> {
            Reply reply = client.read();
            assertFalse(exists(key), "EXEC has answered " + reply);
        });
    }
}
