package dev.rondo.server.command;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The options that are followed by an expiry. */
public enum ExpiryOption {
    EX,
    PX,
    EXAT,
    PXAT;

    private static final List<ExpiryOption> ALL = List.of(values());

    private final String word = name().toLowerCase(Locale.ROOT);

    /** The option with this name, in upper or lower case; null if there is none. */
    public static @Nullable ExpiryOption named(byte[] name) {
        for (ExpiryOption option : ALL) {
            if (Arguments.is(name, option.word)) {
                return option;
            }
        }
        return null;
    }

    public boolean isInSeconds() {
        return this == EX || this == EXAT;
    }

    /** Whether the expiry is a point in time and not a duration. */
    public boolean isAbsolute() {
        return this == EXAT || this == PXAT;
    }

    /** Parses the expiry of a key; see {@link KeyExpiry#toUnixMs}. */
    public long toUnixMs(Call call, byte[] argument) {
        return KeyExpiry.toUnixMs(call, Arguments.toLong(argument), isInSeconds(), isAbsolute());
    }
}
