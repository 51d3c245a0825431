package dev.rondo.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.ForwardingCommitMode;
import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.WireClient.Err;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every reply that shows something of a slot can be refused by the commit mode. This one refuses all of them. */
class UnconfirmedReadsTest {
    private final PlainEngine engine = PlainEngine.withCommits(Refusing::new);
    private final WireClient client = engine.connect();

    /** Turns the reply to each read into an error with the slots. */
    private record Refusing(CommitMode inner) implements ForwardingCommitMode {
        @Override
        public CommitPath path(Consumer<PendingCommit> pending) {
            return new CommitPath() {
                @Override
                public void commit(Effects effects, long nowMs) {}

                @Override
                public void read(Slot slot) {
                    pending.accept(new RefusedRead(slot.index()));
                }
            };
        }
    }

    private record RefusedRead(int slot) implements PendingCommit {
        @Override
        public boolean isDecided(boolean reevaluates) {
            return true;
        }

        @Override
        public boolean isConfirmed() {
            return false;
        }

        @Override
        public String error(List<PendingCommit> request, boolean withTls) {
            return refusal(request.stream().map(PendingCommit::slot).toList());
        }
    }

    private static String refusal(List<Integer> slots) {
        return "UNCONFIRMED " + new TreeSet<>(slots);
    }

    private static Err refusal(String... keys) {
        return new Err(refusal(
                List.of(keys).stream().map(key -> KeySlot.of(Ascii.bytes(key))).toList()));
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void aReadIsRefusedAndAWriteIsNot() {
        assertEquals("OK", client.call("SET", "a", "1"));
        assertEquals(refusal("a"), client.call("GET", "a"));
        assertEquals("PONG", client.call("PING"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BLPOP a b 0.01",
                "BRPOP a b 0.01",
                "BZPOPMIN a b 0.01",
                "BLMPOP 0.01 2 a b LEFT",
                "XREAD BLOCK 10 STREAMS a b $ $"
            })
    void whoWaitsInVainHasReadItsKeys(String command) {
        assertEquals(refusal("a", "b"), client.call(command.split(" ")));
    }

    @Test
    void thatIsTrueTooIfAnotherClientEndsTheWait() {
        String id = client.call("CLIENT", "ID").toString();
        WireClient other = engine.connect();
        for (String how : List.of("TIMEOUT", "ERROR")) {
            client.send("BLPOP", "a", "0");
            while (!other.call("CLIENT", "UNBLOCK", id, how).equals(1L)) {
                Thread.onSpinWait();
            }
            assertEquals(
                    how.equals("TIMEOUT") ? refusal("a") : new Err("UNBLOCKED client unblocked via CLIENT UNBLOCK"),
                    client.read());
        }
    }
}
