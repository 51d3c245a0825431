package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Scripts that each increment two new counters, and return both. The counters must always be equal, and must count
 * each script once.
 */
record ScriptRound(List<String> keys, List<Exchange> exchanges) implements Round {
    @Override
    public List<String> finalRead() {
        return List.of("MGET " + String.join(" ", keys));
    }

    @Override
    public boolean isConclusive() {
        return exchanges.stream().filter(Exchange::isAcknowledged).count() > 1;
    }

    @Override
    public @Nullable Flaw judge(List<Exchange> outcome) {
        List<Exchange> acknowledged =
                exchanges.stream().filter(Exchange::isAcknowledged).toList();
        for (Exchange each :
                Stream.concat(acknowledged.stream(), outcome.stream()).toList()) {
            if (counter(each, 0) != counter(each, 1)) {
                return new Flaw(Guarantee.ATOMICITY, "a script is half done: " + each.result());
            }
        }
        long total = counter(outcome.get(0), 0);
        long possible = exchanges.stream().filter(each -> !each.isRefused()).count();
        List<Long> counts = acknowledged.stream().map(each -> counter(each, 0)).toList();
        if (total > possible || counts.stream().anyMatch(count -> count > possible)) {
            return new Flaw(Guarantee.PROTOCOL, "more than " + possible + " scripts have run");
        }
        if (counts.stream().distinct().count() < counts.size()
                || counts.stream().anyMatch(count -> count > total)) {
            return new Flaw(Guarantee.DURABILITY, "the scripts have counted " + counts + ", and " + total + " last");
        }
        return null;
    }

    private static long counter(Exchange exchange, int index) {
        Reply value = exchange.result().asList().get(index);
        return value.isNil() ? 0 : value.asLong();
    }
}
