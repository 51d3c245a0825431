package dev.rondo.compat.chaos.bytes;

import com.sun.management.ThreadMXBean;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/**
 * A parser of bytes from outside. It may accept any input, or reject it with one type of exception. Anything else is a
 * bug: another exception, or too much processor time or memory.
 *
 * @param name name on the command line, and of the folder with the examples
 * @param refusal type of exception that rejects an input
 * @param maxMegabytes maximum allocation for an empty input; each input byte allows some more
 */
public record ByteTarget(String name, Class<? extends Exception> refusal, int maxMegabytes, Parser parser) {
    /** Parses an input and checks the result. */
    @FunctionalInterface
    public interface Parser {
        void take(byte[] input) throws Exception;
    }

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final long MAX_NS = TimeUnit.SECONDS.toNanos(2);

    private static final ClassLoadingMXBean CLASSES = ManagementFactory.getClassLoadingMXBean();
    // The first input that reaches a class pays for loading it, and with Jazzer for instrumenting it.
    private static final long NS_PER_LOADED_CLASS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long BYTES_PER_LOADED_CLASS = 4 << 20;
    /**
     * Allocation allowed for each input byte. Compressed strings expand to a hundred times their size, and are written
     * and read again.
     */
    private static final int MAX_BYTES_PER_BYTE = 4096;

    /**
     * Feeds the parser with an input.
     *
     * @throws AssertionError if the parser needs too much processor time or memory, or a check fails
     */
    public void take(byte[] input) {
        long maxBytes = ((long) maxMegabytes << 20) + (long) MAX_BYTES_PER_BYTE * input.length;
        long classesBefore = CLASSES.getTotalLoadedClassCount();
        long allocatedBefore = THREADS.getCurrentThreadAllocatedBytes();
        long beganNs = THREADS.getCurrentThreadCpuTime();
        feed(input);
        long tookNs = THREADS.getCurrentThreadCpuTime() - beganNs;
        long allocated = THREADS.getCurrentThreadAllocatedBytes() - allocatedBefore;
        long classes = CLASSES.getTotalLoadedClassCount() - classesBefore;
        if (tookNs > MAX_NS + classes * NS_PER_LOADED_CLASS
                || allocated > maxBytes + classes * BYTES_PER_LOADED_CLASS) {
            throw new AssertionError(String.format(
                    "%d bytes took it %d ms and %d MB",
                    input.length, TimeUnit.NANOSECONDS.toMillis(tookNs), allocated >> 20));
        }
    }

    private void feed(byte[] input) {
        try {
            parser.take(input);
        } catch (RuntimeException e) {
            if (!refusal.isInstance(e)) {
                throw e;
            }
        } catch (Exception e) {
            if (!refusal.isInstance(e)) {
                throw new AssertionError("refused by an exception that callers do not expect", e);
            }
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
