package dev.rondo.server.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.types.BuiltIns;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Requests wait for the slot table that makes this node the primary. */
final class CopyQueueTest {
    private static final long MS = 1_000_000;

    private final Keyspace keyspace = new Keyspace(0, BuiltIns.TYPES);
    private final CopyQueue queue = new CopyQueue();

    private Copy ask(int slot) {
        Copy copy = new Copy(keyspace.slot(slot), null, null, 0);
        queue.add(copy, false);
        return copy;
    }

    private Copy askFor(int slots) {
        for (int slot = 1; slot < slots; slot++) {
            ask(slot);
        }
        assertNull(queue.pollDue(0));
        Copy last = ask(0);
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
        Copy copy = askFor(10);
        serve(copy.slot);
        assertSame(copy, queue.pollDue(0));
    }

    @Test
    void copiesThatAreNotDueGoToTheEndInTheirOrder() {
        Copy first = ask(1);
        Copy second = ask(2);
        Copy due = ask(3);
        Copy last = ask(4);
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
        Copy copy = askFor(5000);
        serve(copy.slot);
        assertNull(queue.pollDue(MS));
        assertSame(copy, queue.pollDue(20 * MS));
    }

    @Test
    void aNewRequestEndsThePause() {
        askFor(5000);
        serve(keyspace.slot(6000));
        Copy copy = ask(6000);
        assertSame(copy, queue.pollDue(0));
    }

    @Test
    void onlyAFewCopiesTakeTurnsHoweverManyWait() {
        for (int slot = 0; slot < 1000; slot++) {
            serve(ask(slot).slot);
        }
        Set<Copy> begun = new HashSet<>();
        for (int turn = 0; turn < 1000; turn++) {
            Copy copy = queue.pollDue(0);
            begun.add(copy);
            queue.addAgain(copy, false);
        }
        assertEquals(CopyQueue.MAX_ACTIVE, begun.size());
        assertEquals(1000, queue.size());
    }

    @Test
    void otherCopiesGoOnWhileNoActiveOneIsDue() {
        for (int slot = 0; slot < CopyQueue.MAX_ACTIVE; slot++) {
            queue.addAgain(new Copy(keyspace.slot(slot), null, null, 0), false);
        }
        Copy other = ask(100);
        serve(other.slot);
        assertSame(other, queue.pollDue(0));
    }
}
