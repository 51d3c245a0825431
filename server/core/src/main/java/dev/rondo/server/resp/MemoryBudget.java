package dev.rondo.server.resp;

/** Memory that buffers must reserve before they become large. Thread-safe. */
public interface MemoryBudget {
    /** A buffer up to this size needs no reservation. So a node without free memory still answers usual requests. */
    int UNRESERVED_BYTES = 256 * 1024;

    /** Returns false, and reserves nothing, if there is no room. */
    boolean tryReserve(long bytes);

    /** Ends a reservation. The memory is free again, or counts as something else. */
    void release(long bytes);
}
