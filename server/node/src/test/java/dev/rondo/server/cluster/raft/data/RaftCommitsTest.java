package dev.rondo.server.cluster.raft.data;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.node.ScriptedTerm;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.commit.Changes;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** When replies may leave. The test decides what a majority has, and which terms are over. */
public class RaftCommitsTest {
    private static final int GROUP = 3;
    private static final int OTHER_GROUP = 4;
    private static final int MAX_REQUEST_BYTES = 1000;
    private static final String IN_DOUBT =
            "NOQUORUM The write was applied here, but no majority has confirmed it in time: it may or may not last.";
    private static final long LONG_NS = TimeUnit.MINUTES.toNanos(1);
    public static final CommitRules RULES = new CommitRules() {
        @Override
        public long timeoutMs() {
            return 1000;
        }

        @Override
        public WithoutReplicas withoutReplicas() {
            return WithoutReplicas.REFUSE;
        }

        @Override
        public int minReplicas() {
            return 0;
        }
    };

    private final Keyspace keyspace = new Keyspace(NodeRuntime.system(), 0, BuiltIns.TYPES);
    private final Slot slot = serve(GROUP);
    private final Slot otherSlot = serve(OTHER_GROUP);
    private final ServedGroups served = new ServedGroups();
    private boolean isElsewhere;
    private long nowNs = 1;
    private int calls;
    private final SlotChangeCodec changes = new SlotChangeCodec((any, version, nowMs, command) -> true, BuiltIns.TYPES);
    private final RaftCommits commits =
            new RaftCommits(served, changes, RULES, Slot::index, new Elsewhere(), () -> nowNs, MAX_REQUEST_BYTES);
    private final CommitLedger ledger = commits.newLedger(() -> calls++);
    private final ScriptedTerm term = begin(GROUP, 7);
    private final ScriptedTerm otherTerm = begin(OTHER_GROUP, 8);

    private final class Elsewhere implements RaftCommits.Whereabouts {
        @Override
        public boolean isElsewhere(int slot) {
            return isElsewhere;
        }

        @Override
        public String redirection(int slot, boolean withTls) {
            return "MOVED " + slot;
        }
    }

    private Slot serve(int group) {
        Slot first = Locked.lock(SlotGroups.slots(keyspace, group).get(0));
        first.become(Slot.Role.PRIMARY, true);
        return first;
    }

    private ScriptedTerm begin(int group, long number) {
        ScriptedTerm next = new ScriptedTerm(number, () -> {});
        served.begin(group, next.term);
        return next;
    }

    private static Effects effects(Slot in) {
        Effects effects = new Effects();
        effects.begin(in);
        effects.add(new byte[][] {Ascii.bytes("INCR"), Ascii.bytes("key")});
        return effects;
    }

    private void write(Slot to) {
        ledger.commit(effects(to), 1);
    }

    // ---- writes ----

    @Test
    void aWriteWaitsForItsMajority() {
        write(slot);
        write(slot);
        Condition both = ledger.take();
        write(slot);
        Condition third = ledger.take();
        assertFalse(both.decide());
        term.commit();
        assertFalse(both.reconsider());
        term.commit();
        assertTrue(both.decide());
        assertNull(both.error(0, 2));
        assertFalse(third.decide());
        assertEquals(0, ledger.size());
    }

    @Test
    void theLogGetsEachChangeWithItsNumber() {
        write(slot);
        commits.path().commit(effects(slot), 1); // nobody waits for it
        assertEquals(2, slot.position().sequence());
        assertEquals(1, ledger.size());
        assertEquals(2, term.openRecords().size());
        assertEquals(slot.index(), SlotChangeCodec.slotOf(term.openRecords().get(1)));
        assertArrayEquals(changes.of(effects(slot), 1), term.openRecords().get(1));
    }

    @Test
    void anInterruptedCommandIsReplacedByItsResult() {
        Changes interrupted = new Changes(true);
        interrupted.of(slot);
        interrupted.incomplete(null);
        interrupted.commit(ledger, 1);
        assertArrayEquals(changes.ofAll(slot), term.openRecords().get(0));
    }

    @Test
    void groupsDoNotWaitForEachOther() {
        write(slot);
        Condition one = ledger.take();
        write(otherSlot);
        Condition other = ledger.take();
        otherTerm.commit();
        assertFalse(one.decide());
        assertTrue(other.decide());
    }

    @Test
    void manyWritesCanWaitTogether() {
        for (int i = 0; i < 1000; i++) {
            write(i % 2 == 0 ? slot : otherSlot);
        }
        assertEquals(1000, ledger.size());
        Condition all = ledger.take();
        for (int i = 0; i < 499; i++) {
            term.commit();
            otherTerm.commit();
        }
        term.commit();
        assertFalse(all.decide());
        assertEquals(IN_DOUBT, all.error(999, 1000));
        assertNull(all.error(0, 999));
        otherTerm.commit();
        assertTrue(all.decide());
        assertNull(all.error(0, 1000));
    }

    // ---- reads ----

    @Test
    void aReadWaitsForAConfirmationAndForWhatItHasSeen() {
        write(slot);
        ledger.truncate(0); // its client is gone
        ledger.read(slot);
        assertEquals(0, term.reads(), "reads are confirmed together");
        Condition read = ledger.take();
        write(slot);
        assertFalse(read.decide());
        term.confirm();
        assertFalse(read.decide());
        term.commit();
        assertTrue(read.decide(), "it has not seen the second write");
        assertNull(read.error(0, 1));
    }

    @Test
    void readsShareAConfirmation() {
        for (int i = 0; i < 10; i++) {
            ledger.read(slot);
        }
        write(slot);
        Condition all = ledger.take();
        assertEquals(1, term.reads());
        term.confirm();
        term.commit();
        assertTrue(all.decide());
        ledger.read(slot);
        Condition next = ledger.take();
        assertFalse(next.decide(), "the confirmation was older than the read");
        term.confirm();
        assertTrue(next.decide());
    }

    @Test
    void aReadOfManySlotsWaitsForAllTheirGroups() {
        ledger.readRange(otherSlot.index() + 1, otherSlot.index() + 1);
        Condition one = ledger.take();
        otherTerm.confirm();
        assertTrue(one.decide());
        ledger.readRange(slot.index() + 1, otherSlot.index());
        Condition both = ledger.take();
        otherTerm.confirm();
        assertFalse(both.decide());
        assertTrue(both.error(0, 2).startsWith("CLUSTERDOWN "));
        term.confirm();
        assertTrue(both.decide());
    }

    @Test
    void aReplicaAnswersAtOnce() {
        slot.become(Slot.Role.REPLICA, true);
        ledger.read(slot);
        assertEquals(0, ledger.size());
    }

    // ---- terms that end ----

    @Test
    void aWriteCanStillBeConfirmedForAWhile() {
        write(slot);
        Condition write = ledger.take();
        term.end();
        isElsewhere = true; // a write must not be repeated there
        assertFalse(write.decide());
        nowNs += TimeUnit.SECONDS.toNanos(1);
        assertFalse(write.decide());
        term.commit();
        assertTrue(write.decide());
        assertNull(write.error(0, 1));
        assertEquals(0, commits.stats().refused.sum());
    }

    @Test
    void thenItsOutcomeIsUnknown() {
        write(slot);
        Condition write = ledger.take();
        term.end();
        assertFalse(write.decide());
        nowNs += LONG_NS;
        assertTrue(write.decide());
        assertEquals(IN_DOUBT, write.error(0, 1));
        assertEquals(1, commits.stats().refused.sum());
    }

    @Test
    void aReadGoesToTheNextLeader() {
        ledger.read(slot);
        Condition read = ledger.take();
        term.end();
        assertFalse(read.decide());
        isElsewhere = true;
        assertTrue(read.decide());
        assertEquals("MOVED " + slot.index(), read.error(0, 1));
    }

    @Test
    void aRequestThatHasWrittenIsNeverRedirected() {
        ledger.read(slot);
        write(slot);
        ledger.read(slot);
        ledger.read(slot);
        Condition requests = ledger.take();
        term.end();
        requests.decide();
        nowNs += LONG_NS;
        assertTrue(requests.decideEach());
        assertEquals(IN_DOUBT, requests.error(0, 3));
        assertEquals("MOVED " + slot.index(), requests.error(3, 4));
    }

    @Test
    void aCommittedWriteConfirmsWhatItsRequestHasRead() {
        ledger.read(slot);
        write(slot);
        Condition script = ledger.take();
        term.commit(); // but the read is never confirmed
        term.end();
        script.decide();
        nowNs += LONG_NS;
        assertTrue(script.decideEach());
        assertNull(script.error(0, 2), "the client must not repeat it");
    }

    @Test
    void aLaterWriteConfirmsAReadOfOneSlot() {
        ledger.read(slot);
        ledger.readRange(slot.index(), slot.index());
        Condition reads = ledger.take();
        write(slot);
        term.end();
        assertTrue(reads.redirects(0, 1));
        term.commit();
        assertFalse(reads.redirects(0, 1));
        assertNull(reads.error(0, 1));
        assertTrue(reads.redirects(1, 2), "a command on all keys may have skipped slots");
    }

    @Test
    void afterALossOfTheStateNoChangeReachesTheLog() {
        term.term.diverged();
        write(slot);
        assertTrue(term.openRecords().isEmpty());
        assertEquals(IN_DOUBT, ledger.take().error(0, 1));
    }

    @Test
    void aNewTermConfirmsNothingOfTheLast() {
        write(slot);
        Condition write = ledger.take();
        term.end();
        ScriptedTerm next = begin(GROUP, 9);
        write(slot);
        next.commit();
        assertFalse(write.decide());
        assertTrue(ledger.take().decide());
    }

    @Test
    void aSlotThatWasTakenFromItsScriptHasNoRecord() {
        slot.become(Slot.Role.REPLICA, true);
        write(slot);
        Condition write = ledger.take();
        assertTrue(write.decide());
        assertEquals(IN_DOUBT, write.error(0, 1));
        assertEquals(0, term.openRecords().size());
        assertEquals(0, slot.position().sequence());
    }

    /** The slot has the state of the log again, so the changes of the script must not get there. */
    @Test
    void thatIsTrueEvenIfTheNodeServesTheSlotAgain() {
        Effects ofScript = effects(slot);
        ofScript.lost();
        ledger.commit(ofScript, 1);
        Condition write = ledger.take();
        assertTrue(write.decide());
        assertEquals(IN_DOUBT, write.error(0, 1));
        assertEquals(0, term.openRecords().size());
        assertEquals(0, slot.position().sequence());
    }

    /** What a script has read there may never be committed. The client can ask the next leader. */
    @Test
    void aReadOfASlotThatWasLostIsRedirected() {
        ledger.lost(slot);
        ledger.read(otherSlot);
        Condition reads = ledger.take();
        otherTerm.confirm();
        assertTrue(reads.decide());
        assertEquals("MOVED " + slot.index(), reads.error(0, 1));
        assertNull(reads.error(1, 2));
        assertEquals(0, term.reads());
    }

    @Test
    void aChangeThatCannotBeWrittenEndsTheTerm() {
        write(slot);
        Effects impossible = effects(slot);
        impossible.add(new byte[][] {null}); // stands for a lack of memory
        ledger.commit(impossible, 1);
        Condition writes = ledger.take();
        term.commit();
        assertTrue(writes.decide());
        assertNull(writes.error(0, 1));
        assertEquals(IN_DOUBT, writes.error(1, 2));
        assertTrue(term.hasDiverged());
        assertEquals(0, term.openRecords().size());
        assertEquals(1, slot.position().sequence(), "the next change gets the number");
    }

    @Test
    void anInterruptedCommandInALargeSlotIsUndone() {
        assertEquals(MAX_REQUEST_BYTES, commits.maxRequestBytes());
        write(slot);
        slot.add(Ascii.bytes("large"), new byte[2 * MAX_REQUEST_BYTES]);
        Changes interrupted = new Changes(true);
        interrupted.of(slot);
        interrupted.incomplete(null);
        interrupted.commit(ledger, 1);
        ledger.read(slot);
        Condition all = ledger.take();
        term.commit();
        assertTrue(term.hasDiverged());
        assertEquals(0, term.openRecords().size());
        assertEquals(1, slot.position().sequence(), "the next change gets the number");
        term.end();
        all.decide();
        nowNs += LONG_NS;
        assertTrue(all.decide());
        assertNull(all.error(0, 1));
        assertTrue(all.error(1, 2).endsWith("all its changes were undone."));
        assertEquals("MOVED " + slot.index(), all.error(2, 3));
        assertEquals(IN_DOUBT, all.error(0, 2), "another change of the same request may last");
    }

    // ---- event loops ----

    @Test
    void anotherLoopCanWaitForTheCommits() {
        CommitLedger ofClient = commits.newLedger(() -> calls++);
        ofClient.commit(effects(otherSlot), 1);
        write(slot);
        ledger.read(slot);
        write(slot);
        ofClient.adopt(ledger.handOver(1));
        assertEquals(1, ledger.size());
        assertEquals(3, ofClient.size());
        Condition own = ledger.take();
        Condition adopted = ofClient.take();
        assertEquals(1, term.reads(), "the loop that waits asks for the confirmation");
        term.commit();
        assertTrue(own.decide());
        otherTerm.commit();
        term.confirm();
        assertFalse(adopted.decide());
        assertEquals(IN_DOUBT, adopted.error(2, 3));
        term.commit();
        assertTrue(adopted.decide());
    }

    @Test
    void allLoopsHearOfProgress() {
        commits.newLedger(() -> calls += 10);
        commits.progressed();
        assertEquals(11, calls);
    }

    @Test
    void theNumberOfReplicasIsThatOfTheSlot() {
        assertEquals(slot.index(), commits.replicas(slot));
    }
}
