package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.HardState;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.core.StoredState;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StoredGroupTest {
    private static final List<MemberId> NODES =
            LongStream.range(0, 5).mapToObj(node -> new MemberId(node, 1)).toList();

    @Test
    void aLaterTermBeatsTheLongerLogOfADeposedLeader() {
        StoredGroup deposed = stored(new Snapshot(9, 1, voters(3)));
        StoredGroup behind = stored(new Snapshot(5, 2, voters(3)));
        StoredGroup newest = stored(new Snapshot(5, 2, voters(3)), new Entry(6, 2, new Entry.TermStart()));
        assertEquals(
                List.of(newest, behind, deposed),
                Stream.of(deposed, behind, newest)
                        .sorted(StoredGroup.NEWEST_FIRST)
                        .toList());
    }

    @Test
    void halfOfTheVotersMeetEveryQuorumBeforeAndAfterTheLastChange() {
        StoredGroup shrinking = stored(new Snapshot(5, 1, voters(5)), new Entry(6, 1, voters(4)));
        assertTrue(stored(new Snapshot(6, 1, voters(4))).isEveryQuorumMetBy(NODES.subList(0, 2)));
        assertFalse(shrinking.isEveryQuorumMetBy(NODES.subList(0, 2)));
        assertTrue(shrinking.isEveryQuorumMetBy(NODES.subList(0, 3)));
        assertFalse(stored(new Snapshot(6, 1, voters(3))).isEveryQuorumMetBy(NODES.subList(2, 5)));
    }

    private static Members voters(int count) {
        return new Members(NODES.subList(0, count), List.of());
    }

    private static StoredGroup stored(Snapshot checkpoint, Entry... entries) {
        return new StoredGroup(
                0, NODES.get(0), new StoredState(HardState.NEW, checkpoint, List.of(entries)), Path.of(""));
    }
}
