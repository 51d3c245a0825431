package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertNull;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Fails every test in which a replay fails or differs. Otherwise repairs would hide the bugs that cause them. */
public final class UnexplainedRepairs extends AppenderBase<ILoggingEvent>
        implements BeforeEachCallback, AfterEachCallback {
    /** Marks a test, or a class of tests, that damages keys on purpose. */
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Expected {}

    private static final Pattern FAILED_REPLAY =
            Pattern.compile("needs a repair|of its primary fails here|of the append-only log fails");

    private final AtomicReference<String> first = new AtomicReference<>();

    @Override
    public void beforeEach(ExtensionContext context) {
        start();
        ((Logger) LoggerFactory.getLogger("dev.rondo.server")).addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (FAILED_REPLAY.matcher(String.valueOf(event.getMessage())).find()) {
            first.compareAndSet(null, event.getFormattedMessage());
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        String repair = first.getAndSet(null);
        if (!context.getRequiredTestClass().isAnnotationPresent(Expected.class)
                && !context.getRequiredTestMethod().isAnnotationPresent(Expected.class)) {
            assertNull(repair);
        }
    }
}
