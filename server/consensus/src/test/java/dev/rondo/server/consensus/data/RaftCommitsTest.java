package dev.rondo.server.consensus.data;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.node.ScriptedTerm;
import dev.rondo.server.commit.Changes;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.consensus.checkpoint.CheckpointFolderTest;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.resp.Ascii;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When replies may leave. The test decides what a majority has, and which terms are over. */
class RaftCommitsTest {
    private static final int GROUP = 3;
    private static final int OTHER_GROUP = 4;
    private static final String IN_DOUBT =
            "NOQUORUM The write was applied here, but no majority has confirmed it in time: it may or may not last.";
    private static final Duration LONG = Duration.ofMinutes(1);

    private MemoryCluster cluster;
    private MemoryCluster.Node node;
    private RaftCommits commits;
    private CommitLedger ledger;
    private Slot slot;
    private Slot otherSlot;
    private ScriptedTerm term;
    private ScriptedTerm otherTerm;

    @BeforeEach
    void start(@TempDir Path folder) {
        cluster = MemoryCluster.sharded(folder, 1);
        node = cluster.nodes.get(0);
        commits = node.data.commits();
        ledger = node.ledger;
        slot = load(GROUP);
        otherSlot = load(OTHER_GROUP);
        term = begin(GROUP, 7);
        otherTerm = begin(OTHER_GROUP, 8);
    }

    private Slot load(int group) {
        node.data.stateMachine().restore(group, CheckpointFolderTest.checkpoint(0));
        cluster.run();
        return Locked.lock(node.databases.get(0).slot(SlotGroups.first(group)));
    }

    private ScriptedTerm begin(int group, long number) {
        ScriptedTerm next = new ScriptedTerm(number, node.data.options());
        node.data.stateMachine().leads(group, next.term);
        return next;
    }

    private void endTerm() {
        node.data.stateMachine().follows(GROUP, 8, null);
        term.end();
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
        assertFalse(both.reevaluate());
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
        ByteBuffer record = term.openRecords().get(1);
        EffectsRecord second = ((LogRecord.Write) LogRecord.decode(record)).effects();
        assertEquals(2, LogRecord.offsetOf(record));
        assertEquals(slot.index(), second.slot());
        assertEquals(2, second.sequence());
        assertArrayEquals(effects(slot).command(0), second.effects().get(0).words());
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
        write(slot);
        ledger.truncate(0);
        term.commit();
        endTerm();
        ledger.read(slot);
        assertEquals(0, ledger.size());
    }

    @Test
    void aReplicaWaitsForTheWritesThatItHasMadeAsTheLeader() {
        write(slot);
        ledger.truncate(0);
        endTerm();
        ledger.read(slot);
        Condition read = ledger.take();
        cluster.pass(LONG);
        assertFalse(read.decide());
        term.commit();
        assertTrue(read.decide());
        assertNull(read.error(0, 1));
    }

    // ---- terms that end ----

    @Test
    void aWriteCanStillBeConfirmedForAWhile() {
        write(slot);
        Condition write = ledger.take();
        endTerm();
        node.knowsOtherLeaders = true; // a write must not be repeated there
        assertFalse(write.decide());
        cluster.pass(Duration.ofSeconds(1));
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
        endTerm();
        assertFalse(write.decide());
        cluster.pass(LONG);
        assertTrue(write.decide());
        assertEquals(IN_DOUBT, write.error(0, 1));
        assertEquals(1, commits.stats().refused.sum());
    }

    @Test
    void aReadGoesToTheNextLeader() {
        ledger.read(slot);
        Condition read = ledger.take();
        endTerm();
        assertFalse(read.decide());
        node.knowsOtherLeaders = true;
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
        endTerm();
        requests.decide();
        cluster.pass(LONG);
        assertTrue(requests.reevaluate());
        assertEquals(IN_DOUBT, requests.error(0, 3));
        assertEquals("MOVED " + slot.index(), requests.error(3, 4));
    }

    @Test
    void aCommittedWriteConfirmsWhatItsRequestHasRead() {
        ledger.read(slot);
        write(slot);
        Condition script = ledger.take();
        term.commit(); // but the read is never confirmed
        endTerm();
        script.decide();
        cluster.pass(LONG);
        assertTrue(script.reevaluate());
        assertNull(script.error(0, 2), "the client must not repeat it");
    }

    @Test
    void aLaterWriteConfirmsAReadOfOneSlot() {
        ledger.read(slot);
        ledger.readRange(slot.index(), slot.index());
        Condition reads = ledger.take();
        write(slot);
        endTerm();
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
        assertEquals(RaftCommits.ROLLED_BACK, ledger.take().error(0, 1));
    }

    @Test
    void aNewTermConfirmsNothingOfTheLast() {
        write(slot);
        Condition write = ledger.take();
        endTerm();
        ScriptedTerm next = begin(GROUP, 9);
        write(slot);
        next.commit();
        assertFalse(write.decide());
        assertTrue(ledger.take().decide());
    }

    @Test
    void aSlotThatWasTakenFromItsScriptHasNoRecord() {
        endTerm();
        write(slot);
        Condition write = ledger.take();
        assertTrue(write.decide());
        assertEquals(RaftCommits.ROLLED_BACK, write.error(0, 1));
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
        assertEquals(RaftCommits.ROLLED_BACK, write.error(0, 1));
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
        assertEquals(RaftCommits.ROLLED_BACK, writes.error(1, 2));
        assertTrue(term.hasDiverged());
        assertEquals(0, term.openRecords().size());
        assertEquals(GroupLog.Contents.INVALID, node.data.log(GROUP).contents());
    }

    @Test
    void anAbortedCommandIsRolledBackAndEndsTheTermOfItsGroup() {
        write(slot);
        Changes aborted = new Changes(true);
        aborted.of(slot);
        aborted.incomplete(new byte[][] {Ascii.bytes("INCR"), Ascii.bytes("aborted")});
        aborted.commit(ledger, 1);
        ledger.read(slot);
        Condition all = ledger.take();
        term.commit();
        term.confirm();
        assertTrue(term.hasDiverged());
        assertFalse(otherTerm.hasDiverged());
        assertEquals(0, term.openRecords().size());
        assertEquals(
                Set.of(new Key(Ascii.bytes("aborted"))), node.data.log(GROUP).dirtyKeys());
        assertEquals(1, slot.position().sequence(), "the next change gets the number");
        endTerm();
        cluster.pass(LONG);
        assertTrue(all.decide());
        assertNull(all.error(0, 1));
        assertEquals(RaftCommits.ROLLED_BACK, all.error(1, 2));
        assertEquals("MOVED " + slot.index(), all.error(2, 3));
        assertEquals(IN_DOUBT, all.error(0, 2), "another change of the same request may last");
    }

    // ---- event loops ----

    @Test
    void anotherLoopCanWaitForTheCommits() {
        CommitLedger ofClient = new CommitLedger(commits);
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
        List<String> heard = new ArrayList<>();
        commits.whenProgressed(() -> heard.add("one"));
        commits.whenProgressed(() -> heard.add("other"));
        commits.progressed();
        assertEquals(List.of("one", "other"), heard);
    }

    // ---- the backlog ----

    private void fillBacklog(Slot of) {
        Effects large = effects(of);
        large.add(new byte[][] {new byte[node.data.options().maxUnappliedBytes()]});
        ledger.commit(large, 1);
    }

    @Test
    void writesAreHeldBackOnlyWhileAllGroupsAreBehind() {
        fillBacklog(slot);
        assertTrue(node.pauseGate.isOpen());
        fillBacklog(otherSlot);
        assertFalse(node.pauseGate.isOpen());
        otherTerm.commit();
        commits.progressed();
        assertTrue(node.pauseGate.isOpen());
    }

    @Test
    void oneGroupHoldsWritesBackIfItsRecordsTakeTooMuchMemory() {
        while (term.term.waitingBytes() <= Backlog.MAX_WAITING_BYTES) {
            assertTrue(node.pauseGate.isOpen());
            fillBacklog(slot);
        }
        assertFalse(node.pauseGate.isOpen());
        endTerm();
        commits.progressed();
        assertTrue(node.pauseGate.isOpen());
    }

    @Test
    void writesThatWouldBeRefusedAreNotHeldBack() {
        fillBacklog(slot);
        fillBacklog(otherSlot);
        node.served.markWithoutDisk(-1, 0);
        node.served.markWithoutDisk(-1, Long.MAX_VALUE); // after the wait for a checkpoint
        commits.tick();
        assertTrue(node.pauseGate.isOpen());
    }
}
