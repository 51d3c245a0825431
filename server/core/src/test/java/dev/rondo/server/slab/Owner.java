package dev.rondo.server.slab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.ReentrantLock;

/** An owner of records, and the model of what they must contain. Guarded by its lock if threads share it. */
final class Owner implements Mover {
    private static final byte[] NOISE = new byte[2 * Slabs.MAX_LENGTH];

    static {
        new SplittableRandom(1).nextBytes(NOISE);
    }

    private static final class Expected {
        long handle;
        int from;
        int length;
    }

    final ReentrantLock lock = new ReentrantLock();
    private final Slabs slabs;
    private final int number;
    private final SplittableRandom random;
    private final List<Expected> all = new ArrayList<>();
    private final Map<Long, Expected> byHandle = new HashMap<>();
    private long bytes;

    Owner(Slabs slabs, int number) {
        this.slabs = slabs;
        this.number = number;
        this.random = new SplittableRandom(number);
    }

    long bytes() {
        return bytes;
    }

    void add(int length) {
        Expected record = new Expected();
        record.from = random.nextInt(Slabs.MAX_LENGTH);
        record.length = length;
        place(record, slabs.allocate(length, number));
        System.arraycopy(NOISE, record.from, slabs.array(record.handle), Slabs.offset(record.handle), length);
        all.add(record);
        bytes += Slabs.footprint(length);
    }

    /** Checks and frees random records. */
    void shrinkTo(long mostBytes) {
        while (bytes > Math.max(0, mostBytes)) {
            Expected record = all.set(random.nextInt(all.size()), all.getLast());
            all.removeLast();
            int offset = Slabs.offset(record.handle);
            if (slabs.owner(record.handle) != number
                    || !Arrays.equals(
                            slabs.array(record.handle),
                            offset,
                            offset + record.length,
                            NOISE,
                            record.from,
                            record.from + record.length)) {
                throw new AssertionError("The record " + record.handle + " has changed");
            }
            byHandle.remove(record.handle);
            slabs.free(record.handle);
            bytes -= Slabs.footprint(record.length);
        }
    }

    @Override
    public boolean tryMove(long handle) {
        if (!lock.tryLock()) {
            return false;
        }
        try {
            Expected record = byHandle.remove(handle);
            if (record != null) {
                place(record, slabs.move(handle));
            }
            return record != null;
        } finally {
            lock.unlock();
        }
    }

    private void place(Expected record, long handle) {
        record.handle = handle;
        byHandle.put(handle, record);
    }

    static void assertEmpty(Slabs slabs) {
        slabs.releaseEmpty();
        assertEquals(0, slabs.liveBytes());
        assertEquals(0, slabs.residentBytes());
        assertEquals(0, slabs.compactor().surplus());
    }
}
