package dev.rondo.server.bootstrap.process;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import dev.rondo.server.resp.OneLine;

/**
 * The log as plain text. A message is one line, whatever text of users it has. The lines of a stack trace are indented,
 * so the message of an exception can't pass for an event either.
 */
final class TextLayout extends PatternLayout {

    TextLayout() {
        setPattern("%d{\"yyyy-MM-dd HH:mm:ss.SSS\"} %-5level %logger{0} - %nopex");
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        StringBuilder text = new StringBuilder(super.doLayout(event));
        text.append(OneLine.escaped(String.valueOf(event.getFormattedMessage())))
                .append('\n');
        if (event.getThrowableProxy() != null) {
            ThrowableProxyUtil.asString(event.getThrowableProxy()).lines().forEach(line -> {
                int depth = (int) line.chars().takeWhile(c -> c == '\t').count();
                text.repeat('\t', depth + 1)
                        .append(OneLine.escaped(line.substring(depth)))
                        .append('\n');
            });
        }
        return text.toString();
    }
}
