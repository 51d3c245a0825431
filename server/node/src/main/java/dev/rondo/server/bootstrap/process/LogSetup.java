package dev.rondo.server.bootstrap.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of a process without a logback configuration of its own. A file in XML would do the same, but reading it
 * takes a tenth of a node's start.
 *
 * <p>Rondo's own tests and tools name this class as a service of Logback. The server's jar must not, because it would
 * take over the log of every program that embeds a node.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_NORMAL_PRIORITY)
public final class LogSetup extends ContextAwareBase implements Configurator {
    static final String CONSOLE = "console";

    /** Loggers whose usual messages say nothing to the operator of a node. */
    private static final Map<String, Level> QUIET = Map.of(
            "org.jgroups", Level.WARN,
            "dev.rondo.membership.bus.BusTcp", Level.WARN,
            "org.jgroups.protocols.NAKACK4", Level.ERROR,
            // These two complain at each start on a machine that has only loopback.
            "org.jgroups.stack.Configurator", Level.ERROR,
            "io.netty.util.internal.MacAddressUtil", Level.ERROR,
            "io.netty.handler.ssl.SslHandler", Level.ERROR);

    /** Replaces Logback's default configuration. Only a main method may call this, before anything is logged. */
    public static void install() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context && !hasConfigurationOfUser()) {
            context.reset();
            new LogSetup().configure(context);
        }
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (hasConfigurationOfUser()) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setName(CONSOLE);
        console.setEncoder(text(context));
        console.start();
        QUIET.forEach((name, level) -> context.getLogger(name).setLevel(level));
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.INFO);
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(console);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** The encoder of {@code log-format text}. */
    static Encoder<ILoggingEvent> text(LoggerContext context) {
        TextLayout layout = new TextLayout();
        layout.setContext(context);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        return encoder;
    }

    private static boolean hasConfigurationOfUser() {
        ClassLoader loader = LogSetup.class.getClassLoader();
        return System.getProperty("logback.configurationFile") != null
                || loader.getResource("logback-test.xml") != null
                || loader.getResource("logback.xml") != null;
    }
}
