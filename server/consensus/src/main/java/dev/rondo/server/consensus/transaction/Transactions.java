package dev.rondo.server.consensus.transaction;

import dev.rondo.membership.NodeId;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.backup.node.CommonCut;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.SlotTransactions;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.protocol.EffectApplier;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's part in the transactions over several slots, its own and those of other nodes. All methods can be called on
 * any thread and do not block. One thread does the work.
 */
public final class Transactions implements SlotTransactions {
    /** The size of all keys of a transaction, and of all its changes. */
    static final long MAX_BYTES = 32L << 20;

    private static final Logger log = LoggerFactory.getLogger(Transactions.class);

    private final Groups groups;
    private final Executor executor;
    private final SlotCommitter slots;
    private final TransactionParticipant participant;
    private final DecisionPublisher publisher;
    private final TransactionCoordinator coordinator;
    private final TransactionBarrier barrier;

    /**
     * @param commits whose replies wait for a majority
     * @param effects applies effects to slots, notes included. See {@link MetadataEffects}
     * @param nanoTime a clock like {@link System#nanoTime}
     * @param wallClockMs Unix time in milliseconds
     * @param executor runs tasks one after the other
     */
    public Transactions(
            Groups groups,
            Databases databases,
            CommitMode commits,
            EffectApplier effects,
            LongSupplier nanoTime,
            LongSupplier wallClockMs,
            Executor executor) {
        NodeRuntime runtime = databases.runtime();
        Keyspace keyspace = databases.get(0);
        this.groups = groups;
        this.executor = executor;
        this.slots = new SlotCommitter(effects, groups, commits, wallClockMs, this::later);
        this.participant = new TransactionParticipant(groups, databases, slots, nanoTime, this::later);
        this.publisher = new DecisionPublisher(groups, keyspace, slots, nanoTime);
        this.coordinator = new TransactionCoordinator(groups, keyspace, slots, publisher, nanoTime, this::later);
        this.barrier =
                new TransactionBarrier(runtime, groups, commits, coordinator, participant, nanoTime, this::later);
    }

    /** Keeps transactions whole in backups. Its methods block. */
    public CommonCut commonCut() {
        return barrier;
    }

    /** Runs a task on the thread of the transactions. After a fault, the others go on. */
    private void later(Runnable task) {
        try {
            executor.execute(() -> {
                if (!Guard.run(log, "A step of a transaction over several slots failed", task)) {
                    slots.forget();
                }
            });
        } catch (RejectedExecutionException e) {
            log.debug("The node stops", e);
        }
    }

    @Override
    public boolean mayBegin() {
        return groups.servedSlot() >= 0;
    }

    @Override
    public void begin(Work work) {
        later(() -> barrier.begin(work));
    }

    /** This node begins to serve a slot. Called under the slot's lock, before any request can use the slot. */
    public void serves(Slot slot) {
        participant.serves(slot);
        Map<String, byte[]> notes = slot.metadata(); // all of them are committed. Later ones may not be
        if (!notes.isEmpty()) {
            later(() -> publisher.finish(notes));
        }
    }

    /** Does what is due. Must be called several times a second. */
    public void tick() {
        later(() -> {
            slots.look();
            barrier.tick();
            coordinator.tick();
            publisher.tick();
            participant.tick();
        });
    }

    /** Another node, or this one, has sent a message. */
    public void received(NodeId from, byte[] bytes) {
        TransactionMessage message;
        try {
            message = TransactionCodec.decode(bytes);
        } catch (IOException e) {
            log.warn("A message of {} about a transaction can't be read", from.hex(), e);
            return;
        }
        later(() -> take(from, message));
    }

    private void take(NodeId from, TransactionMessage message) {
        switch (message) {
            case TransactionMessage.Reserve request -> participant.reserve(from, request);
            case TransactionMessage.Reserved answer -> coordinator.reserved(from, answer);
            case TransactionMessage.Refused answer -> coordinator.refused(answer);
            case TransactionMessage.Apply request -> participant.apply(from, request);
            case TransactionMessage.Applied answer -> publisher.applied(answer);
            case TransactionMessage.Release request -> participant.release(request);
            case TransactionMessage.Inquiry question -> coordinator.asked(from, question);
        }
    }
}
