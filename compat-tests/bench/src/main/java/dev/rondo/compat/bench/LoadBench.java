package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.RondoCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The loads that a {@link Contest} measures.
 *
 * @param turnSeconds the length of a turn. A turn of redis-benchmark has a number of requests in proportion to it
 */
record LoadBench(Servers servers, Contest contest, double turnSeconds, Report report) {
    /** The default of redis-benchmark. */
    private static final int CLIENTS = 50;

    private static final String LRU = "allkeys-lru";

    /** What applications do. The cache is the last, so that a cluster's peak size says something for the others. */
    enum Application {
        SESSIONS("sessions"),
        QUEUE("job queue"),
        LEADERBOARD("leaderboard"),
        CACHE("full cache");

        private final String title;

        Application(String title) {
            this.title = title;
        }
    }

    private Load newLoad(Application application) {
        return switch (application) {
            case SESSIONS -> new SessionLoad();
            case QUEUE -> new QueueLoad();
            case LEADERBOARD -> new LeaderboardLoad();
            case CACHE -> new CacheLoad(CacheLoad.Kind.MIXED, servers.maxmemoryBytes());
        };
    }

    private Generator users(Target target, Load load) {
        return new LoadGenerator(target, load, LoadGenerator.USERS, turnSeconds);
    }

    void single(Application application) {
        Servers chosen = application == Application.CACHE ? servers.withPolicy(LRU) : servers;
        try (Target peer = chosen.startPeer();
                Target rondo = chosen.startRondo()) {
            report.addWithSummary(
                    application.title,
                    contest.run(List.of(users(peer, newLoad(application)), users(rondo, newLoad(application)))));
        }
    }

    /** All applications use the same cluster, because three JVMs take long to warm up. */
    void gateway() {
        try (Target peer = servers.withPolicy(LRU).startPeer();
                RondoCluster cluster = servers.withPolicy(LRU).startCluster()) {
            Target gateway = Target.gateway("Rondo, three nodes", cluster);
            for (Application application : Application.values()) {
                peer.server().ask("FLUSHALL");
                cluster.nodes().forEach(node -> node.ask("FLUSHALL"));
                report.addWithSummary(
                        application.title + ", gateway",
                        contest.run(List.of(users(peer, newLoad(application)), users(gateway, newLoad(application)))));
            }
        }
    }

    void raft() {
        try (Target peer = servers.startPeer("--appendonly", "yes", "--appendfsync", "always");
                RondoCluster cluster = servers.startRaft()) {
            List<Target> targets = List.of(peer, Target.direct("Rondo, three nodes", cluster));
            for (int users : List.of(LoadGenerator.USERS, 1)) {
                for (String command : List.of("SET", "GET")) {
                    report.addWithSummary(
                            "mode `raft`, " + command + (users == 1 ? ", one client" : ""),
                            contest.run(targets.stream()
                                    .map(each -> new LoadGenerator(
                                            each, new StringLoad(command, 200 * users), users, turnSeconds))
                                    .toList()));
                }
            }
        }
    }

    /** Nearly every SET has a new key, and so evicts another. */
    void eviction() {
        Workload load = new Workload("SET", 16, CLIENTS, 1000, 100_000_000, requests(600_000));
        try (Target peer = servers.withPolicy(LRU).startPeer();
                Target rondo = servers.withPolicy(LRU).startRondo()) {
            compare("SET that evicts", load, servers.maxmemoryBytes() / load.dataBytes(), peer, rondo);
        }
    }

    /** The values fill half of the memory. */
    void large() {
        int keys = (int) (servers.maxmemoryBytes() / 2 / Load.MAX_VALUE_BYTES);
        Workload load = new Workload("SET", 1, CLIENTS, Load.MAX_VALUE_BYTES, keys, requests(15_000));
        try (Target peer = servers.startPeer();
                Target rondo = servers.startRondo()) {
            compare("SET of 100 KB", load, 3L * keys, peer, rondo);
        }
    }

    /** @param otherBuild the folder of a Rondo that takes the place of the peer */
    void small(@Nullable Path otherBuild) {
        int keys = Math.min(100_000, requests(100_000));
        try (Target base = otherBuild == null ? servers.startPeer() : servers.startOtherRondo(otherBuild);
                Target rondo = servers.startRondo()) {
            long fillRequests = 5L * keys; // leaves less than one key in a hundred unwritten
            for (int depth : List.of(16, 1)) {
                for (String test : List.of("SET", "GET")) {
                    Workload load =
                            new Workload(test, depth, CLIENTS, 100, keys, requests(depth == 1 ? 40_000 : 300_000));
                    compare(test + " of 100 bytes, depth " + depth, load, fillRequests, base, rondo);
                    fillRequests = 0;
                }
            }
        }
    }

    private int requests(int perSecond) {
        return (int) Math.ceil(perSecond * turnSeconds);
    }

    private void compare(String title, Workload load, long fillRequests, Target... targets) {
        report.add(
                title,
                contest.run(Stream.of(targets)
                        .map(each -> new RedisBenchmarkGenerator(each, load, fillRequests))
                        .toList()));
    }
}
