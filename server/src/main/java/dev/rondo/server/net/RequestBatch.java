package dev.rondo.server.net;

import dev.rondo.server.resp.ProtocolException;
import dev.rondo.server.resp.RequestDecoder;
import org.jspecify.annotations.Nullable;

/**
 * Complete requests that were received together. They are decoded before the first of them is answered, so that the
 * handler can look ahead. Processing may stop after any of them; the decoder then reads the rest again later. Reused;
 * confined to one event loop.
 */
final class RequestBatch {
    /** Enough to use all cache misses that a core can have in flight. More would often be decoded for nothing. */
    static final int MAX_REQUESTS = 32;

    private final byte[][] @Nullable [] requests = new byte[MAX_REQUESTS][][];
    private final int[] ends = new int[MAX_REQUESTS];
    private int size;
    private @Nullable ProtocolException failure;

    /**
     * Decodes the next requests.
     *
     * @return false if there is no complete request
     * @throws ProtocolException if the next bytes can't be a request
     */
    boolean fill(RequestDecoder decoder, byte[] input, int limit) throws ProtocolException {
        size = 0;
        failure = null;
        // One at a time before authentication: the next request may authenticate, which raises the size limits.
        int most = decoder.isAuthenticated() ? MAX_REQUESTS : 1;
        try {
            while (size < most) {
                byte[][] request = decoder.next(input, limit);
                if (request == null) {
                    break;
                }
                requests[size] = request;
                ends[size++] = decoder.position();
            }
        } catch (ProtocolException e) {
            if (size == 0) {
                throw e;
            }
            failure = e; // thrown once the requests before it are answered
        }
        return size > 0;
    }

    int size() {
        return size;
    }

    /** The requests; only the first {@link #size} elements are valid. */
    byte[][] @Nullable [] requests() {
        return requests;
    }

    /** Returns a request and removes it from the batch. */
    byte[][] take(int index) {
        byte[][] request = requests[index];
        requests[index] = null;
        return request;
    }

    /** Stops after the request at {@code index}. The decoder continues there later. */
    void stopBehind(int index, RequestDecoder decoder) {
        if (index + 1 < size || failure != null) {
            decoder.rewind(ends[index]);
        }
        for (int i = index + 1; i < size; i++) {
            requests[i] = null;
        }
    }

    /** Throws the protocol error that follows the last request, if any. Called once all requests are answered. */
    void rethrow() throws ProtocolException {
        if (failure != null) {
            throw failure;
        }
    }
}
