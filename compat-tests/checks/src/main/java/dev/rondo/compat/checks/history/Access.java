package dev.rondo.compat.checks.history;

/** What a transaction did with one list. */
public sealed interface Access {
    String key();

    /** Describes the access. */
    String words();

    /** Appends a token: RPUSH. Each token is appended to a key only once. */
    record Append(String key, long token) implements Access {
        @Override
        public String words() {
            return "append " + token + " to " + key;
        }
    }

    /** Reads a whole list: LRANGE from 0 to -1. A missing key is an empty list. */
    record Read(String key, long... tokens) implements Access {
        @Override
        public String words() {
            return "read " + ListOrder.words(tokens) + " in " + key;
        }
    }
}
