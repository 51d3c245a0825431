package dev.rondo.server.consensus.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Message;
import dev.rondo.raft.core.Position;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacketTest {
    private static final MemberId FROM = new MemberId(1, 1);
    private static final MemberId TO = new MemberId(2, 1);
    private static final GroupMessage HEARTBEAT = new GroupMessage(1, new Message.Heartbeat(FROM, TO, 1, 0, 0, false));

    private static GroupMessage entry(long index, int bytes) {
        List<Entry> entries = List.of(new Entry(index, 1, new Entry.Command(ByteBuffer.allocate(bytes))));
        return new GroupMessage(0, new Message.AppendRequest(FROM, TO, 1, new Position(index - 1, 1), entries, 0));
    }

    private static Packet packet(boolean isBulk, GroupMessage... messages) {
        return new Packet(List.of(messages), GroupMessage.sizeBytes(List.of(messages)), isBulk);
    }

    @Test
    void aProbeNeverHoldsUpHeartbeats() {
        GroupMessage probe = new GroupMessage(1, new Message.Probe(FROM, TO, 1, 64 * 1024));
        assertEquals(
                List.of(false, true),
                Packet.of(List.of(probe, HEARTBEAT)).stream()
                        .map(Packet::isBulk)
                        .toList());
    }

    @Test
    void smallMessagesShareAPacket() {
        GroupMessage small = entry(1, 100);
        assertEquals(List.of(packet(false, small, HEARTBEAT)), Packet.of(List.of(small, HEARTBEAT)));
    }

    @Test
    void aSmallEntryDoesNotOvertakeALargeOne() {
        GroupMessage large = entry(1, 256 * 1024);
        GroupMessage small = entry(2, 100);
        assertEquals(List.of(packet(true, large), packet(true, small)), Packet.of(List.of(large, small)));
    }

    @Test
    void aHeartbeatDoesNotWaitBehindEntries() {
        GroupMessage large = entry(1, 100_000);
        assertEquals(List.of(packet(false, HEARTBEAT), packet(true, large)), Packet.of(List.of(large, HEARTBEAT)));
    }
}
