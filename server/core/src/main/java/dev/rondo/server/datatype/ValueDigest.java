package dev.rondo.server.datatype;

import dev.rondo.server.encoding.ElementVisitor;
import dev.rondo.server.encoding.StringBytes;

/**
 * Receives the content of one value, for DEBUG DIGEST or for the comparison of a replica with its primary. The order of
 * calls matters, except among those of {@code unordered}.
 */
public interface ValueDigest extends ElementVisitor {
    /** Adds the next element of a sequence. */
    default void bytes(byte[] element) {
        bytes(element, 0, element.length);
    }

    /** Adds a string value, with the same result as {@link #bytes(byte[])}. */
    void string(StringBytes string);

    /** Adds a member of a set. */
    void unordered(byte[] member);

    /** Adds an entry of a map. */
    void unordered(byte[] name, byte[] value);

    /** Adds an entry of a map of numbers. */
    void unordered(byte[] name, double value);

    /** Whether to add the state that Redis leaves out of DEBUG DIGEST, such as consumer groups. */
    boolean includesMetadata();
}
