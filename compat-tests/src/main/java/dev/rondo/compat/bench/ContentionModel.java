package dev.rondo.compat.bench;

/**
 * Predicts how the throughput grows with the number of event loops, each on a core of its own. All times are processor
 * time for one request.
 *
 * <p>The loops are the customers of a closed queueing network, and all that they share is its one server. The solution
 * is the mean value analysis (Reiser and Lavenberg, "Mean-Value Analysis of Closed Multichain Queuing Networks", 1980).
 *
 * @param aloneNs the time of a loop that shares nothing
 * @param serialNs the further time that only one loop at a time can spend
 * @param parallelNs the further time that all loops can spend at once
 * @param threadNs the time of the busiest other thread through which every request passes; 0 if there is none
 */
record ContentionModel(double aloneNs, double serialNs, double parallelNs, double threadNs) {
    /** The throughput of so many loops, divided by that of one loop that shares nothing. */
    double speedUp(int loops) {
        double requestsPerNs = 0;
        double queueLength = 0;
        for (int customers = 1; customers <= loops; customers++) {
            double residenceNs = serialNs * (1 + queueLength);
            requestsPerNs = customers / (aloneNs + parallelNs + residenceNs);
            queueLength = requestsPerNs * residenceNs;
        }
        double limitPerNs = 1 / threadNs; // infinite if there is no such thread
        return Math.min(requestsPerNs, limitPerNs) * Math.max(aloneNs, threadNs);
    }
}
