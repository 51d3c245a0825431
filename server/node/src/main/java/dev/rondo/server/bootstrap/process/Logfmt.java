package dev.rondo.server.bootstrap.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.encoder.JsonEscapeUtil;
import java.nio.charset.StandardCharsets;

/** Writes each event as one line of name=value pairs. The levels have the names of the directive loglevel. */
final class Logfmt extends EncoderBase<ILoggingEvent> {
    @Override
    public byte[] encode(ILoggingEvent event) {
        String level = switch (event.getLevel().toInt()) {
            case Level.TRACE_INT -> "debug";
            case Level.DEBUG_INT -> "verbose";
            case Level.INFO_INT -> "notice";
            default -> "warning";
        };
        String message = JsonEscapeUtil.jsonEscapeString(LogFile.text(event)).replace("\\/", "/");
        String line = "pid=" + ProcessHandle.current().pid() + " timestamp=\"" + event.getInstant() + "\" level="
                + level + " message=\"" + message + "\"\n";
        return line.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] headerBytes() {
        return new byte[0];
    }

    @Override
    public byte[] footerBytes() {
        return new byte[0];
    }
}
