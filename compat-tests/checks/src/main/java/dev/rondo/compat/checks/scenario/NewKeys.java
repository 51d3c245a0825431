package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Connections;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The SET commands that create some keys: each by itself, or all in one transaction. */
record NewKeys(List<Exchange> exchanges) {
    private static final int KEYS = 6;

    /** Creates keys with this prefix in random slots. Uses a transaction if the cluster allows that. */
    static NewKeys create(Context context, Connections connections, String prefix) {
        List<String> keys = context.keys(prefix, KEYS);
        if (!context.style.isCrossSlot()) {
            return new NewKeys(keys.stream()
                    .map(key -> Pipeline.ask(connections, key, "SET " + key + " 1"))
                    .toList());
        }
        List<String> commands = new ArrayList<>(List.of("MULTI"));
        keys.forEach(key -> commands.add("SET " + key + " 1"));
        commands.add("EXEC");
        return new NewKeys(
                Pipeline.send(connections, keys.get(0), commands).redirected().exchanges());
    }

    List<String> all() {
        return keys(any -> true);
    }

    List<String> acknowledged() {
        return keys(Exchange::isAcknowledged);
    }

    List<String> unknown() {
        return keys(Exchange::isUnknown);
    }

    private List<String> keys(Predicate<Exchange> outcome) {
        Exchange last = exchanges.getLast();
        return exchanges.stream()
                .filter(each -> each.is("SET") && outcome.test(last.is("EXEC") ? last : each))
                .map(each -> each.word(1))
                .toList();
    }
}
