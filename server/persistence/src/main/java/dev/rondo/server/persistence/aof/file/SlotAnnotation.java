package dev.rondo.server.persistence.aof.file;

import org.jspecify.annotations.Nullable;

/**
 * A line in the AOF of a cluster node, before the effects of each change: the position that the slot has after the
 * change. Redis takes the line for a comment.
 *
 * @param term the term of the slot's history, without spaces; {@link #UNKNOWN} if the contents are incomplete;
 *     null if the term is that of the slot's last annotation
 * @param sequence the number of the last write in this slot
 * @param version the version of the last write
 * @param nowMs Unix time in milliseconds at which the commands ran; 0 if no key may expire in a replay
 */
public record SlotAnnotation(int slot, @Nullable String term, long sequence, long version, long nowMs)
        implements AofUnit.Note {
    /** The term of incomplete contents. */
    public static final String UNKNOWN = "-";

    static final String PREFIX = "#SLOT ";
    private static final int MIN_FIELDS = 5;

    /** Reads a line of the AOF. Returns null if it is another comment. */
    static @Nullable SlotAnnotation parse(String line) throws UnreadableException {
        if (!line.startsWith(PREFIX)) {
            return null;
        }
        String[] fields = line.strip().split(" ");
        try {
            return new SlotAnnotation(
                    Integer.parseInt(fields[1]),
                    fields.length > MIN_FIELDS ? fields[MIN_FIELDS] : null,
                    Long.parseLong(fields[2]),
                    Long.parseLong(fields[3]),
                    Long.parseLong(fields[4]));
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
            throw new UnreadableException("a damaged note on a slot", false);
        }
    }
}
