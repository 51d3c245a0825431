package dev.rondo.membership.bus;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import dev.rondo.membership.proto.ControlProtos.ControlMessage.KindCase;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ControlSenderTest {

    private static final Address TO = UUID.randomUUID();
    private static final ControlMessage TABLE = ControlCodec.table(1, SlotTable.NONE);

    private final Queue<KindCase> sent = new ConcurrentLinkedQueue<>();
    private final CountDownLatch room = new CountDownLatch(1);

    @AfterEach
    void makeRoom() {
        room.countDown();
    }

    private static ControlMessage parse(Message message) throws IOException {
        return ControlMessage.parseFrom(message.getArray());
    }

    private static KindCase kind(Message message) throws IOException {
        return parse(message).getKindCase();
    }

    private void untilSent(KindCase... kinds) {
        await().atMost(Duration.ofSeconds(20)).until(() -> sent.containsAll(List.of(kinds)));
    }

    @Test
    void wordsThatGoUnreliablyDoNotWaitBehindMailThatHasNoRoom() {
        ControlSender.Outlet full = message -> {
            if (!message.isFlagSet(Message.Flag.NO_RELIABILITY)) {
                room.await();
            }
            sent.add(kind(message));
        };
        try (ControlSender controlSender = new ControlSender(full, "test")) {
            controlSender.post(TO, TABLE, true);
            controlSender.post(TO, ControlCodec.membershipQuery(0, 0), false);
            untilSent(KindCase.MEMBERSHIP_QUERY);
            assertEquals(List.of(KindCase.MEMBERSHIP_QUERY), List.copyOf(sent));

            room.countDown();
            untilSent(KindCase.TABLE);
        }
    }

    @Test
    void ofWhatWaitsTheNewestOfEachKindIsSent() throws InterruptedException {
        CountDownLatch waiting = new CountDownLatch(1);
        Queue<ControlMessage> bodies = new ConcurrentLinkedQueue<>();
        ControlSender.Outlet slow = message -> {
            waiting.countDown();
            room.await();
            bodies.add(parse(message));
            sent.add(kind(message));
        };
        try (ControlSender controlSender = new ControlSender(slow, "test")) {
            controlSender.post(TO, ControlCodec.reportRequest(1, 0), true);
            waiting.await();
            controlSender.post(TO, ControlCodec.reportRequest(2, 0), true);
            controlSender.post(TO, ControlCodec.reportRequest(3, 0), true);
            controlSender.post(TO, TABLE, true);
            room.countDown();
            untilSent(KindCase.TABLE);
            assertEquals(
                    List.of(ControlCodec.reportRequest(1, 0), ControlCodec.reportRequest(3, 0), TABLE),
                    List.copyOf(bodies));
        }
    }

    @Test
    void aMessageThatCannotBeSentDoesNotKeepTheNextFromBeingSent() {
        for (Throwable failure : List.of(new IOException("gone"), new StackOverflowError())) {
            sent.clear();
            ControlSender.Outlet failing = message -> {
                if (kind(message) == KindCase.REPORT_REQUEST) {
                    sent.add(KindCase.REPORT_REQUEST);
                    if (failure instanceof Error error) {
                        throw error;
                    }
                    throw (Exception) failure;
                }
                sent.add(kind(message));
            };
            try (ControlSender controlSender = new ControlSender(failing, "test")) {
                controlSender.post(TO, ControlCodec.reportRequest(1, 0), true);
                untilSent(KindCase.REPORT_REQUEST);
                controlSender.post(TO, TABLE, true);
                untilSent(KindCase.TABLE);
                assertTrue(sent.contains(KindCase.TABLE));
            }
        }
    }
}
