package dev.rondo.server.config;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

    /** Like {@link #parse}, for the bytes that a user has given. */
    default T decode(byte[] value, T present) throws ConfigException {
        return parse(Utf8.decode(value), present);
    }

    /** The bytes of {@link #format}. */
    default byte[] encode(T value) {
        return format(value).getBytes(StandardCharsets.UTF_8);
    }

    /** The value as CONFIG GET shows it. */
    default String format(T value) {
        return value.toString();
    }

    /** The value in a configuration file: the text after the name, with one element for each line. */
    default List<String> inFile(T value) {
        return List.of(
                Stream.of(format(value).split(" ", -1)).map(ConfigLine::quoted).collect(Collectors.joining(" ")));
    }

    /** Whether a line of a configuration file may have several words after the name. */
    default boolean takesSeveralWords() {
        return false;
    }
}
