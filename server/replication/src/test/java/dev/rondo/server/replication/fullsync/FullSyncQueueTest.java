package dev.rondo.server.replication.fullsync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.types.BuiltIns;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Requests wait for the slot table that makes this node the primary. */
final class FullSyncQueueTest {
    private static final long MS = 1_000_000;

    private final Keyspace keyspace = new Keyspace(NodeRuntime.system(), 0, BuiltIns.TYPES);
    private final FullSyncQueue queue = new FullSyncQueue();

    private FullSync ask(int slot) {
        FullSync copy = new FullSync(keyspace.slot(slot), null, null, () -> true, 0);
        queue.add(copy, false);
        return copy;
    }

    private FullSync askFor(int slots) {
        for (int slot = 1; slot < slots; slot++) {
            ask(slot);
        }
        assertNull(queue.pollDue(0));
        FullSync last = ask(0);
        assertNull(queue.pollDue(0));
        return last;
    }

    private static void serve(Slot slot) {
        slot.lock();
        slot.become(Slot.Role.PRIMARY, true);
        slot.unlock();
    }

    @Test
    void aShortQueueIsAlwaysSearched() {
        FullSync copy = askFor(10);
        serve(copy.slot);
        assertSame(copy, queue.pollDue(0));
    }

    @Test
    void copiesThatAreNotDueGoToTheEndInTheirOrder() {
        FullSync first = ask(1);
        FullSync second = ask(2);
        FullSync due = ask(3);
        FullSync last = ask(4);
        serve(due.slot);
        assertSame(due, queue.pollDue(0));
        assertNull(queue.pollDue(0));
        serve(first.slot);
        serve(second.slot);
        serve(last.slot);
        assertSame(last, queue.pollDue(0));
        assertSame(first, queue.pollDue(0));
        assertSame(second, queue.pollDue(0));
    }

    @Test
    void aLongQueueIsSearchedAgainAfterAPause() {
        FullSync copy = askFor(5000);
        serve(copy.slot);
        assertNull(queue.pollDue(MS));
        assertSame(copy, queue.pollDue(20 * MS));
    }

    @Test
    void aNewRequestEndsThePause() {
        askFor(5000);
        serve(keyspace.slot(6000));
        FullSync copy = ask(6000);
        assertSame(copy, queue.pollDue(0));
    }

    @Test
    void onlyAFewCopiesTakeTurnsHoweverManyWait() {
        for (int slot = 0; slot < 1000; slot++) {
            serve(ask(slot).slot);
        }
        Set<FullSync> begun = new HashSet<>();
        for (int turn = 0; turn < 1000; turn++) {
            FullSync copy = queue.pollDue(0);
            begun.add(copy);
            queue.addAgain(copy, false);
        }
        assertEquals(FullSyncQueue.MAX_ACTIVE, begun.size());
        assertEquals(1000, queue.size());
    }

    @Test
    void otherCopiesGoOnWhileNoActiveOneIsDue() {
        for (int slot = 0; slot < FullSyncQueue.MAX_ACTIVE; slot++) {
            queue.addAgain(new FullSync(keyspace.slot(slot), null, null, () -> true, 0), false);
        }
        FullSync other = ask(100);
        serve(other.slot);
        assertSame(other, queue.pollDue(0));
    }
}
