package dev.rondo.compat.checks.scenario;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A new key with a time to live, and reads of it. The node has set the deadline between the request and the reply of
 * the SET. No read may find the key well after that deadline, or miss it well before. A replica may lag, so it must
 * have the key only once it has shown it.
 *
 * @param set {@code SET key value PX ttl}
 * @param reads GET and PTTL, one after the other
 * @param mayBeEvicted whether the cluster evicts keys with a deadline
 */
record ExpiryRound(Exchange set, List<Exchange> reads, boolean mayBeEvicted) implements Round {
    /** What "well before" and "well after" mean. */
    static final long TOLERANCE_MS = 100;

    private static final long NO_KEY = -2;
    private static final long NO_DEADLINE = -1;

    @Override
    public List<Exchange> exchanges() {
        return Stream.concat(Stream.of(set), reads.stream()).toList();
    }

    @Override
    public List<String> keys() {
        return List.of(set.word(1));
    }

    @Override
    public List<String> finalRead() {
        return List.of("PTTL " + set.word(1));
    }

    @Override
    public boolean isConclusive() {
        return set.isAcknowledged() && reads.stream().anyMatch(read -> read.isAcknowledged() && finds(read));
    }

    /** Reports the largest error, because a wrong clock excuses the smaller ones first. */
    @Override
    public @Nullable Flaw judge(List<Exchange> outcome) {
        List<Exchange> answered = Stream.concat(reads.stream(), outcome.stream())
                .filter(Exchange::isAcknowledged)
                .toList();
        if (set.isRefused() && answered.stream().anyMatch(ExpiryRound::finds)) {
            return new Flaw(Guarantee.PROTOCOL, "a SET that was refused has written");
        }
        if (!set.isAcknowledged()) {
            return null;
        }
        return answered.stream()
                .map(read -> judge(read, answered))
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(Flaw::errorMs))
                .orElse(null);
    }

    private @Nullable Flaw judge(Exchange read, List<Exchange> answered) {
        long ttlNs = MILLISECONDS.toNanos(Long.parseLong(set.word(4)));
        long aheadNs = set.sentNs() + ttlNs - read.endNs();
        if (!finds(read)) {
            boolean mustHaveKey = !mayBeEvicted && (read.port() != Port.REPLICA || hasShownKey(read, answered));
            return mustHaveKey ? flaw(Guarantee.NO_EARLY_EXPIRY, aheadNs, read, "is missing %d ms early") : null;
        }
        long leftMs = read.is("PTTL") ? read.result().asLong() : 0;
        if (leftMs == NO_DEADLINE) {
            return new Flaw(Guarantee.PROTOCOL, "the key has lost its deadline");
        }
        long leftNs = MILLISECONDS.toNanos(leftMs);
        long lateNs = read.sentNs() + leftNs - (set.endNs() + ttlNs);
        return lateNs > 0 || read.is("GET")
                ? flaw(Guarantee.NO_LATE_EXPIRY, lateNs, read, "lives %d ms too long")
                : flaw(Guarantee.NO_EARLY_EXPIRY, aheadNs - leftNs, read, "has %d ms too little to live");
    }

    private static boolean hasShownKey(Exchange read, List<Exchange> answered) {
        return answered.stream()
                .takeWhile(earlier -> !earlier.equals(read))
                .anyMatch(
                        earlier -> earlier.port() == Port.REPLICA && earlier.place() == read.place() && finds(earlier));
    }

    private static boolean finds(Exchange read) {
        return !read.result().isNil() && !read.result().equals(Reply.integer(NO_KEY));
    }

    private static @Nullable Flaw flaw(Guarantee broken, long errorNs, Exchange read, String words) {
        long errorMs = NANOSECONDS.toMillis(errorNs);
        return errorMs <= TOLERANCE_MS
                ? null
                : new Flaw(
                        broken, "the key " + words.replace("%d", Long.toString(errorMs)), errorMs - TOLERANCE_MS, read);
    }
}
