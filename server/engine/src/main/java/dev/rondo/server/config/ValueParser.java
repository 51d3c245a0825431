package dev.rondo.server.config;

import java.util.List;

/**
 * The text format of a directive's value.
 *
 * @param <T> the Java type of the value
 */
interface ValueParser<T> {
    /**
     * Parses a value.
     *
     * @param present the current value, for formats where a text may change only a part of it
     * @throws ConfigException with the error message of Redis
     */
    T parse(String text, T present) throws ConfigException;

    /** The value as CONFIG GET shows it. */
    default String format(T value) {
        return value.toString();
    }

    /** The value in a configuration file: the text after the name, with one element for each line. */
    default List<String> inFile(T value) {
        String text = format(value);
        return List.of(text.isEmpty() ? "\"\"" : text);
    }

    /** Whether a line of a configuration file may have several words after the name. */
    default boolean takesSeveralWords() {
        return false;
    }
}
