package dev.rondo.compat.chaos.load;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class WritingThreadsTest {
    private final AtomicBoolean broken = new AtomicBoolean();

    private void write(String key, String value) {
        if (broken.get() && key.startsWith("client:3:")) {
            throw new IllegalStateException("as the test wants");
        }
    }

    @Test
    void oneThreadThatGetsNothingWrittenCountsWhileItWaitsAndAfterwards() {
        try (WritingThreads client = new WritingThreads("client", this::write, () -> {})) {
            client.start();
            client.forget();
            broken.set(true);
            Awaitility.await().until(client::pause, pause -> pause.presentMs() > 500 && pause.errors() > 0);
            broken.set(false);
            Awaitility.await().until(() -> client.pause().presentMs() < 500);
            assertTrue(client.pause().longestMs() > 500);
            client.forget();
            assertTrue(client.pause().errors() == 0);
        }
    }
}
