package dev.rondo.server.replication;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.runtime.Copies;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.handover.HandoverReceiver;
import dev.rondo.server.replication.merge.MergeReceiver;
import dev.rondo.server.replication.protocol.SlotRecord;
import dev.rondo.server.replication.protocol.SyncRequest;
import dev.rondo.server.replication.replica.DeferredRecords;
import dev.rondo.server.replication.replica.ParallelApplier;
import dev.rondo.server.replication.replica.ReplicaApplier;
import dev.rondo.server.replication.state.ReplicationListener;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.PeerStream;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.ReplicationMessages;
import dev.rondo.server.replication.stream.ReplicationTransport;
import dev.rondo.server.replication.stream.StreamReader;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the streams from the other nodes, passes each record on to the class that handles it, and acknowledges what was
 * read. A stream that lacks a message or can't be applied is refused. Then it must start again, and the replicas that
 * follow it become invalid.
 *
 * <p>Called on the transport's threads, one message at a time for each sender, except where noted.
 */
final class ReplicationReceiver implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ReplicationReceiver.class);
    /** Maximum size of a record's kind and slot. */
    private static final int HEAD_BYTES = 4;

    private final SlotStates states;
    private final ReplicationTransport bus;
    private final ReplicaApplier replicaApplier;
    private final DeferredRecords waiting;
    private final ParallelApplier threads;
    private final MergeReceiver merges;
    private final HandoverReceiver takeovers;
    private final SyncLoop sync;
    private final ReplicationListener listener;
    private final Replication.MessageSink messages;
    private final Map<NodeId, StreamReader> readers = new ConcurrentHashMap<>();
    private Map<NodeId, Long> reachable = Map.of(); // membership thread only

    final LongAdder streamGaps = new LongAdder();

    ReplicationReceiver(
            ReplicationSettings settings,
            SlotStates states,
            ReplicationTransport bus,
            ReplicaApplier replicaApplier,
            MergeReceiver merges,
            HandoverReceiver takeovers,
            SyncLoop sync,
            ReplicationListener listener,
            Replication.MessageSink messages) {
        NodeRuntime runtime = settings.runtime();
        this.states = states;
        this.bus = bus;
        this.replicaApplier = replicaApplier;
        this.waiting = new DeferredRecords(settings, states, replicaApplier, this::acknowledgeSoon);
        this.threads = new ParallelApplier(runtime, settings.applyThreads(), this::apply);
        this.merges = merges;
        this.takeovers = takeovers;
        this.sync = sync;
        this.listener = listener;
        this.messages = messages;
    }

    /** Handles a STREAM message. */
    void received(NodeId from, byte[] message, int length) {
        long streamId = ReplicationMessages.streamId(message);
        StreamReader reader = readers.computeIfAbsent(from, id -> new StreamReader());
        if (reader.isRefused(streamId)) {
            bus.sendControl(from, ReplicationMessages.streamRefused(streamId)); // the first refusal may be lost
            return;
        }
        if (!reader.isCurrent(streamId)) {
            forgetSource(from); // this applies the waiting records of the old stream
            reader.restart(streamId);
        }
        long at = ReplicationMessages.offset(message);
        if (reader.isBeyond(at)) { // one of the two nodes has dropped the other from its view
            streamGaps.increment();
            log.info(
                    "The stream from {} goes on at {} where {} was expected; its slots will be compared anew",
                    from.hex(),
                    at,
                    reader.offset());
            refuse(from, reader, streamId);
            return;
        }
        int header = PeerStream.HEADER_BYTES;
        Delivery delivery = new Delivery(from, reader);
        try {
            waiting.endLongWaits(reader);
            reader.read(at, message, header, length - header, delivery);
            noteHalf(from, reader.begun());
        } catch (RuntimeException | Error e) {
            states.keyspace().memory().applyFailed(e);
            log.error("The stream from {} can't be applied; its slots will be synced anew", from.hex(), e);
            refuse(from, reader, streamId);
            return;
        } finally {
            takeovers.send(from, delivery.answers);
        }
        if (message[0] == ReplicationMessages.STREAM) {
            acknowledge(from, reader);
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

    private void refuse(NodeId from, StreamReader reader, long streamId) {
        forgetSource(from);
        reader.refuse(streamId);
        bus.sendControl(from, ReplicationMessages.streamRefused(streamId));
    }

    /**
     * Stops applying records from nodes that are gone or have restarted. Complete replicas from such a node stay as
     * they are and follow nobody, because one of them may become the slot's next primary. Incomplete replicas become
     * invalid. Must be called before streams from a new incarnation of such a node are accepted.
     */
    void reachable(Map<NodeId, Long> peers) {
        reachable.forEach((peer, incarnation) -> {
            if (!incarnation.equals(peers.get(peer))) {
                states.forEachLocked(state -> replicaApplier.sourceGone(state, peer));
                merges.forget(peer);
            }
        });
        // A reader may hold an incomplete record. Readers of nodes that were gone before are removed too, because a
        // message may still have been on its way.
        readers.keySet()
                .removeIf(peer -> !peers.containsKey(peer) || !Objects.equals(peers.get(peer), reachable.get(peer)));
        reachable = Copies.mapOf(peers);
    }

    /** Refuses a stream from an unknown incarnation of a node. The node tries again. */
    void refuseStranger(NodeId from, long streamId) {
        bus.sendControl(from, ReplicationMessages.streamRefused(streamId));
    }

    /** Makes all replicas from a node invalid, because its stream was interrupted and they may have missed effects. */
    private void forgetSource(NodeId from) {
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
        sync.execute(() -> senders.forEach(this::acknowledge));
    }

    private void acknowledge(NodeId sender) {
        StreamReader reader = readers.get(sender);
        if (reader != null) {
            acknowledge(sender, reader);
        }
    }

    private void acknowledge(NodeId sender, StreamReader reader) {
        bus.sendControl(sender, reader.acknowledgement());
    }

    /** Called on several threads at once, for different slots. */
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
                case HELLO -> {}
                case PUBLISH -> messages.published(record.bytes(), record.bytes());
                case SHARD_PUBLISH -> messages.publishedToShard(record.slot(), record.bytes(), record.bytes());
                case MISSED ->
                    listener.missed(
                            new Identity(new NodeId(Ascii.string(record.bytes())), record.number()), record.number());
                case SYNC_REQUEST -> sync.syncRequested(from, SyncRequest.readAll(record));
                case HANDOVER -> reader.undrop(takeovers.handover(from, record, answers));
                case MERGE_ENTRIES -> merges.entries(from, record);
                case MERGE_END -> merges.end(from, record);
                default -> throw new IllegalArgumentException("unexpected record " + kind);
            }
        }
    }
}
