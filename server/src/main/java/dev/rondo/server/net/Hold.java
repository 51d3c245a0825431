package dev.rondo.server.net;

import java.util.List;

/**
 * Replies of one connection that must wait, for instance until replicas have confirmed the writes. Later output waits
 * too, so that the order stays. Confined to the connection's event loop.
 */
public interface Hold {
    /** Receives replies. It must copy {@code bytes[0..length)}, because the array is reused. */
    @FunctionalInterface
    interface Output {
        void write(byte[] bytes, int length);
    }

    /** Whether the replies may be sent. */
    boolean isSettled();

    /** The arrays with the replies, as far as they are known. They may change until {@link #isSettled} is true. */
    List<byte[]> replies();

    /** All replies, in several arrays so that large ones need not be copied. Called at most once. */
    default List<byte[]> pieces() {
        return replies();
    }

    /**
     * Instead of {@link #pieces}: writes the replies without making arrays of them, if that is possible. After that,
     * {@code pieces} must not be called.
     *
     * @return false if nothing was written, for instance because the replies have more than {@code roomBytes}
     */
    default boolean moveTo(Output output, int roomBytes) {
        return false;
    }

    /** The approximate memory use until the replies may be sent. */
    int sizeBytes();
}
