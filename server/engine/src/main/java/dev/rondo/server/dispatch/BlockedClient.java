package dev.rondo.server.dispatch;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.Blocked;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.DeferredCommand;
import dev.rondo.server.command.KeyWait;
import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.KeyWaiter;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A client that waits for keys. Thread-safe.
 *
 * <p>Several events can end the wait: a write that serves the client, its timeout, CLIENT UNBLOCK, the loss of the
 * slot, or the end of the connection. The first thread that {@linkplain #claim claims} the client decides.
 *
 * <ul>
 *   <li>Nothing is taken from a key for a client before the claim.
 *   <li>A client is never claimed if its connection is known to be closed.
 *   <li>During the wait, only the thread that has claimed the client touches the state of the client.
 * </ul>
 */
final class BlockedClient implements KeyWaiter, Blocked {
    /** About what the queue for one key takes. */
    private static final int QUEUE_BYTES = 256;

    private final KeyWaits home;
    private final DeferredCommand late;
    private final Client client;
    private final Database database;
    private final KeyWait wait;
    private final long beganAtNs;
    private final AtomicBoolean over = new AtomicBoolean();
    private final AtomicLong reminderAtMs = new AtomicLong(KeyWait.NEVER);
    private @Nullable Future<?> alarm; // confined to the client's event loop
    private @Nullable Future<?> reminder; // likewise

    BlockedClient(KeyWaits home, DeferredCommand late, Database database, KeyWait wait) {
        this.home = home;
        this.late = late;
        this.client = Client.of(late.caller());
        this.database = database;
        this.wait = wait;
        this.beganAtNs = client.connection().runtime().nanoTime();
    }

    /** Serves the client's event loop. */
    KeyWaits home() {
        return home;
    }

    DeferredCommand late() {
        return late;
    }

    Client client() {
        return client;
    }

    Keyspace keyspace() {
        return database.keyspace();
    }

    Database database() {
        return database;
    }

    CommandSpec spec() {
        return late.spec();
    }

    byte[][] arguments() {
        return late.arguments();
    }

    KeyWait keyWait() {
        return wait;
    }

    void alarm(Future<?> newAlarm) {
        alarm = newAlarm;
    }

    /** Lets the queues of the client's keys be served at this Unix time, unless that is due earlier anyway. */
    void remindAt(long atMs, Clock clock) {
        if (atMs < reminderAtMs.getAndAccumulate(atMs, Math::min)) {
            home.schedule(client, () -> {
                cancel(reminder);
                long dueMs = reminderAtMs.get();
                if (!isOver() && dueMs != KeyWait.NEVER) {
                    reminder = client.connection()
                            .loop()
                            .schedule(this::remind, dueMs - clock.nowMs(), TimeUnit.MILLISECONDS);
                }
            });
        }
    }

    void remindNow() {
        if (wait.taker().dependsOnTime()) {
            home.schedule(client, this::remind);
        }
    }

    private void remind() {
        reminderAtMs.set(KeyWait.NEVER);
        forEachQueue((slot, key) -> slot.listeners().touchQueue(key));
    }

    private static void cancel(@Nullable Future<?> timer) {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /** Ends the wait, unless it has already ended. If this returns true, the caller must answer the client. */
    boolean claim() {
        return client.connection().isServed() && over.compareAndSet(false, true);
    }

    @Override
    public boolean isOver() {
        return over.get();
    }

    @Override
    public long memoryBytes() {
        return (long) QUEUE_BYTES * wait.keys().length;
    }

    @Override
    public boolean hasTimeout() {
        return wait.timeoutMs() > 0;
    }

    @Override
    public void demoted() {
        home().refuseWrite(this);
    }

    @Override
    public boolean unblock(boolean withError) {
        return home.unblock(this, withError);
    }

    @Override
    public byte @Nullable [][] withdraw() {
        if (!claim()) {
            return null;
        }
        client.connection().giveUpRequest();
        long waitedMs =
                TimeUnit.NANOSECONDS.toMillis(client.connection().runtime().nanoTime() - beganAtNs);
        return requireNonNull(spec().blockTimeout()).shortened(wait.taker().repeatable(arguments()), waitedMs);
    }

    /** Removes the client from all queues. Called on the client's event loop, with no slot locked. */
    void leave() {
        over.set(true);
        cancel(alarm);
        cancel(reminder);
        client.blocking().end();
        forEachQueue((slot, key) -> slot.listeners().leave(key, this));
    }

    /** Visits each stored key while its slot is locked. */
    private void forEachQueue(BiConsumer<Slot, byte[]> action) {
        for (byte[] key : wait.keys()) {
            Slot slot = keyspace().slotOf(key);
            slot.lock();
            try {
                action.accept(slot, database.keyOf(key));
            } finally {
                slot.unlock();
            }
        }
    }

    @Override
    public boolean waitsForDeletion() {
        return wait.taker().waitsForDeletion();
    }

    @Override
    public void keysTouched(Slot slot) {
        home.schedule(client, () -> home.serveTouched(slot, client));
    }

    @Override
    public void slotChanged(Slot slot) {
        home.schedule(client, () -> home.redirect(this, slot));
    }
}
