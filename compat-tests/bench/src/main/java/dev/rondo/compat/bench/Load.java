package dev.rondo.compat.bench;

import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** What the users of an application ask of one server or cluster. It has state, and is for one thread. */
interface Load {
    /** The size of the largest value. */
    int MAX_VALUE_BYTES = 100_000;

    /**
     * A command with a key.
     *
     * @param valueBytes the size of a value that follows the words; 0 if there is none
     */
    record Request(List<String> words, int valueBytes) {
        private static final Set<String> READS = Set.of("GET", "HGETALL", "ZREVRANK", "ZREVRANGE");

        static Request of(String... words) {
            return new Request(Arrays.asList(words), 0);
        }

        Request withValue(int bytes) {
            return new Request(words, bytes);
        }

        String key() {
            return words.get(words.get(0).startsWith("EVAL") ? 3 : 1);
        }

        boolean isRead() {
            return READS.contains(words.get(0));
        }
    }

    /**
     * What a user needs to know of a reply.
     *
     * @param size the length of a string or an array; -1 for a null reply, and 0 for others
     * @param text the text of a short string; otherwise empty
     */
    record Answer(int size, String text) {
        static final Answer NONE = new Answer(0, "");

        boolean isNull() {
            return size < 0;
        }
    }

    /** Sends one request at a time. */
    interface User {
        /** Gets the answer to the last request, or {@link Answer#NONE} at first, and returns the next request. */
        Request next(Answer last);
    }

    /** The reads of a load, and how many of them have found their key. */
    record Hits(long hits, long reads) {
        /** NaN if there was no read. */
        double percentSince(Hits earlier) {
            return 100.0 * (hits - earlier.hits) / (reads - earlier.reads);
        }
    }

    User newUser();

    /** Whether the server has got the data that a measurement needs. */
    default boolean isFilled() {
        return true;
    }

    default Hits hits() {
        return new Hits(0, 0);
    }
}
