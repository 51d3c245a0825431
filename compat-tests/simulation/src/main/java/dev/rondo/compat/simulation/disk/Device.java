package dev.rondo.compat.simulation.disk;

/** What all files of a disk share: the space, the order of changes, a planned fault, and the counters. */
final class Device {
    static final int SECTOR_BYTES = 512;
    static final String NO_SPACE = "No space left on device";

    private long capacityBytes = 1L << 40;
    private long usedBytes;
    private long lastChange;
    private boolean failsNextSync;
    private long syncs;
    private long tornFiles;
    private long refusedWrites;

    void capacity(long bytes) {
        if (bytes < 0) {
            throw new IllegalArgumentException("negative capacity: " + bytes);
        }
        capacityBytes = bytes;
    }

    long capacityBytes() {
        return capacityBytes;
    }

    long usedBytes() {
        return usedBytes;
    }

    long freeBytes() {
        return Math.max(0, capacityBytes - usedBytes);
    }

    void allocate(long bytes) {
        usedBytes += bytes;
    }

    void free(long bytes) {
        usedBytes -= bytes;
    }

    void freeAll() {
        usedBytes = 0;
    }

    /** Numbers a change. The numbers also serve as the times of files. */
    long nextChange() {
        return ++lastChange;
    }

    long lastChange() {
        return lastChange;
    }

    void failNextSync() {
        failsNextSync = true;
    }

    /** Whether this sync must fail. Uses the fault up. */
    boolean takeSyncFault() {
        boolean fails = failsNextSync;
        failsNextSync = false;
        return fails;
    }

    void countSync() {
        syncs++;
    }

    void countTornFile() {
        tornFiles++;
    }

    void countRefusedWrite() {
        refusedWrites++;
    }

    long syncs() {
        return syncs;
    }

    long tornFiles() {
        return tornFiles;
    }

    long refusedWrites() {
        return refusedWrites;
    }
}
