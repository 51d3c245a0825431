package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.slotOf;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.expect;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.read;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.run;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.send;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.refusalOf;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.restart;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.error;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.network.BlockingSocket;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Commit mode replica on a cluster of one, whose writes nobody can confirm. */
class CommitModeTest {
    private static final String IN_VAIN = "NOREPLICAS The write was applied here, but its replicas did not confirm"
            + " it in time: it may or may not last.";
    private static final String TOO_FEW = "NOREPLICAS Not enough good replicas to write.";
    private static final Duration COMMIT_TIMEOUT = ofSeconds(5);
    private static final Duration MOMENT = ofMillis(10);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster cluster;
    private Machine node;
    private RespConnection client;

    @BeforeEach
    void start() {
        cluster = scenario.sharded(Mode.REPLICA, 1, "io-threads 2");
        node = cluster.node(0);
        client = cluster.connect(node);
    }

    @Test
    void aWriteThatNobodyConfirmsBecomesAnErrorInItsPlace() {
        expect("PONG", client, "PING"); // nothing is held yet
        Duration start = cluster.simulation().now();

        send(client, "GET a; SET a 1; GET a; DEL nothing; INCR a; PING");

        assertEquals(List.of("null", IN_VAIN, "1", IN_VAIN, IN_VAIN, "PONG"), read(client, 6));
        assertEquals(
                COMMIT_TIMEOUT.toSeconds(),
                cluster.simulation().now().minus(start).plus(MOMENT).toSeconds());
    }

    @Test
    void readsOfOthersDoNotWait() {
        send(client, "SET a 1");
        cluster.sleep(MOMENT);

        assertEquals(bulk("1"), cluster.ask(node, "GET", "a"));

        assertFalse(client.hasMore(1_000));
        assertEquals(error(IN_VAIN), client.read());
    }

    /** The element was taken by the writer's event loop; its reply waits on the other client's. */
    @Test
    void whatABlockedClientIsServedIsConfirmedBeforeItsReply() {
        for (RespConnection waiting : List.of(cluster.connect(node), cluster.connect(node))) { // one of each loop
            send(waiting, "BLPOP list 0");
            cluster.sleep(MOMENT);
            assertEquals(1, cluster.figure(node, "blocked_clients"));

            send(client, "RPUSH list x");
            cluster.sleep(MOMENT);

            assertEquals(0, cluster.figure(node, "blocked_clients"));
            assertEquals(error(IN_VAIN), waiting.read());
            assertEquals(error(IN_VAIN), client.read());
            expect("0", client, "EXISTS list");
        }
    }

    @Test
    void aTransactionIsAnsweredAsAWhole() {
        send(client, "MULTI; SET a 1; GET a; EXEC; GET a");
        assertEquals(List.of("OK", "QUEUED", "QUEUED", IN_VAIN, "1"), read(client, 5));

        send(client, "MULTI; GET a; EXEC");
        assertEquals(List.of("OK", "QUEUED", "[1]"), read(client, 3));
    }

    @Test
    void repliesThatNobodyWantsAreNotWaitedFor() {
        client.timeoutMs((int) MOMENT.toMillis());

        send(client, "CLIENT REPLY OFF; SET a 1; CLIENT REPLY ON; CLIENT REPLY SKIP; SET a 2; GET a");

        assertEquals(List.of("OK", "2"), read(client, 2));
        assertEquals(0, cluster.figure(node, "commit_refused_requests"));
    }

    @Test
    void quitIsAnsweredBehindWhatIsHeld() {
        send(client, "SET a 1; QUIT");

        assertEquals(List.of(IN_VAIN, "OK"), read(client, 2));
        assertTrue(client.isClosedByServer());
    }

    @Test
    void messagesDoNotOvertakeWhatIsHeld() {
        client.command("HELLO", "3");
        send(client, "SET a 1; SUBSCRIBE news");
        cluster.sleep(MOMENT);

        assertEquals(integer(1), cluster.ask(node, "PUBLISH", "news", "now"));

        assertEquals(error(IN_VAIN), client.read());
        assertEquals(Reply.of(Reply.Type.PUSH, List.of(bulk("subscribe"), bulk("news"), integer(1))), client.read());
        assertEquals(Reply.of(Reply.Type.PUSH, List.of(bulk("message"), bulk("news"), bulk("now"))), client.read());
    }

    @Test
    void aClientThatIsKilledLeavesNothingBehind() {
        String id = run(client, "CLIENT ID");
        send(client, "SET a 1");
        cluster.sleep(MOMENT);
        assertEquals(1, cluster.figure(node, "commit_held_batches"));

        assertEquals(integer(1), cluster.ask(node, "CLIENT", "KILL", "ID", id));

        assertTrue(client.isClosedByServer());
        cluster.eventually(MOMENT, () -> cluster.figure(node, "commit_held_batches") == 0);
    }

    @Test
    void whatAClientSentBeforeItHungUpIsAnswered() throws IOException {
        assertEquals("-" + IN_VAIN + "\r\n$1\r\n1\r\n", sendAndHangUp("SET a 1\r\nGET a\r\n"));
    }

    @Test
    void theReplyBeforeARequestThatIsGivenUpStillComes() throws IOException {
        assertEquals("-" + IN_VAIN + "\r\n", sendAndHangUp("SET a 1\r\nBLPOP list 0\r\n"));
    }

    /** Returns all that the node sends until it closes the connection. */
    private String sendAndHangUp(String requests) throws IOException {
        try (BlockingSocket socket = cluster.simulation().open(node, Machine.PORT, 10_000)) {
            socket.output().write(requests.getBytes(ISO_8859_1));
            socket.shutdownOutput();
            return new String(socket.input().readAllBytes(), ISO_8859_1);
        }
    }

    @Test
    void theOperatorMayHaveWritesGoOn() {
        client.timeoutMs(1_000);
        expect("OK", client, "CONFIG SET commit-without-replicas continue");
        expect("OK", client, "SET a 1");
        assertEquals(1, cluster.figure(node, "commit_unconfirmed_requests"));

        expect("OK", client, "CONFIG SET min-replicas-to-write 1");
        expect(TOO_FEW, client, "SET a 2");
        expect("1", client, "GET a");
    }

    @Test
    void aFlushNeedsItsReplicasLikeAnyWrite() {
        run(client, "CONFIG SET commit-without-replicas continue; SET a 1; CONFIG SET min-replicas-to-write 1");

        expect(TOO_FEW, client, "FLUSHALL");
        expect(TOO_FEW, client, "FLUSHDB");
        expect(TOO_FEW, client, "CLUSTER FLUSHSLOT " + slotOf("a"));
        expect("ERR Invalid or out of range slot", client, "CLUSTER FLUSHSLOT 16384");
        run(client, "MULTI; FLUSHALL");
        expect("EXECABORT Transaction discarded because of: " + TOO_FEW, client, "EXEC");
        assertEquals(error(TOO_FEW), client.command("EVAL", "return redis.pcall('FLUSHALL')", "0"));
        expect("1", client, "GET a");
    }

    @Test
    void aClientThatPipelinesForEverIsReadNoFurther() {
        String id = run(client, "CLIENT ID");
        String requests = ("SET a " + "x".repeat(100) + " GET\r\n").repeat(1_000);
        client.timeoutMs(100);

        assertThrows(
                UncheckedIOException.class, () -> IntStream.range(0, 100).forEach(any -> client.sendRaw(requests)));

        RespConnection other = cluster.connect(node);
        long unsentBytes = Long.parseLong(run(other, "CLIENT LIST ID " + id).replaceAll("(?s).* omem=(\\d+).*", "$1"));
        assertTrue(unsentBytes >= 1 << 20 && unsentBytes < 4 << 20, unsentBytes + " bytes");
        expect("OK", other, "CONFIG SET commit-timeout 1 commit-without-replicas continue");
        expect("OK", other, "SET b 1");
    }

    @Test
    void theModeIsForClustersThatCanHaveReplicas() {
        Cluster plain = scenario.prepare(Form.SINGLE, Mode.ASYNC, 1, "commit-mode replica");
        assertEquals(
                "commit-mode replica: a node with cluster-enabled no has no replicas to wait for;"
                        + " --join makes it a replicated server",
                refusalOf(plain, plain.node(0)));

        Cluster bare = scenario.prepare(Form.SHARDED, Mode.REPLICA, 1, "replicas 0");
        assertTrue(refusalOf(bare, bare.node(0)).contains("with replicas 0 every write would be refused"));
        restart(bare, bare.node(0).configure("commit-without-replicas continue"));
    }

    @Test
    void theModeCanBeChangedWhileTheNodeRuns() {
        expect("OK OK", client, "CONFIG SET commit-mode async; SET a 1");
        expect(
                "ERR CONFIG SET failed (possibly related to argument 'replicas') - commit-mode replica: with replicas 0"
                        + " every write would be refused; choose more, or commit-without-replicas continue",
                client,
                "CONFIG SET replicas 0 commit-mode replica");
        expect("OK " + IN_VAIN, client, "CONFIG SET commit-mode replica; SET a 2");
    }
}
