package dev.rondo.compat.checks.history;

/**
 * What a client did with a key, and the reply. A key is either a register or a list. Constructors without a reply are
 * for operations with an unknown outcome.
 */
public sealed interface Action {
    /** The value of a register if the key is missing. */
    long MISSING = Long.MIN_VALUE;

    /** Describes the action, with its reply if there was one. */
    String words(boolean isAnswered);

    /** Reads a register: GET. */
    record Read(long value) implements Action {
        @Override
        public String words(boolean isAnswered) {
            return "read " + (isAnswered ? name(value) : "");
        }
    }

    /** Writes a register, whatever its value is: SET. */
    record Write(long value) implements Action {
        @Override
        public String words(boolean isAnswered) {
            return "write " + name(value);
        }
    }

    /**
     * Deletes a register: DEL.
     *
     * @param existed whether the key was there
     */
    record Delete(boolean existed) implements Action {
        public Delete() {
            this(false);
        }

        @Override
        public String words(boolean isAnswered) {
            return "delete" + (isAnswered ? existed ? ", existed" : ", was missing" : "");
        }
    }

    /**
     * Writes a register if it has the expected value: SET with IFEQ, or with NX if {@link #MISSING} is expected.
     *
     * @param succeeded whether it had the expected value
     */
    record CompareAndSet(long expected, long value, boolean succeeded) implements Action {
        public CompareAndSet(long expected, long value) {
            this(expected, value, false);
        }

        @Override
        public String words(boolean isAnswered) {
            return "replace " + name(expected) + " by " + name(value)
                    + (isAnswered ? succeeded ? ", succeeded" : ", had another value" : "");
        }
    }

    /**
     * Appends a token to a list: RPUSH. Each token is appended to a key only once.
     *
     * @param length length of the list after that
     */
    record Append(long token, int length) implements Action {
        public Append(long token) {
            this(token, 0);
        }

        @Override
        public String words(boolean isAnswered) {
            return "append " + token + (isAnswered ? ", length " + length : "");
        }
    }

    /** Reads a whole list: LRANGE from 0 to -1. A missing key is an empty list. */
    record ReadList(long... tokens) implements Action {
        @Override
        public String words(boolean isAnswered) {
            return "read " + (isAnswered ? ListOrder.words(tokens) : "");
        }
    }

    private static String name(long value) {
        return value == MISSING ? "nothing" : Long.toString(value);
    }
}
