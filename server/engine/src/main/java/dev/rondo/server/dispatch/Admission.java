package dev.rondo.server.dispatch;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.LinkHeaders;
import dev.rondo.server.client.session.ExternalWait;
import dev.rondo.server.command.ChannelUse;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.SlotUse;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.SlotTransactions;
import dev.rondo.server.eviction.Evictor;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.KeyCounts;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotReservation;
import dev.rondo.server.memory.MemoryPolicy;
import dev.rondo.server.memory.SnapshotBudget;
import dev.rondo.server.net.Connection;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request may run now, with the gates that depend on what this node serves. If a request may not run,
 * its client gets Redis's error, or the client is suspended and the request later passes all gates again. Not
 * thread-safe: each event loop and each {@link ScriptRunner} has its own instance.
 */
final class Admission {
    /** Tells a gateway to send the request again over a connection on which it can wait. */
    private static final String TRY_AGAIN = "TRYAGAIN The slot is not free yet";

    private static final long SNAPSHOT_RETRY_MS = 2;

    /** Result of the gates for a request. */
    enum Verdict {
        RUNS,
        /** The request is refused, and the reply contains the error. */
        ANSWERED,
        /** The client is suspended, and the request will pass all gates again. */
        SUSPENDED
    }

    private final NodeRuntime runtime;
    private final Node node;
    private final Databases databases;
    private final Ownership ownership;
    private final ServingLease lease;
    private final CommitMode commitMode;
    private final StorageState storage;
    private final Execution execution;
    private final Evictor evictor;
    private final AllowanceGate allowance;
    private final MemoryPolicy memory;
    private final SnapshotBudget snapshots;
    private boolean outOfMemory;
    private long admittedAtNs;

    Admission(Node node, Execution execution) {
        this.runtime = node.runtime();
        this.node = node;
        this.databases = node.databases();
        this.ownership = node.ownership();
        this.lease = ownership.lease();
        this.commitMode = node.commitMode();
        this.storage = node.storage();
        this.execution = execution;
        this.evictor = node.newEvictor();
        this.memory = node.databases().memory().policy();
        this.snapshots = node.databases().memory().snapshotBudget();
        this.allowance = new AllowanceGate(runtime, memory, evictor);
    }

    /** Evicts keys if necessary, before a script runs. No slot may be locked. */
    void evictIfNeeded() {
        outOfMemory = evictor.isNecessary() && !evictor.makeRoom() || !memory.hasAllowanceForScript();
    }

    /** Notes whether memory is exhausted. Returns true if {@link #makeRoom} must follow. */
    boolean needsRoom() {
        boolean isOver = evictor.isNecessary();
        outOfMemory = isOver || memory.isAllowanceUsedUp();
        return isOver;
    }

    /** Evicts keys, which takes time. No slot may be locked. */
    void makeRoom(CommandSpec spec, long argumentBytes) {
        if (spec.hasKeys() && !spec.is(Flag.READONLY)) { // scripts too
            evictor.keepPace(argumentBytes);
        }
        outOfMemory = !evictor.makeRoom() || memory.isAllowanceUsedUp();
    }

    /** See {@link AllowanceGate#holdsBack}. */
    boolean awaitsAllowance(Client client, CommandSpec spec, byte[][] arguments, long argumentBytes) {
        return allowance.holdsBack(client, spec, arguments, argumentBytes);
    }

    /** Whether memory was exhausted for the present request, here or on a replica, also after any eviction. */
    boolean isOutOfMemory() {
        return outOfMemory;
    }

    /** The {@link System#nanoTime} on which the last decision was based. */
    long admittedAtNs() {
        return admittedAtNs;
    }

    /**
     * Suspends the client, and returns the task that sends its request through all gates again. The client must be
     * suspended before another thread gets the task, because that thread may run it at once.
     *
     * @param forget removes the task from its waiting list if the client disconnects
     */
    private Runnable suspend(Client client, byte[][] arguments, Consumer<Runnable> forget) {
        Runnable again = () -> client.connection().retry(arguments);
        client.connection().suspend(() -> forget.accept(again));
        return again;
    }

    /** Whether a client may wait on this node for keys of the locked slot. */
    boolean mayWait(Client client, CommandSpec spec, Slot slot) {
        return switch (slot.role()) {
            case PRIMARY, PARKED -> !seesOnlyReplicas(client);
            case REPLICA -> slot.isInSync() && spec.slotUse().mayUseReplica(client);
            case ABSENT -> false;
        };
    }

    /** Whether the client must not use the slots that this node serves. A replicated server has no other slots. */
    private boolean seesOnlyReplicas(Client client) {
        return client.isAtReplicaPort() && ownership.isCluster();
    }

    /** Whether a waiting client may take what a key of the locked slot has for it. */
    boolean mayTake(Client client, CommandSpec spec, Slot slot) {
        return databases.isReadOnly()
                ? !spec.is(Flag.WRITE) && !storage.isLoading()
                : slot.isPrimary() || mayWait(client, spec, slot);
    }

    /** Whether a request must get the error READONLY. A sharded cluster redirects a write with keys instead. */
    boolean isWriteToReplica(Client client, CommandSpec spec) {
        if (databases.isReadOnly()) {
            return spec.is(Flag.WRITE)
                    || execution.isExec(spec)
                            && client.transaction().queue().stream()
                                    .anyMatch(queued -> queued.spec().is(Flag.WRITE));
        }
        return client.isAtReplicaPort() && spec.is(Flag.WRITE) && !(spec.hasKeys() && ownership.isCluster());
    }

    /** Whether a pause or a snapshot holds the request back. If so, the client is suspended. */
    boolean isHeldBack(Client client, CommandSpec spec, byte[][] arguments) {
        return !node.pauseGate().isOpen() && isPaused(client, spec, arguments)
                || snapshots.holdsWrites() && awaitsSnapshot(client, spec, arguments);
    }

    private boolean mayWrite(Client client, CommandSpec spec, byte[][] arguments) {
        if (execution.isExec(spec)) {
            return client.transaction().queue().stream()
                    .anyMatch(queued -> mayWrite(client, queued.spec(), queued.arguments()));
        }
        return spec.is(Flag.WRITE)
                || spec.is(Flag.MAY_REPLICATE)
                        && !new ScriptRequest(client, spec, arguments, spec.runsOn()).declaresNoWrites(node.scripts());
    }

    private boolean awaitsSnapshot(Client client, CommandSpec spec, byte[][] arguments) {
        if (!mayWrite(client, spec, arguments)) {
            return false;
        }
        Connection connection = client.connection();
        Future<?> retry =
                connection.loop().schedule(() -> connection.retry(arguments), SNAPSHOT_RETRY_MS, TimeUnit.MILLISECONDS);
        connection.suspend(() -> retry.cancel(false));
        return true;
    }

    private boolean isPaused(Client client, CommandSpec spec, byte[][] arguments) {
        client.blocking().begin(ExternalWait.PAUSE);
        Runnable again = () -> {
            client.blocking().end();
            client.connection().retry(arguments);
        };
        boolean held = node.pauseGate().hold(mayWrite(client, spec, arguments), again);
        if (held) {
            client.connection().suspend(() -> node.pauseGate().forget(again));
        } else {
            client.blocking().end();
        }
        return held;
    }

    /** The error for a request while the node loads its keys, or can't save them; null if the request may run. */
    @Nullable String refusalOfStorage(Client client, CommandSpec spec, byte[][] arguments) {
        if ((databases.isInFullSync() || databases.isReplaying())
                && (spec.hasKeys() || spec.isWholeKeyspace() || execution.isExec(spec))) {
            return Errors.LOADING;
        }
        if (storage.isHealthy()) {
            return null;
        }
        if (storage.isLoading()) {
            return spec.is(Flag.LOADING) ? null : Errors.LOADING;
        }
        boolean writes = spec.is(Flag.WRITE)
                || execution.isExec(spec) && client.transaction().writes();
        return writes && !isHandedOver(client, spec, arguments) || spec.is(Flag.HEALTH_CHECK)
                ? storage.refusal()
                : null;
    }

    /** Whether other nodes serve all that a request can write. Then the client must learn of them, not of the disk. */
    private boolean isHandedOver(Client client, CommandSpec spec, byte[][] arguments) {
        Keyspace keyspace = node.databases().get(0);
        List<byte[]> keys = execution.isExec(spec) ? client.transaction().keys() : spec.keysOrNone(arguments);
        return keys.isEmpty()
                ? keyspace.keyCounts().slots(KeyCounts.Holding.SERVED) == 0
                : !keyspace.slot(KeySlot.of(keys.get(0))).isPrimary();
    }

    /** The error for a write that is too large, alone or with those of its transaction; null if it may run. */
    @Nullable String refusalOfSize(Client client, CommandSpec spec, long argumentBytes) {
        if (!spec.is(Flag.WRITE)) {
            return null;
        }
        long bytes = client.transaction().argumentBytes() + argumentBytes;
        long most = commitMode.maxRequestBytes();
        if (bytes > most) {
            return "ERR In this commit mode, a write or a transaction can have up to " + most
                    + " bytes. Nothing was changed.";
        }
        return memory.mayAdmitWrite(bytes, spec.is(Flag.DENYOOM)) ? null : Errors.OUT_OF_MEMORY;
    }

    // ---- all gates together ----

    /**
     * Checks whether a command with one key may run now. The slot of the key is locked.
     *
     * @param nowNs {@link System#nanoTime}, read after the request was received and after any wait for the lock
     */
    Verdict admit(Client client, CommandSpec spec, Slot slot, byte[][] arguments, ReplyWriter reply, long nowNs) {
        admittedAtNs = nowNs;
        Verdict vacant = admitVacant(client, spec, slot, arguments, reply);
        return vacant == Verdict.RUNS ? admitOwned(client, spec, spec.slotUse(), slot, arguments, reply) : vacant;
    }

    /**
     * Checks whether a request may run now, which can be a transaction or a script.
     *
     * @param locked all slots that the request touches
     * @param home the slot of its keys; null if it has none
     */
    Verdict admit(
            Client client,
            CommandSpec spec,
            SlotUse use,
            List<Slot> locked,
            @Nullable Slot home,
            byte[][] arguments,
            ReplyWriter reply) {
        for (Slot slot : locked) {
            Verdict vacant = admitVacant(client, spec, slot, arguments, reply);
            if (vacant != Verdict.RUNS) {
                return vacant;
            }
        }
        if (home == null) {
            return admitGrowth(client, spec, use.grows(), reply);
        }
        admittedAtNs = runtime.nanoTime();
        return admitOwned(client, spec, use, home, arguments, reply);
    }

    /** Checks whether a request without a slot may run now. It needs the lease if it writes or covers slots. */
    Verdict admitUnslotted(Client client, boolean needsLease, byte[][] arguments) {
        admittedAtNs = runtime.nanoTime();
        return needsLease && awaitsLease(client, arguments) ? Verdict.SUSPENDED : Verdict.RUNS;
    }

    // ---- single gates ----

    /** Refuses a request that changes whole slots, if one of them lacks replicas. */
    Verdict admitFlush(Client client, CommandSpec spec, List<Slot> slots, ReplyWriter reply) {
        return commitMode.mayFlush(slots) ? Verdict.RUNS : reject(client, spec, reply, Errors.NOT_ENOUGH_REPLICAS);
    }

    /** Refuses a command that may need more memory ({@code grows}) if memory is exhausted. */
    Verdict admitGrowth(Client client, CommandSpec spec, boolean grows, ReplyWriter reply) {
        return outOfMemory && grows ? reject(client, spec, reply, Errors.OUT_OF_MEMORY) : Verdict.RUNS;
    }

    /**
     * Refuses a request that must stay behind an earlier one for the slot, and returns whether it has. If this node
     * does not serve the slot, the request is redirected anyway, or only reads a replica.
     */
    private static boolean isFenced(Client client, Slot slot, ReplyWriter reply) {
        boolean applies =
                slot.isServed() && !client.isAtReplicaPort() || client.gateway().isSharedLink();
        String error = applies ? client.fence().error(slot.index()) : null;
        if (error != null) {
            reply.error(error);
        }
        return error != null;
    }

    /** As {@link #isFenced}, for a request that can use all slots of this node. */
    boolean isAnyFenced(Client client, ReplyWriter reply) {
        return !client.gateway().isSharedLink()
                && node.databases().get(0).slots().stream().anyMatch(slot -> isFenced(client, slot, reply));
    }

    /**
     * Checks that no script occupies the locked slot. Otherwise the client waits for the end of the script, or gets an
     * error if the script takes too long.
     */
    Verdict admitVacant(Client client, CommandSpec spec, Slot slot, byte[][] arguments, ReplyWriter reply) {
        if (client.fence().isUp() && isFenced(client, slot, reply)) {
            return Verdict.ANSWERED;
        }
        LinkHeaders headers = client.gateway().headers();
        if (headers != null && headers.isTurnOver()) {
            return sendBack(reply);
        }
        SlotReservation slotReservation = slot.slotReservation();
        if (slotReservation == null) {
            return Verdict.RUNS;
        } else if (client.gateway().isSharedLink()) {
            return sendBack(reply);
        } else if (slotReservation.isOverdue()) {
            return reject(client, spec, reply, slotReservation.busyError());
        }
        slotReservation.await(suspend(client, arguments, slotReservation::forget));
        return Verdict.SUSPENDED;
    }

    /** Checks that this node serves the slot, and can accept what the request writes. */
    private Verdict admitOwned(
            Client client, CommandSpec spec, SlotUse use, Slot slot, byte[][] arguments, ReplyWriter reply) {
        if (databases.isReadOnly()
                && (storage.isLoading() || isWriteToReplica(client, spec))) { // since the first gates
            return reject(client, spec, reply, storage.isLoading() ? Errors.LOADING : Errors.READ_ONLY_REPLICA);
        }
        boolean isPrimary = slot.isPrimary() && !seesOnlyReplicas(client);
        if (!isPrimary && !mayUseCopy(client, use, slot) && !isSubscriptionHere(spec, slot)) {
            return redirect(client, slot, arguments, reply);
        }
        if (awaitsLease(client, arguments)) { // a replica that the others have excluded is outdated too
            return Verdict.SUSPENDED;
        }
        outOfMemory |= memory.hasFullReplica(slot.index());
        Verdict growth = admitGrowth(client, spec, use.grows(), reply);
        if (growth != Verdict.RUNS || !use.writes()) {
            return growth;
        } else if (!commitMode.mayWrite(slot)) {
            return reject(client, spec, reply, Errors.NOT_ENOUGH_REPLICAS);
        }
        String noRoom = commitMode.writeRefusal(slot);
        if (noRoom == null) {
            return Verdict.RUNS;
        }
        return client.gateway().isSharedLink() && RetryableErrors.isRefusal(noRoom)
                ? sendBack(reply)
                : reject(client, spec, reply, noRoom);
    }

    /**
     * Whether the client may use this node's replica of the slot. The replica port promises more than READONLY alone.
     */
    private boolean mayUseCopy(Client client, SlotUse use, Slot slot) {
        return slot.role() == Slot.Role.REPLICA
                && slot.isInSync()
                && use.mayUseReplica(client)
                && !ownership.isReplaced()
                && (!client.isAtReplicaPort() || ownership.isFollowing(slot));
    }

    /** Clients subscribe again, and unsubscribe, where they have subscribed. Some of them ignore MOVED for that. */
    private boolean isSubscriptionHere(CommandSpec spec, Slot slot) {
        return spec.isOnShardChannels() && spec.channelUse() != ChannelUse.PUBLISH && ownership.getsShardMessages(slot);
    }

    /**
     * Whether a request for shard channels of several slots may run nevertheless. After a restart of this node, clients
     * subscribe again with one request for all their channels.
     */
    boolean isResubscription(CommandSpec spec, List<Slot> slots) {
        return spec.isOnShardChannels() && slots.stream().allMatch(ownership::takesSubscribersBack);
    }

    /** Answers a request that can't wait here, because those of other clients are behind it. The gateway repeats it. */
    static Verdict sendBack(ReplyWriter reply) {
        reply.error(TRY_AGAIN);
        return Verdict.ANSWERED;
    }

    private Verdict redirect(Client client, Slot slot, byte[][] arguments, ReplyWriter reply) {
        boolean isSoonServed = slot.role() == Slot.Role.PARKED || ownership.isDue(slot);
        if (isSoonServed && !client.isAtReplicaPort()) {
            if (client.gateway().isSharedLink()) {
                return sendBack(reply);
            }
            slot.park(suspend(client, arguments, slot::unpark));
            return Verdict.SUSPENDED;
        }
        reply.error(ownership.refusal(slot.index(), client));
        return Verdict.ANSWERED;
    }

    private Verdict reject(Client client, CommandSpec spec, ReplyWriter reply, String error) {
        execution.reject(client, spec, reply, error);
        return Verdict.ANSWERED;
    }

    /**
     * Whether the lease has ended, so that another node may have replaced this one. If so, the client is suspended
     * until this is known.
     */
    private boolean awaitsLease(Client client, byte[][] arguments) {
        long nowMs = execution.nowMs();
        if (!lease.isOver(admittedAtNs, nowMs)) {
            return false;
        }
        lease.await(suspend(client, arguments, lease::forget), admittedAtNs, nowMs);
        return true;
    }

    /**
     * Suspends a client with a command on the whole keyspace while this node is about to serve a slot. Otherwise the
     * command would pass over the keys of this slot, and no other node has them either. The client waits as long as one
     * that asks for a key of the slot. Returns false if there is no such slot.
     */
    boolean awaitsSlot(Client client, byte[][] arguments) {
        int due = ownership.nextDue(0);
        while (due >= 0 && !park(client, node.databases().get(0).slot(due), arguments)) {
            due = ownership.nextDue(due + 1);
        }
        return due >= 0;
    }

    /**
     * Suspends the client until the slot is no longer parked, or until this node serves a slot that is due. Returns
     * false if the slot is neither parked nor due.
     */
    boolean park(Client client, Slot slot, byte[][] arguments) {
        slot.lock();
        try {
            if (slot.role() != Slot.Role.PARKED && !ownership.isDue(slot)) {
                return false;
            }
            slot.park(suspend(client, arguments, slot::unpark));
            return true;
        } finally {
            slot.unlock();
        }
    }

    /** Returns the error for a command that can't be queued in a transaction in a cluster; null if it can. */
    @Nullable String refusalWhenQueued(Client client, CommandSpec spec, byte[][] arguments) {
        if (!ownership.isCluster()
                || !spec.hasKeys()
                || client.gateway().isClient()) { // the gateway finds the node at EXEC
            return null;
        }
        byte[][] keys = spec.keys(arguments);
        boolean isSentOn = mayCrossSlots() && !client.isAtReplicaPort(); // EXEC finds the nodes of the keys
        if (keys == null || keys.length == 0 || isSentOn) {
            return null;
        }
        int index = KeySlot.of(keys[0]);
        for (byte[] key : keys) {
            if (KeySlot.of(key) != index) {
                return Errors.CROSS_SLOT;
            }
        }
        return isServed(client, spec.slotUse(), index) ? null : ownership.refusal(index, client);
    }

    /** Whether EXEC can run a queued command wherever its keys are. */
    boolean mayCrossSlots() {
        SlotTransactions transactions = commitMode.transactions();
        return transactions != null && transactions.mayBegin();
    }

    /** Whether this node serves a slot for a client, or will do so soon. */
    boolean isServed(Client client, SlotUse use, int index) {
        Slot slot = node.databases().get(0).slot(index);
        boolean isHere = ownership.isDue(slot) // asked before the role, which a due slot can get at any time
                || slot.isServed();
        return isHere && !client.isAtReplicaPort() || slot.role() == Slot.Role.REPLICA && use.mayUseReplica(client);
    }
}
