package dev.rondo.compat.clients.changes;

import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;

/** Something that an application does again and again, with a client of its own. */
public interface Use extends AutoCloseable {
    /** The cluster has these keys all the time. The value of each is its name. */
    List<String> LASTING_KEYS = names("lasting:", 900);

    String LASTING_PATTERN = "lasting:*";

    /** The client has got a part of the answer, and no error. */
    final class IncompleteException extends Exception {
        private static final long serialVersionUID = 1L;

        private final boolean isOfWrites;

        /** @param isOfWrites whether writes are missing. A crash can cause that, unless replication is synchronous */
        public IncompleteException(String message, boolean isOfWrites) {
            super(message);
            this.isOfWrites = isOfWrites;
        }

        boolean isOfWrites() {
            return isOfWrites;
        }
    }

    /** Connects a client library to a cluster. */
    interface Library {
        /**
         * Creates a client for one use.
         *
         * @param action as in the table of the manual
         * @param ports the nodes on 127.0.0.1
         * @param prefix begins the names that only this use has
         */
        Use open(String action, List<Integer> ports, String prefix) throws Exception;
    }

    /** One round of a use. */
    interface Round {
        void run() throws Exception;
    }

    /** Does it once. Any other exception than {@link IncompleteException} is an error that the application sees. */
    void run() throws Exception;

    @Override
    void close();

    static Use of(Round round, Runnable close) {
        return new Use() {
            @Override
            public void run() throws Exception {
                round.run();
            }

            @Override
            public void close() {
                close.run();
            }
        };
    }

    static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    /** Checks the result of a search for {@link #LASTING_PATTERN}. */
    static void checkAllFound(Collection<String> found) throws IncompleteException {
        long distinct = found.stream().distinct().count();
        if (distinct != LASTING_KEYS.size()) {
            throw new IncompleteException(distinct + " of " + LASTING_KEYS.size() + " keys", false);
        }
    }

    /** Checks the value of one of the {@link #LASTING_KEYS}. */
    static void checkValue(String key, String value) throws IncompleteException {
        if (!key.equals(value)) {
            throw new IncompleteException(key + " has the value " + value, false);
        }
    }

    /** Enough of the {@link #LASTING_KEYS} to reach every node. */
    static List<String> someKeys() {
        return LASTING_KEYS.subList(0, 24);
    }
}
