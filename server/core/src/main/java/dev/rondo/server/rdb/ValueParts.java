package dev.rondo.server.rdb;

/** The RDB encoding of one value in small parts, so that it never has to be in one array. Not thread-safe. */
@FunctionalInterface
public interface ValueParts {
    /** Writes the next part. Returns false if nothing is left after it, and must not be called again then. */
    boolean writeNext();
}
