package dev.rondo.server.scripting;

import com.sun.management.ThreadMXBean;
import dev.rondo.lua.MemoryGauge;
import dev.rondo.lua.VirtualMachine;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of the scripts on one {@link VirtualMachine}, and of those on all machines together. The JVM
 * reports how much the thread has allocated. A {@link MemoryGauge} measures what the script still refers to, but only
 * after large allocations.
 */
final class ScriptMemory {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    /** A script can allocate at least this fraction of the limit between two measurements: 1/16. */
    private static final int MIN_PART = 16;
    /** Maximum number of bytes for all running scripts together. */
    static final long MAX_TOGETHER = Math.min(1L << 30, Runtime.getRuntime().maxMemory() / 4);

    private static final AtomicLong TOGETHER = new AtomicLong();

    private final long maxBytes;
    private final long idleBytes;
    private long allocatedAtLast;
    private long allowance;
    private volatile long bytes;

    /** {@code idleBytes} is the memory that is in use while no script runs. */
    ScriptMemory(long maxBytes, long idleBytes) {
        this.maxBytes = maxBytes;
        this.idleBytes = idleBytes;
        this.bytes = idleBytes;
    }

    /** Returns the number of bytes at the last measurement. Thread-safe. */
    long bytes() {
        return bytes;
    }

    /** Called when a script begins or continues in the current thread. */
    void begin() {
        allocatedAtLast = THREADS.getCurrentThreadAllocatedBytes();
        allowance = maxBytes / MIN_PART;
    }

    /** Called when the script has ended. */
    void end() {
        taken(idleBytes);
    }

    private void taken(long now) {
        if (now != bytes) {
            TOGETHER.addAndGet(now - bytes);
            bytes = now;
        }
    }

    /**
     * Throws an error if the script uses too much memory. If all scripts together use too much, a small script is
     * spared.
     *
     * @param wantedBytes number of bytes that the script is about to allocate
     * @param freeBytes see {@link ScriptHost#freeBytes}
     */
    void check(VirtualMachine machine, long wantedBytes, long freeBytes) {
        long allocated = THREADS.getCurrentThreadAllocatedBytes();
        if (allocated - allocatedAtLast + wantedBytes < allowance) {
            return;
        }
        long taken = MemoryGauge.measure(machine) + wantedBytes;
        taken(taken);
        boolean isTogetherTooMuch =
                TOGETHER.get() > Math.min(MAX_TOGETHER, freeBytes) && taken > MAX_TOGETHER / MIN_PART;
        if (taken > maxBytes || isTogetherTooMuch) {
            throw VirtualMachine.outOfMemory();
        }
        allocatedAtLast = allocated;
        allowance = Math.max(maxBytes / MIN_PART, Math.min(taken, Math.min(maxBytes, freeBytes) - taken));
    }
}
