package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * FLUSHALL and then DBSIZE, each right after writes. No acknowledged key survives an acknowledged FLUSHALL. DBSIZE
 * counts every acknowledged key that still exists after it. A key may be gone by then, because a FLUSHALL that has
 * failed can take effect late.
 *
 * @param unknownKeys number of writes with an unknown outcome so far; each can create a key at any time
 */
record FlushRound(Step flush, Step count, int unknownKeys) implements Round {
    /** New keys, the command on all keys, and then EXISTS for each acknowledged key. */
    record Step(NewKeys created, Exchange command, List<Exchange> reads) {
        List<String> existing() {
            return reads.stream()
                    .filter(read -> Reply.integer(1).equals(read.reply()))
                    .map(read -> read.word(1))
                    .toList();
        }
    }

    @Override
    public List<Exchange> exchanges() {
        return Stream.of(flush, count)
                .flatMap(step -> Stream.of(step.created().exchanges(), List.of(step.command()), step.reads()))
                .flatMap(List::stream)
                .toList();
    }

    /** The next round removes them. */
    @Override
    public List<String> keys() {
        return List.of();
    }

    @Override
    public boolean isConclusive() {
        return exchanges().stream().allMatch(Exchange::isAcknowledged)
                && !count.existing().isEmpty();
    }

    @Override
    public @Nullable Flaw judge(List<Exchange> outcome) {
        boolean isFlushed = flush.command().isAcknowledged();
        if (isFlushed && !flush.existing().isEmpty()) {
            return new Flaw(Guarantee.CURRENT_READS, "FLUSHALL has left " + flush.existing());
        }
        if (!count.command().isAcknowledged()) {
            return null;
        }
        long size = count.command().result().asLong();
        int least = count.existing().size();
        int most = count.created().acknowledged().size() + unknownKeys;
        if (size < least) {
            return new Flaw(Guarantee.CURRENT_READS, "DBSIZE counts " + size + " of at least " + least + " keys");
        }
        return isFlushed && size > most
                ? new Flaw(Guarantee.CURRENT_READS, "DBSIZE counts " + size + " of at most " + most + " keys")
                : null;
    }
}
