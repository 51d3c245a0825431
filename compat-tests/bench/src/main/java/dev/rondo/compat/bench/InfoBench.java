package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Measurement;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.ArrayList;
import java.util.List;

/**
 * The median time of INFO for one client. The first calls have a row of their own: an agent asks so seldom that the JVM
 * takes hours to compile all the code.
 */
final class InfoBench {
    private static final int DATABASES = 4;
    private static final int MEMORY_BYTES_PER_KEY = 512;
    private static final int VALUE_BYTES = 100;
    private static final int FIRST_CALLS = 100;

    private InfoBench() {}

    static void run(Peer installed, RondoBuild build, long memoryBytes, int calls, Report report) {
        int keys = (int) (memoryBytes / MEMORY_BYTES_PER_KEY);
        try (Target peer = installed.start(Form.SINGLE, memoryBytes);
                Target rondo = build.start(Form.SINGLE, memoryBytes);
                Target cluster = build.start(Form.SHARDED, memoryBytes)) {
            fill(cluster, keys);
            for (Target single : List.of(peer, rondo)) {
                for (int database = DATABASES - 1; database >= 0; database--) {
                    fill(single, keys / DATABASES);
                    single.server().ask("SWAPDB", "0", Integer.toString(database));
                }
            }
            List<Target> all = List.of(peer, rondo, cluster);
            all.forEach(each -> ProcessorTime.awaitIdleBriefly(each.processes()));
            report.table(List.of(
                    "us with " + Report.number(keys, 0) + " keys",
                    peer.name(),
                    rondo.name(),
                    "ratio",
                    "Rondo, one node of three",
                    "ratio"));
            report.row(measure("INFO, the first " + FIRST_CALLS + " calls", all, FIRST_CALLS, "INFO"));
            for (String section : List.of("default", "all", "memory", "keyspace")) {
                report.row(measure("INFO " + section, all, calls, "INFO", section));
            }
        }
    }

    private static void fill(Target target, int keys) {
        Load load = new StringLoad("SETEX", keys, VALUE_BYTES, keys);
        try (LoadGenerator generator = new LoadGenerator(target, load, Clients.SHARED)) {
            generator.runUntil(load::isFilled);
        }
    }

    private static List<String> measure(String title, List<Target> targets, int calls, String... command) {
        double[][] timesUs = new double[targets.size()][calls];
        List<RespConnection> connections =
                targets.stream().map(each -> each.server().connect()).toList();
        try {
            for (int call = 0; call < calls; call++) {
                for (int i = 0; i < targets.size(); i++) {
                    long startNs = System.nanoTime();
                    if (connections.get(i).command(command).isError()) {
                        throw new IllegalStateException(targets.get(i).name() + " refuses INFO");
                    }
                    timesUs[i][call] = (System.nanoTime() - startNs) / 1e3;
                }
            }
        } finally {
            connections.forEach(RespConnection::close);
        }
        double peerUs = Measurement.median(timesUs[0]);
        List<String> row = new ArrayList<>(List.of(title, Report.number(peerUs, 0)));
        for (int i = 1; i < targets.size(); i++) {
            double us = Measurement.median(timesUs[i]);
            row.addAll(List.of(Report.number(us, 0), Report.ratio(us, peerUs)));
        }
        return row;
    }
}
