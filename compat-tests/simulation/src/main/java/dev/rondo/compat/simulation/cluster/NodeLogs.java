package dev.rondo.compat.simulation.cluster;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import dev.rondo.compat.simulation.kernel.Scheduler;
import dev.rondo.compat.simulation.kernel.SimulatedThread;
import dev.rondo.server.rdb.RdbFormatException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the logs of simulated nodes into the timeline of their simulation. A node survives most of its own bugs, and
 * only logs them. So a logged exception that only a bug can throw ends the simulation.
 */
final class NodeLogs extends UnsynchronizedAppenderBase<ILoggingEvent> {

    /** Logback is static, so all simulations of a JVM share the appender. */
    private static final NodeLogs INSTANCE = install();

    /** A repair would hide the bug that has made it necessary. */
    private static final Pattern FAILED_REPLAY =
            Pattern.compile("needs a repair|of its primary fails here|of the append-only log fails|replica differs");

    private static final List<Class<?>> EXPECTED = List.of(
            IOException.class,
            RdbFormatException.class,
            InterruptedException.class,
            TimeoutException.class,
            RejectedExecutionException.class,
            CancellationException.class);

    private final Map<Scheduler, Capture> captures = new ConcurrentHashMap<>();

    /** The logs of one simulation. */
    static final class Capture implements AutoCloseable {
        private final Scheduler scheduler;
        private final Timeline timeline;
        private final List<Pattern> expected = new ArrayList<>();

        private Capture(Scheduler scheduler, Timeline timeline) {
            this.scheduler = scheduler;
            this.timeline = timeline;
        }

        void expect(Pattern lines) {
            expected.add(lines);
        }

        private void add(SimulatedThread thread, ILoggingEvent event) {
            Throwable cause = event.getThrowableProxy() instanceof ThrowableProxy proxy ? proxy.getThrowable() : null;
            String level = event.getLevel().equals(Level.INFO) ? "" : event.getLevel() + " ";
            String line = level + event.getFormattedMessage() + (cause == null ? "" : ": " + cause);
            timeline.add(thread.process().name(), line);
            if ((isBug(cause) || FAILED_REPLAY.matcher(line).find())
                    && expected.stream().noneMatch(each -> each.matcher(line).find())) {
                scheduler.fail(thread + " has logged a bug: " + event.getFormattedMessage(), cause);
            }
        }

        @Override
        public void close() {
            INSTANCE.captures.remove(scheduler);
        }
    }

    private static NodeLogs install() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        NodeLogs appender = new NodeLogs();
        appender.setContext(context);
        appender.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.INFO);
        return appender;
    }

    /** Starts to capture the logs of a simulation. */
    static Capture capture(Scheduler scheduler, Timeline timeline) {
        Capture capture = new Capture(scheduler, timeline);
        INSTANCE.captures.put(scheduler, capture);
        return capture;
    }

    @Override
    protected void append(ILoggingEvent event) {
        Scheduler scheduler = Scheduler.current();
        SimulatedThread thread = scheduler == null ? null : scheduler.currentThread();
        Capture capture = scheduler == null ? null : captures.get(scheduler);
        if (thread != null && capture != null && thread.process().isAlive()) {
            capture.add(thread, event);
        }
    }

    /** The innermost cause decides, because nodes wrap any failure into an IOException, and the reverse. */
    private static boolean isBug(@Nullable Throwable failure) {
        if (failure != null && failure.getCause() != null) {
            return isBug(failure.getCause());
        }
        return failure != null && EXPECTED.stream().noneMatch(kind -> kind.isInstance(failure));
    }
}
