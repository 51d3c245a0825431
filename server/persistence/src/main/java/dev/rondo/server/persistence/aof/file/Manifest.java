package dev.rondo.server.persistence.aof.file;

import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.InlineParser;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The files of an AOF, in the text format of Redis 7. Each line has the form {@code file NAME seq NUMBER
 * type LETTER}. Immutable.
 *
 * @param base the file with the content at the beginning; null if that was empty
 * @param history files that are no longer needed, and can be deleted
 * @param increments files with the commands since then, in their order
 * @see <a href="https://github.com/redis/redis/blob/7.2/src/aof.c">aof.c, for the format</a>
 */
public record Manifest(@Nullable Part base, List<Part> history, List<Part> increments) {
    /**
     * A file of the AOF.
     *
     * @param name its name in the folder of the AOF
     * @param sequence counts the files of the same type from 1
     */
    public record Part(String name, long sequence) {}

    /** The manifest of a new AOF. */
    public static final Manifest EMPTY = new Manifest(null, List.of(), List.of());

    /** Maximum length of a line with its line break, as in Redis (MANIFEST_MAX_LINE). */
    static final int MAX_LINE_BYTES = 1024;

    private static final char BASE = 'b';
    private static final char HISTORY = 'h';
    private static final char INCREMENT = 'i';
    private static final int MIN_WORDS = 6;

    public Manifest {
        history = List.copyOf(history);
        increments = List.copyOf(increments);
    }

    /**
     * Parses the content of a manifest file.
     *
     * @throws CorruptAofException if redis-server would not accept it either; the message names the line
     */
    public static Manifest parse(byte[] text) throws CorruptAofException {
        Builder builder = new Builder();
        int number = 0;
        for (int from = 0; from < text.length; ) {
            number++;
            int end = from;
            while (end < text.length && text[end] != '\n') {
                end++;
            }
            if (end == text.length || end - from >= MAX_LINE_BYTES) {
                throw error(number, end == text.length ? "has no line break" : "is too long");
            }
            if (text[from] != '#') {
                builder.add(number, text, from, end);
            }
            from = end + 1;
        }
        if (number == 0) {
            throw new CorruptAofException("The manifest is empty");
        }
        return new Manifest(builder.base, builder.history, builder.increments);
    }

    private static CorruptAofException error(int line, String reason) {
        return new CorruptAofException("Line " + line + " of the manifest " + reason);
    }

    private static final class Builder {
        @Nullable Part base;

        final List<Part> history = new ArrayList<>();
        final List<Part> increments = new ArrayList<>();

        void add(int number, byte[] text, int from, int end) throws CorruptAofException {
            byte[][] words = InlineParser.split(text, from, end);
            if (words == null || words.length < MIN_WORDS || words.length % 2 != 0) {
                throw error(number, "is not in the form 'file NAME seq NUMBER type LETTER'");
            }
            String name = "";
            long sequence = 0;
            String type = "";
            for (int i = 0; i < words.length; i += 2) { // like Redis, ignores keys of newer versions
                String value = new String(words[i + 1], StandardCharsets.UTF_8);
                switch (Ascii.string(words[i]).toLowerCase(Locale.ROOT)) {
                    case "file" -> name = value;
                    case "seq" -> sequence = Ascii.isLong(words[i + 1]) ? Ascii.toLong(words[i + 1]) : 0;
                    case "type" -> type = value;
                    default -> {}
                }
            }
            if (name.isEmpty() || sequence <= 0 || type.isEmpty()) {
                throw error(number, "has no file name, no valid sequence number or no type");
            }
            if (name.contains("/") || name.contains("\\")) {
                throw error(number, "has a path instead of a file name");
            }
            add(number, type.charAt(0), new Part(name, sequence));
        }

        private void add(int number, char type, Part part) throws CorruptAofException {
            switch (type) {
                case BASE -> {
                    if (base != null) {
                        throw error(number, "has a second base file");
                    }
                    base = part;
                }
                case HISTORY -> history.add(part);
                case INCREMENT -> {
                    if (!increments.isEmpty() && part.sequence <= increments.getLast().sequence) {
                        throw error(number, "has a sequence number that does not increase");
                    }
                    increments.add(part);
                }
                default -> throw error(number, "has the unknown type '" + type + "'");
            }
        }
    }

    /** The content of the manifest file, which {@link #parse} accepts. */
    public byte[] toBytes() {
        StringBuilder text = new StringBuilder();
        if (base != null) {
            line(text, base, BASE);
        }
        history.forEach(each -> line(text, each, HISTORY));
        increments.forEach(each -> line(text, each, INCREMENT));
        return Ascii.bytes(text.isEmpty() ? "# no files\n" : text.toString()); // Redis refuses an empty manifest
    }

    private static void line(StringBuilder text, Part part, char type) {
        text.append("file ").append(quoted(part.name)).append(" seq ").append(part.sequence);
        text.append(" type ").append(type).append('\n');
    }

    /**
     * Returns the name in quotes if it has blanks, quotes or unprintable characters, which get the escapes of Redis.
     */
    private static String quoted(String name) {
        String quoted = Ascii.quoted(name.getBytes(StandardCharsets.UTF_8), Integer.MAX_VALUE);
        boolean isPlain = quoted.length() == name.length() + 2 && name.indexOf(' ') < 0 && name.indexOf('\'') < 0;
        return isPlain ? name : quoted;
    }

    /** Whether the lines for the files of an AOF with this name are short enough. */
    static boolean canHave(String logName) {
        return quoted(logName).length() < MAX_LINE_BYTES / 2;
    }

    /** Returns the base file that would follow the present one. */
    Part nextBase(String logName) {
        long sequence = base == null ? 1 : base.sequence + 1;
        return new Part(logName + "." + sequence + ".base.rdb", sequence);
    }

    /** Returns the incremental file that would follow the last one. */
    Part nextIncrement(String logName) {
        long sequence = increments.isEmpty() ? 1 : increments.getLast().sequence + 1;
        return new Part(logName + "." + sequence + ".incr.aof", sequence);
    }

    Manifest withIncrement(Part part) {
        List<Part> all = new ArrayList<>(increments);
        all.add(part);
        return new Manifest(base, history, all);
    }

    /** Replaces the base file and all increments before the given sequence number. They become history. */
    Manifest withBase(Part newBase, long firstIncrement) {
        List<Part> old = new ArrayList<>(history);
        if (base != null) {
            old.add(base);
        }
        List<Part> kept = new ArrayList<>();
        increments.forEach(each -> (each.sequence < firstIncrement ? old : kept).add(each));
        return new Manifest(newBase, old, kept);
    }
}
