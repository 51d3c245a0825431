package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Measurement;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds up the turns of one server in a round of a {@link Comparison}. Processor time counts only during the turns. For
 * one thread.
 */
final class Round {
    private static final double US_PER_S = 1e6;

    private final Contender server;
    private final Workload turn;
    private final List<Measurement> turns = new ArrayList<>();
    private double serverSeconds;
    private double loadSeconds;

    Round(Contender server, Workload turn) {
        this.server = server;
        this.turn = turn;
    }

    void takeTurn() {
        double serverSecondsBefore = ProcessorTime.secondsOf(server.processes());
        double loadSecondsBefore = ProcessorTime.secondsOfLoad();
        turns.add(server.measure(turn));
        loadSeconds += ProcessorTime.secondsOfLoad() - loadSecondsBefore;
        serverSeconds += ProcessorTime.secondsOf(server.processes()) - serverSecondsBefore;
    }

    /** Returns the result of all turns. */
    Contender.Result end() {
        double requests = (double) turn.requests() * turns.size();
        Measurement all = Measurement.combined(turns);
        return new Contender.Result(
                all, serverSeconds / requests * US_PER_S, loadSeconds / requests * all.requestsPerSecond());
    }
}
