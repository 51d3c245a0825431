package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A new key that has a deadline at first, and then none. From then on, a {@code volatile-} policy must not evict it.
 *
 * @param set creates the key with a deadline
 * @param keep PERSIST, or a SET without a deadline
 * @param filler STRLEN of an old filler, which is either whole or evicted
 */
record EvictionRound(Exchange set, Exchange keep, Exchange filler) implements Round {
    @Override
    public List<Exchange> exchanges() {
        return Stream.of(set, keep, filler).toList();
    }

    @Override
    public List<String> keys() {
        return List.of(set.word(1));
    }

    @Override
    public List<String> finalRead() {
        return List.of("PTTL " + set.word(1));
    }

    /** Without evictions, the round would prove nothing. */
    @Override
    public boolean isConclusive() {
        return isKept() && Reply.integer(0).equals(filler.reply());
    }

    /** A first SET with an unknown outcome may come late, and bring the deadline back. */
    private boolean isKept() {
        return set.isAcknowledged() && keep.isAcknowledged() && !keep.result().equals(Reply.integer(0));
    }

    @Override
    public @Nullable Flaw judge(List<Exchange> outcome) {
        if (filler.isAcknowledged() && filler.result().asLong() % Evictions.FILLER_BYTES != 0) {
            return new Flaw(
                    Guarantee.PROTOCOL, "a filler has " + filler.result().asLong() + " bytes");
        }
        long leftMs = outcome.get(0).result().asLong();
        return isKept() && leftMs != -1
                ? new Flaw(Guarantee.DURABILITY, "a key without a deadline " + (leftMs < 0 ? "is gone" : "has one"))
                : null;
    }
}
