package dev.rondo.compat.chaos.load;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** A client in this JVM, shared by several threads as in an application. */
public final class WritingThreads implements WritingClient {
    static final int THREADS = 8;
    private static final int KEYS_PER_THREAD = 100;
    private static final long REST_NS = 20_000_000;
    private static final long JOIN_TIMEOUT_MS = 60_000;

    private final String name;
    private final BiConsumer<String, String> write;
    private final Runnable end;
    private final List<Writer> writers;
    private final AtomicInteger errors = new AtomicInteger();
    private volatile boolean stopped;

    /**
     * Prepares the threads.
     *
     * @param write sets a key, and throws what an application would see
     * @param end closes the client
     */
    public WritingThreads(String name, BiConsumer<String, String> write, Runnable end) {
        this.name = name;
        this.write = write;
        this.end = end;
        this.writers = IntStream.range(0, THREADS).mapToObj(Writer::new).toList();
    }

    private final class Writer extends Thread {
        private final int number;
        private long writtenNs; // guarded by this
        private long longestNs; // guarded by this

        Writer(int number) {
            super(name + "-" + number);
            this.number = number;
        }

        @Override
        public void run() {
            for (int i = 0; !stopped; i++) {
                try {
                    write.accept(name + ":" + number + ":" + i % KEYS_PER_THREAD, Integer.toString(i));
                    written();
                } catch (RuntimeException e) {
                    errors.incrementAndGet();
                }
                LockSupport.parkNanos(REST_NS);
            }
        }

        private synchronized void written() {
            longestNs = longestNs();
            writtenNs = System.nanoTime();
        }

        synchronized void forget() {
            longestNs = 0;
            writtenNs = System.nanoTime();
        }

        synchronized long presentNs() {
            return System.nanoTime() - writtenNs;
        }

        synchronized long longestNs() {
            return Math.max(longestNs, presentNs());
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void start() {
        writers.forEach(Thread::start);
    }

    @Override
    public void forget() {
        errors.set(0);
        writers.forEach(Writer::forget);
    }

    @Override
    public Pause pause() {
        return new Pause(
                writers.stream().mapToLong(Writer::longestNs).max().orElse(0) / 1e6,
                writers.stream().mapToLong(Writer::presentNs).max().orElse(0) / 1e6,
                errors.get());
    }

    @Override
    public void close() {
        stopped = true;
        for (Writer writer : writers) {
            try {
                writer.join(JOIN_TIMEOUT_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        end.run();
    }
}
