package dev.rondo.server.types.hash;

import dev.rondo.server.encoding.Sampling;
import dev.rondo.server.types.hash.HashValue.Pair;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A view of the fields of a hash that have not expired at a given time. It serves one command, and the hash must not
 * change while the view is in use.
 *
 * <p>A random choice draws from all fields and rejects the expired ones. Nearly all fields may have expired, so the
 * number of draws is limited. After the last draw, the view lists the live fields once and chooses from the list.
 */
final class LiveFields {
    /** One draw is allowed for this many fields. So draws that fail cost less than the list that follows them. */
    private static final int FIELDS_PER_DRAW = 16;

    private final HashValue hash;
    private final long nowMs;
    private long drawsLeft;
    private @Nullable List<Pair> listed;

    /** The hash must not be empty. */
    LiveFields(HashValue hash, long nowMs) {
        this.hash = hash;
        this.nowMs = nowMs;
        this.drawsLeft = hash.pack() == null ? hash.size() / FIELDS_PER_DRAW : 0; // each draw would walk a listpack
    }

    private boolean areAllLive() {
        return hash.earliestExpiryMs() >= nowMs;
    }

    /** The number of fields. Takes time in proportion to the number of expired ones. */
    long size() {
        return hash.liveSize(nowMs);
    }

    /** Visits every field. */
    void forEach(HashValue.Visitor visitor) {
        if (areAllLive()) {
            hash.forEach(visitor);
            return;
        }
        hash.forEach((field, value) -> {
            if (!hash.isExpired(field, nowMs)) {
                visitor.visit(field, value);
            }
        });
    }

    /** A random field; null if all have expired. */
    @Nullable Pair random(RandomGenerator random) {
        Pair drawn = areAllLive() ? hash.random(random) : draw(random);
        if (drawn != null) {
            return drawn;
        }
        List<Pair> all = list();
        return all.isEmpty() ? null : all.get(random.nextInt(all.size()));
    }

    /** Returns a supplier of random fields; null if all have expired. */
    @Nullable Supplier<Pair> picker(RandomGenerator random) {
        if (areAllLive()) {
            return hash.picker(random);
        }
        return random(random) == null ? null : () -> Objects.requireNonNull(random(random));
    }

    /** Returns {@code count} different random fields, or all fields if there are fewer. */
    List<Pair> sample(long count, RandomGenerator random) {
        if (areAllLive()) {
            return hash.sample(count, random);
        }
        // A table returns the same array each time that a field is drawn.
        IdentityHashMap<byte[], Pair> chosen = new IdentityHashMap<>();
        while (chosen.size() < count) {
            Pair drawn = count - chosen.size() <= drawsLeft ? draw(random) : null;
            if (drawn == null) {
                return Sampling.distinct(list(), count, random);
            }
            chosen.put(drawn.field(), drawn);
        }
        return new ArrayList<>(chosen.values());
    }

    /** Draws fields until one is live. Returns null if no draws are left. */
    private @Nullable Pair draw(RandomGenerator random) {
        while (drawsLeft > 0) {
            drawsLeft--;
            Pair drawn = hash.random(random);
            if (!hash.isExpired(drawn.field(), nowMs)) {
                return drawn;
            }
        }
        return null;
    }

    private List<Pair> list() {
        if (listed == null) {
            List<Pair> all = new ArrayList<>();
            forEach((field, value) -> all.add(new Pair(field, value)));
            listed = all;
        }
        return listed;
    }
}
