package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Connections;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Consumers wait in BRPOP and BLMOVE on a new list. Then a producer pushes elements, about when some waits end. */
final class Queues implements Scenario {
    private static final int CONSUMERS = 3;
    private static final int MAX_LINGER_MS = 120;
    private static final List<String> WAITS_SECONDS = List.of("0.05", "2", "2");

    private final Context context;
    private final Connections producer;
    private final List<Connections> consumers;

    Queues(Context context) {
        this.context = context;
        this.producer = context.connect();
        this.consumers = Stream.generate(context::connect).limit(CONSUMERS).toList();
    }

    @Override
    public List<Round> play() {
        String source = context.newKey();
        List<Pipeline> waiting =
                consumers.stream().map(each -> consume(each, source)).toList();
        context.linger(MAX_LINGER_MS);
        List<Exchange> exchanges = new ArrayList<>();
        for (int i = 0; i < CONSUMERS; i++) {
            exchanges.add(Pipeline.ask(producer, source, "RPUSH " + source + " e" + i));
        }
        waiting.forEach(each -> exchanges.add(each.last()));
        return List.of(new ListRound(source, exchanges));
    }

    private Pipeline consume(Connections consumer, String source) {
        Pipeline.ask(consumer, source, "LLEN " + source); // finds the node
        String command = context.random.nextBoolean()
                ? "BRPOP " + source
                : "BLMOVE " + source + " " + ListRound.targetOf(source) + " LEFT RIGHT";
        return Pipeline.send(consumer, source, List.of(command + " " + context.pick(WAITS_SECONDS)));
    }
}
