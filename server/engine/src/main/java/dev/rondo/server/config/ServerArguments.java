package dev.rondo.server.config;

import dev.rondo.server.resp.Ascii;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The command line of a node, as that of redis-server. An option is "--name value...", "--name=value", or the one word
 * "--name value". No error repeats a word that may be a part of a password.
 *
 * @param file the configuration file; null if there is none
 * @param options each option as a line
 */
record ServerArguments(@Nullable Path file, List<ConfigLine> options) {
    private static final String DASHES = "--";

    /** @param words with one char for each byte */
    static ServerArguments parse(List<String> words) throws ConfigException {
        Path file = null;
        List<ConfigLine> options = new ArrayList<>();
        for (int at = 0; at < words.size(); ) {
            String word = words.get(at);
            if (word.startsWith(DASHES)) {
                int end = endOfOption(words, at);
                options.add(option(word, words.subList(at + 1, end)));
                at = end;
                continue;
            }
            Path path = path(word);
            if (!options.isEmpty() && (file != null || !Files.exists(path))) {
                throw new ConfigException(
                        DASHES + Secrets.shownName(options.getLast().name())
                                + ": wrong number of arguments; the word after its value is no configuration file");
            }
            if (file != null) {
                throw new ConfigException("there can be only one configuration file; an option begins with --");
            }
            file = path;
            at++;
        }
        return new ServerArguments(file, options);
    }

    private static Path path(String word) throws ConfigException {
        try {
            return Path.of(Utf8.checkedPath(Utf8.decode(Ascii.bytes(word))));
        } catch (ConfigException e) {
            throw new ConfigException("the name of the configuration file: " + e.getMessage());
        }
    }

    private static String nameOf(String option) {
        return option.substring(DASHES.length()).split("[=\\s]", 2)[0].toLowerCase(Locale.ROOT);
    }

    /** What follows the name in the same word. */
    private static String restOf(String option) {
        return option.substring(DASHES.length() + nameOf(option).length());
    }

    /**
     * The index after the values of the option that starts at {@code from}. Only the first value may begin with "--",
     * as a password can. A typo in the next option could otherwise pass for another value.
     */
    private static int endOfOption(List<String> words, int from) {
        int end = from + 1;
        if (!restOf(words.get(from)).isBlank() || end == words.size() || isKnownOption(words.get(end))) {
            return end;
        }
        end++;
        if (takesSeveralWords(nameOf(words.get(from)))) {
            while (end < words.size() && !words.get(end).startsWith(DASHES)) {
                end++;
            }
        }
        return end;
    }

    private static boolean isKnownOption(String word) {
        return word.startsWith(DASHES) && ConfigLine.isKnown(nameOf(word));
    }

    /** An unknown option takes all its words, so that the error is about its name. */
    private static boolean takesSeveralWords(String name) {
        Directive<?> directive = Config.find(name);
        return directive != null
                ? directive.takesSeveralWords()
                : name.equals(UserLines.NAME) || name.equals(RenameLines.NAME) || !ConfigLine.isKnown(name);
    }

    private static ConfigLine option(String word, List<String> values) throws ConfigException {
        String name = nameOf(word);
        String rest = restOf(word);
        if (rest.isBlank()) {
            return new ConfigLine(name, values.stream().map(Ascii::bytes).toList());
        }
        if (rest.startsWith("=")) {
            return new ConfigLine(name, List.of(Ascii.bytes(rest.substring(1))));
        }
        try {
            return new ConfigLine(name, ConfigLine.split(rest));
        } catch (ConfigException e) {
            throw new ConfigException(DASHES + Secrets.shownName(name) + ": " + e.getMessage());
        }
    }
}
