package dev.rondo.server.config;

import dev.rondo.server.resp.Ascii;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The "user" lines of a configuration: those read at start, and those that CONFIG REWRITE writes. */
public final class UserLines {
    static final String NAME = "user";

    private final Map<String, List<byte[]>> rules = new LinkedHashMap<>();
    private volatile Supplier<List<String>> present = List::of;

    UserLines() {}

    /**
     * Adds a line that was read at start.
     *
     * @param words the name and the rules
     * @throws ConfigException if the user is already defined
     */
    void add(List<byte[]> words) throws ConfigException {
        if (rules.put(Ascii.string(words.get(0)), List.copyOf(words.subList(1, words.size()))) != null) {
            throw new ConfigException("Duplicate user found. A user can only be defined once in config files");
        }
    }

    /** The rules read at start, by user name. */
    public Map<String, List<byte[]>> rules() {
        return rules;
    }

    /** Sets the source of the current lines, such as "user alice on ...". */
    public void describe(Supplier<List<String>> lines) {
        present = lines;
    }

    List<String> present() {
        return present.get();
    }
}
