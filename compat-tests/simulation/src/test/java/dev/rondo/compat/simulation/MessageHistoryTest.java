package dev.rondo.compat.simulation;

import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.simulation.MessageHistory.Message;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Shows the checker broken histories. */
class MessageHistoryTest {
    private final MessageHistory history = new MessageHistory(List.of("a"), Duration.ZERO);

    /** Publishes a message for each number of receivers, with this time between two replies. */
    private void publish(long pauseMs, int... receivers) {
        for (int i = 0; i < receivers.length; i++) {
            history.published(new Message("a", i), receivers[i], ofMillis((i + 1) * pauseMs));
        }
    }

    private void hear(int... numbers) {
        IntStream.of(numbers).forEach(number -> history.heard("a", new Message("a", number)));
    }

    @Test
    void eachMessageOnceIsRight() {
        publish(10, 1, 1, 1);
        hear(0, 1, 2);

        assertEquals(List.of(), history.violations());
    }

    @Test
    void aRepeatedMessageIsFound() {
        publish(10, 1, 1);
        hear(0, 1, 0);

        assertEquals(List.of("The subscriber at a has got a:0 twice"), history.violations());
    }

    @Test
    void aGapIsFoundAlsoIfTheSubscriberIsClosedLater() {
        publish(2000, 1, 1, 1);
        hear(0, 2);
        history.subscriberClosed("a");

        assertEquals(List.of("The subscriber at a has gone on without a:1"), history.violations());
    }

    @Test
    void aMissingLastMessageIsFound() {
        publish(10, 1, 1);
        hear(0);

        assertEquals(List.of("The subscriber at a is connected, and has not got a:1"), history.violations());
    }

    @Test
    void aWrongNumberOfReceiversIsFound() {
        publish(10, 1, 0);
        hear(0, 1);

        assertEquals(List.of("PUBLISH of a:1 has counted 0 subscribers of 1"), history.violations());
    }

    @Test
    void aSubscriberMayCloseAfterALongPause() {
        publish(2000, 1, 0);
        hear(0);
        history.subscriberClosed("a");

        assertEquals(List.of(), history.violations());
    }

    @Test
    void aSubscriberMayNotCloseInAQuickSwitch() {
        publish(500, 1, 0);
        hear(0);
        history.subscriberClosed("a");

        assertEquals(
                List.of("The subscriber at a was closed, although the longest pause was 500 ms"), history.violations());
    }

    @Test
    void aNodeThatHasLostThePrimaryExcusesOnlyItsOwnClients() {
        publish(500, 2, 2, 2, 1);
        history.publisherClosed("b", ofMillis(2100));
        history.subscriberClosed("b");
        history.subscriberClosed("a");

        assertEquals(
                List.of("The subscriber at a was closed, although the longest pause was 500 ms"), history.violations());
    }
}
