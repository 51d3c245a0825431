package dev.rondo.server.config;

import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.InlineParser;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * One line of a configuration file in the format of redis.conf: a name and its words, in quotes where necessary. Files
 * are read and written with one char for each byte. So lines that Rondo does not change keep their bytes in any
 * encoding.
 *
 * @param name in lower case; empty for an empty line or a comment
 * @param words the words after the name, without quotes
 */
public record ConfigLine(String name, List<byte[]> words) {
    static final ConfigLine EMPTY = new ConfigLine("", List.of());
    static final String INCLUDE = "include";

    static ConfigLine parse(String line) throws ConfigException {
        List<byte[]> all = line.stripLeading().startsWith("#") ? List.of() : split(line);
        if (all.isEmpty()) {
            return EMPTY;
        }
        return new ConfigLine(Ascii.string(all.getFirst()).toLowerCase(Locale.ROOT), all.subList(1, all.size()));
    }

    /** The words of a text with one char for each byte. */
    static List<byte[]> split(String text) throws ConfigException {
        if (text.indexOf(0) >= 0) { // the parser would ignore the rest
            throw new ConfigException("write a zero byte as \\x00, in quotes");
        }
        byte[][] words = InlineParser.split(Ascii.bytes(text), 0, text.length());
        if (words == null) {
            throw new ConfigException("unbalanced quotes");
        }
        return List.of(words);
    }

    /** Whether a line may begin with this name, which is in lower case. */
    static boolean isKnown(String name) {
        return Config.find(name) != null
                || List.of(INCLUDE, UserLines.NAME, RenameLines.NAME).contains(name)
                || StockDirectives.FORMER.contains(name)
                || ModuleLines.includes(name);
    }

    boolean isEmpty() {
        return name.isEmpty() && words.isEmpty();
    }

    /** The words with blanks between them, as CONFIG SET takes them. */
    byte[] value() {
        return Ascii.bytes(words.stream().map(Ascii::string).collect(Collectors.joining(" ")));
    }

    /** Formats a text as one word of a line, in quotes where necessary. */
    public static String quoted(String text) {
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
