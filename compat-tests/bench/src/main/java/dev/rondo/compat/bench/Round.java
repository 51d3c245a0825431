package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Measurement;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds up the turns of one server in a round of a {@link Comparison}. Its processor time counts between its turns too,
 * because a turn can leave work behind, such as a garbage collection. For one thread.
 */
final class Round {
    private static final double US_PER_S = 1e6;

    private final Contender server;
    private final Workload turn;
    private final List<Measurement> turns = new ArrayList<>();
    private double serverSecondsBefore;
    private double loadSeconds;

    Round(Contender server, Workload turn) {
        this.server = server;
        this.turn = turn;
    }

    void takeTurn() {
        if (turns.isEmpty()) {
            serverSecondsBefore = ProcessorTime.secondsOf(server.processes());
        }
        double loadSecondsBefore = ProcessorTime.secondsOfLoad();
        turns.add(server.measure(turn));
        loadSeconds += ProcessorTime.secondsOfLoad() - loadSecondsBefore;
    }

    /** Returns the result of all turns. Must be called right after the last one. */
    Contender.Result end() {
        double serverSeconds = ProcessorTime.secondsOf(server.processes()) - serverSecondsBefore;
        double requests = (double) turn.requests() * turns.size();
        Measurement all = Measurement.combined(turns);
        return new Contender.Result(
                all, serverSeconds / requests * US_PER_S, loadSeconds / requests * all.requestsPerSecond());
    }
}
