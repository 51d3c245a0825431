package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No command overtakes an earlier one for its slot that the client is told to repeat. */
@Tag("slow")
class RefusedPipelineTest {
    private static final Err REFUSED = new Err(CommitMode.LOG_FULL);

    private final AtomicBoolean refusesNext = new AtomicBoolean(true);
    private final PlainNode node = PlainNode.with(
            TestHooks.NONE.withCommits(inner -> new RefusingOnce(inner, refusesNext)), PlainNode.clusterOfOne());
    private final WireClient client = node.connect();

    /** Refuses one write, like a slot that comes to this node in the middle of a pipeline. */
    private record RefusingOnce(CommitMode inner, AtomicBoolean refusesNext) implements ForwardingCommitMode {
        @Override
        public @Nullable String writeRefusal(Slot slot) {
            return refusesNext.getAndSet(false) ? LOG_FULL : null;
        }
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void expect(Object... replies) {
        assertEquals(
                List.of(replies),
                Arrays.stream(replies).map(any -> client.read()).toList());
    }

    @Test
    void laterCommandsForTheSlotGetTheSameErrorAndTheRepeatSucceeds() {
        client.sendTogether("DEL k", "SET k v", "SET other v", "MSET {k}1 v {k}2 v", "GET k");
        expect(REFUSED, REFUSED, "OK", REFUSED, REFUSED);
        client.sendTogether("DEL k", "SET k v", "DBSIZE");
        expect(0L, "OK", 2L);
    }

    @Test
    void transactionsScriptsAndCommandsOnAllKeysStayBehindToo() {
        String script = "EVAL redis.call('SET','k','v')";
        client.sendTogether("DEL k", "MULTI", "SET k v", "EXEC", script + " 1 k", script + " 0", "FLUSHALL");
        expect(REFUSED, "OK", "QUEUED", REFUSED, REFUSED, REFUSED, REFUSED);
        assertNull(client.call("GET", "k"));
    }

    @Test
    void aTransactionStaysBehindIfItsScriptNamesNoKey() {
        client.sendTogether("DEL k", "MULTI", "EVAL return(redis.call('SET','k','v')) 0", "EXEC");
        expect(REFUSED, "OK", "QUEUED", REFUSED);
        assertNull(client.call("GET", "k"));
    }

    @Test
    void aScriptCannotReachTheSlotByAKeyThatItDoesNotName() {
        client.sendTogether(
                "DEL k", "EVAL return(redis.call('SET','k','v')) 1 other", "EVAL redis.call('FLUSHALL') 1 other");
        expect(REFUSED);
        assertInstanceOf(Err.class, client.read());
        assertInstanceOf(Err.class, client.read());
        assertNull(client.call("GET", "k"));
    }

    @Test
    void theRuleCoversACommandThatWasReceivedInPart() {
        client.sendRaw(Ascii.bytes("DEL k\r\n*3\r\n$3\r\nSET\r\n"));
        expect(REFUSED);
        client.sendRaw(Ascii.bytes("$1\r\nk\r\n$1\r\nv\r\n"));
        expect(REFUSED);
        assertEquals("OK", client.call("SET", "k", "v"));
    }

    @Test
    void theRuleCoversACommandThatArrivesWhileTheFirstOneWaits() {
        WireClient admin = node.connect();
        admin.call("CLIENT", "PAUSE", "60000", "WRITE");
        client.send("DEL", "k");
        await().until(() -> admin.call("INFO", "clients").toString().contains("blocked_clients:1"));
        client.send("SET", "k", "v");
        await().until(() -> admin.call("CLIENT", "LIST").toString().matches("(?s).*flags=b[^\n]* qbuf=[1-9].*"));
        admin.call("CLIENT", "UNPAUSE");
        expect(REFUSED, REFUSED);
    }

    @Test
    void aScriptThatHasBegunToWriteIsNotRefused() {
        refusesNext.set(false);
        WireClient other = node.connect();
        other.call("SUBSCRIBE", "begun");
        String script = """
                redis.call('INCR', KEYS[1])
                redis.call('PUBLISH', 'begun', '')
                while redis.call('PUBSUB', 'NUMSUB', 'go')[2] == 0 do end
                return redis.call('INCR', KEYS[1])""";
        client.send("EVAL", script, "1", "k");
        other.read();
        refusesNext.set(true);
        other.call("SUBSCRIBE", "go");
        expect(2L);
    }

    @Test
    void anErrorThatAScriptMakesUpStopsNothing() {
        refusesNext.set(false);
        client.sendTogether("EVAL return{err='TRYAGAIN\\32later'} 1 k", "SET k v");
        expect(new Err("TRYAGAIN later"), "OK");
    }
}
