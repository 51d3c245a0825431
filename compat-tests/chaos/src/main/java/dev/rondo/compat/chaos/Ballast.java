package dev.rondo.compat.chaos;

import dev.rondo.compat.chaos.fault.ChaosCluster;
import dev.rondo.compat.chaos.load.Stock;
import dev.rondo.compat.checks.ClusterChecks;
import dev.rondo.compat.testkit.resp.RespConnection;

/** Keys that fill the memory of the nodes during a run. No fault may cost any of them, or cause an OOM error. */
final class Ballast {
    private static final int VALUE_BYTES = 2000;
    private static final int ENTRY_BYTES = VALUE_BYTES + 100;
    private static final int TIMEOUT_MS = 10_000;

    private final ChaosCluster cluster;
    private final Stock stock;
    private long reportedErrors;

    private Ballast(ChaosCluster cluster, Stock stock) {
        this.cluster = cluster;
        this.stock = stock;
    }

    /** Fills the nodes of an empty cluster to this part of their limits. */
    static Ballast fill(ChaosCluster cluster, int percent) {
        long limitBytes = cluster.members().stream()
                .mapToLong(place -> limitBytes(cluster, place))
                .sum();
        long keys = limitBytes * percent / 100 / cluster.owners().get(0).size() / ENTRY_BYTES;
        Stock stock = new Stock(Math.toIntExact(keys), number -> "ballast:" + number, Stock.numbers(VALUE_BYTES));
        stock.lay(cluster);
        return new Ballast(cluster, stock);
    }

    private static long limitBytes(ChaosCluster cluster, int place) {
        try (RespConnection connection = cluster.connect(place, TIMEOUT_MS)) {
            String info = connection.command("INFO", "memory").asText();
            return Long.parseLong(info.replaceFirst("(?s).*\nmemory_limit:(\\d+).*", "$1"));
        }
    }

    /** Must be called while the cluster is whole. */
    void check(ClusterChecks checks) {
        String flaw = stock.flaw(cluster);
        if (!flaw.isEmpty()) {
            checks.verdict().keysLost(flaw);
        }
        long errors = checks.errors("OOM");
        if (errors > reportedErrors) {
            checks.verdict().outOfMemory(errors - reportedErrors);
            reportedErrors = errors;
        }
    }
}
