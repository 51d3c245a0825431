package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Measurement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Adds up the turns of one server in a round of a {@link Comparison}. Its processor time counts between its turns too,
 * because a turn can leave work behind, such as a garbage collection. For one thread.
 */
final class Round {
    private static final double US_PER_S = 1e6;

    private final Contender server;
    private final int requestsPerTurn;
    private final Supplier<Measurement> run;
    private final List<Measurement> turns = new ArrayList<>();
    private double serverSecondsBefore;
    private double loadSeconds;

    Round(Contender server, Workload turn) {
        this.server = server;
        this.requestsPerTurn = turn.requests();
        this.run = server.prepare(turn);
    }

    void takeTurn() {
        if (turns.isEmpty()) {
            serverSecondsBefore = ProcessorTime.secondsOf(server.processes());
        }
        double loadSecondsBefore = ProcessorTime.secondsOfLoad();
        turns.add(run.get());
        loadSeconds += ProcessorTime.secondsOfLoad() - loadSecondsBefore;
    }

    /** Returns the result of all turns. Must be called right after the last one. */
    Contender.Result end() {
        double serverSeconds = ProcessorTime.secondsOf(server.processes()) - serverSecondsBefore;
        double requests = (double) requestsPerTurn * turns.size();
        Measurement all = Measurement.combined(turns);
        return new Contender.Result(
                all, serverSeconds / requests * US_PER_S, loadSeconds / requests * all.requestsPerSecond());
    }
}
