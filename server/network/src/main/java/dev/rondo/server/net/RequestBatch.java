package dev.rondo.server.net;

import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.request.RequestDecoder;
import dev.rondo.server.resp.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Complete requests that were received together. They are decoded before the first of them is answered, so that the
 * handler can look ahead. Processing may stop after any of them; the decoder then reads the rest again later. Reused;
 * confined to one event loop.
 */
final class RequestBatch {
    /** Enough to use all cache misses that a core can have in flight. More would often be decoded for nothing. */
    static final int MAX_REQUESTS = 32;

    private final List<byte[][]> requests = new ArrayList<>(MAX_REQUESTS);
    private final BorrowedValue[] values = new BorrowedValue[MAX_REQUESTS];
    private final int[] ends = new int[MAX_REQUESTS];
    private @Nullable ProtocolException failure;

    /**
     * Decodes the next requests.
     *
     * @return false if there is no complete request
     * @throws ProtocolException if the next bytes can't be a request
     */
    boolean fill(RequestDecoder decoder, byte[] input, int limit) throws ProtocolException {
        clear();
        // One at a time before authentication: the next request may authenticate, which raises the size limits.
        int most = decoder.isAuthenticated() ? MAX_REQUESTS : 1;
        try {
            while (size() < most) {
                byte[][] request = decoder.next(input, limit);
                if (request == null) {
                    break;
                }
                ends[size()] = decoder.position();
                values[size()] = decoder.takeValue();
                requests.add(request);
            }
        } catch (ProtocolException e) {
            if (requests.isEmpty()) {
                throw e;
            }
            failure = e; // thrown once the requests before it are answered
        }
        return !requests.isEmpty();
    }

    int size() {
        return requests.size();
    }

    void clear() {
        for (int i = 0; i < size(); i++) {
            values[i].end();
        }
        requests.clear();
        failure = null;
    }

    List<byte[][]> requests() {
        return requests;
    }

    /** The bytes of the argument that is null in the request at {@code index}. */
    BorrowedValue value(int index) {
        return values[index];
    }

    /** Stops after the request at {@code index}. The decoder continues there later. */
    void stopBehind(int index, RequestDecoder decoder) {
        decoder.rewind(ends[index]);
    }

    /** Throws the protocol error that follows the last request, if any. Called once all requests are answered. */
    void rethrow() throws ProtocolException {
        if (failure != null) {
            throw failure;
        }
    }
}
