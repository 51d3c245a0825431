package dev.rondo.server.scripting;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the messages of redis.log become, so that a script can neither flood the log nor forge a line of the
 * node. Each interpreter has its own instance.
 */
final class ScriptLog {
    static final int MAX_MESSAGE_CHARS = 4096;
    static final int MAX_CHARS_PER_MINUTE = 256 * 1024;
    static final String TOO_MUCH = "Scripts log too much: messages are dropped for up to a minute";

    /** About what the log adds to a message. */
    private static final int PREFIX_CHARS = 40;

    private final LongSupplier nanoTime;
    private long minuteStartNs;
    private int chars;

    ScriptLog(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.minuteStartNs = nanoTime.getAsLong();
    }

    /** The line to log for a message; null for none. */
    @Nullable String line(CharSequence message) {
        long nowNs = nanoTime.getAsLong();
        if (nowNs - minuteStartNs >= TimeUnit.MINUTES.toNanos(1)) {
            minuteStartNs = nowNs;
            chars = 0;
        }
        if (chars > MAX_CHARS_PER_MINUTE) {
            return null;
        }
        StringBuilder line = new StringBuilder();
        message.chars().limit(MAX_MESSAGE_CHARS).forEach(c -> line.append(c < ' ' ? ' ' : (char) c));
        chars += PREFIX_CHARS + line.length();
        return chars > MAX_CHARS_PER_MINUTE ? TOO_MUCH : line.toString();
    }
}
