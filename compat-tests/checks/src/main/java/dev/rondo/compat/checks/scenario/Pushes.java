package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Connections;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Pushes to one new list at every node. During a split, both sides apply such writes, and only some are acknowledged.
 * The nodes are asked in a random order, so that either side can have the last write.
 */
final class Pushes implements Scenario {
    /** Several lists, because a node that is cut off has copies of only some slots. */
    private static final int LISTS = 4;

    private static final int MAX_NODES = 8;
    private static final int MAX_LINGER_MS = 20;

    private final Context context;
    private final Connections connections;

    Pushes(Context context) {
        this.context = context;
        this.connections = context.connect();
    }

    @Override
    public List<Round> play() {
        List<String> keys = context.keys(context.newPrefix(), LISTS);
        List<Integer> places = context.someMembers(MAX_NODES);
        if (places.isEmpty()) {
            return List.of();
        }
        List<Pipeline> sent = new ArrayList<>();
        for (int place : places) {
            for (String key : keys) {
                sent.add(Pipeline.sendTo(place, connections, key, List.of("RPUSH " + key + " at" + place)));
            }
            context.linger(MAX_LINGER_MS);
        }
        Map<String, List<Exchange>> byKey =
                sent.stream().map(Pipeline::last).collect(Collectors.groupingBy(push -> push.word(1)));
        return keys.stream()
                .<Round>map(key -> new ListRound(key, byKey.getOrDefault(key, List.of())))
                .toList();
    }
}
