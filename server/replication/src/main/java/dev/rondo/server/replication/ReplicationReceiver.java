package dev.rondo.server.replication;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.Prefetcher;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.handover.HandoverReceiver;
import dev.rondo.server.replication.merge.MergeReceiver;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.replication.protocol.SlotRecord;
import dev.rondo.server.replication.protocol.SyncRequest;
import dev.rondo.server.replication.replica.DeferredRecords;
import dev.rondo.server.replication.replica.ParallelApplier;
import dev.rondo.server.replication.replica.ReplicaApplier;
import dev.rondo.server.replication.state.ReplicationListener;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.IncomingStreams;
import dev.rondo.server.replication.stream.PublishedMessages;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.ReplicationTransport;
import dev.rondo.server.replication.stream.StreamReader;
import dev.rondo.server.replication.stream.Streams;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes each record of the streams from the other nodes on to the class that handles it. When a stream is
 * interrupted, the replicas that follow it become invalid.
 *
 * <p>Called on the transport's threads, one message at a time for each sender, except where noted.
 */
final class ReplicationReceiver implements IncomingStreams.Handler, AutoCloseable {
    /** Maximum size of a record's kind and slot. */
    private static final int HEAD_BYTES = 4;

    private final SlotStates states;
    final IncomingStreams streams;
    private final ReplicaApplier replicaApplier;
    private final DeferredRecords waiting;
    private final ParallelApplier threads;
    private final MergeReceiver merges;
    private final HandoverReceiver takeovers;
    private final SyncLoop sync;
    private final ReplicationListener listener;
    private final PublishedMessages messages;

    ReplicationReceiver(
            ReplicationSettings settings,
            SlotStates states,
            ReplicationTransport bus,
            Streams outgoing,
            ReplicaApplier replicaApplier,
            MergeReceiver merges,
            HandoverReceiver takeovers,
            SyncLoop sync,
            ReplicationListener listener,
            PublishedMessages messages) {
        NodeRuntime runtime = settings.runtime();
        this.states = states;
        this.streams = new IncomingStreams(outgoing, bus, this);
        this.replicaApplier = replicaApplier;
        this.waiting = new DeferredRecords(settings, states, replicaApplier, this::acknowledgeSoon);
        this.threads = new ParallelApplier(runtime, settings.applyThreads(), this::apply);
        this.merges = merges;
        this.takeovers = takeovers;
        this.sync = sync;
        this.listener = listener;
        this.messages = messages;
    }

    @Override
    public void apply(NodeId from, StreamReader reader, Consumer<StreamReader.Receiver> read) {
        Delivery delivery = new Delivery(from, reader);
        try {
            waiting.endLongWaits(reader);
            read.accept(delivery);
            noteHalf(from, reader.begun());
        } catch (RuntimeException | Error e) {
            states.keyspace().memory().applyFailed(e);
            throw e;
        } finally {
            takeovers.send(from, delivery.answers);
        }
    }

    /** Notes that a part of a full sync is arriving, if that is the kind of the incomplete record. */
    private void noteHalf(NodeId from, @Nullable RecordReader begun) {
        if (begun == null || begun.remaining() < HEAD_BYTES) {
            return;
        }
        RecordKind kind = begun.kind();
        if (kind == RecordKind.SYNC_ENTRIES || kind == RecordKind.SYNC_PIECE) {
            SlotState state = states.of(begun.slot());
            locked(state, () -> replicaApplier.arriving(state, from));
        }
    }

    /**
     * Stops applying records from nodes that are gone or have restarted. Complete replicas from such a node stay as
     * they are and follow nobody, because one of them may become the slot's next primary. Incomplete replicas become
     * invalid. Must be called before streams from a new incarnation of such a node are accepted.
     */
    void reachable(Map<NodeId, Long> peers) {
        streams.reachable(peers, gone -> {
            states.forEachLocked(state -> replicaApplier.sourceGone(state, gone));
            merges.forget(gone);
        });
    }

    /** Makes all replicas from a node invalid, because its stream was interrupted and they may have missed effects. */
    @Override
    public void interrupted(NodeId from) {
        states.forEachLocked(state -> replicaApplier.sourceInterrupted(state, from));
        listener.replicasLost();
    }

    private static void locked(SlotState state, Runnable action) {
        Slot slot = state.slot();
        slot.lock();
        try {
            action.run();
        } finally {
            slot.unlock();
        }
    }

    /** Acknowledges again, because records that have waited are applied now. May be called on any thread. */
    private void acknowledgeSoon(Set<NodeId> senders) {
        sync.execute(() -> senders.forEach(streams::acknowledge));
    }

    /** Called on several threads at once, for different slots. */
    private void apply(List<SlotRecord> records) {
        Prefetcher prefetcher = records.size() < Prefetcher.MIN_KEYS ? null : new Prefetcher();
        for (int i = 0; i < records.size(); i++) {
            if (prefetcher != null && i % Prefetcher.MAX_KEYS == 0) {
                prefetcher.fetch(records.subList(i, Math.min(records.size(), i + Prefetcher.MAX_KEYS)), this::peekKey);
            }
            apply(records.get(i));
        }
    }

    private void peekKey(SlotRecord record, BiConsumer<Slot, byte[]> visitor) {
        if (record.kind() == RecordKind.EFFECTS) {
            EffectsRecord.peekKey(
                    record.fields(),
                    (database, key) -> visitor.accept(states.keyspace().slot(record.slot()), key));
        }
    }

    private void apply(SlotRecord record) {
        SlotState state = states.of(record.slot());
        Slot slot = state.slot();
        slot.lock();
        try {
            if (!waiting.keeps(state, record)) {
                replicaApplier.apply(state, record);
            }
        } finally {
            slot.unlock();
        }
    }

    @Override
    public void close() {
        threads.close();
    }

    /**
     * Handles the records of one message. Those for this node's replicas are collected, and applied together. Any other
     * record takes effect after all that came before it.
     */
    private final class Delivery implements StreamReader.Receiver {
        private final NodeId from;
        private final StreamReader reader;
        private final HandoverReceiver.Answers answers = new HandoverReceiver.Answers();
        private final List<SlotRecord> collected = new ArrayList<>();
        private int collectedBytes;

        Delivery(NodeId from, StreamReader reader) {
            this.from = from;
            this.reader = reader;
        }

        @Override
        public void accept(RecordReader record) {
            RecordKind kind = record.kind();
            if (kind.isForReplica()) {
                collectedBytes += record.remaining();
                collected.add(new SlotRecord(from, reader, reader.recordEnd(), kind, record.slot(), record));
            } else {
                finish();
                handle(kind, record);
            }
        }

        @Override
        public void finish() {
            if (!collected.isEmpty()) {
                threads.applyAll(collected, collectedBytes);
                collected.clear();
                collectedBytes = 0;
            }
        }

        private void handle(RecordKind kind, RecordReader record) {
            switch (kind) {
                case MISSED ->
                    listener.missed(
                            new Identity(new NodeId(Ascii.string(record.bytes())), record.number()), record.number());
                case SYNC_REQUEST -> sync.syncRequested(from, SyncRequest.readAll(record));
                case HANDOVER -> reader.undrop(takeovers.handover(from, record, answers));
                case MERGE_ENTRIES -> merges.entries(from, record);
                case MERGE_END -> merges.end(from, record);
                case HELLO, PUBLISH, SHARD_PUBLISH -> messages.deliver(kind, record);
                case EFFECTS,
                        STATES,
                        SYNC_BEGIN,
                        SYNC_ENTRIES,
                        SYNC_PIECE,
                        SYNC_END,
                        CONTINUE,
                        SYNC_DIFFERENCES,
                        SYNC_CHANGES,
                        SYNC_COMPARE,
                        UNFOLLOW,
                        CONFIRM -> throw new IllegalStateException(kind + " is for a replica");
                case null -> throw new NullPointerException(); // with this case, javac demands all others
            }
        }
    }
}
