package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Measurement;

/** Runs redis-benchmark once in each turn. */
final class RedisBenchmarkGenerator implements Generator {
    private final Target target;
    private final Workload load;
    private final long fillRequests;
    private long sent;
    private double slowestMs;

    /** @param fillRequests the number of requests that must come before a measurement */
    RedisBenchmarkGenerator(Target target, Workload load, long fillRequests) {
        this.target = target;
        this.load = load;
        this.fillRequests = fillRequests;
    }

    @Override
    public Target target() {
        return target;
    }

    @Override
    public Turn takeTurn() {
        Measurement result = new Contender(target.name(), target.server()).measure(load);
        sent += load.requests();
        slowestMs = Math.max(slowestMs, result.maxMs());
        return new Turn(load.requests(), load.requests() / result.requestsPerSecond());
    }

    @Override
    public boolean isFilled() {
        return sent >= fillRequests;
    }

    @Override
    public Figures takeFigures() {
        Figures figures = new Figures(Double.NaN, slowestMs, Double.NaN);
        slowestMs = 0;
        return figures;
    }
}
