package dev.rondo.server.replication.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.NodeId;
import dev.rondo.server.ManualRuntime;
import dev.rondo.server.replication.proto.ReplicationProtos.ReplicationControl;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StreamsTest {
    private static final int KB = 1024;
    private static final NodeId SLOW = new NodeId("1".repeat(40));
    private static final NodeId SLOWER = new NodeId("2".repeat(40));

    private static final class Silent implements ReplicationTransport {
        @Override
        public boolean send(NodeId to, byte[] message, int length) {
            return true;
        }

        @Override
        public void sendControl(NodeId to, ReplicationControl message) {}
    }

    private final Streams streams = new Streams(
            new StreamSettings(ManualRuntime.stepped(() -> 0), 4 * KB, 16 * KB, 0),
            new Silent(),
            1,
            () -> 0,
            stream -> {},
            stream -> {});

    @Test
    void theLongestStreamIsDroppedWhenAllTogetherTakeTooMuch() {
        streams.reachable(Map.of(SLOW, 1L, SLOWER, 1L));
        PeerStream slow = streams.to(SLOW);
        PeerStream slower = streams.to(SLOWER);
        slow.append(new byte[1000 * KB], 1000 * KB); // the largest record does not count
        for (int i = 0; i < 100; i++) {
            slow.append(new byte[KB], KB);
            slower.append(new byte[2 * KB], 2 * KB);
        }
        streams.fitInto(350 * KB);
        assertTrue(slower.waitingBytes() > 0);

        streams.fitInto(250 * KB);
        streams.fitInto(250 * KB);
        assertEquals(0, slower.waitingBytes());
        assertTrue(slow.waitingBytes() > 0);
    }
}
