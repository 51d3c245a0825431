package dev.rondo.server.bootstrap.process;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.Context;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.LoggerFactory;

/**
 * Writes the log of this process to a file instead of standard output. As in Redis, the file is opened for each line,
 * so that programs like logrotate can move it at any time.
 */
public final class LogFile extends AppenderBase<ILoggingEvent> {
    private final Path path;
    private final Encoder<ILoggingEvent> encoder;

    private LogFile(Path path, Encoder<ILoggingEvent> encoder) {
        this.path = path;
        this.encoder = encoder;
    }

    /**
     * Writes the log as the directives logfile, log-format and syslog-enabled say.
     *
     * @throws StartException if the file can't be written
     */
    public static void open(Config config) throws StartException {
        if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root
                && root.getAppender(LogSetup.CONSOLE) instanceof OutputStreamAppender<ILoggingEvent> console) {
            if (config.get(Config.LOG_FORMAT).equals("json")) {
                console.setEncoder(json(root.getLoggerContext()));
            } else if (config.get(Config.LOG_FORMAT).equals("logfmt")) {
                console.setEncoder(new Logfmt());
            }
            if (!config.get(Config.LOG_FILE).isEmpty()) {
                redirect(config, root, console);
            }
            if (config.get(Config.SYSLOG_ENABLED)) {
                Syslog syslog = new Syslog(config.get(Config.SYSLOG_IDENT), config.get(Config.SYSLOG_FACILITY));
                syslog.setContext(root.getLoggerContext());
                syslog.start();
                root.addAppender(syslog);
            }
        } // otherwise the user has configured the log in another way
    }

    /** The message of an event, and its stack trace if it has one. */
    static String text(ILoggingEvent event) {
        return event.getFormattedMessage()
                + (event.getThrowableProxy() == null
                        ? ""
                        : "\n" + ThrowableProxyUtil.asString(event.getThrowableProxy()));
    }

    /** An encoder that writes a JSON object for each event. */
    static Encoder<ILoggingEvent> json(Context context) {
        JsonEncoder encoder = new JsonEncoder();
        encoder.setContext(context);
        encoder.setWithSequenceNumber(false);
        encoder.setWithNanoseconds(false);
        encoder.setWithContext(false);
        encoder.setWithMarkers(false);
        encoder.setWithMDC(false);
        encoder.setWithKVPList(false);
        encoder.setWithMessage(false);
        encoder.setWithArguments(false);
        encoder.setWithFormattedMessage(true);
        encoder.start();
        return encoder;
    }

    /**
     * Redirects the log to the file that the directive logfile names. A relative path starts at the data folder.
     *
     * @throws StartException if the file can't be written
     */
    private static void redirect(Config config, Logger root, OutputStreamAppender<ILoggingEvent> console)
            throws StartException {
        Path path = config.dir().resolve(config.get(Config.LOG_FILE));
        LogFile file = new LogFile(path, console.getEncoder());
        try {
            Folders.create(config.dir());
            file.write(new byte[0]);
        } catch (IOException e) {
            throw new StartException("the logfile " + path + " can't be written: " + e, e);
        }
        file.setContext(root.getLoggerContext());
        file.start();
        root.addAppender(file);
        root.detachAppender(console);
    }

    @Override
    protected void append(ILoggingEvent event) {
        try {
            write(encoder.encode(event));
        } catch (IOException e) {
            addError("a line of the log is lost", e);
        }
    }

    private void write(byte[] bytes) throws IOException {
        Files.write(path, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
