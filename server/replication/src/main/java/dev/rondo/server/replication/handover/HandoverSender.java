package dev.rondo.server.replication.handover;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.primary.InSyncReplicas;
import dev.rondo.server.replication.protocol.Term;
import dev.rondo.server.replication.state.ReplicationListener;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotState.Phase;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.PeerStream;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.replication.stream.Streams;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands slots over to the new primaries that the slot table names:
 *
 * <ol>
 *   <li>The new primary catches up until its backlog is small, so that clients wait only for a short time. Its
 *       AOF must have all values of the slot.
 *   <li>The slot is parked, and the new primary is asked to take it. The question is repeated until there is an answer.
 *   <li>The new primary continues the sequence of effects after the old primary's last one.
 * </ol>
 *
 * <p>No handover begins to a node that is leaving according to this node's table. The planner relies on this when it
 * takes such a move back.
 *
 * <p>A parked slot is released by the new primary's answer, by its first effect, or by a slot table without the new
 * primary. If a table names the new primary, and no answer comes for 5 s, that table releases the slot.
 *
 * <p>Confined to the sync thread, except for the statistics and where noted.
 */
public final class HandoverSender {
    private static final Logger log = LoggerFactory.getLogger(HandoverSender.class);
    /** A new primary that has not answered is asked again after this time. */
    private static final long ANSWER_TIMEOUT_NS = 500_000_000;
    /**
     * How long a slot waits for its new primary to catch up. After that, a backlog that comes only from new effects is
     * accepted.
     */
    private static final long MAX_WAIT_NS = 1_000_000_000;

    /** The time between two checks of all parked slots. */
    private static final long CHECK_NS = 5_000_000;

    /** A slot that is parked once its new primary has caught up to an offset. */
    private record Ready(PeerStream stream, long offset, long sinceNs) {}

    /** A parked slot. */
    private static final class Asked {
        final NodeId newOwner;
        final long number;
        final long sequence;
        final long epoch;
        PeerStream stream;
        long askedAtNs;

        Asked(PeerStream stream, long number, long sequence, long epoch) {
            this.epoch = epoch;
            this.newOwner = stream.peer();
            this.stream = stream;
            this.number = number;
            this.sequence = sequence;
        }
    }

    private final ReplicationSettings settings;
    private final InSyncReplicas inSyncReplicas;
    private final Streams streams;
    private final SlotStates states;
    private final HandoverReceiver takeovers;
    private final ReplicationListener listener;
    private final NodeId self;
    private final Supplier<SlotTable> table;
    private final RecordWriter record = new RecordWriter();
    private final Map<Slot, Ready> ready = new LinkedHashMap<>();
    private final Map<PeerStream, Integer> readyByPeer = new HashMap<>();
    private final Map<Slot, Asked> asked = new LinkedHashMap<>();
    private final List<PeerStream> askedOver = new ArrayList<>(); // in this step
    private long lastNumber;
    private long checkedAtNs;
    private volatile int size;
    public final LongAdder handedOver = new LongAdder();

    public HandoverSender(
            ReplicationSettings settings,
            InSyncReplicas inSyncReplicas,
            Streams streams,
            SlotStates states,
            HandoverReceiver takeovers,
            ReplicationListener listener,
            NodeId self,
            Supplier<SlotTable> table) {
        this.self = self;
        this.settings = settings;
        this.inSyncReplicas = inSyncReplicas;
        this.streams = streams;
        this.states = states;
        this.takeovers = takeovers;
        this.listener = listener;
        this.table = table;
        this.checkedAtNs = settings.runtime().nanoTime();
    }

    /** The number of slots that are about to be handed over, or parked. */
    public int size() {
        return size;
    }

    /** Prepares the handover of the slot to the stream's peer, if the peer follows the slot. */
    public void prepare(Slot slot, PeerStream stream) {
        slot.lock();
        try {
            if (slot.isPrimary() && follows(slot, stream)) {
                Ready former = ready.get(slot); // each table repeats the moves that are not finished
                long sinceNs = former != null && former.stream == stream
                        ? former.sinceNs
                        : settings.runtime().nanoTime();
                ready.put(slot, new Ready(stream, stream.end(), sinceNs));
                count(stream, former == null ? null : former.stream);
            }
        } finally {
            slot.unlock();
        }
        size = ready.size() + asked.size();
    }

    /** Counts one more ready slot for a peer, or one less. */
    private void count(@Nullable PeerStream more, @Nullable PeerStream less) {
        if (less != null) {
            readyByPeer.computeIfPresent(less, (stream, slots) -> slots == 1 ? null : slots - 1);
        }
        if (more != null) {
            readyByPeer.merge(more, 1, Integer::sum);
        }
    }

    /**
     * Whether the peer must catch up before it gets more chunks, because many slots are ready to be handed over to it.
     * The clients of a parked slot wait until the new primary has applied everything before the HANDOVER record in the
     * stream.
     */
    public boolean isWaitedFor(PeerStream stream) {
        return readyByPeer.getOrDefault(stream, 0) >= settings.maxParked();
    }

    private boolean follows(Slot slot, PeerStream stream) {
        InSyncReplicas.SlotSubscription subscription = inSyncReplicas.find(slot.index(), stream);
        return subscription != null && !subscription.isSyncing;
    }

    /** Does what is possible now, and returns whether a slot was parked. */
    public boolean step() {
        if (size == 0) {
            return false;
        }
        long nowNs = settings.runtime().nanoTime();
        boolean progress = handOverReady(nowNs);
        if (nowNs - checkedAtNs >= CHECK_NS) {
            checkedAtNs = nowNs;
            askAgain();
        }
        askedOver.forEach(PeerStream::flush); // only now, so that the questions share a message
        askedOver.clear();
        size = ready.size() + asked.size();
        return progress;
    }

    private boolean handOverReady(long nowNs) {
        boolean progress = false;
        Iterator<Map.Entry<Slot, Ready>> each = ready.entrySet().iterator();
        while (each.hasNext() && asked.size() < settings.maxParked()) {
            Map.Entry<Slot, Ready> next = each.next();
            PeerStream stream = next.getValue().stream;
            if (stream.isClosed()) {
                each.remove();
                count(null, stream);
            } else if (hasCaughtUp(next.getValue(), nowNs)) {
                if (stream.isUnsaved(next.getKey().index())) {
                    askForDisk(next, nowNs);
                } else {
                    progress |= handOverUnlessOccupied(each, next.getKey(), stream);
                }
            }
        }
        readyByPeer.keySet().forEach(PeerStream::wantAnswer); // only an answer shows that a peer has caught up
        return progress;
    }

    /** Only an acknowledgement tells that the peer's disk has the slot, and only a record causes one. */
    private void askForDisk(Map.Entry<Slot, Ready> waiting, long nowNs) {
        PeerStream stream = waiting.getValue().stream;
        if (nowNs - waiting.getValue().sinceNs > ANSWER_TIMEOUT_NS) {
            record.begin(RecordKind.SYNC_ENTRIES).number(waiting.getKey().index());
            record.end();
            waiting.setValue(new Ready(stream, stream.append(record), nowNs));
        }
    }

    private boolean hasCaughtUp(Ready next, long nowNs) {
        PeerStream stream = next.stream;
        return stream.acknowledged() >= next.offset
                && (stream.backlog() <= settings.handoverBacklogBytes() || nowNs - next.sinceNs > MAX_WAIT_NS);
    }

    /** Hands the slot over, unless a script occupies it. Then the slot stays here until the script ends. */
    private boolean handOverUnlessOccupied(Iterator<?> place, Slot slot, PeerStream stream) {
        slot.lock();
        try {
            if (slot.isOccupied()) {
                return false;
            }
            place.remove();
            count(null, stream);
            return handOver(slot, stream);
        } finally {
            slot.unlock();
        }
    }

    private boolean handOver(Slot slot, PeerStream stream) {
        slot.lock();
        try {
            SlotTable now = table.get();
            Member newOwner = now.member(stream.peer());
            SlotState state = states.of(slot);
            if (!slot.isPrimary()
                    || newOwner == null
                    || newOwner.weight() == 0
                    || !now.isHandover(self, newOwner.id(), slot.index())
                    || !streams.isIncarnation(newOwner)
                    || state.handover().takenEpoch() > now.epoch()
                    || !follows(slot, stream)) {
                return false;
            }
            state.handover().ask(newOwner, settings.runtime().nanoTime());
            state.follow(Phase.HANDING_OVER, newOwner.id(), streams.identityOf(newOwner.id()));
            state.nextTerm(new Term(now.epoch(), Identity.of(newOwner)));
            inSyncReplicas.stop(slot.index(), stream);
            inSyncReplicas.end(slot.index(), peer -> true);
            Asked question = new Asked(stream, ++lastNumber, slot.position().sequence(), now.epoch());
            asked.put(slot, question);
            ask(slot, question);
            return true;
        } finally {
            slot.unlock();
        }
    }

    private void ask(Slot slot, Asked question) {
        record.begin(RecordKind.HANDOVER)
                .number(slot.index())
                .number(question.sequence)
                .number(question.number)
                .number(question.epoch);
        record.end();
        question.stream.append(record);
        if (!askedOver.contains(question.stream)) {
            askedOver.add(question.stream);
        }
        question.askedAtNs = settings.runtime().nanoTime();
    }

    /** Repeats a question if its stream has broken or its answer is overdue. */
    private void askAgain() {
        if (asked.isEmpty()) {
            return;
        }
        asked.entrySet().removeIf(each -> each.getKey().role() != Slot.Role.PARKED);
        long nowNs = settings.runtime().nanoTime();
        asked.forEach((slot, question) -> {
            if (question.stream.isClosed() || nowNs - question.askedAtNs > ANSWER_TIMEOUT_NS) {
                PeerStream stream = streams.to(question.newOwner);
                if (stream != null) {
                    question.stream = stream;
                    ask(slot, question);
                }
            }
        });
    }

    /** Handles the new primary's answer. Then the requests for the slot continue. */
    public void answered(NodeId from, long number, boolean taken) {
        Slot slot = find(from, number);
        if (slot == null) {
            return; // the question was answered before
        }
        slot.lock();
        try {
            if (slot.role() != Slot.Role.PARKED) {
                return;
            }
            if (taken) {
                takeovers.handedOver(states.of(slot), from);
                handedOver.increment();
            } else {
                log.info("Slot {}: {} refused the handover", slot.index(), from.hex());
                states.of(slot).become(Phase.PRIMARY);
                listener.kept(slot);
                listener.inventoryChanged();
            }
        } finally {
            if (slot.role() != Slot.Role.PARKED) { // otherwise the question is repeated
                asked.remove(slot);
            }
            slot.unlock();
        }
    }

    private @Nullable Slot find(NodeId from, long number) {
        for (Map.Entry<Slot, Asked> each : asked.entrySet()) {
            if (each.getValue().number == number && each.getValue().newOwner.equals(from)) {
                return each.getKey();
            }
        }
        return null;
    }
}
