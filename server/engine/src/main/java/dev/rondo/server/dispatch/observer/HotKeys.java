package dev.rondo.server.dispatch.observer;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.ProcessFacts;
import dev.rondo.server.command.Clock;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.metrics.HeavyHitters;
import dev.rondo.server.metrics.HeavyHitters.Hitter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One search for the keys that cost the most processor time and network traffic (HOTKEYS). A command with several keys
 * counts for each of them with an equal part. Thread-safe: keys are spread over {@link Part}s with a lock of their own.
 */
public final class HotKeys {
    /** Maximum number of keys that a search returns. */
    public static final int MAX_COUNT = 64;

    private static final int PARTS = 16;
    /** Counters in each part. Even if the hottest keys are all in one part, each has a counter. */
    private static final int COUNTERS = MAX_COUNT;
    /** Longer keys are not searched for, because the search would keep them in memory. */
    private static final int MAX_KEY_BYTES = 4096;

    /**
     * What to search for.
     *
     * @param cpu whether to measure the time of commands
     * @param net whether to measure the size of requests and replies
     * @param count maximum number of keys in the result
     * @param durationMs when the search ends by itself; 0 = never
     * @param sample one command in so many is measured, chosen at random
     * @param slots the slots of the keys; null = all
     */
    public record Options(
            boolean cpu,
            boolean net,
            int count,
            long durationMs,
            int sample,
            @Nullable BitSet slots) {}

    /** Sums over commands with keys. */
    public static final class Total {
        private final LongAdder ns = new LongAdder();
        private final LongAdder bytes = new LongAdder();

        private void add(long tookNs, long size) {
            ns.add(tookNs);
            bytes.add(size);
        }

        public long microseconds() {
            return ns.sum() / 1000;
        }

        public long bytes() {
            return bytes.sum();
        }
    }

    /** The Unix time, and the processor time that the process has used until then. */
    private record Moment(long ms, ProcessFacts.CpuSeconds cpu) {
        static Moment now(Clock clock, ProcessFacts process) {
            return new Moment(clock.nowMs(), process.cpu());
        }
    }

    private static final class Part {
        final HeavyHitters<Item> ns = new HeavyHitters<>(COUNTERS);
        final HeavyHitters<Item> bytes = new HeavyHitters<>(COUNTERS);
    }

    /** A key and its hash, which takes much of the time of an update. */
    private record Item(Key key, int hash) {
        static Item of(byte[] bytes) {
            Key key = new Key(bytes);
            return new Item(key, key.hashCode());
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Item item && hash == item.hash && key.equals(item.key);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    private final NodeRuntime runtime;
    private final Options options;
    private final Clock clock;
    private final Moment start;
    private volatile @Nullable Moment end; // null while the search is running
    private final Part[] parts = new Part[PARTS];
    private final Total all = new Total();
    private final Total selected = new Total();
    private final Total sampled = new Total();

    HotKeys(NodeRuntime runtime, Options options, Clock clock) {
        this.runtime = runtime;
        this.options = options;
        this.clock = clock;
        this.start = Moment.now(clock, runtime.process());
        for (int i = 0; i < PARTS; i++) {
            parts[i] = new Part();
        }
    }

    void end() {
        end = Moment.now(clock, runtime.process());
    }

    void add(byte[][] keys, int slot, long tookNs, long bytes) {
        all.add(tookNs, bytes);
        if (options.slots != null && !options.slots.get(slot)) {
            return;
        }
        selected.add(tookNs, bytes);
        if (options.sample > 1 && runtime.random().nextInt(options.sample) != 0) {
            return;
        }
        sampled.add(tookNs, bytes);
        for (byte[] key : keys) {
            if (key.length <= MAX_KEY_BYTES) {
                add(Item.of(key), tookNs / keys.length, bytes / keys.length);
            }
        }
    }

    private void add(Item item, long tookNs, long bytes) {
        Part part = parts[Math.floorMod(item.hash, PARTS)];
        synchronized (part) {
            if (options.cpu) {
                part.ns.add(item, tookNs);
            }
            if (options.net) {
                part.bytes.add(item, bytes);
            }
        }
    }

    // ---- results ----

    public Options options() {
        return options;
    }

    public boolean isRunning() {
        return end == null;
    }

    private Moment endOrNow() {
        Moment past = end;
        return past == null ? Moment.now(clock, runtime.process()) : past;
    }

    public long startedAtMs() {
        return start.ms;
    }

    public long durationMs() {
        return endOrNow().ms - start.ms;
    }

    /** The processor time that the whole process has used meanwhile in user mode. */
    public long userCpuMs() {
        return Math.round((endOrNow().cpu.user() - start.cpu.user()) * 1000);
    }

    /** The processor time that the whole process has used meanwhile in system mode. */
    public long systemCpuMs() {
        return Math.round((endOrNow().cpu.system() - start.cpu.system()) * 1000);
    }

    /** All commands with keys. */
    public Total all() {
        return all;
    }

    /** The part of them with keys in the selected slots. */
    public Total selected() {
        return selected;
    }

    /** The part of these that was measured. */
    public Total sampled() {
        return sampled;
    }

    /** The keys that took most of the time, with their microseconds, scaled up from the sample. */
    public List<Hitter<byte[]>> byMicroseconds() {
        return top(part -> part.ns, 1000);
    }

    /** The keys that caused most of the traffic, with their bytes, scaled up from the sample. */
    public List<Hitter<byte[]>> byBytes() {
        return top(part -> part.bytes, 1);
    }

    private List<Hitter<byte[]>> top(Function<Part, HeavyHitters<Item>> metric, long unit) {
        List<Hitter<byte[]>> hitters = new ArrayList<>();
        for (Part part : parts) {
            synchronized (part) {
                for (Hitter<Item> each : metric.apply(part).all()) {
                    hitters.add(new Hitter<>(each.item().key.bytes(), each.weight() * options.sample / unit));
                }
            }
        }
        return hitters.stream()
                .filter(each -> each.weight() > 0)
                .sorted(Comparator.comparingLong((Hitter<byte[]> each) -> each.weight())
                        .reversed())
                .limit(options.count)
                .toList();
    }
}
