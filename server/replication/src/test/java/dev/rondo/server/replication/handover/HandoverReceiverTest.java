package dev.rondo.server.replication.handover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.ManualRuntime;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.primary.InSyncReplicas;
import dev.rondo.server.replication.proto.ReplicationProtos.ReplicationControl;
import dev.rondo.server.replication.state.ReplicationListener;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotState.Phase;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.replication.stream.ReplicationTransport;
import dev.rondo.server.replication.stream.StreamSettings;
import dev.rondo.server.replication.stream.Streams;
import dev.rondo.server.types.BuiltIns;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node answers when it is asked to take a slot that it serves already. */
class HandoverReceiverTest {
    private static final NodeId SELF = new NodeId("1".repeat(40));
    private static final NodeId OLD_OWNER = new NodeId("2".repeat(40));
    private static final NodeId OTHER = new NodeId("3".repeat(40));
    private static final int SLOT = 7;
    private static final int LENGTH_BYTES = 4;

    /** Ignores all events. */
    private static final class NoEvents implements ReplicationListener {
        @Override
        public void inventoryChanged() {}

        @Override
        public void replicasLost() {}

        @Override
        public void handedOver(Slot slot) {}

        @Override
        public void kept(Slot slot) {}

        @Override
        public void served(Identity by, int slot) {}

        @Override
        public Map<Identity, Long> missedForMs() {
            return Map.of();
        }

        @Override
        public void missed(Identity node, long forMs) {}
    }

    /** Notes the answers. */
    private final class Answers implements ReplicationTransport {
        @Override
        public boolean send(NodeId to, byte[] message, int length) {
            return true;
        }

        @Override
        public void sendControl(NodeId to, ReplicationControl message) {
            answers.addAll(message.getHandoverAnswers().getTakenMap().values());
        }
    }

    private final List<Boolean> answers = new ArrayList<>();
    private final Keyspace keyspace = Keyspace.ofSlots(NodeRuntime.system(), BuiltIns.TYPES, SLOT);
    private final SlotStates states = new SlotStates(keyspace);
    private final SlotState state = states.of(SLOT);
    private final ReplicationTransport bus = new Answers();
    private final Streams streams = new Streams(
            new StreamSettings(ManualRuntime.stepped(() -> 0), 4096, 1 << 20, 0),
            bus,
            1,
            () -> 0,
            stream -> {},
            stream -> {});
    private final HandoverReceiver takeovers = new HandoverReceiver(
            () -> 0,
            new Identity(SELF, 1),
            states,
            bus,
            streams,
            new InSyncReplicas(states, () -> SlotTable.NONE, peer -> null, () -> {}),
            new NoEvents(),
            () -> SlotTable.NONE);

    /** Takes the slot from its old owner. */
    @BeforeEach
    void take() {
        reach(1);
        Slot slot = state.slot();
        slot.lock();
        try {
            state.become(Phase.MISSING);
            state.follow(Phase.IN_SYNC, OLD_OWNER, streams.identityOf(OLD_OWNER));
        } finally {
            slot.unlock();
        }
        ask(OLD_OWNER, 1);
        assertEquals(List.of(true), answers);
        assertEquals(Phase.PRIMARY, state.phase());
        answers.clear();
    }

    private void reach(long incarnationOfOldOwner) {
        streams.reachable(Map.of(OLD_OWNER, incarnationOfOldOwner, OTHER, 1L));
    }

    private void ask(NodeId from, long number) {
        RecordWriter record = new RecordWriter()
                .begin(RecordKind.HANDOVER)
                .number(SLOT)
                .number(0)
                .number(number)
                .number(1);
        record.end();
        RecordReader reader = new RecordReader(record.array(), LENGTH_BYTES, record.size());
        assertEquals(RecordKind.HANDOVER, reader.kind());
        HandoverReceiver.Answers collected = new HandoverReceiver.Answers();
        takeovers.handover(from, reader, collected);
        takeovers.send(from, collected);
    }

    /** The old owner waits for the answer, and the first one may be lost. */
    @Test
    void aRepeatedQuestionGetsTheSameAnswer() {
        ask(OLD_OWNER, 1);
        assertEquals(List.of(true), answers);
    }

    /** The two nodes have different writes since then. With a wrong answer, the other one would follow this node. */
    @Test
    void aSlotThatThisNodeServesIsTakenFromNobodyElse() {
        ask(OTHER, 1);
        assertEquals(List.of(false), answers);
    }

    @Test
    void aSlotThatItsOldOwnerServesAgainIsNotTakenTwice() {
        ask(OLD_OWNER, 2);
        reach(2); // the old owner has restarted, and numbers its questions from the start
        ask(OLD_OWNER, 1);
        assertEquals(List.of(false, false), answers);
    }
}
