package dev.rondo.compat.bench;

/** A client library, as an application uses it: each thread calls it, and waits for the reply. Thread-safe. */
interface Library extends AutoCloseable {
    /** Writes a key. The user is the number of the calling thread, from 0 on. */
    void set(int user, byte[] key, byte[] value);

    /** Returns the size of the value, or -1 if the key is missing. */
    int get(int user, byte[] key);

    @Override
    void close();
}
