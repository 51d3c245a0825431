package dev.rondo.server.consensus.data;

/** Tells where a client goes when this node has stopped serving before its reply was confirmed. Thread-safe. */
public interface Redirections {
    /** Whether another node is known to serve the slot. */
    boolean isElsewhere(int slot);

    /** The error that sends the client there. */
    String error(int slot, boolean withTls);
}
