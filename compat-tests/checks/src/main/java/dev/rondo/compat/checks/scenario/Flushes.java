package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Connections;
import dev.rondo.compat.checks.cluster.Port;
import java.util.List;

/**
 * Creates keys at either port, and sends FLUSHALL at once. Then it creates further keys, and sends DBSIZE at once. It
 * must be the only client of the cluster, and its port must answer for all keys.
 */
final class Flushes implements Scenario {
    /** Longer than a gateway waits for a node. */
    private static final int TIMEOUT_MS = 15_000;

    private final Context context;
    private final Connections gateway;
    private final List<Connections> writers;
    private int unknownKeys;

    Flushes(Context context) {
        this.context = context;
        this.gateway = context.connect(context.port, TIMEOUT_MS);
        this.writers = List.of(gateway, context.connect(Port.MAIN, TIMEOUT_MS));
    }

    @Override
    public List<Round> play() {
        FlushRound.Step flush = createAndSend("FLUSHALL");
        FlushRound.Step count = createAndSend("DBSIZE");
        return List.of(new FlushRound(flush, count, unknownKeys));
    }

    private FlushRound.Step createAndSend(String command) {
        String prefix = context.newPrefix();
        NewKeys created = NewKeys.create(context, context.pick(writers), prefix);
        Exchange exchange = Pipeline.ask(gateway, prefix, command);
        List<String> reads =
                created.acknowledged().stream().map(key -> "EXISTS " + key).toList();
        unknownKeys += created.unknown().size();
        return new FlushRound.Step(
                created, exchange, Pipeline.send(gateway, prefix, reads).exchanges());
    }
}
