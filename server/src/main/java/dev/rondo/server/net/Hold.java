package dev.rondo.server.net;

import java.util.List;

/**
 * Replies of one connection that must wait, for instance until replicas have confirmed the writes. Later output waits
 * too, so that the order stays. Confined to the connection's event loop.
 */
public interface Hold {
    /** Whether the replies may be sent. */
    boolean isSettled();

    /** The bytes of the replies. They may change until {@link #isSettled} is true. */
    byte[] replies();

    /** The same bytes in several arrays, so that large replies need not be copied. Called once, to send them. */
    default List<byte[]> pieces() {
        return List.of(replies());
    }

    /** The approximate memory use until the replies may be sent. */
    int sizeBytes();
}
