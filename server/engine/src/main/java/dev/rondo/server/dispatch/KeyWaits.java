package dev.rondo.server.dispatch;

import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.Blocked;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.DeferredCommand;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Faults;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyWait;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.KeyWaiter;
import dev.rondo.server.keyspace.ServingOrder;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.keyspace.SlotReservation;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.net.Connection;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocks the clients of one event loop while they wait for keys. Also serves waiting clients of all event loops with
 * the data that commands of this event loop have written:
 *
 * <ul>
 *   <li>It serves them under the same lock as the write, so no other client sees the data first.
 *   <li>It serves them in the order in which they began to wait.
 *   <li>The client's own event loop writes the reply.
 * </ul>
 *
 * <p>On a server without a cluster, the target key of a move may be in a slot that another thread has locked. Waiting
 * for that lock could deadlock. So a separate task locks both slots in order, and serves the client a moment later.
 *
 * <p>Not thread-safe, except for {@link #unblock} and {@link #schedule}.
 */
final class KeyWaits {
    private static final Logger log = LoggerFactory.getLogger(KeyWaits.class);
    /** How soon a wait looks again if its time has come, but the node can't write. */
    private static final long RETRY_MS = 100;

    /** Writes the reply of a command that had to wait. Called on the event loop of the client. */
    @FunctionalInterface
    interface LateAnswer {
        /** For a {@link ScriptRunner}, which has no clients of its own. */
        LateAnswer NONE = (late, reply, commits, answer) -> {
            throw new IllegalStateException("no client waits here");
        };

        void write(
                DeferredCommand late,
                ReplyWriter reply,
                CommitLedger.@Nullable PendingCommits commits,
                Consumer<ReplyWriter> answer);
    }

    private final NodeRuntime runtime;
    private final LateAnswer lateAnswer;
    private final Node node;
    private final Call call;
    private final Admission admission;
    private final CommitLedger ledger;
    private final ReplyWriter reply = ReplyWriter.referring(1024);
    private final SlotLocks locks = new SlotLocks();
    /** The size of the writing requests that the present change has woken. No gate can hold them back. */
    private long wokenBytes;

    KeyWaits(LateAnswer lateAnswer, Node node, Call call, Admission admission, CommitLedger ledger) {
        this.runtime = node.runtime();
        this.lateAnswer = lateAnswer;
        this.node = node;
        this.call = call;
        this.admission = admission;
        this.ledger = ledger;
    }

    // ---- blocking ----

    /** Blocks the client of the present call. The slots of all its keys are locked. */
    void block(KeyWait wait) {
        Client client = Client.of(call);
        BlockedClient blocked = new BlockedClient(this, call.deferReply(), call.database(), wait);
        client.connection().block(blocked::leave);
        client.blocking().begin(blocked);
        for (byte[] key : wait.keys()) {
            call.keys().slotOf(key).listeners().join(call.stored(key), blocked);
            if (wait.taker().dependsOnTime()) {
                Entry entry = present(call.keys().slotOf(key), call.stored(key), call.nowMs());
                blocked.remindAt(entry == null ? KeyWait.NEVER : wait.taker().readyAtMs(entry), node.clock());
            }
        }
        if (wait.timeoutMs() > 0) {
            blocked.alarm(client.connection()
                    .loop()
                    .schedule(() -> giveUp(blocked), wait.timeoutMs(), TimeUnit.MILLISECONDS));
        }
    }

    boolean unblock(BlockedClient blocked, boolean withError) {
        return withError ? end(blocked, late -> late.error(Blocked.UNBLOCKED)) : giveUp(blocked);
    }

    /** Ends a wait that would write, because the server has become a replica. Thread-safe. */
    void refuseWrite(BlockedClient blocked) {
        if (blocked.spec().is(Flag.WRITE)) {
            end(blocked, late -> late.error(Blocked.DEMOTED));
        }
    }

    private boolean giveUp(BlockedClient blocked) {
        return end(blocked, late -> {
            String refusal = look(blocked);
            if (refusal == null) {
                blocked.keyWait().giveUp().accept(late);
            } else {
                late.error(refusal);
            }
        });
    }

    /**
     * Notes that the reply shows something of the keys: that they have nothing for the client. So it depends on the
     * same conditions as the reply to any other read. Returns an error if the client must ask another node.
     */
    private @Nullable String look(BlockedClient blocked) {
        for (byte[] key : blocked.keyWait().keys()) {
            Slot slot = blocked.keyspace().slotOf(key);
            slot.lock();
            try {
                if (!admission.mayWait(blocked.client(), blocked.spec(), slot)) {
                    return node.ownership().refusal(slot.index(), blocked.client());
                }
                ledger.read(slot);
            } finally {
                slot.unlock();
            }
        }
        return null;
    }

    /** Ends a wait with a reply. Returns false if it has already ended. Thread-safe. */
    private boolean end(BlockedClient blocked, Consumer<ReplyWriter> answer) {
        if (!blocked.claim()) {
            return false;
        }
        answer(blocked, null, answer);
        return true;
    }

    /** Writes the reply of a claimed client on its event loop. */
    private void answer(
            BlockedClient blocked, CommitLedger.@Nullable PendingCommits commits, Consumer<ReplyWriter> answer) {
        blocked.client().connection().resumeAnswered(late -> {
            blocked.leave();
            lateAnswer.write(blocked.late(), late, commits, answer);
        });
    }

    /** Runs a task on the client's event loop, with no slot locked. */
    void schedule(Client client, Runnable task) {
        Connection.unlessStopped(() ->
                client.connection().execute(() -> Guard.run(log, "Those who wait for keys can't be served", task)));
    }

    /** Called after the role of a slot has changed. Ends the wait with MOVED or CLUSTERDOWN if necessary. */
    void redirect(BlockedClient blocked, Slot slot) {
        slot.lock();
        try {
            if (blocked.isOver() || admission.mayWait(blocked.client(), blocked.spec(), slot)) {
                return;
            }
            if (node.ownership().isDue(slot)) { // this node may serve the slot again soon, or learn who does
                slot.park(() -> schedule(blocked.client(), () -> redirect(blocked, slot)));
                return;
            }
        } finally {
            slot.unlock();
        }
        end(blocked, late -> late.error(node.ownership().refusal(slot.index(), blocked.client())));
    }

    // ---- serving ----

    /** Serves the clients that wait for what a command has just written to the locked slot. */
    void serve(Slot slot, long nowMs) {
        if (slot.listeners().hasTouchedQueues()) {
            serveAll(List.of(slot), nowMs);
        }
    }

    /** As {@link #serve(Slot, long)}, for several slots. The keys that changed first are served first. */
    void serve(List<Slot> locked, long nowMs) {
        for (Slot slot : locked) {
            if (slot.listeners().hasTouchedQueues()) {
                serveAll(locked, nowMs);
                return;
            }
        }
    }

    private void serveAll(List<Slot> locked, long nowMs) {
        List<Slot> borrowed = new ArrayList<>(0);
        List<Runnable> postponed = new ArrayList<>(0);
        wokenBytes = 0;
        ServingOrder order = new ServingOrder(runtime, locked, borrowed);
        try {
            for (Slot slot = order.next(); slot != null; slot = order.next()) {
                byte[] key = slot.listeners().pollTouchedQueue();
                if (key != null && !serve(slot, key, borrowed, nowMs)) {
                    Slot home = slot;
                    postponed.add(() -> home.listeners().touchQueue(key));
                }
            }
        } finally {
            postponed.forEach(Runnable::run);
            borrowed.forEach(Slot::unlock);
        }
    }

    /** Serves the queue of one key while the key has data. Returns false if a target key's slot is not available. */
    private boolean serve(Slot slot, byte[] key, List<Slot> borrowed, long nowMs) {
        List<KeyWaiter> done = new ArrayList<>();
        boolean complete = true;
        for (KeyWaiter waiter : slot.listeners().waiters(key)) {
            Entry entry = present(slot, key, nowMs);
            if (entry == null && !slot.listeners().hasDeletionWaiter(key)) {
                break;
            }
            BlockedClient blocked = (BlockedClient) waiter;
            if (blocked.isOver()) {
                done.add(blocked);
            } else if ((blocked.keyWait().taker().isReady(entry) || isDue(blocked, slot, entry, nowMs))
                    && admission.mayTake(blocked.client(), blocked.spec(), slot)) {
                complete = isTargetLocked(blocked, slot, borrowed);
                if (!complete) {
                    break;
                }
                if (blocked.claim()) {
                    takeFromFirstKey(blocked, slot, key, nowMs);
                    done.add(blocked);
                }
            }
        }
        done.forEach(waiter -> slot.listeners().leave(key, waiter));
        return complete;
    }

    /**
     * Whether time has made the key ready for the client. If not yet, sets the client's reminder. No request has passed
     * the gates for this write, so it follows the rules of expiry.
     */
    private boolean isDue(BlockedClient blocked, Slot slot, @Nullable Entry entry, long nowMs) {
        KeyWait.Taker taker = blocked.keyWait().taker();
        if (entry == null || !taker.dependsOnTime()) {
            return false;
        }
        long atMs = taker.readyAtMs(entry);
        if (atMs <= nowMs && slot.isPrimary() && node.mayRemoveKeys()) {
            return true;
        }
        blocked.remindAt(atMs > nowMs ? atMs : nowMs + RETRY_MS, node.clock());
        return false;
    }

    private @Nullable Entry present(Slot slot, byte[] key, long nowMs) {
        Entry entry = slot.find(key);
        return entry != null && entry.isExpired(node.databases().expiryTimeMs(nowMs)) ? null : entry;
    }

    private static boolean isTargetLocked(BlockedClient blocked, Slot slot, List<Slot> borrowed) {
        byte[] target = blocked.keyWait().target();
        Slot other = target == null ? slot : blocked.keyspace().slotOf(target);
        if (other.isLockedByMe()) {
            return true;
        }
        if (!other.tryLock()) {
            return false;
        }
        if (other.isOccupied()) {
            other.unlock();
            return false;
        }
        borrowed.add(other);
        return true;
    }

    /** A transaction may have filled several keys of the client. The order in its command is their priority. */
    private void takeFromFirstKey(BlockedClient blocked, Slot slot, byte[] readyKey, long nowMs) {
        for (byte[] name : blocked.keyWait().keys()) {
            byte[] key = blocked.database().keyOf(name);
            if (Arrays.equals(key, readyKey)) {
                break;
            }
            Slot other = blocked.keyspace().slotOf(name);
            if (other.isLockedByMe()
                    && blocked.keyWait().taker().isReady(present(other, key, nowMs))
                    && admission.mayTake(blocked.client(), blocked.spec(), other)) {
                take(blocked, other, key, nowMs);
                return;
            }
        }
        take(blocked, slot, readyKey, nowMs);
    }

    /** Runs the rest of a claimed client's command as a separate command. */
    private void take(BlockedClient blocked, Slot slot, byte[] key, long nowMs) {
        long startNs = runtime.nanoTime();
        Client client = blocked.client();
        reply.reset();
        reply.budget(node.databases().memory().reservations());
        reply.resp3(client.options().isResp3());
        reply.clearError();
        int kept = ledger.size();
        call.begin(client, blocked.keyspace(), reply, nowMs);
        call.locked(blocked.keyWait().hasOneKey() || node.ownership().isCluster() ? slot : null, slot);
        call.command(blocked.spec(), blocked.arguments());
        try {
            takeOrRefuse(blocked, key, nowMs);
            call.memory().replaceCutReply(blocked.spec(), 0);
            call.effects().collect();
        } catch (RuntimeException | Error e) { // the client is claimed, and must get an answer
            call.effects().abort();
            reply.reset();
            reply.error(Faults.report(blocked.arguments(), e));
        } finally {
            call.commit();
        }
        byte[] target = blocked.keyWait().target();
        slot.publishSize();
        if (target != null) {
            blocked.keyspace().slotOf(target).publishSize();
        }
        blocked.late().took(runtime.nanoTime() - startNs);
        Consumer<ReplyWriter> answer = Faults.replyOf(blocked.arguments(), this::copyOfReply);
        reply.reset(); // a large reply must not stay in memory until the next client is served
        CommitLedger.PendingCommits commits = ledger.handOver(kept);
        blocked.home().answer(blocked, commits, answer);
    }

    /** Copies the reply for the client's event loop. There may be no memory for the copy of a large one. */
    private Consumer<ReplyWriter> copyOfReply() {
        String error = reply.lastError();
        if (error != null) {
            return late -> late.error(error);
        }
        List<byte[]> pieces = reply.pieces();
        return late -> pieces.forEach(late::raw);
    }

    private void takeOrRefuse(BlockedClient blocked, byte[] key, long nowMs) {
        try {
            checkAgain(blocked, nowMs);
            blocked.keyWait().taker().take(call, StoredKey.nameOf(key));
        } catch (CommandException e) {
            reply.reset();
            reply.error(e.getMessage());
        }
    }

    /** Checks again what may have changed during the wait: the permissions of the client's user, and free memory. */
    private void checkAgain(BlockedClient blocked, long nowMs) {
        String refusal = node.access().refusal(blocked.client(), blocked.spec(), blocked.arguments(), nowMs);
        wokenBytes += blocked.spec().is(Flag.WRITE) ? Effects.sizeBytes(blocked.arguments()) : 0;
        boolean overflows = blocked.spec().is(Flag.WRITE)
                && !node.databases().memory().policy().mayCommit(wokenBytes);
        if (refusal == null && (overflows || blocked.spec().is(Flag.DENYOOM) && admission.isOutOfMemory())) {
            refusal = Errors.OUT_OF_MEMORY;
        }
        if (refusal != null) {
            blocked.late().refuse();
            throw new CommandException(refusal);
        }
    }

    /**
     * Serves the clients of a slot after a change that could not serve them itself: a merge, a full sync, an expiry, or
     * a command that could not lock the slot of a target key.
     *
     * @param via any client of this event loop
     */
    void serveTouched(Slot slot, Client via) {
        locks.clear();
        locks.add(slot);
        addTargets(slot, node.clock().nowMs());
        locks.lock();
        try {
            long nowNs = runtime.nanoTime();
            long nowMs = node.clock().nowMs();
            ServingLease lease = node.ownership().lease();
            Runnable later = () -> schedule(via, () -> serveTouched(slot, via));
            if (isOccupied(locks.all(), later)) {
                return;
            }
            if (lease.isOver(nowNs, nowMs)) {
                lease.await(later, nowNs, nowMs);
            } else if (slot.isPrimary() || slot.role() == Slot.Role.REPLICA) {
                serve(locks.all(), nowMs);
            }
        } finally {
            locks.unlock();
        }
    }

    /** Whether a script occupies one of the slots. If so, {@code later} runs when the script ends or is overdue. */
    private static boolean isOccupied(List<Slot> slots, Runnable later) {
        for (Slot slot : slots) {
            SlotReservation slotReservation = slot.slotReservation();
            if (slotReservation != null) {
                slotReservation.await(later);
                return true;
            }
        }
        return false;
    }

    /**
     * Adds the slot of the target key that the next client of each queue needs. Clients that the key can't serve don't
     * count: the one behind them may need a slot that a script occupies, and must wait for that script.
     */
    private void addTargets(Slot slot, long nowMs) {
        slot.lock();
        try {
            for (byte[] key : slot.listeners().touchedQueues()) {
                Entry entry = present(slot, key, nowMs);
                slot.listeners().waiters(key).stream()
                        .map(BlockedClient.class::cast)
                        .filter(client ->
                                !client.isOver() && client.keyWait().taker().isReady(entry))
                        .limit(1)
                        .forEach(next -> {
                            byte[] target = next.keyWait().target();
                            if (target != null) {
                                locks.add(next.keyspace().slotOf(target));
                            }
                        });
            }
        } finally {
            slot.unlock();
        }
    }
}
