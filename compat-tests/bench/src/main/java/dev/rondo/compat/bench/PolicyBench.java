package dev.rondo.compat.bench;

import java.util.ArrayList;
import java.util.List;

/** The hit rates of eviction policies. Each gets a new server with the same memory, and the same reads. */
final class PolicyBench {
    private static final int WARM_UP_PERIODS = 2;
    private static final int MEASURED_PERIODS = 2;
    /** The clock of LRU counts seconds. With short turns, each cache lives slowly enough for that. */
    private static final int TURNS_PER_PERIOD = 10;

    private record Cache(CacheLoad load, LoadGenerator generator) {}

    private PolicyBench() {}

    static void run(Peer peer, RondoBuild rondo, long memoryBytes, Report report) {
        report.table(List.of(
                "hits in " + (memoryBytes >> 20) + " MB, %",
                peer.name() + ", `allkeys-lru`",
                peer.name() + ", `allkeys-lfu`",
                "Rondo, `allkeys-lru`",
                "Rondo, `allkeys-s3fifo`"));
        for (CacheLoad.Kind kind : List.of(CacheLoad.Kind.ZIPF, CacheLoad.Kind.SCAN)) {
            try (Target peerLru = peer.start(Form.SINGLE, memoryBytes);
                    Target peerLfu = peer.start(Form.SINGLE, memoryBytes);
                    Target lru = rondo.start(Form.SINGLE, memoryBytes);
                    Target s3fifo = rondo.start(Form.SINGLE, memoryBytes)) {
                peerLru.reset("allkeys-lru");
                peerLfu.reset("allkeys-lfu");
                lru.reset("allkeys-lru");
                s3fifo.reset("allkeys-s3fifo");
                report.row(measure(kind, memoryBytes, List.of(peerLru, peerLfu, lru, s3fifo)));
            }
        }
    }

    private static List<String> measure(CacheLoad.Kind kind, long memoryBytes, List<Target> targets) {
        List<Cache> caches = new ArrayList<>();
        try {
            for (Target target : targets) {
                CacheLoad load = new CacheLoad(kind, memoryBytes);
                caches.add(new Cache(load, new LoadGenerator(target, load, Clients.SHARED)));
            }
            play(caches, 0, WARM_UP_PERIODS);
            caches.forEach(each -> each.generator.takeFigures());
            play(caches, WARM_UP_PERIODS, MEASURED_PERIODS);
            List<String> row = new ArrayList<>(List.of(kind == CacheLoad.Kind.SCAN ? "Zipf between scans" : "Zipf"));
            caches.forEach(
                    each -> row.add(Report.number(each.generator.takeFigures().hitPercent(), 1)));
            return row;
        } finally {
            caches.forEach(each -> each.generator.close());
        }
    }

    private static void play(List<Cache> caches, int firstPeriod, int periods) {
        for (int turn = 1; turn <= periods * TURNS_PER_PERIOD; turn++) {
            double goal = firstPeriod + (double) turn / TURNS_PER_PERIOD;
            caches.forEach(each -> each.generator.runUntil(() -> each.load.periods() >= goal));
        }
    }
}
