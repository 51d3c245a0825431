package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Connections;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Sends pipelines on one new key each. A pipeline begins with commands that change nothing. These need no entry in a
 * log, so a node may refuse them late, when it has already run the writes behind them.
 */
final class Pipelines implements Scenario {
    /** A fault is more likely to hit one of several pipelines. */
    private static final int AT_ONCE = 6;

    /** What is written before, if anything, and the pipeline. K stands for the key. */
    private record Shape(List<String> setup, List<String> pipeline) {}

    private static final List<Shape> SHAPES = List.of(
            new Shape(List.of(), List.of("DEL K", "SET K a")),
            new Shape(List.of(), List.of("GET K", "SET K a", "GET K", "SET K b")),
            new Shape(List.of(), List.of("LPOP K", "RPUSH K a", "RPUSH K b")),
            new Shape(List.of(), List.of("RPUSHX K a", "RPUSH K b", "LRANGE K 0 -1", "LPOP K")),
            new Shape(List.of("SET K a"), List.of("SETNX K b", "DEL K")),
            new Shape(List.of("RPUSH K a"), List.of("LRANGE K 0 -1", "DEL K")));

    private final Context context;
    private final Connections connections;

    Pipelines(Context context) {
        this.context = context;
        this.connections = context.connect();
    }

    @Override
    public List<Round> play() {
        Shape shape = context.pick(SHAPES);
        List<String> keys = context.keys(context.newPrefix(), AT_ONCE);
        List<List<Exchange>> setups = exchange(keys, shape.setup());
        List<List<Exchange>> pipelines = exchange(keys, shape.pipeline());
        return IntStream.range(0, AT_ONCE)
                .<Round>mapToObj(i -> new PipelineRound(setups.get(i), pipelines.get(i)))
                .toList();
    }

    private List<List<Exchange>> exchange(List<String> keys, List<String> patterns) {
        List<Pipeline> sent = new ArrayList<>();
        for (String key : keys) {
            List<String> commands =
                    patterns.stream().map(each -> each.replace("K", key)).toList();
            sent.add(Pipeline.send(connections, key, commands));
        }
        return sent.stream().map(Pipeline::exchanges).toList();
    }
}
