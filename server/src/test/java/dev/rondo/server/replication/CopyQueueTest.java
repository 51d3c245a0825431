package dev.rondo.server.replication;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import org.junit.jupiter.api.Test;

/** Requests wait for the slot table that makes this node the primary. */
final class CopyQueueTest {
    private static final long MS = 1_000_000;

    private final Keyspace keyspace = new Keyspace(0);
    private final CopyQueue queue = new CopyQueue();

    private Copy ask(int slot) {
        Copy copy = new Copy(keyspace.slot(slot), null, null, 0);
        queue.put(copy, false);
        return copy;
    }

    private Copy askFor(int slots) {
        for (int slot = 1; slot < slots; slot++) {
            ask(slot);
        }
        assertNull(queue.firstDue(0));
        Copy last = ask(0);
        assertNull(queue.firstDue(0));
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
        assertSame(copy, queue.firstDue(0));
    }

    @Test
    void aLongQueueIsSearchedAgainAfterAPause() {
        Copy copy = askFor(5000);
        serve(copy.slot);
        assertNull(queue.firstDue(MS));
        assertSame(copy, queue.firstDue(20 * MS));
    }

    @Test
    void aNewRequestEndsThePause() {
        askFor(5000);
        serve(keyspace.slot(6000));
        Copy copy = ask(6000);
        assertSame(copy, queue.firstDue(0));
    }
}
