package dev.rondo.server.rdb;

import dev.rondo.server.resp.Ascii;
import java.util.Arrays;

/** A key has a value that the server of a {@link Dialect} can't load. */
public final class UnloadableValueException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_SHOWN_BYTES = 100;

    /** @param kind see {@link Dialect#unloadableKind} */
    public UnloadableValueException(byte[] key, String kind, Dialect dialect) {
        super(reason(key, kind, dialect));
    }

    public static String reason(byte[] key, String kind, Dialect dialect) {
        return "the key '" + printable(key) + "' has " + kind + ", which " + dialect.label() + " can't load";
    }

    private static String printable(byte[] key) {
        return Ascii.string(Arrays.copyOf(key, Math.min(key.length, MAX_SHOWN_BYTES)))
                .replaceAll("[^ -~]", "?");
    }
}
