package dev.rondo.compat.bench;

import org.HdrHistogram.Histogram;

/** Puts one kind of load on one target, in turns. For one thread. */
interface Generator extends AutoCloseable {
    /** The longest wait for a reply. */
    int TIMEOUT_S = 30;

    /** The requests of a turn, and the time until all had their replies. */
    record Turn(long requests, double seconds) {}

    /** Figures over several turns. The hits are NaN for a load that counts none. */
    record Figures(double p999Ms, double slowestMs, double hitPercent) {
        private static final double NS_PER_MS = 1e6;

        static Figures of(Histogram latenciesNs, double hitPercent) {
            return new Figures(
                    latenciesNs.getValueAtPercentile(99.9) / NS_PER_MS,
                    latenciesNs.getMaxValueAsDouble() / NS_PER_MS,
                    hitPercent);
        }
    }

    static Generator of(Target target, Load load, Clients clients) {
        return clients == Clients.LIBRARY
                ? new LibraryGenerator(target, load, clients.users())
                : new LoadGenerator(target, load, clients);
    }

    Target target();

    /** Sends requests for so long, and at least one for each user. Then it waits for the last replies. */
    Turn takeTurn(double seconds);

    /** Whether the target has got the data that a measurement needs. */
    boolean isFilled();

    /** The figures since the last call. */
    Figures takeFigures();

    @Override
    void close();
}
