package dev.rondo.server.replication.primary;

import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.Journal;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.large.LargeValues;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.replication.protocol.KeyState;
import dev.rondo.server.replication.stream.PeerStream;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends every change of a slot to the streams of the replicas that follow it. If a change can't be sent completely,
 * the replicas become invalid and are compared again. The calling thread must hold the slot's lock.
 */
public final class EffectPublisher implements Journal {
    private static final Logger log = LoggerFactory.getLogger(EffectPublisher.class);

    private final InSyncReplicas inSyncReplicas;
    private final UnaryOperator<byte[][]> keysOf;
    private final ThreadLocal<RecordWriter> writers = ThreadLocal.withInitial(RecordWriter::new);

    /**
     * Writes to the streams of the given subscriptions.
     *
     * @param keysOf returns the stored keys of an effect; none for a command on the whole slot
     */
    public EffectPublisher(InSyncReplicas inSyncReplicas, UnaryOperator<byte[][]> keysOf) {
        this.inSyncReplicas = inSyncReplicas;
        this.keysOf = keysOf;
    }

    @Override
    public void applied(Effects effects, long nowMs) {
        Slot slot = effects.slot();
        boolean complete = !effects.isIncomplete();
        if (!effects.isEmpty()) {
            try {
                append(slot, effects, nowMs);
            } catch (RuntimeException | Error e) {
                log.error("Slot {}: its replicas can't be told of a write", slot.index(), e);
                complete = false;
            }
        }
        if (!complete) {
            inSyncReplicas.endAll(slot);
        }
    }

    @Override
    public void replaced(Slot slot, long flushedUpTo, List<byte[]> keys) {
        InSyncReplicas.SlotSubscription[] followers = inSyncReplicas.of(slot.index());
        if (followers.length == 0) {
            return;
        }
        RecordWriter record = writers.get();
        EffectsRecord.begin(record, RecordKind.STATES, slot);
        if (flushedUpTo != 0) {
            record.put(StateMark.KEY);
            KeyState.writeFlush(record, flushedUpTo);
        }
        for (byte[] key : keys) {
            record.put(StateMark.KEY);
            KeyState.writeAsIn(slot, key, record);
        }
        record.end();
        for (InSyncReplicas.SlotSubscription subscription : followers) {
            subscription.send(record);
        }
    }

    /** Does nothing: only replicas are cleared as a whole, and a replica has no followers. */
    @Override
    public void cleared(Slot slot) {
        assert inSyncReplicas.of(slot.index()).length == 0;
    }

    @Override
    public void becameUncertain(Slot slot) {
        inSyncReplicas.endAll(slot);
    }

    private void append(Slot slot, Effects effects, long nowMs) {
        if (inSyncReplicas.isEmpty()) {
            return;
        }
        PeerStream only = inSyncReplicas.onlyStream(slot.index());
        if (only != null) {
            RecordWriter record = writers.get();
            EffectsRecord.write(record, effects, nowMs);
            only.append(record);
            return;
        }
        InSyncReplicas.SlotSubscription[] followers = inSyncReplicas.of(slot.index());
        if (followers.length > 0) {
            append(effects, nowMs, followers);
        }
    }

    private void append(Effects effects, long nowMs, InSyncReplicas.SlotSubscription[] followers) {
        RecordWriter record = writers.get();
        boolean isEncoded = false;
        for (InSyncReplicas.SlotSubscription subscription : followers) {
            if (subscription.lacksKeys() && isReplaced(record, effects, Objects.requireNonNull(subscription.large))) {
                isEncoded = false;
            } else if (!isEncoded) {
                EffectsRecord.write(record, effects, nowMs);
                isEncoded = true;
            }
            subscription.send(record);
        }
    }

    /**
     * Writes a record of states if an incomplete replica can't use the effects, or returns false. These are the cases:
     *
     * <ul>
     *   <li>A transaction, a script or a command with several keys may have read a key that is not sent yet.
     *   <li>A command has removed its key, for example with the last member. The replica may have other members.
     *   <li>The command's key is postponed. Then the record has only the position of the slot.
     * </ul>
     *
     * <p>Any other command may also fail or go wrong on an incomplete replica, but then the state of its key is still
     * to come.
     */
    private boolean isReplaced(RecordWriter record, Effects effects, LargeValues large) {
        byte[][] keys = keysOf.apply(effects.command(0));
        if (effects.size() > 1 || keys.length != 1 || effects.slot().find(keys[0]) == null) {
            writeStates(record, effects, large);
            return true;
        }
        if (large.isPostponed(new Key(keys[0]))) {
            EffectsRecord.begin(record, RecordKind.STATES, effects.slot());
            record.end();
            return true;
        }
        return false;
    }

    private void writeStates(RecordWriter record, Effects effects, LargeValues large) {
        Slot slot = effects.slot();
        EffectsRecord.begin(record, RecordKind.STATES, slot);
        Set<Key> used = new LinkedHashSet<>();
        for (int i = 0; i < effects.size(); i++) {
            byte[][] keys = keysOf.apply(effects.command(i));
            if (keys.length == 0) { // the slot was emptied
                record.put(StateMark.CLEAR);
                large.slotEmptied();
                used.clear();
            }
            for (byte[] key : keys) {
                used.add(new Key(key));
            }
        }
        for (Key key : used) {
            if (!large.postponeUsed(key)) {
                record.put(StateMark.KEY);
                KeyState.writeAsIn(slot, key.bytes(), record);
            }
        }
        record.end();
    }

    /** The byte before each part of a STATES record. It is the index of the constant, so the order must stay. */
    public enum StateMark {
        /** A {@link KeyState} follows. */
        KEY,
        /** The slot was emptied. */
        CLEAR;

        private static final StateMark[] ALL = values();

        public static StateMark read(RecordReader record) {
            return record.oneOf(ALL, "mark of a state");
        }
    }
}
