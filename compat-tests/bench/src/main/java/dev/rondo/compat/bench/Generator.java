package dev.rondo.compat.bench;

/** Puts one kind of load on one target, in turns. For one thread. */
interface Generator extends AutoCloseable {
    /** The requests of a turn, and the time until all had their replies. */
    record Turn(long requests, double seconds) {}

    /** Figures over several turns. One that the generator does not know is NaN. */
    record Figures(double p999Ms, double slowestMs, double hitPercent) {}

    Target target();

    Turn takeTurn();

    /** Whether the target has got the data that a measurement needs. */
    boolean isFilled();

    /** The figures since the last call. */
    Figures takeFigures();

    @Override
    default void close() {}
}
