package dev.rondo.server.config;

import dev.rondo.server.command.KeyspaceEvents;

/**
 * The letters of {@code notify-keyspace-events}. They are shown in a fixed order and only once. (Redis shows no n, o or
 * c beside A, and so loses them when it rewrites its configuration.)
 */
final class EventLetters implements ValueParser<String> {
    private static final String ALL = KeyspaceEvents.ALL;
    /** All letters in display order. */
    private static final String LETTERS = ALL + "nocKEmSTIV";

    @Override
    public String parse(String text, String present) throws ConfigException {
        String letters = text.replace("A", ALL);
        if (!letters.chars().allMatch(letter -> LETTERS.indexOf(letter) >= 0)) {
            throw new ConfigException("Invalid event class character. Use 'Ag$lshzxeKEtmdnocaSTIV'.");
        }
        StringBuilder shown = new StringBuilder();
        LETTERS.chars().filter(letter -> letters.indexOf(letter) >= 0).forEach(shown::appendCodePoint);
        return shown.toString().replace(ALL, "A");
    }
}
