package dev.rondo.compat.differential;

import java.util.List;

/**
 * The keys that random commands use. There are few, so that different commands often use the same key, and some names
 * are awkward. In a cluster, nearly all keys have the same hash tag. The others are in other slots, and a command that
 * uses both must be refused.
 */
public final class KeyNames {
    private static final int USUAL_PERCENT = 98;
    private static final List<String> NAMES = List.of(
            "a",
            "b",
            "c",
            "d",
            "e",
            "key:1",
            "key:2",
            "key:3",
            "longer key with spaces and {braces} in it",
            "k*",
            "k[1]",
            "\0\u00ff\r\n",
            "",
            "10");

    public static final KeyNames ANY_SLOT = new KeyNames("", "");
    public static final KeyNames ONE_HASH_TAG = new KeyNames("{tag}", "");

    private final String usualPrefix;
    private final String otherPrefix;

    private KeyNames(String usualPrefix, String otherPrefix) {
        this.usualPrefix = usualPrefix;
        this.otherPrefix = otherPrefix;
    }

    /** Nearly all names have the hash tag {@code usual}, and the rest have {@code other}. */
    static KeyNames tagged(String usual, String other) {
        return new KeyNames('{' + usual + '}', '{' + other + '}');
    }

    String pick(Draw draw) {
        return (draw.percent(USUAL_PERCENT) ? usualPrefix : otherPrefix) + draw.pick(NAMES);
    }
}
