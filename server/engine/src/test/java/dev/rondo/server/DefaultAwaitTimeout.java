package dev.rondo.server;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Gives a minute to each {@code await()} that names no limit. Such a wait only guards against a hang, and a busy
 * machine can need more than Awaitility's ten seconds. It also asks every 10 ms, not every 100. JUnit finds this
 * class as a service.
 */
public final class DefaultAwaitTimeout implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
        Awaitility.setDefaultPollInterval(Duration.ofMillis(10));
    }
}
