package dev.rondo.server.command;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Counters of commands and key lookups. Each thread that runs commands writes its own {@link Shard}, so that counting
 * costs only a plain increment. Sums may be slightly out of date.
 */
public final class CommandStats {
    private volatile Shard[] shards = {}; // replaced under the monitor of this
    private final Map<Shard, Thread> borrowers = new HashMap<>(); // guarded by this
    private final int commands;

    /** Creates counters for commands that are numbered from 0 to {@code commands - 1}. */
    public CommandStats(int commands) {
        this.commands = commands;
    }

    /** Creates a shard for one more event loop. */
    public Shard newShard() {
        return newShard(true);
    }

    /** Creates a shard for one more thread, which may be an event loop. */
    public synchronized Shard newShard(boolean isEventLoop) {
        Shard shard = new Shard(commands, isEventLoop);
        Shard[] more = Arrays.copyOf(shards, shards.length + 1);
        more[shards.length] = shard;
        shards = more;
        return shard;
    }

    /**
     * Returns a shard for the calling thread, which belongs to a pool. Such threads come and go. So the shard of a
     * thread that has ended is used again.
     */
    public synchronized Shard borrowShard() {
        Shard free = borrowers.entrySet().stream()
                .filter(each -> !each.getValue().isAlive())
                .map(Map.Entry::getKey)
                .findAny()
                .orElseGet(() -> newShard(false));
        borrowers.put(free, Thread.currentThread());
        return free;
    }

    /** The total time in which event loops ran commands. */
    public long eventLoopNs() {
        return sum(shard -> shard.isEventLoop ? shard.totalNs - shard.elsewhereNs : 0);
    }

    public long sum(ToLongFunction<Shard> counter) {
        long sum = 0;
        for (Shard shard : shards) {
            sum += counter.applyAsLong(shard);
        }
        return sum;
    }

    /** Whether a command has run or was refused. */
    boolean isUsed(int command) {
        for (Shard shard : shards) {
            if (shard.calls[command] + shard.rejected[command] > 0) {
                return true;
            }
        }
        return false;
    }

    /** The durations of a command on all threads; null if it did not run or its durations were not recorded. */
    public @Nullable LatencyHistogram latency(int command) {
        LatencyHistogram sum = null;
        for (Shard shard : shards) {
            LatencyHistogram part = shard.latency[command];
            if (part != null) {
                sum = sum == null ? new LatencyHistogram() : sum;
                sum.add(part);
            }
        }
        return sum;
    }

    /** Sets every counter to zero. Increments at the same moment may be lost. */
    public void reset() {
        Arrays.stream(shards).forEach(Shard::reset);
    }

    /** The counters of one thread. */
    public static final class Shard {
        /** The part of all {@link #nanoseconds} in which another thread has worked. */
        public long elsewhereNs;

        public long processed;
        public long hits;
        public long misses;
        public long expired;
        public long expiredParts;
        public long evicted;
        public long errorReplies;
        public long lazilyFreed;
        public long oversizedWrites;
        /** Number of changes, counted in effects. {@link #reset} does not change it. */
        public long changes;

        private final long[] calls;
        private final long[] nanoseconds;
        private final long[] rejected;
        private final long[] failed;
        private final boolean isEventLoop;
        private final @Nullable LatencyHistogram[] latency;
        private long totalNs; // the sum of nanoseconds

        Shard(int commands, boolean isEventLoop) {
            this.isEventLoop = isEventLoop;
            latency = new LatencyHistogram[commands];
            calls = new long[commands];
            nanoseconds = new long[commands];
            rejected = new long[commands];
            failed = new long[commands];
        }

        /** Counts a command that has run for this time. */
        public void countCall(int command, long ns) {
            calls[command]++;
            nanoseconds[command] += ns;
            totalNs += ns;
        }

        /** Counts a command that was refused before it ran. */
        public void countRejection(int command) {
            rejected[command]++;
        }

        /** Counts a command that has run, and was answered with an error. */
        public void countFailure(int command) {
            failed[command]++;
        }

        public long calls(int command) {
            return calls[command];
        }

        public long nanoseconds(int command) {
            return nanoseconds[command];
        }

        public long rejected(int command) {
            return rejected[command];
        }

        public long failed(int command) {
            return failed[command];
        }

        /** Records the duration of a command. */
        public void took(int command, long ns) {
            LatencyHistogram histogram = latency[command];
            if (histogram == null) {
                histogram = new LatencyHistogram();
                latency[command] = histogram;
            }
            histogram.record(ns);
        }

        private void reset() {
            Arrays.fill(latency, null);
            Arrays.fill(calls, 0);
            Arrays.fill(nanoseconds, 0);
            elsewhereNs = 0;
            totalNs = 0;
            Arrays.fill(rejected, 0);
            Arrays.fill(failed, 0);
            processed = 0;
            hits = 0;
            misses = 0;
            expired = 0;
            expiredParts = 0;
            evicted = 0;
            errorReplies = 0;
            lazilyFreed = 0;
            oversizedWrites = 0;
        }
    }
}
