package dev.rondo.compat.simulation.scenario.replicated;

import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.replicated.ReplicatedServer.assertHas;
import static dev.rondo.compat.simulation.scenario.replicated.ReplicatedServer.failOver;
import static dev.rondo.compat.simulation.scenario.replicated.ReplicatedServer.run;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.simulation.scenario.replay.PlantedBugs;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many clients share the links from a replica to the primary. */
class RelayedClientsTest {
    private static final int SENTINEL_PORT = 26_379;
    private static final int LOCAL_PORT = 7004;
    private static final int TIMEOUT_MS = 10_000;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster group;
    private Machine primary;
    private Machine replica;

    private void start(Mode mode, String... directives) {
        group = PlantedBugs.start(scenario, Form.REPLICATED, mode, 3, directives);
        primary = group.primary();
        replica = group.others(primary).get(0);
    }

    private List<RespConnection> connect(Machine node, int port, int clients) {
        return Stream.generate(() -> group.simulation().connect(node, port, TIMEOUT_MS))
                .limit(clients)
                .toList();
    }

    @Test
    void aLinkThatBreaksClosesItsThousandClientsAndTheNextOnesGetANewLink() {
        start(Mode.RAFT);
        List<RespConnection> clients = connect(replica, Machine.PORT, 1000);
        for (int i = 0; i < clients.size(); i++) {
            clients.get(i).sendRaw("ECHO " + i + "\r\nBLPOP jobs 0\r\n");
        }
        for (int i = 0; i < clients.size(); i++) {
            assertEquals(bulk(Integer.toString(i)), clients.get(i).read());
        }
        assertEquals(1000, group.figure(replica, "relayed_clients"));

        replica.host().resetConnectionsWith(primary.host());

        clients.forEach(ReplicatedServer::assertEndsWithoutReply);
        RespConnection next = run(group.connect(replica), "RPUSH jobs kept");
        assertEquals(integer(1), next.command("LLEN", "jobs"));
        assertEquals(0, group.figure(primary, "blocked_clients"));
    }

    @Test
    void aClientThatNeverReadsDelaysNoOtherAndMeetsTheLimitOfThePrimary() {
        start(Mode.RAFT, "io-threads 1", "client-output-buffer-limit pubsub 8mb 0 0");
        run(group.connect(replica), "SUBSCRIBE news");
        RespConnection publisher = run(group.connect(replica), "PING");
        String message = "x".repeat(200_000);
        publisher.timeoutMs(100);

        group.eventually(() -> publisher.command("PUBLISH", "news", message).equals(integer(0)));

        assertEquals(1, group.figure(primary, "client_output_buffer_limit_disconnections"));
    }

    @Test
    void idleSocketsAtOnePortLockNobodyOutOfAnother() {
        start(Mode.RAFT, "maxclients 20", "sentinel-port " + SENTINEL_PORT);
        connect(primary, SENTINEL_PORT, 30);
        group.sleep(ofMillis(100));

        assertError(
                "ERR max number of clients",
                connect(primary, SENTINEL_PORT, 1).get(0).read());
        for (Machine node : group.nodes()) {
            run(group.connect(node), "INCR served");
            run(group.connect(node, Port.REPLICA), "PING");
        }
        assertEquals(200, group.page(primary, "/ready").status());
    }

    @Test
    void aFullPrimaryStillObeysTheSentinelOfAnotherNode() {
        start(Mode.RAFT, "maxclients 20", "sentinel-port " + SENTINEL_PORT);
        RespConnection admin = ReplicatedServer.local(group, primary);
        connect(primary, Machine.PORT, 30);
        group.sleep(ofMillis(100));

        run(connect(replica, SENTINEL_PORT, 1).get(0), "SENTINEL FAILOVER mymaster");

        group.eventually(() -> admin.command("INFO", "replication").asText().contains("role:slave"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ACL SETUSER ops resetpass >new", "ACL SETUSER ops off", "ACL DELUSER ops"})
    void aLoginAtASentinelEndsWithItsPassword(String revocation) {
        start(Mode.RAFT, "sentinel-port " + SENTINEL_PORT, "sentinel-password secret");
        RespConnection admin = run(group.connect(primary), "ACL SETUSER ops on >old >other +failover");
        RespConnection operator = run(connect(primary, SENTINEL_PORT, 1).get(0), "AUTH ops old");
        RespConnection subscriber =
                run(connect(primary, SENTINEL_PORT, 1).get(0), "AUTH ops old", "SUBSCRIBE +switch-master");
        run(admin, "ACL SETUSER ops <other");
        run(operator, "SENTINEL MASTERS");

        run(admin, revocation);

        assertError("NOAUTH", operator.command("SENTINEL", "FAILOVER", "mymaster"));
        failOver(group);
        assertTrue(subscriber.isClosedByServer());
    }

    @Test
    void renamedCommandsReachTheNodeThatTheyAreMeantFor() {
        start(
                Mode.RAFT,
                "rename-command FAILOVER swap",
                "rename-command SHUTDOWN halt",
                "sentinel-port " + SENTINEL_PORT);
        run(connect(replica, SENTINEL_PORT, 1).get(0), "SENTINEL FAILOVER mymaster");
        group.eventually(() -> group.info(primary, "role").equals("slave"));
        RespConnection relayed = run(group.connect(primary), "PING");

        assertError("ERR unknown command", relayed.command("SHUTDOWN"));
        relayed.sendRaw("halt\r\n");

        group.eventually(() -> !primary.isAlive());
    }

    @Test
    void atItsLocalPortEachNodeIsWhatItIs() {
        start(Mode.RAFT, "local-port " + LOCAL_PORT);
        RespConnection atPrimary = connect(primary, LOCAL_PORT, 1).get(0);
        RespConnection atReplica = connect(replica, LOCAL_PORT, 1).get(0);

        assertHas("role:master", atPrimary.command("INFO", "replication"));
        assertHas("role:slave", atReplica.command("INFO", "replication"));
        assertError("READONLY", atReplica.command("SET", "a", "1"));
        failOver(group);
        assertHas("role:slave", atPrimary.command("INFO", "replication"));
    }
}
