package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Connections;
import java.util.ArrayList;
import java.util.List;

/** Two connections set new keys of several slots with MSET, while a third one reads them with MGET. */
final class CrossSlotWrites implements Scenario {
    private static final int KEYS = 3;
    private static final int READS = 2;

    private final Context context;
    private final List<Connections> writers;
    private final Connections reader;

    CrossSlotWrites(Context context) {
        this.context = context;
        this.writers = List.of(context.connect(), context.connect());
        this.reader = context.connect();
    }

    @Override
    public List<Round> play() {
        List<String> keys = context.keys(context.newPrefix(), KEYS);
        String first = keys.get(0);
        writers.forEach(writer -> Pipeline.ask(writer, first, "EXISTS " + first)); // finds the node
        List<Pipeline> writes = new ArrayList<>();
        for (Connections writer : writers) {
            String value = " v" + writes.size();
            writes.add(Pipeline.send(writer, first, List.of("MSET " + String.join(value + " ", keys) + value)));
        }
        List<Exchange> reads = new ArrayList<>();
        while (reads.size() < READS) {
            reads.add(Pipeline.ask(reader, first, "MGET " + String.join(" ", keys)));
        }
        return List.of(
                new CrossSlotRound(keys, writes.stream().map(Pipeline::last).toList(), reads));
    }
}
