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

    public static final KeyNames ANY_SLOT = new KeyNames("", "", NAMES);
    public static final KeyNames ONE_HASH_TAG = new KeyNames("{tag}", "", NAMES);

    /** With so few keys, a command mostly finds what the commands before it have built. */
    static final KeyNames THREE = new KeyNames("", "", NAMES.subList(0, 3));

    private final String usualPrefix;
    private final String otherPrefix;
    private final List<String> names;

    private KeyNames(String usualPrefix, String otherPrefix, List<String> names) {
        this.names = names;
        this.usualPrefix = usualPrefix;
        this.otherPrefix = otherPrefix;
    }

    /** Nearly all names have the hash tag {@code usual}, and the rest have {@code other}. */
    static KeyNames tagged(String usual, String other) {
        return new KeyNames('{' + usual + '}', '{' + other + '}', NAMES);
    }

    String pick(Draw draw) {
        return (draw.percent(USUAL_PERCENT) ? usualPrefix : otherPrefix) + draw.pick(names);
    }
}
