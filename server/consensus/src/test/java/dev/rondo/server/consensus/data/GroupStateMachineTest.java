package dev.rondo.server.consensus.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.node.ScriptedTerm;
import dev.rondo.raft.node.StateMachine;
import dev.rondo.server.command.IdleScript;
import dev.rondo.server.consensus.checkpoint.CheckpointFolderTest;
import dev.rondo.server.consensus.data.MemoryCluster.Node;
import dev.rondo.server.consensus.data.MemoryCluster.Reply;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.state.SlotState.Phase;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the slots of a group are while this node gets them, leads the group, follows or leaves. */
class GroupStateMachineTest {
    private static final int GROUP = MemoryCluster.groupOf("a");
    private static final byte[] KEY = Ascii.bytes("a");
    private static final Snapshot EMPTY = CheckpointFolderTest.checkpoint(0);

    private MemoryCluster cluster;
    private Node node;
    private StateMachine machine;
    private SlotStates states;
    private List<Slot> slots;
    private Slot slot;
    private final List<Slot> left = new ArrayList<>();

    /** Makes the records and checkpoints. No message reaches it. */
    private Node leader;

    private ScriptedTerm termOfLeader;

    @BeforeEach
    void create(@TempDir Path folder) {
        cluster = MemoryCluster.sharded(folder, 2);
        node = cluster.nodes.get(0);
        node.slotLeft = left::add;
        machine = node.data.stateMachine();
        states = node.states;
        slots = SlotGroups.slots(node.databases.get(0), GROUP);
        slot = node.databases.get(0).slotOf(KEY);
        leader = cluster.nodes.get(1);
        leader.isCutOff = true;
        leader.data.stateMachine().restore(GROUP, EMPTY);
        cluster.run();
        termOfLeader = lead(leader);
    }

    /** The only phase that the slots of the group have. */
    private Phase phase() {
        Set<Phase> phases = slots.stream().map(each -> states.of(each).phase()).collect(Collectors.toSet());
        assertEquals(1, phases.size());
        return phases.iterator().next();
    }

    private void beginEmpty() {
        load(EMPTY);
    }

    private void load(Snapshot checkpoint) {
        machine.restore(GROUP, checkpoint);
        cluster.run();
        machine.replayed(GROUP);
        cluster.run();
    }

    private void apply(ByteBuffer... changes) {
        CompletableFuture<?> applied = machine.apply(GROUP, List.of(changes));
        cluster.run();
        applied.join();
    }

    private static ScriptedTerm lead(Node next) {
        ScriptedTerm term = new ScriptedTerm(5, next.data.options());
        next.data.stateMachine().leads(GROUP, term.term);
        return term;
    }

    private static IdleScript run(Slot in) {
        IdleScript script = new IdleScript();
        in.lock();
        script.keep(in);
        in.unlock();
        return script;
    }

    /** Sets the value of the key at the leader, and returns the record. */
    private ByteBuffer set(long value) {
        leader.run(0, "SET a " + value);
        ByteBuffer record = termOfLeader.openRecords().get(0);
        termOfLeader.commit();
        return record;
    }

    private @Nullable Object value() {
        return slot.find(KEY) == null ? null : slot.find(KEY).value();
    }

    private Snapshot checkpoint(long index, long value) throws IOException {
        set(value);
        Snapshot checkpoint = CheckpointFolderTest.checkpoint(index);
        leader.data.state(GROUP).cut().write(node.checkpoints.file(GROUP, checkpoint));
        return checkpoint;
    }

    // ---- roles ----

    @Test
    void theRoleFollowsTheLeader() {
        assertEquals(Phase.ABSENT, phase());
        CompletableFuture<?> loaded = machine.restore(GROUP, EMPTY);
        cluster.work.remove().run();
        assertTrue(loaded.isDone());
        assertEquals(Phase.MISSING, phase(), "it still lacks the log");
        machine.replayed(GROUP);
        cluster.run();
        assertEquals(Phase.ORPHANED, phase());
        machine.follows(GROUP, 1, leader.member);
        assertEquals(Phase.IN_SYNC, phase());
        assertEquals(leader.id, states.of(slot).primary());
        machine.follows(GROUP, 2, null);
        assertEquals(Phase.ORPHANED, phase());
        assertNull(states.of(slot).primary());
        machine.follows(GROUP, 2, new MemberId(8, 1));
        assertEquals(Phase.ORPHANED, phase(), "nothing is known of this node");
        assertEquals(3, node.leaderChanges);
        assertEquals(Phase.ABSENT, states.of(SlotGroups.first(GROUP) - 1).phase());
        assertEquals(Phase.ABSENT, states.of(SlotGroups.first(GROUP + 1)).phase());
    }

    @Test
    void theLeaderServes() {
        beginEmpty();
        machine.follows(GROUP, 4, leader.member);
        ScriptedTerm term = lead(node);
        assertEquals(Phase.PRIMARY, phase());
        assertSame(term.term, node.served.of(GROUP));
        assertEquals(List.of(), left);
        machine.follows(GROUP, 6, leader.member);
        assertEquals(Phase.IN_SYNC, phase());
        assertNull(node.served.of(GROUP));
        assertEquals(slots, left);
        assertFalse(term.hasDiverged(), "every change is in the log");
    }

    @Test
    void whenTheNodeFailsNothingIsServed() {
        beginEmpty();
        lead(node);
        List<Throwable> failures = new ArrayList<>();
        node.failure = failures::add;
        Throwable cause = new IOException("the disk is gone");
        machine.failed(cause);
        assertEquals(Phase.ORPHANED, phase());
        assertNull(node.served.of(GROUP));
        assertEquals(List.of(cause), failures);
    }

    @Test
    void anUncommittedWriteIsNotReadableEvenWhileTheLeadershipEnds() {
        beginEmpty();
        lead(node);
        node.run(0, "SET a 1");
        List<Reply> reads = new ArrayList<>();
        node.slotLeft = each -> reads.add(node.run(0, "GET a"));
        node.readsLocally = true;
        machine.follows(GROUP, 6, leader.member);
        assertEquals(slots.size(), reads.size());
        reads.forEach(read -> assertFalse(read.mayLeave()));
        load(EMPTY); // the next leader lacks the write
        assertEquals(Phase.MISSING, phase());
        reads.add(node.run(0, "GET a"));
        for (Reply read : reads) {
            assertTrue(read.mayLeave());
            assertEquals("MOVED " + slot.index(), read.error());
        }
    }

    // ---- scripts ----

    @Test
    void aScriptLosesItsSlotsWithTheLeadership() {
        beginEmpty();
        ScriptedTerm term = lead(node);
        IdleScript script = run(slot);
        machine.follows(GROUP, 6, null);
        assertFalse(slot.isOccupied());
        assertEquals(1, script.lostSlots());
        assertTrue(term.hasDiverged(), "the slot may have changes that will never be in the log");
        assertFalse(node.data.log(GROUP).isClean());
        cluster.tick();
        assertEquals(Phase.MISSING, phase(), "nobody may read these changes");
        assertEquals(List.of(), term.openRecords());
    }

    @Test
    void aScriptMayReadACopyUntilItChanges() {
        beginEmpty();
        machine.follows(GROUP, 1, leader.member);
        IdleScript script = run(slot);
        IdleScript other = run(slots.get(0));
        machine.follows(GROUP, 2, null);
        assertEquals(0, script.lostSlots());
        apply(set(1));
        assertEquals(1, script.lostSlots());
        assertFalse(slot.isOccupied());
        assertEquals(0, other.lostSlots());
        lead(node);
        assertEquals(1, other.lostSlots());
    }

    @Test
    void aScriptNeverSeesTwoStatesOfACopy() throws IOException {
        beginEmpty();
        IdleScript script = run(slot);
        machine.restore(GROUP, checkpoint(3, 30));
        cluster.run();
        assertEquals(1, script.lostSlots());
        IdleScript next = run(slot);
        machine.leave(GROUP);
        cluster.run();
        assertEquals(1, next.lostSlots());
    }

    // ---- contents ----

    @Test
    void changesReachTheirSlots() {
        beginEmpty();
        ByteBuffer first = set(1);
        ByteBuffer second = set(2);
        apply(first, second);
        apply(first); // the state can be ahead of the log
        assertEquals(2L, value());
        assertEquals(2, slot.position().sequence());
        set(3); // this change is missing
        CompletableFuture<?> later = machine.apply(GROUP, List.of(set(4)));
        cluster.run();
        assertThrows(CompletionException.class, later::join);
    }

    @Test
    void changesDoNotOvertakeEachOther() {
        CompletableFuture<?> loaded = machine.restore(GROUP, EMPTY);
        CompletableFuture<?> first = machine.apply(GROUP, List.of(set(1)));
        CompletableFuture<?> second = machine.apply(GROUP, List.of(set(2)));
        for (CompletableFuture<?> next : List.of(loaded, first, second)) {
            assertFalse(next.isDone(), "the raft thread does not wait for changes");
            assertEquals(1, cluster.work.size());
            cluster.work.remove().run();
            assertTrue(next.isDone());
        }
        assertEquals(2L, value());
    }

    @Test
    void aCheckpointReplacesEverything() throws IOException {
        beginEmpty();
        for (int i = 0; i < 9; i++) {
            apply(set(i));
        }
        CompletableFuture<?> loaded = machine.restore(GROUP, checkpoint(3, 30));
        assertFalse(loaded.isDone(), "the raft thread does not wait for the disk");
        cluster.run();
        assertTrue(loaded.isDone());
        assertEquals(30L, value());
        assertEquals(10, slot.position().sequence());
        node.data.log(GROUP).invalidate("a test wants it");
        machine.restore(GROUP, EMPTY);
        cluster.run();
        assertNull(value());
        assertEquals(0, slot.position().sequence());
        assertEquals(0, slot.position().lastVersion());
    }

    @Test
    void withoutItsCheckpointAGroupHasNoState() {
        beginEmpty();
        CompletableFuture<?> loaded = machine.restore(GROUP, CheckpointFolderTest.checkpoint(3));
        cluster.run();
        assertThrows(CompletionException.class, loaded::join);
        assertEquals(Phase.MISSING, phase());
    }

    @Test
    void whoLeavesDropsItsCopy() {
        beginEmpty();
        machine.follows(GROUP, 1, leader.member);
        apply(set(1));
        machine.leave(GROUP);
        cluster.run();
        assertEquals(Phase.ABSENT, phase());
        assertNull(value());
        machine.follows(GROUP, 2, leader.member);
        assertEquals(Phase.ABSENT, phase());
        beginEmpty();
        assertEquals(Phase.IN_SYNC, phase());
    }

    /** A node can leave the group, and even become a member again, before the last checkpoint is loaded. */
    @Test
    void aLateLoadDoesNotBringTheCopyBack() throws IOException {
        machine.restore(GROUP, checkpoint(3, 30));
        machine.leave(GROUP);
        cluster.run();
        assertEquals(Phase.ABSENT, phase());
        assertNull(value());

        machine.restore(GROUP, checkpoint(4, 40));
        Runnable slow = cluster.work.remove();
        machine.leave(GROUP);
        cluster.work.remove().run(); // deletes files, and would write those of the next checkpoint afterwards
        CompletableFuture<?> second = machine.restore(GROUP, checkpoint(5, 50));
        cluster.run();
        slow.run();
        cluster.run();
        assertTrue(second.isDone());
        assertEquals(50L, value());
        machine.replayed(GROUP);
        cluster.run();
        assertEquals(Phase.ORPHANED, phase());
    }

    @Test
    void aNodeWithASlowChangeIsNotReadyToLead() {
        beginEmpty();
        assertEquals(1L << GROUP, node.data.loaded());
        machine.apply(GROUP, List.of(set(1)));
        Runnable slow = cluster.work.remove();
        cluster.tick();
        cluster.tick();
        assertEquals(1L << GROUP, node.data.loaded(), "it may be a fast one");
        for (int i = 0; i < 10; i++) {
            cluster.tick();
        }
        assertEquals(0, node.data.loaded());
        slow.run();
        cluster.tick();
        assertEquals(1L << GROUP, node.data.loaded());
    }

    // ---- checkpoints ----

    @Test
    void onlyTheNewestCheckpointIsKept() throws IOException {
        Snapshot old = checkpoint(3, 30);
        Snapshot next = checkpoint(4, 40);
        machine.keep(GROUP, next);
        cluster.run();
        assertFalse(Files.exists(node.checkpoints.file(GROUP, old)));
        assertTrue(Files.exists(node.checkpoints.file(GROUP, next)));
    }

    @Test
    void whoLeavesDeletesItsCheckpoints() throws IOException {
        Snapshot old = checkpoint(3, 30);
        Path ofOtherGroup = node.checkpoints.file(GROUP + 1, old);
        Files.copy(node.checkpoints.file(GROUP, old), ofOtherGroup);
        machine.restore(GROUP, old);
        machine.keep(GROUP, old);
        machine.leave(GROUP);
        cluster.run();
        assertFalse(Files.exists(node.checkpoints.file(GROUP, old)));
        assertTrue(Files.exists(ofOtherGroup));

        Snapshot next = checkpoint(2, 20); // another leader can have an older one
        CompletableFuture<?> loaded = machine.restore(GROUP, next);
        machine.keep(GROUP, next);
        cluster.run();
        assertTrue(loaded.isDone());
        assertEquals(20L, value());
    }
}
