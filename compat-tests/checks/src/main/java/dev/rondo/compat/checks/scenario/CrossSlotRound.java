package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** MSETs that give all keys one value, and MGETs at the same time. Each MGET must see all of one MSET, or of none. */
record CrossSlotRound(List<String> keys, List<Exchange> writes, List<Exchange> reads) implements Round {
    @Override
    public List<Exchange> exchanges() {
        return Stream.concat(writes.stream(), reads.stream()).toList();
    }

    @Override
    public List<String> finalRead() {
        return List.of("MGET " + String.join(" ", keys));
    }

    @Override
    public boolean isConclusive() {
        return writes.stream().anyMatch(Exchange::isAcknowledged)
                && reads.stream().anyMatch(Exchange::isAcknowledged);
    }

    @Override
    public @Nullable Flaw judge(List<Exchange> outcome) {
        List<Reply> written = writes.stream()
                .filter(each -> !each.isRefused())
                .map(each -> Reply.bulk(each.word(2)))
                .toList();
        for (Exchange read : Stream.concat(reads.stream(), outcome.stream())
                .filter(Exchange::isAcknowledged)
                .toList()) {
            List<Reply> values = read.result().asList();
            if (Set.copyOf(values).size() > 1) {
                return new Flaw(Guarantee.CURRENT_READS, "MGET sees a part of an MSET: " + values);
            }
            if (!values.get(0).isNil() && !written.contains(values.get(0))) {
                return new Flaw(Guarantee.PROTOCOL, "MGET sees an MSET that was refused: " + values);
            }
        }
        boolean isMissing = outcome.get(0).result().asList().get(0).isNil();
        return isMissing && writes.stream().anyMatch(Exchange::isAcknowledged)
                ? new Flaw(Guarantee.DURABILITY, "an acknowledged MSET is lost")
                : null;
    }
}
