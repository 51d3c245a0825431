package dev.rondo.server.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.node.ScriptedTerm;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointFolder;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointFolderTest;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointTransfers;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.command.IdleScript;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.snapshot.SlotsFile;
import dev.rondo.server.replication.protocol.SlotChangeCodec;
import dev.rondo.server.replication.state.PlainStates;
import dev.rondo.server.replication.state.SlotState.Phase;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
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
class SlotStateMachineTest {
    private static final int GROUP = SlotGroups.of(15495); // the slot of the key "a"
    private static final byte[] KEY = Ascii.bytes("a");
    private static final MemberId LEADER = new MemberId(7, 1);
    private static final NodeId NODE_OF_LEADER = new NodeId("7".repeat(40));
    private static final Snapshot EMPTY = CheckpointFolderTest.checkpoint(0);

    @TempDir
    Path parent;

    private final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.ABSENT, BuiltIns.TYPES);
    private final List<Slot> slots = SlotGroups.slots(databases.get(0), GROUP);
    private final Slot slot = databases.get(0).slotOf(KEY);
    private final SlotStates states = PlainStates.of(databases.get(0));
    private final ServedGroups served = new ServedGroups();
    private final Deque<Runnable> background = new ArrayDeque<>();
    private final List<Slot> left = new ArrayList<>();
    private final Set<Phase> phasesWhenLeft = EnumSet.noneOf(Phase.class);
    private final List<Throwable> failures = new ArrayList<>();
    private int leaderChanges;
    private CheckpointFolder folder;
    private SlotStateMachine replicated;

    @BeforeEach
    void create() throws IOException {
        folder = new CheckpointFolder(parent);
        replicated = new SlotStateMachine(
                databases,
                states,
                new SlotChangeCodec((any, version, nowMs, command) -> false, BuiltIns.TYPES),
                served,
                folder,
                new CheckpointTransfers(
                        folder, (to, kind, body) -> {}, member -> null, () -> 0, background::add, file -> true),
                member -> member.equals(LEADER) ? NODE_OF_LEADER : null,
                each -> {
                    left.add(each);
                    phasesWhenLeft.add(states.of(each).phase());
                },
                () -> {},
                background::add,
                background::add,
                () -> 1,
                new SlotStateMachine.Listener() {
                    @Override
                    public void leaderChanged() {
                        leaderChanges++;
                    }

                    @Override
                    public void failed(Throwable cause) {
                        failures.add(cause);
                    }
                });
    }

    private void work() {
        while (!background.isEmpty()) {
            background.remove().run();
        }
    }

    /** The only phase that the slots of the group have. */
    private Phase phase() {
        Set<Phase> phases = slots.stream().map(each -> states.of(each).phase()).collect(Collectors.toSet());
        assertEquals(1, phases.size());
        return phases.iterator().next();
    }

    private void beginEmpty() {
        replicated.restore(GROUP, EMPTY);
        work();
        replicated.replayed(GROUP);
    }

    private void apply(byte[]... changes) {
        CompletableFuture<?> applied = replicated.apply(GROUP, List.of(changes));
        work();
        applied.join();
    }

    private ScriptedTerm lead() {
        ScriptedTerm term = new ScriptedTerm(5, () -> {});
        replicated.leads(GROUP, term.term);
        return term;
    }

    private static IdleScript run(Slot in) {
        IdleScript script = new IdleScript();
        in.lock();
        script.keep(in);
        in.unlock();
        return script;
    }

    /** The slots of another node. */
    private static final class Elsewhere {
        final Keyspace keyspace = new Keyspace(NodeRuntime.system(), 0, BuiltIns.TYPES);
        final Slot slot = keyspace.slotOf(KEY);

        /** Sets the value of the key, and returns the change. */
        byte[] set(long value) {
            slot.lock();
            try {
                if (slot.find(KEY) == null) {
                    slot.add(KEY, value);
                } else {
                    slot.setValue(slot.find(KEY), value);
                }
                slot.setVersion(slot.find(KEY), slot.position().nextVersion(1));
                slot.position().nextSequence();
                return new SlotChangeCodec((any, version, nowMs, command) -> false, BuiltIns.TYPES).ofAll(slot);
            } finally {
                slot.unlock();
            }
        }
    }

    private @Nullable Object value() {
        return slot.find(KEY) == null ? null : slot.find(KEY).value();
    }

    private Snapshot checkpoint(long index, long value) throws IOException {
        Elsewhere leader = new Elsewhere();
        for (int i = 0; i < index; i++) {
            leader.set(value);
        }
        Snapshot checkpoint = CheckpointFolderTest.checkpoint(index);
        assertTrue(SlotsFile.write(SlotGroups.slots(leader.keyspace, GROUP), folder.file(GROUP, checkpoint)));
        return checkpoint;
    }

    // ---- roles ----

    @Test
    void theRoleFollowsTheLeader() {
        assertEquals(Phase.ABSENT, phase());
        CompletableFuture<?> loaded = replicated.restore(GROUP, EMPTY);
        background.remove().run();
        assertTrue(loaded.isDone());
        assertEquals(Phase.MISSING, phase(), "a checkpoint can be of any age");
        replicated.replayed(GROUP);
        assertEquals(Phase.ORPHANED, phase());
        replicated.follows(GROUP, 1, LEADER);
        assertEquals(Phase.IN_SYNC, phase());
        assertEquals(NODE_OF_LEADER, states.of(slot).primary());
        replicated.follows(GROUP, 2, null);
        assertEquals(Phase.ORPHANED, phase());
        assertNull(states.of(slot).primary());
        replicated.follows(GROUP, 2, new MemberId(8, 1));
        assertEquals(Phase.ORPHANED, phase(), "nothing is known of this node");
        assertEquals(3, leaderChanges);
        assertEquals(Phase.ABSENT, states.of(SlotGroups.first(GROUP) - 1).phase());
        assertEquals(Phase.ABSENT, states.of(SlotGroups.first(GROUP + 1)).phase());
    }

    @Test
    void theLeaderServes() {
        beginEmpty();
        replicated.follows(GROUP, 4, LEADER);
        ScriptedTerm term = lead();
        assertEquals(Phase.PRIMARY, phase());
        assertSame(term.term, served.of(slot));
        assertEquals(List.of(), left);
        replicated.follows(GROUP, 6, LEADER);
        assertEquals(Phase.IN_SYNC, phase());
        assertNull(served.of(slot));
        assertEquals(slots, left);
        assertFalse(term.hasDiverged(), "every change is in the log");
    }

    @Test
    void whenTheNodeFailsNothingIsServed() {
        beginEmpty();
        lead();
        Throwable cause = new IOException("the disk is gone");
        replicated.failed(cause);
        assertEquals(Phase.ORPHANED, phase());
        assertNull(served.of(slot));
        assertEquals(List.of(cause), failures);
    }

    @Test
    void anUncommittedWriteIsNotReadableEvenWhileTheLeadershipEnds() {
        beginEmpty();
        lead().term.propose(new byte[1]);
        replicated.follows(GROUP, 6, LEADER);
        assertEquals(Set.of(Phase.MISSING), phasesWhenLeft);
    }

    // ---- scripts ----

    @Test
    void aScriptLosesItsSlotsWithTheLeadership() {
        beginEmpty();
        ScriptedTerm term = lead();
        IdleScript script = run(slot);
        replicated.follows(GROUP, 6, null);
        assertFalse(slot.isOccupied());
        assertEquals(1, script.lostSlots());
        assertTrue(term.hasDiverged(), "the slot may have changes that will never be in the log");
        replicated.tick();
        assertEquals(Phase.MISSING, phase(), "nobody may read these changes");
        assertEquals(List.of(), term.openRecords());
    }

    @Test
    void aScriptMayReadACopyUntilItChanges() {
        beginEmpty();
        replicated.follows(GROUP, 1, LEADER);
        IdleScript script = run(slot);
        IdleScript other = run(slots.get(0));
        replicated.follows(GROUP, 2, null);
        assertEquals(0, script.lostSlots());
        apply(new Elsewhere().set(1));
        assertEquals(1, script.lostSlots());
        assertFalse(slot.isOccupied());
        assertEquals(0, other.lostSlots());
        lead();
        assertEquals(1, other.lostSlots());
    }

    @Test
    void aScriptNeverSeesTwoStatesOfACopy() throws IOException {
        beginEmpty();
        IdleScript script = run(slot);
        replicated.restore(GROUP, checkpoint(3, 30));
        work();
        assertEquals(1, script.lostSlots());
        IdleScript next = run(slot);
        replicated.leave(GROUP);
        work();
        assertEquals(1, next.lostSlots());
    }

    // ---- contents ----

    @Test
    void changesReachTheirSlots() {
        beginEmpty();
        Elsewhere leader = new Elsewhere();
        byte[] first = leader.set(1);
        byte[] second = leader.set(2);
        apply(first, second);
        apply(first); // the state can be ahead of the log
        assertEquals(2L, value());
        assertEquals(2, slot.position().sequence());
        leader.set(3); // this change is missing
        CompletableFuture<?> later = replicated.apply(GROUP, List.of(leader.set(4)));
        work();
        assertThrows(CompletionException.class, later::join);
    }

    @Test
    void changesDoNotOvertakeEachOther() {
        CompletableFuture<?> loaded = replicated.restore(GROUP, EMPTY);
        Elsewhere leader = new Elsewhere();
        CompletableFuture<?> first = replicated.apply(GROUP, List.of(leader.set(1)));
        CompletableFuture<?> second = replicated.apply(GROUP, List.of(leader.set(2)));
        for (CompletableFuture<?> next : List.of(loaded, first, second)) {
            assertFalse(next.isDone(), "the raft thread does not wait for changes");
            assertEquals(1, background.size());
            background.remove().run();
            assertTrue(next.isDone());
        }
        assertEquals(2L, value());
    }

    @Test
    void aCheckpointReplacesEverything() throws IOException {
        beginEmpty();
        Elsewhere leader = new Elsewhere();
        for (int i = 0; i < 9; i++) {
            apply(leader.set(i));
        }
        CompletableFuture<?> loaded = replicated.restore(GROUP, checkpoint(3, 30));
        assertFalse(loaded.isDone(), "the raft thread does not wait for the disk");
        work();
        assertTrue(loaded.isDone());
        assertEquals(30L, value());
        assertEquals(3, slot.position().sequence());
        replicated.replayed(GROUP);
        assertEquals(Phase.ORPHANED, phase());
        replicated.restore(GROUP, EMPTY);
        work();
        assertNull(value());
        assertEquals(0, slot.position().sequence());
        assertEquals(0, slot.position().lastVersion());
    }

    @Test
    void withoutItsCheckpointAGroupHasNoState() {
        beginEmpty();
        CompletableFuture<?> loaded = replicated.restore(GROUP, CheckpointFolderTest.checkpoint(3));
        work();
        assertThrows(CompletionException.class, loaded::join);
        assertEquals(Phase.MISSING, phase());
    }

    @Test
    void whoLeavesDropsItsCopy() {
        beginEmpty();
        replicated.follows(GROUP, 1, LEADER);
        apply(new Elsewhere().set(1));
        replicated.leave(GROUP);
        work();
        assertEquals(Phase.ABSENT, phase());
        assertNull(value());
        replicated.follows(GROUP, 2, LEADER);
        assertEquals(Phase.ABSENT, phase());
        beginEmpty();
        assertEquals(Phase.IN_SYNC, phase());
    }

    /** A node can leave the group, and even become a member again, before the last checkpoint is loaded. */
    @Test
    void aLateLoadDoesNotBringTheCopyBack() throws IOException {
        replicated.restore(GROUP, checkpoint(3, 30));
        replicated.leave(GROUP);
        work();
        assertEquals(Phase.ABSENT, phase());
        assertNull(value());

        replicated.restore(GROUP, checkpoint(4, 40));
        Runnable slow = background.remove();
        replicated.leave(GROUP);
        background.remove().run(); // deletes files, and would write those of the next checkpoint afterwards
        CompletableFuture<?> second = replicated.restore(GROUP, checkpoint(5, 50));
        work();
        slow.run();
        work();
        assertTrue(second.isDone());
        assertEquals(50L, value());
        replicated.replayed(GROUP);
        assertEquals(Phase.ORPHANED, phase());
    }

    @Test
    void aNodeWithASlowChangeIsNotReadyToLead() {
        beginEmpty();
        replicated.tick();
        assertEquals(1L << GROUP, replicated.loaded());
        replicated.apply(GROUP, List.of(new Elsewhere().set(1)));
        replicated.tick();
        assertEquals(1L << GROUP, replicated.loaded(), "it may be a fast one");
        replicated.tick();
        assertEquals(0, replicated.loaded());
        work();
        replicated.tick();
        assertEquals(1L << GROUP, replicated.loaded());
    }

    // ---- checkpoints ----

    @Test
    void onlyTheNewestCheckpointIsKept() throws IOException {
        Snapshot old = checkpoint(3, 30);
        Snapshot next = checkpoint(4, 40);
        replicated.keep(GROUP, next);
        work();
        assertFalse(Files.exists(folder.file(GROUP, old)));
        assertTrue(Files.exists(folder.file(GROUP, next)));
    }

    @Test
    void whoLeavesDeletesItsCheckpoints() throws IOException {
        Snapshot old = checkpoint(3, 30);
        Path ofOtherGroup = folder.file(GROUP + 1, old);
        Files.copy(folder.file(GROUP, old), ofOtherGroup);
        replicated.restore(GROUP, old);
        replicated.keep(GROUP, old);
        replicated.leave(GROUP);
        work();
        assertFalse(Files.exists(folder.file(GROUP, old)));
        assertTrue(Files.exists(ofOtherGroup));

        Snapshot next = checkpoint(2, 20); // another leader can have an older one
        CompletableFuture<?> loaded = replicated.restore(GROUP, next);
        replicated.keep(GROUP, next);
        work();
        assertTrue(loaded.isDone());
        assertEquals(20L, value());
    }

    @Test
    void theBeginningOfAGroupNeedsNoCopy() {
        assertEquals(EMPTY, replicated.fetch(GROUP, LEADER, EMPTY).join());
        assertFalse(replicated
                .fetch(GROUP, LEADER, CheckpointFolderTest.checkpoint(3))
                .isDone());
    }
}
