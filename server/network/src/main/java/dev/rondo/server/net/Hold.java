package dev.rondo.server.net;

import java.util.List;

/**
 * Replies of one connection that must wait, for instance until replicas have confirmed the writes. Later output waits
 * too, so that the order stays. Confined to the connection's event loop.
 */
public interface Hold {

    /** Whether the replies may be sent. */
    boolean isSettled();

    /** The arrays with the replies, as far as they are known. They may change until {@link #isSettled} is true. */
    List<byte[]> replies();

    /** All replies, in several arrays so that large ones need not be copied. Called at most once. */
    default List<byte[]> pieces() {
        return replies();
    }

    /** The approximate memory use until the replies may be sent. */
    int sizeBytes();
}
