package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.testkit.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * RPUSH of different elements to a new list, and any number of BRPOP and BLMOVE. In the end, each element is in exactly
 * one place: the list, the target of BLMOVE, or a reply to BRPOP. A command with an unknown outcome explains one
 * element.
 */
record ListRound(String source, List<Exchange> exchanges) implements Round {
    static String targetOf(String source) {
        return source + "target";
    }

    @Override
    public List<String> keys() {
        return List.of(source, targetOf(source));
    }

    @Override
    public List<String> finalRead() {
        return List.of("MULTI", "LRANGE " + source + " 0 -1", "LRANGE " + targetOf(source) + " 0 -1", "EXEC");
    }

    @Override
    public boolean isConclusive() {
        return exchanges.stream().allMatch(each -> each.is("RPUSH"))
                ? !pushed(Exchange::isAcknowledged).isEmpty()
                : Stream.concat(served("BRPOP"), served("BLMOVE")).findAny().isPresent();
    }

    @Override
    public @Nullable Flaw judge(List<Exchange> outcome) {
        List<Reply> lists = outcome.getLast().result().asList();
        List<String> target = lists.get(1).asTexts();
        List<String> found = new ArrayList<>(lists.get(0).asTexts());
        found.addAll(target);
        served("BRPOP").forEach(reply -> found.add(reply.asTexts().get(1)));
        if (!pushed(push -> !push.isRefused()).containsAll(found)) {
            return new Flaw(Guarantee.PROTOCOL, "one of " + found + " was refused, or never pushed");
        }
        if (Set.copyOf(found).size() < found.size()) {
            return new Flaw(Guarantee.DURABILITY, "an element is doubled: " + found);
        }
        List<String> missing = new ArrayList<>(pushed(Exchange::isAcknowledged));
        missing.removeAll(found);
        if (missing.size() > unknown("BRPOP")) {
            return new Flaw(Guarantee.DURABILITY, "acknowledged elements are lost: " + missing);
        }
        List<String> moved = served("BLMOVE").map(Reply::asText).toList();
        if (Set.copyOf(moved).size() < moved.size()
                || !target.containsAll(moved)
                || target.size() > moved.size() + unknown("BLMOVE")) {
            return new Flaw(Guarantee.DURABILITY, "BLMOVE answered " + moved + ", but its target has " + target);
        }
        return null;
    }

    private List<String> pushed(Predicate<Exchange> outcome) {
        return named("RPUSH").filter(outcome).map(push -> push.word(2)).toList();
    }

    private Stream<Reply> served(String name) {
        return named(name)
                .filter(Exchange::isAcknowledged)
                .map(Exchange::result)
                .filter(reply -> !reply.isNil());
    }

    private long unknown(String name) {
        return named(name).filter(Exchange::isUnknown).count();
    }

    private Stream<Exchange> named(String name) {
        return exchanges.stream().filter(each -> each.is(name));
    }
}
