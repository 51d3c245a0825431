package dev.rondo.server.config;

import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.InlineParser;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/**
 * One line of a configuration file in the format of redis.conf: a name and its words, in quotes where necessary. Files
 * are read and written with one char for each byte. So lines that Rondo does not change keep their bytes in any
 * encoding.
 *
 * @param name in lower case; empty for an empty line or a comment
 * @param words the words after the name, without quotes
 */
public record ConfigLine(String name, List<byte[]> words) {
    private static final ConfigLine EMPTY = new ConfigLine("", List.of());

    static ConfigLine parse(String line) throws ConfigException {
        String trimmed = line.strip();
        if (trimmed.startsWith("#")) {
            return EMPTY;
        }
        byte[] bytes = trimmed.getBytes(StandardCharsets.ISO_8859_1);
        byte[][] words = InlineParser.split(bytes, 0, bytes.length);
        if (words == null) {
            throw new ConfigException("unbalanced quotes");
        }
        if (words.length == 0) {
            return EMPTY;
        }
        List<byte[]> all = List.of(words);
        return new ConfigLine(Ascii.string(words[0]).toLowerCase(Locale.ROOT), all.subList(1, all.size()));
    }

    boolean isEmpty() {
        return name.isEmpty();
    }

    /** The words, decoded from UTF-8. */
    List<String> texts() {
        return words.stream()
                .map(word -> new String(word, StandardCharsets.UTF_8))
                .toList();
    }

    /** Formats a text as one word of a line, in quotes where necessary. */
    static String quoted(String text) {
        return quotedWord(new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
    }

    /** Like {@link #quoted}, for a word with one char for each byte. */
    public static String quotedWord(String word) {
        return isBare(word) ? word : inQuotes(word);
    }

    private static boolean isBare(String word) {
        return !word.isEmpty() && word.chars().allMatch(c -> c > ' ' && c < 0x7f && c != '"' && c != '\'' && c != '\\');
    }

    private static String inQuotes(String word) {
        StringBuilder text = new StringBuilder("\"");
        for (int i = 0; i < word.length(); i++) {
            char c = word.charAt(i);
            if (c == '"' || c == '\\') {
                text.append('\\').append(c);
            } else if (c >= ' ' && c < 0x7f) {
                text.append(c);
            } else {
                text.append(String.format(Locale.ROOT, "\\x%02x", (int) c));
            }
        }
        return text.append('"').toString();
    }
}
