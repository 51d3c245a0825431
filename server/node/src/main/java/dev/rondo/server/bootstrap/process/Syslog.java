package dev.rondo.server.bootstrap.process;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LevelToSyslogSeverity;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.net.SyslogAppenderBase;
import dev.rondo.server.net.UnixDatagram;
import dev.rondo.server.resp.OneLine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the log to the socket that syslog(3) uses. Logback's own appender needs UDP, which most machines have off. */
final class Syslog extends AppenderBase<ILoggingEvent> {
    private static final Logger log = LoggerFactory.getLogger(Syslog.class);
    private static final String SOCKET = "/dev/log";
    private static final int MAX_BYTES = 8192;

    private final String tag;
    private final int facility;
    private boolean isFailing; // Logback calls append under a lock

    Syslog(String ident, String facility) {
        this.tag = ident + "[" + ProcessHandle.current().pid() + "]: ";
        this.facility = SyslogAppenderBase.facilityStringToint(facility);
    }

    /** One line in the form of RFC 3164. The service adds the time and the host. */
    byte[] message(ILoggingEvent event) {
        String line = OneLine.escaped(tag + LogFile.text(event));
        byte[] bytes =
                ("<" + (facility + LevelToSyslogSeverity.convert(event)) + ">" + line).getBytes(StandardCharsets.UTF_8);
        return Arrays.copyOf(bytes, Math.min(bytes.length, MAX_BYTES));
    }

    @Override
    protected void append(ILoggingEvent event) {
        try {
            UnixDatagram.send(SOCKET, message(event));
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) { // Logback passes this line only to the other appenders
                log.warn("The syslog at {} takes no messages: {}", SOCKET, e.toString());
            }
            isFailing = true;
        }
    }
}
