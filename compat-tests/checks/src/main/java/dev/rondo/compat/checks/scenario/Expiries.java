package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Connections;
import dev.rondo.compat.checks.cluster.Port;
import java.util.ArrayList;
import java.util.List;

/**
 * Sets a key with a deadline, and reads it before and after that time: at the client's port, and from the copies of
 * several nodes. Some keys live for an hour, so that their deadline must outlast the faults until the final read.
 */
final class Expiries implements Scenario {
    private static final List<Integer> TTLS_MS = List.of(400, 700, 3_600_000);
    private static final int LOOKS = 4;
    private static final int MAX_LINGER_MS = 500;
    private static final int MAX_COPIES = 3;

    private final Context context;
    private final Connections connections;
    private final Connections copies;

    Expiries(Context context) {
        this.context = context;
        this.connections = context.connect();
        this.copies = context.connect(Port.REPLICA, Context.TIMEOUT_MS);
    }

    @Override
    public List<Round> play() {
        String key = context.newKey();
        Exchange set = Pipeline.ask(connections, key, "SET " + key + " 1 PX " + context.pick(TTLS_MS));
        List<Integer> places = context.someMembers(MAX_COPIES);
        List<Exchange> reads = new ArrayList<>();
        for (int i = 0; i < LOOKS; i++) {
            context.linger(MAX_LINGER_MS);
            String read = context.pick(List.of("GET ", "PTTL ")) + key;
            reads.add(Pipeline.ask(connections, key, read));
            for (int place : places) {
                reads.add(Pipeline.sendTo(place, copies, key, List.of(read)).last());
            }
        }
        return List.of(new ExpiryRound(set, reads, context.style.evicts()));
    }
}
