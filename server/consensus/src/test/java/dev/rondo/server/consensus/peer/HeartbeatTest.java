package dev.rondo.server.consensus.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.raft.core.MemberId;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.consensus.proto.RaftProtos.ClockReading;
import dev.rondo.server.consensus.proto.RaftProtos.NodeDetails;
import dev.rondo.server.consensus.proto.RaftProtos.NodeStatus;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HeartbeatTest {
    private static final ClockReading CLOCK = ClockReading.getDefaultInstance();
    private static final MemberId MEMBER = new MemberId(-7, Long.MAX_VALUE);

    private static void assertSurvives(Heartbeat heartbeat) throws IOException {
        assertEquals(heartbeat, Heartbeat.of(heartbeat.toMessage(CLOCK)));
    }

    private static Heartbeat.Led led(int group, int others) {
        return new Heartbeat.Led(
                group,
                1L << 40,
                -9,
                1234,
                LongStream.range(-3, others - 3).boxed().toList(),
                new Heartbeat.Condition(List.of(-3L), List.of(-2L), 1L << 40, group % 2 == 0));
    }

    @Test
    void everythingReachesTheOtherNodes() throws IOException {
        assertSurvives(new Heartbeat("", null, List.of(), 0, List.of()));
        assertSurvives(new Heartbeat("cluster", MEMBER, List.of(), 1, List.of(led(0, 0))));
        List<Integer> departures = IntStream.range(0, SlotGroups.GROUPS).boxed().toList();
        Heartbeat returning = new Heartbeat(
                "cluster",
                MEMBER,
                List.of(),
                0,
                departures,
                List.of(),
                List.of(),
                NodeDetails.newBuilder().setStarting(true).build());
        assertSurvives(returning);
        List<Heartbeat.Seen> seen = List.of(new Heartbeat.Seen(-7, 0), new Heartbeat.Seen(Long.MAX_VALUE, 1L << 40));
        assertSurvives(new Heartbeat(
                "cluster",
                MEMBER,
                List.of(),
                0,
                departures,
                List.of(led(3, 2)),
                seen,
                NodeDetails.getDefaultInstance()));
        assertEquals(MEMBER.after(63), returning.member(63));
        assertSurvives(new Heartbeat(
                "cluster",
                MEMBER,
                List.of(MEMBER, new MemberId(0, 0)),
                Long.MIN_VALUE,
                IntStream.range(0, SlotGroups.GROUPS)
                        .mapToObj(group -> led(group, group))
                        .toList()));
    }

    @Test
    void eachGroupHasABitForItsState() {
        Heartbeat heartbeat = new Heartbeat("cluster", MEMBER, List.of(), 1L << 63 | 1L << 5, List.of());
        assertEquals(
                List.of(5, 63),
                IntStream.range(0, SlotGroups.GROUPS)
                        .filter(heartbeat::hasLoaded)
                        .boxed()
                        .toList());
    }

    @Test
    void aClusterCanBeginWithHundredsOfNodes() throws IOException {
        List<MemberId> founders =
                IntStream.range(0, 300).mapToObj(i -> new MemberId(i, i)).toList();
        assertSurvives(new Heartbeat("cluster", MEMBER, founders, -1, List.of()));
    }

    @Test
    void damagedHeartbeatsAreRefused() {
        byte[] bytes = new Heartbeat("cluster", MEMBER, List.of(MEMBER), 2, List.of(led(1, 2)))
                .toMessage(CLOCK)
                .toByteArray();
        for (int length = 0; length < bytes.length; length++) {
            byte[] torn = Arrays.copyOf(bytes, length);
            assertThrows(IOException.class, () -> Heartbeat.of(NodeStatus.parseFrom(torn)));
        }
        Heartbeat unknownGroup = new Heartbeat("cluster", MEMBER, List.of(), 0, List.of(led(SlotGroups.GROUPS, 1)));
        assertThrows(IOException.class, () -> Heartbeat.of(unknownGroup.toMessage(CLOCK)));
        Heartbeat tooManyMembers = new Heartbeat("cluster", MEMBER, List.of(), 0, List.of(led(1, 101)));
        assertThrows(IOException.class, () -> Heartbeat.of(tooManyMembers.toMessage(CLOCK)));
    }
}
