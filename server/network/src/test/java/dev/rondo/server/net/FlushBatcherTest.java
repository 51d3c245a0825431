package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FlushBatcherTest {
    private final FlushBatcher flushes = new FlushBatcher();
    private final List<Runnable> endOfRound = new ArrayList<>();
    private final List<String> flushed = new ArrayList<>();

    @Test
    void shortRequestsAreFlushedTogetherAtTheEndOfTheRound() {
        read(1, "a", "b", "c", "d", "e");
        assertEquals(List.of(), flushed);

        endRound();
        assertEquals(List.of("a", "b", "c", "d", "e"), flushed);

        read(1, "f");
        endRound();
        assertEquals(List.of("a", "b", "c", "d", "e", "f"), flushed);
    }

    @Test
    void longPipelinesAreFlushedFourConnectionsAtATime() {
        read(100, "a", "b", "c");
        assertEquals(List.of(), flushed);

        read(100, "d", "e");
        assertEquals(List.of("a", "b", "c", "d"), flushed);
    }

    @Test
    void aReplyDoesNotWaitForTheEndOfAnotherClientsHugePipeline() {
        read(1, "a");
        flushes.willAnswer(500);
        flushes.willAnswer(32);
        assertEquals(List.of(), flushed);

        flushes.willAnswer(32);
        assertEquals(List.of("a"), flushed);
    }

    private void read(int requests, String... connections) {
        for (String connection : connections) {
            flushes.willAnswer(requests);
            flushes.add(() -> flushed.add(connection), endOfRound::add);
        }
    }

    private void endRound() {
        assertEquals(1, endOfRound.size());
        endOfRound.remove(0).run();
    }
}
