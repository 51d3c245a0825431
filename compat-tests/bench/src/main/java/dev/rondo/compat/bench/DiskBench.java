package dev.rondo.compat.bench;

import static java.util.Objects.requireNonNull;

import dev.rondo.compat.testkit.Measurement;
import dev.rondo.compat.testkit.RedisBenchmark;
import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code rondo bench disk}: what it costs redis-server and a Rondo node to keep data on disk. Each figure is the median
 * of all rounds, and the servers take turns.
 */
@Command(
        name = "disk",
        mixinStandardHelpOptions = true,
        description = "Measures snapshots, restarts and the append-only log of redis-server and a plain Rondo.")
final class DiskBench implements Callable<Integer> {
    private static final double BYTES_PER_MB = 1 << 20;
    private static final int CLIENTS = 50;
    private static final int REQUESTS = 400_000;
    /** Enough for a whole rewrite, and for a cycle of the JVM's collector: a shorter run may or may not meet one. */
    private static final int LONG_REQUESTS = 3_000_000;

    private static final int TIMEOUT_S = 900;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int DEPTH = 4;
    /** Growth of the memory that counts as none. */
    private static final double STABLE = 1.01;

    private static final int STABLE_REQUESTS = 3 * REQUESTS;
    private static final int MAX_ATTEMPTS = 8;
    private static final String P99_RATIO = "p99 during rewrites / without";
    /** The lines in the logs of redis-server and of Rondo. */
    private static final Pattern LOADED = Pattern.compile("(?:DB loaded from disk:|Loaded .* in) ([\\d.]+) s");

    @Option(names = "--rounds", description = "how often each measurement is repeated (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(names = "--keys", description = "keys at the start (default: ${DEFAULT-VALUE})")
    private int keys = 1_000_000;

    @Option(names = "--data", description = "bytes of a value (default: ${DEFAULT-VALUE})")
    private int dataBytes = 100;

    /** The results of one server, by the name of the figure. */
    private static final class Figures {
        final Map<String, List<Double>> all = new LinkedHashMap<>();

        void add(String name, double value) {
            all.computeIfAbsent(name, key -> new ArrayList<>()).add(value);
        }

        List<String> each(String name) {
            return requireNonNull(all.get(name)).stream().map("%.2f"::formatted).toList();
        }

        double median(String name) {
            return Measurement.median(requireNonNull(all.get(name)).stream()
                    .mapToDouble(Double::doubleValue)
                    .toArray());
        }
    }

    @Override
    public Integer call() {
        System.out.printf(
                "%d cores, Java %s; %,d keys of %d bytes, redis-benchmark -t set -c %d -P %d, %d rounds in turns, medians%n%n",
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("java.version"),
                keys,
                dataBytes,
                CLIENTS,
                DEPTH,
                rounds);
        String[] directives = {"--enable-debug-command", "yes", "--auto-aof-rewrite-percentage", "0"};
        Figures ofRedis = new Figures();
        Figures ofRondo = new Figures();
        try (ServerProcess redis = RedisServers.plain(directives);
                ServerProcess rondo = RondoNodes.plainAsUsersDo(directives)) {
            for (ServerProcess each : List.of(redis, rondo)) {
                each.ask("DEBUG", "POPULATE", Integer.toString(keys), "key", Integer.toString(dataBytes));
                write(each); // the JVM compiles
            }
            for (int round = 0; round < rounds; round++) {
                measure(redis, ofRedis, redis.folder());
                measure(rondo, ofRondo, rondo.folder().resolve("data"));
            }
        }
        System.out.println("| | redis-server | Rondo | ratio |\n|---|---|---|---|");
        ofRedis.all
                .keySet()
                .forEach(name -> System.out.printf(
                        "| %s | %,.2f | %,.2f | **%.2f** |%n",
                        name, ofRedis.median(name), ofRondo.median(name), ofRondo.median(name) / ofRedis.median(name)));
        System.out.printf("%nRondo's p99 during rewrites / without, by round: %s%n", ofRondo.each(P99_RATIO));
        return 0;
    }

    private void measure(ServerProcess server, Figures figures, Path folder) {
        figures.add("SAVE, s", seconds(() -> expectOk(server.ask("SAVE"))));
        figures.add("dump.rdb, MB", megabytes(folder.resolve("dump.rdb")));
        server.ask("CONFIG", "SET", "appendonly", "yes");
        awaitRewrite(server);
        write(server); // a restarted JVM compiles
        measureRewrites(server, figures);
        server.ask("CONFIG", "SET", "appendfsync", "always");
        figures.add(
                "SET/s with appendfsync always",
                new RedisBenchmark(CLIENTS, dataBytes, keys)
                        .run(server.port(), false, "SET", DEPTH, REQUESTS / 4)
                        .requestsPerSecond());
        server.ask("CONFIG", "SET", "appendfsync", "everysec");
        double withLog = speed(server);
        server.ask("CONFIG", "SET", "appendonly", "no");
        double withoutLog = speed(server);
        figures.add("SET/s with appendfsync everysec", withLog);
        figures.add("SET/s without a log", withoutLog);
        figures.add("SET/s with everysec / without a log", withLog / withoutLog);
        server.stop();
        figures.add("start with all keys, s", seconds(server::restart));
        figures.add("of which loading, s", loadSeconds(server));
    }

    /** Compares two runs of equal length. During the second one, rewrites follow each other without a pause. */
    private void measureRewrites(ServerProcess server, Figures figures) {
        writeUntilMemoryIsStable(server);
        double usualMs = write(server, LONG_REQUESTS).p99Ms();
        double before = server.residentBytes();
        server.ask("BGREWRITEAOF");
        CompletableFuture<Measurement> load = CompletableFuture.supplyAsync(() -> write(server, LONG_REQUESTS));
        double most = Math.max(before, awaitRewrite(server));
        while (!load.isDone()) {
            server.ask("BGREWRITEAOF");
            awaitRewrite(server);
        }
        double rewritingMs = load.join().p99Ms();
        figures.add("p99 with appendfsync everysec, ms", usualMs);
        figures.add("p99 during rewrites, ms", rewritingMs);
        figures.add(P99_RATIO, rewritingMs / usualMs);
        figures.add("most memory during the first rewrite / before", most / before);
    }

    /** The time that the server has logged for its last load. */
    private static double loadSeconds(ServerProcess server) {
        return LOADED.matcher(server.output())
                .results()
                .mapToDouble(found -> Double.parseDouble(found.group(1)))
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    /** SETs a second. A first run does not count, since the JVM compiles again after a change of the settings. */
    private double speed(ServerProcess server) {
        write(server);
        return Measurement.median(DoubleStream.generate(() -> write(server).requestsPerSecond())
                .limit(3)
                .toArray());
    }

    private Measurement write(ServerProcess server) {
        return write(server, REQUESTS);
    }

    private Measurement write(ServerProcess server, int requests) {
        return new RedisBenchmark(CLIENTS, dataBytes, keys, TIMEOUT_S)
                .run(server.port(), false, "SET", DEPTH, requests);
    }

    /** A young JVM takes more memory in steps, with or without a rewrite. */
    private void writeUntilMemoryIsStable(ServerProcess server) {
        double before;
        int attempts = 0;
        do {
            before = server.residentBytes();
            write(server, STABLE_REQUESTS);
            attempts++;
        } while (server.residentBytes() > STABLE * before && attempts < MAX_ATTEMPTS);
    }

    /** Returns the most bytes that the server's own process had meanwhile. A forked child does not count. */
    private static double awaitRewrite(ServerProcess server) {
        double most = 0;
        String info;
        do {
            LockSupport.parkNanos(POLL_NS);
            most = Math.max(most, (double) server.residentBytes());
            info = server.ask("INFO", "persistence").asText();
        } while (!info.contains("aof_enabled:1")
                || !info.contains("aof_rewrite_in_progress:0")
                || !info.contains("aof_rewrite_scheduled:0"));
        return most;
    }

    private static void expectOk(Reply reply) {
        if (!reply.equals(Reply.status("OK"))) {
            throw new IllegalStateException("the answer is " + reply);
        }
    }

    private static double seconds(Runnable work) {
        long startNs = System.nanoTime();
        work.run();
        return (System.nanoTime() - startNs) / 1e9;
    }

    private static double megabytes(Path file) {
        try {
            return Files.size(file) / BYTES_PER_MB;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
