package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code rondo bench memory}: the memory that a key takes in redis-server and in a Rondo node. Each shape of data gets
 * new processes.
 */
@Command(
        name = "memory",
        mixinStandardHelpOptions = true,
        description = "Measures the memory for each key in redis-server and in Rondo.")
final class MemoryBench implements Callable<Integer> {
    private static final int PIPELINE = 1000;
    private static final Pattern USED_MEMORY = Pattern.compile("used_memory:(\\d+)");
    private static final Pattern HISTOGRAM_TOTAL = Pattern.compile("Total\\s+\\d+\\s+(\\d+)");

    /**
     * Bytes for each key.
     *
     * @param allocated what the server has allocated
     * @param resident by how much its process has grown
     * @param purged the same after MEMORY PURGE
     */
    private record Growth(double allocated, double resident, double purged) {}

    @Option(names = "--keys", description = "how many keys are written (default: ${DEFAULT-VALUE})")
    private int keys = 1_000_000;

    @Option(names = "--shapes", split = ",", description = "among ${COMPLETION-CANDIDATES} (default: all)")
    private List<Shape> shapes = List.of(Shape.values());

    @Override
    public Integer call() {
        System.out.printf(
                Locale.ROOT,
                "Java %s; %,d keys of 16 bytes; strings of 100 bytes, collections of %d elements of 10 bytes%n%n",
                System.getProperty("java.version"),
                keys,
                Shape.ELEMENTS);
        System.out.println(
                "| Bytes for each key | redis-server | Rondo | ratio | redis-server's process | Rondo's | ratio | both after MEMORY PURGE | ratio |");
        System.out.println("|---|---|---|---|---|---|---|---|---|");
        for (Shape shape : shapes) {
            try (ServerProcess redis = RedisServers.plain();
                    RondoCluster rondo = RondoCluster.startAsUsersDo(1, "--save", "")) {
                print(
                        shape,
                        fill(redis, shape, MemoryBench::usedMemory),
                        fill(rondo.node(0), shape, MemoryBench::liveHeap));
            }
        }
        return 0;
    }

    private static void print(Shape shape, Growth redis, Growth rondo) {
        System.out.printf(
                Locale.ROOT,
                "| %s | %.0f | %.0f | **%.2f** | %.0f | %.0f | **%.2f** | %.0f / %.0f | **%.2f** |%n",
                shape.name().toLowerCase(Locale.ROOT),
                redis.allocated,
                rondo.allocated,
                rondo.allocated / redis.allocated,
                redis.resident,
                rondo.resident,
                rondo.resident / redis.resident,
                redis.purged,
                rondo.purged,
                rondo.purged / redis.purged);
    }

    private Growth fill(ServerProcess server, Shape shape, ToLongFunction<ServerProcess> allocated) {
        long allocatedBefore = allocated.applyAsLong(server);
        long residentBefore = server.residentBytes();
        Pipelines.fill(server, keys, PIPELINE, shape::command);
        long resident = server.residentBytes() - residentBefore; // first, because the other count collects garbage
        long purged = purgedBytes(server) - residentBefore;
        return new Growth(
                (double) (allocated.applyAsLong(server) - allocatedBefore) / keys,
                (double) resident / keys,
                (double) purged / keys);
    }

    /** Rondo purges in the background. So this waits until the process has not shrunk for a while. */
    private long purgedBytes(ServerProcess server) {
        Duration stable =
                Duration.ofSeconds(2 + keys / 500_000); // a collection takes about a second for a million keys
        server.ask("MEMORY", "PURGE");
        AtomicLong least = new AtomicLong(Long.MAX_VALUE);
        Awaitility.await().atMost(Duration.ofMinutes(2)).during(stable).until(() -> {
            long bytes = server.residentBytes();
            return least.getAndAccumulate(bytes, Math::min) <= bytes;
        });
        return server.residentBytes();
    }

    private static long usedMemory(ServerProcess redis) {
        return number(USED_MEMORY, redis.ask("INFO", "memory").asText());
    }

    /** The JVM's own count of all reachable objects. Rondo's {@code used_memory} is only an estimate. */
    private static long liveHeap(ServerProcess rondo) {
        return number(HISTOGRAM_TOTAL, Jcmd.run(rondo, "GC.class_histogram"));
    }

    private static long number(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        if (!matcher.find()) {
            throw new IllegalStateException("no " + pattern + " in " + text);
        }
        return Long.parseLong(matcher.group(1));
    }
}
