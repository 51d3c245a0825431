package dev.rondo.server.net;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Large strings in the output of clients. An array that several clients get counts once as memory. Thread-safe. */
public final class SharedBytes {
    private final Map<Object, Integer> byArray = new ConcurrentHashMap<>(); // arrays compare by identity
    private final LongAdder savedBytes = new LongAdder();
    private final LongAdder distinctBytes = new LongAdder();

    /** Called when the array is added to the output of a client. */
    void use(byte[] array) {
        if (byArray.merge(array, 1, Integer::sum) > 1) {
            savedBytes.add(array.length);
        } else {
            distinctBytes.add(array.length);
        }
    }

    /** Called when a client has got the array or has disconnected. */
    void leave(byte[] array) {
        if (byArray.computeIfPresent(array, (same, count) -> count == 1 ? null : count - 1) != null) {
            savedBytes.add(-array.length);
        } else {
            distinctBytes.add(-array.length);
        }
    }

    /** The memory that the arrays take at present. */
    public long distinctBytes() {
        return distinctBytes.sum();
    }

    /** The total output size of all clients minus the memory that it takes. */
    public long savedBytes() {
        return savedBytes.sum();
    }
}
