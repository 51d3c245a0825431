package dev.rondo.compat.checks.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * New keys, and then a listing of their prefix. A listing without an error has all acknowledged keys, and no refused
 * one. Only SCAN may return a key twice.
 *
 * @param listing one KEYS, or the SCAN commands of one iteration
 */
record ListingRound(NewKeys created, List<Exchange> listing) implements Round {
    static String cursorOf(Exchange scan) {
        return scan.result().asList().get(0).asText();
    }

    @Override
    public List<Exchange> exchanges() {
        return Stream.concat(created.exchanges().stream(), listing.stream()).toList();
    }

    @Override
    public List<String> keys() {
        return created.all();
    }

    @Override
    public boolean isConclusive() {
        return isComplete() && !created.acknowledged().isEmpty();
    }

    private boolean isComplete() {
        Exchange last = listing.getLast();
        return last.isAcknowledged() && (last.is("KEYS") || cursorOf(last).equals("0"));
    }

    @Override
    public @Nullable Flaw judge(List<Exchange> outcome) {
        if (!isComplete()) {
            return null;
        }
        Exchange first = listing.get(0);
        List<String> listed = new ArrayList<>(first.is("KEYS") ? first.result().asTexts() : scanned());
        for (String key : created.acknowledged()) {
            if (!listed.remove(key)) {
                return new Flaw(Guarantee.CURRENT_READS, first.word(0) + " misses " + key);
            }
        }
        created.unknown().forEach(listed::remove);
        return listed.isEmpty() ? null : new Flaw(Guarantee.CURRENT_READS, first.word(0) + " has too many: " + listed);
    }

    private List<String> scanned() {
        return listing.stream()
                .flatMap(page -> page.result().asList().get(1).asTexts().stream())
                .distinct()
                .toList();
    }
}
