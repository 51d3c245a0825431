package dev.rondo.server.replication.merge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.Agent;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.ManualRuntime;
import dev.rondo.server.commit.Journal;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.TombstoneBudget;
import dev.rondo.server.replication.fullsync.FullSyncSender;
import dev.rondo.server.replication.primary.InSyncReplicas;
import dev.rondo.server.replication.proto.ReplicationProtos.ReplicationControl;
import dev.rondo.server.replication.protocol.KeyState;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.PeerStream;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.ReplicationMessages;
import dev.rondo.server.replication.stream.ReplicationTransport;
import dev.rondo.server.replication.stream.StreamReader;
import dev.rondo.server.replication.stream.StreamSettings;
import dev.rondo.server.replication.stream.Streams;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the loser of slots sends to their winner, and when it takes that for done or in vain. */
class MergeSenderTest {
    private static final NodeId WINNER = new NodeId("1".repeat(40));
    private static final long MS = 1_000_000;
    private static final int CHUNK_BYTES = 100;
    private static final int BACKLOG_BYTES = 400;

    /** Reads what is sent and answers nothing of itself. */
    private static final class Winner implements ReplicationTransport {
        final List<String> records = new ArrayList<>();
        private final StreamReader reader = new StreamReader();

        @Override
        public boolean send(NodeId to, byte[] message, int length) {
            long id = ReplicationMessages.streamId(message);
            if (!reader.isCurrent(id)) {
                reader.restart(id);
            }
            int header = PeerStream.HEADER_BYTES;
            reader.read(ReplicationMessages.offset(message), message, header, length - header, this::note);
            return true;
        }

        private void note(RecordReader record) {
            switch (record.kind()) {
                case HELLO -> {}
                case MERGE_ENTRIES -> noteEntries(record);
                case MERGE_END -> records.add("end of " + record.slot() + " in " + record.number());
                default -> records.add("something else");
            }
        }

        private void noteEntries(RecordReader record) {
            StringBuilder text = new StringBuilder("entries of " + record.slot() + ":");
            assertEquals(0, record.next(), "writes need no confirmation");
            while (record.hasMore()) {
                KeyState state = KeyState.read(record, BuiltIns.TYPES);
                text.append(' ').append(state.version());
            }
            records.add(text.toString());
        }

        @Override
        public void sendControl(NodeId to, ReplicationControl message) {}
    }

    private final Winner winner = new Winner();
    private final Keyspace keyspace = new Keyspace(NodeRuntime.system(), 0, BuiltIns.TYPES);
    private long nowNs = 1;
    private final ManualRuntime runtime = ManualRuntime.stepped(() -> nowNs);
    private final ReplicationSettings settings = new ReplicationSettings(
            new StreamSettings(runtime, 4096, 1 << 20, 0), Journal.NONE, CHUNK_BYTES, BACKLOG_BYTES, 1 << 20, 8, 1, 1);
    private boolean opening = true;
    private final Streams streams = new Streams(settings.streams(), winner, 1, () -> 0, stream -> open(), stream -> {});
    private final SlotStates states = new SlotStates(keyspace);
    private final InSyncReplicas inSyncReplicas =
            new InSyncReplicas(states, () -> SlotTable.NONE, peer -> null, () -> {});
    private final FullSyncSender fullSyncSender =
            new FullSyncSender(settings, inSyncReplicas, states, (slot, stream) -> {}, stream -> false);
    private final MergeSender merges = new MergeSender(settings, streams, fullSyncSender, states, () -> false);
    /** What was told of each merge when it was over. */
    private final List<Boolean> outcomes = new ArrayList<>();

    private void open() {
        if (!opening) {
            throw new IllegalStateException("as the test wants");
        }
    }

    @BeforeEach
    void begin() {
        keyspace.keepTombstones(new TombstoneBudget());
        streams.reachable(Map.of(WINNER, 1L));
    }

    private Slot slot(int index, int keys) {
        Slot slot = keyspace.slot(index);
        slot.lock();
        try {
            for (int i = 0; i < keys; i++) {
                slot.setVersion(slot.add(Ascii.bytes("key" + i), Ascii.bytes("some value")), 10 + i);
            }
        } finally {
            slot.unlock();
        }
        return slot;
    }

    private void merge(Slot... slots) {
        merges.add(List.of(slots), WINNER, outcomes::add);
        run();
    }

    /** Sends what can be sent without further ado. */
    private void run() {
        boolean more = true;
        while (more) {
            more = merges.step();
            for (Agent agent : runtime.agents()) {
                more |= runtime.step(agent);
            }
        }
    }

    private PeerStream stream() {
        return Objects.requireNonNull(streams.present(WINNER));
    }

    private void acknowledge() {
        stream().acknowledge(stream().end());
        run();
    }

    private void answer(long number, boolean taken) {
        merges.answered(ReplicationMessages.mergeAnswer(number, taken, false).getMergeAnswer());
        run();
    }

    private void pass(long ms) {
        nowNs += ms * MS;
        run();
    }

    @Test
    void aMergeIsDoneOnceTheWinnerHasTakenEverySlot() {
        merge(slot(7, 1), slot(8, 2));
        assertEquals(
                List.of("entries of 7: 10", "end of 7 in 1", "entries of 8: 11 10", "end of 8 in 1"),
                inAnyOrderOfKeys(winner.records));
        acknowledge();
        answer(1, true);
        assertEquals(List.of(), outcomes);
        answer(1, true);
        assertEquals(List.of(true), outcomes);
        assertTrue(merges.isEmpty());
    }

    /** The order within a slot is the hash table's. */
    private static List<String> inAnyOrderOfKeys(List<String> records) {
        return records.stream()
                .map(record -> record.replace(": 10 11", ": 11 10"))
                .toList();
    }

    @Test
    void oneSlotThatWasNotTakenMakesTheMergeOneInVain() {
        merge(slot(7, 1), slot(8, 1));
        acknowledge();
        answer(1, false);
        assertEquals(List.of(), outcomes);
        answer(1, true);
        assertEquals(List.of(false), outcomes);
        assertTrue(merges.isEmpty());
    }

    /** So that the winner says whether it serves the slot. */
    @Test
    void ofAnEmptySlotTheWinnerIsToldToo() {
        merge(slot(7, 0));
        assertEquals(List.of("entries of 7:", "end of 7 in 1"), winner.records);
        assertEquals(List.of(), outcomes);
    }

    @Test
    void deletionsGoBeforeTheEntriesOfEachSlot() {
        Slot slot = slot(7, 1);
        Slot other = slot(8, 1);
        for (Slot each : List.of(slot, other)) {
            each.lock();
            each.deletions().addTombstone(Ascii.bytes("gone"), 5);
            each.unlock();
        }
        merge(slot, other);
        assertEquals(
                List.of(
                        "entries of 7: 5",
                        "entries of 7: 10",
                        "end of 7 in 1",
                        "entries of 8: 5",
                        "entries of 8: 10",
                        "end of 8 in 1"),
                winner.records);
    }

    @Test
    void aWinnerThatHasMuchToApplyGetsNoMoreUntilItHas() {
        merge(slot(7, 200));
        int sent = winner.records.size();
        assertTrue(stream().backlog() >= BACKLOG_BYTES);
        assertTrue(stream().backlog() < BACKLOG_BYTES + 2 * CHUNK_BYTES);
        assertFalse(winner.records.contains("end of 7 in 1"));
        pass(60_000);
        assertEquals(sent, winner.records.size());
        assertEquals(List.of(), outcomes);
        while (!winner.records.contains("end of 7 in 1")) {
            int before = winner.records.size();
            acknowledge();
            assertTrue(winner.records.size() > before);
        }
        answer(1, true);
        assertEquals(List.of(true), outcomes);
    }

    // ---- in vain ----

    @Test
    void aWinnerThatCannotBeReachedIsSentNothing() {
        streams.reachable(Map.of());
        merge(slot(7, 1));
        assertEquals(List.of(), winner.records);
        assertEquals(List.of(false), outcomes);
        assertTrue(merges.isEmpty());
    }

    @Test
    void whatAWinnerThatIsGoneWasSentIsInVain() {
        merge(slot(7, 1));
        acknowledge();
        streams.reachable(Map.of());
        run();
        assertEquals(List.of(false), outcomes);
        answer(1, true);
        assertEquals(List.of(false), outcomes);
    }

    @Test
    void whatTheFormerLifeOfAWinnerWasSentIsInVain() {
        merge(slot(7, 1));
        streams.reachable(Map.of(WINNER, 2L));
        run();
        assertEquals(List.of(false), outcomes);
        assertEquals(2, winner.records.size(), "it is not for the merge itself to begin anew");
    }

    @Test
    void anAnswerThatDoesNotComeAfterAllWasAppliedIsLost() {
        merge(slot(7, 1), slot(8, 1));
        pass(60_000);
        assertEquals(List.of(), outcomes, "it is not applied yet");
        acknowledge();
        answer(1, true);
        pass(1000);
        assertEquals(List.of(), outcomes);
        pass(1);
        assertEquals(List.of(false), outcomes);
        assertTrue(merges.isEmpty());
    }

    @Test
    void anAnswerToAnEarlierTryDoesNotCountForTheNext() {
        Slot slot = slot(7, 1);
        merge(slot);
        acknowledge();
        pass(1001);
        merge(slot);
        assertEquals("end of 7 in 2", winner.records.get(3), "all of it is sent again");
        acknowledge();
        answer(1, true);
        assertEquals(List.of(false), outcomes);
        answer(2, true);
        assertEquals(List.of(false, true), outcomes);
    }

    @Test
    void aMergeThatFailsIsInVainAndOthersGoOn() {
        NodeId other = new NodeId("2".repeat(40));
        streams.reachable(Map.of(WINNER, 1L, other, 1L));
        Objects.requireNonNull(streams.present(other)).close();
        opening = false;
        merges.add(List.of(slot(7, 1)), other, outcomes::add);
        merge(slot(8, 1));
        assertEquals(List.of(false), outcomes);
        acknowledge();
        answer(2, true);
        assertEquals(List.of(false, true), outcomes);
    }
}
