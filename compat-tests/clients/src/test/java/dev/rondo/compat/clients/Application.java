package dev.rondo.compat.clients;

/** A real application with default settings, which knows one address. For one thread at a time. */
interface Application extends AutoCloseable {
    /** Checks that the application works, and leaves data in the server. */
    void begin();

    /** Uses the application again, with the processes and connections of {@link #begin}. */
    void resume();

    /** Checks that all work gets done, and that no data of {@link #begin} is lost. */
    void finish();

    @Override
    void close();
}
