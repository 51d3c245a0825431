package dev.rondo.server.config;

/**
 * The letters of {@code notify-keyspace-events}. They are shown in a fixed order and only once. (Redis shows no n
 * beside A, and so loses it when it rewrites its configuration.)
 */
final class EventLetters implements ValueParser<String> {
    /** The classes in display order. A stands for all but the last one. */
    private static final String CLASSES = "g$lshzxetdn";

    private static final String ALL = CLASSES.substring(0, CLASSES.length() - 1);
    /** Shown after the classes: the channels K and E, and misses (m), which A does not include. */
    private static final String OTHERS = "KEm";

    @Override
    public String parse(String text, String present) throws ConfigException {
        String letters = text.replace("A", ALL);
        if (!letters.chars().allMatch(letter -> (CLASSES + OTHERS).indexOf(letter) >= 0)) {
            throw new ConfigException("Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
        }
        String classes = present(letters, CLASSES);
        return classes.replace(ALL, "A") + present(letters, OTHERS);
    }

    private static String present(String letters, String among) {
        StringBuilder present = new StringBuilder();
        among.chars().filter(letter -> letters.indexOf(letter) >= 0).forEach(present::appendCodePoint);
        return present.toString();
    }
}
