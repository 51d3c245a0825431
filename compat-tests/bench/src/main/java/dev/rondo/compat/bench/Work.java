package dev.rondo.compat.bench;

/**
 * What happened during a turn, or during several turns together. Nothing between turns counts.
 *
 * @param server the processor time of all processes of the measured server
 * @param generatorSeconds the processor time of the generator
 * @param othersSeconds the processor time of the servers that had no turn
 */
record Work(long requests, double seconds, ProcessorTime.Use server, double generatorSeconds, double othersSeconds) {
    /** Linux counts in ticks of 10 ms, and it takes a moment to read the counters. */
    private static final double TOLERANCE_S = 0.1;

    /** Throws {@link IllegalStateException} if the server has used more processor time than the machine had. */
    Work requirePossible(int cores) {
        if (server.seconds() > cores * (seconds + TOLERANCE_S)) {
            throw new IllegalStateException("%d cores can't give %.2f s of processor time in a turn of %.2f s"
                    .formatted(cores, server.seconds(), seconds));
        }
        return this;
    }

    Work plus(Work other) {
        return new Work(
                requests + other.requests,
                seconds + other.seconds,
                server.plus(other.server),
                generatorSeconds + other.generatorSeconds,
                othersSeconds + other.othersSeconds);
    }

    double perSecond() {
        return requests / seconds;
    }

    /** The server's processor time for one request. */
    double serverUs() {
        return usPerRequest(server.seconds());
    }

    double usPerRequest(double processorSeconds) {
        return processorSeconds * 1e6 / requests;
    }
}
