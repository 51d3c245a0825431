package dev.rondo.server.acl;

import dev.rondo.server.encoding.Glob;
import dev.rondo.server.encoding.SeededHash;
import dev.rondo.server.resp.Ascii;

/** A glob pattern of a rule, as text (one char for each byte) and in the form for matching. Immutable. */
final class GlobPattern {
    private final String text;
    private final byte[] bytes;
    private final Glob glob;

    GlobPattern(String text) {
        this.text = text;
        this.bytes = Ascii.bytes(text);
        this.glob = Glob.of(bytes);
    }

    boolean matches(byte[] name) {
        return glob.matches(name);
    }

    boolean matchesAnything() {
        return text.equals("*");
    }

    /** Whether the name is equal to the text of this pattern. */
    boolean is(byte[] name) {
        return java.util.Arrays.equals(bytes, name);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof GlobPattern pattern && pattern.text.equals(text);
    }

    @Override
    public int hashCode() {
        return SeededHash.of(bytes);
    }

    @Override
    public String toString() {
        return text;
    }
}
