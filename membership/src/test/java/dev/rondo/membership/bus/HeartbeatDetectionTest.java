package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.bus.protocol.HeartbeatDetection;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.util.MessageBatch;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HeartbeatDetectionTest {
    private final Address sender = UUID.randomUUID();
    private final Address receiver = UUID.randomUUID();
    private final HeartbeatDetection sending = new HeartbeatDetection();
    private final LoneProtocol stack = new LoneProtocol(sending, sender);
    private final Message message = new EmptyMessage(receiver).setSrc(sender);

    @AfterEach
    void stop() {
        stack.close();
    }

    @Test
    void everyMessageToAMemberIsAHeartbeat() {
        stack.install(1, sender, receiver);

        assertTrue(isHeartbeat(false));
        assertTrue(isHeartbeat(true));
    }

    @Test
    void aRepeatedMessageIsNoHeartbeatWhileItsReceiverIsExcluded() {
        stack.install(1, sender, receiver);
        assertTrue(isHeartbeat(false));

        stack.install(2, sender);
        assertFalse(isHeartbeat(false));
        assertFalse(isHeartbeat(true));

        stack.install(3, sender, receiver);
        assertTrue(isHeartbeat(false));
    }

    @Test
    void onlyTheCheckOfASuspectOvertakesOtherMessages() {
        sending.down(message);
        assertFalse(message.isFlagSet(Message.Flag.OOB));

        sending.down(message.putHeader(new VERIFY_SUSPECT2().getId(), new VERIFY_SUSPECT2.VerifyHeader()));
        assertTrue(message.isFlagSet(Message.Flag.OOB));
    }

    /** Sends the message to a node that has heard of nobody yet. */
    private boolean isHeartbeat(boolean isInBatch) {
        HeartbeatDetection receiving = new HeartbeatDetection();
        try (LoneProtocol other = new LoneProtocol(receiving, receiver)) {
            other.install(1, receiver);
            sending.down(message);
            if (isInBatch) {
                receiving.up(new MessageBatch(receiver, sender, null, false, List.of(message)));
            } else {
                receiving.up(message);
            }
            return !receiving.printTimestamps().isEmpty();
        }
    }
}
