package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Measurement;
import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RepositoryRoot;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.DoubleStream;
import org.awaitility.Awaitility;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code rondo bench failover}: a replicated server beside redis-server with two replicas and three sentinels. */
@Command(
        name = "failover",
        mixinStandardHelpOptions = true,
        description = "Compares a replicated server with Redis Sentinel: BullMQ's jobs, kill -9, and a partition.")
final class FailoverBench implements Callable<Integer> {
    private static final String KEY = "writes";
    private static final Duration WRITE_PAUSE = Duration.ofMillis(10);
    private static final int REPLY_TIMEOUT_MS = 5000;

    /** An address for BullMQ, and its jobs a second in each round. */
    private record Target(String name, ServerProcess node, List<Double> rates) {
        Target(String name, ServerProcess node) {
            this(name, node, new ArrayList<>());
        }
    }

    @Option(names = "--rounds", description = "how often jobs and kills are measured (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(names = "--seconds", description = "how long jobs are counted in a round (default: ${DEFAULT-VALUE})")
    private int seconds = 2;

    @Option(names = "--warm-up", description = "seconds of jobs for each group before (default: ${DEFAULT-VALUE})")
    private int warmUpSeconds = 30;

    @Option(names = "--partition", description = "seconds of writes to an isolated primary (default: ${DEFAULT-VALUE})")
    private int partitionSeconds = 5;

    @Option(
            names = "--down-after",
            description = "Sentinel's down-after-milliseconds (default: ${DEFAULT-VALUE}; that of Redis is 30000)")
    private int downAfterMs = 1000;

    @Override
    public Integer call() throws IOException {
        System.out.printf(
                "%d cores, Java %s; down-after-milliseconds %d, %d rounds, medians%n%n",
                Runtime.getRuntime().availableProcessors(), System.getProperty("java.version"), downAfterMs, rounds);
        try (SentinelSetup redis = new SentinelSetup(downAfterMs);
                GroupSetup async = GroupSetup.start("async");
                GroupSetup raft = GroupSetup.start("raft")) {
            compareJobs(redis, async, raft);
            System.out.printf(
                    "%n| | writes again after kill -9 | slowest | acknowledged in a partition of %d s | lost |%n|---|---|---|---|---|%n",
                    partitionSeconds);
            List.of(redis, async, raft).forEach(this::printFaults);
        }
        return 0;
    }

    private void compareJobs(SentinelSetup redis, GroupSetup async, GroupSetup raft) {
        ServerProcess relay = async.group().replicas().get(0);
        List<Target> targets = List.of(
                new Target(redis.name(), redis.primary()),
                new Target(async.name(), async.primary()),
                new Target(async.name() + ", through a replica", relay),
                new Target(raft.name(), raft.primary()));
        jobsPerSecond(relay, warmUpSeconds);
        jobsPerSecond(raft.primary(), warmUpSeconds);
        for (int round = 0; round < rounds; round++) {
            targets.forEach(target -> target.rates.add(jobsPerSecond(target.node, seconds)));
        }
        System.out.println("| | BullMQ's jobs a second | ratio |\n|---|---|---|");
        for (Target target : targets) {
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %.0f | %.2f |%n",
                    target.name,
                    Measurement.median(target.rates, Double::doubleValue),
                    Measurement.medianRatio(target.rates, targets.get(0).rates, Double::doubleValue));
        }
    }

    private static double jobsPerSecond(ServerProcess node, int seconds) {
        Path script = RepositoryRoot.find().resolve("compat-tests/clients/src/test/node/bullmq-bench.mjs");
        List<String> command =
                List.of("node", script.toString(), Integer.toString(node.port()), Integer.toString(seconds));
        List<String> lines = Program.output(command, seconds + 60).lines().toList();
        FailoverSetup.require(node, "FLUSHALL");
        return Double.parseDouble(lines.getLast());
    }

    private void printFaults(FailoverSetup setup) {
        double[] outages = DoubleStream.generate(() -> secondsWithoutWrites(setup))
                .limit(rounds)
                .sorted()
                .toArray();
        Set<String> acknowledged = writeInPartition(setup);
        Set<String> kept = Set.copyOf(setup.primary().ask("SMEMBERS", KEY).asTexts());
        System.out.printf(
                Locale.ROOT,
                "| %s | %.2f s | %.2f s | %d | %d |%n",
                setup.name(),
                Measurement.median(outages),
                outages[rounds - 1],
                acknowledged.size(),
                acknowledged.stream().filter(member -> !kept.contains(member)).count());
    }

    private static double secondsWithoutWrites(FailoverSetup setup) {
        ServerProcess primary = setup.primary();
        long beginNs = System.nanoTime();
        primary.kill();
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(WRITE_PAUSE)
                .until(() -> write(setup.portWithout(primary), "after " + beginNs));
        double outage = (System.nanoTime() - beginNs) / 1e9;
        setup.rejoin(primary.restart());
        return outage;
    }

    /**
     * A client stays on the side of the old primary. Returns its acknowledged writes, after the partition has healed.
     */
    private Set<String> writeInPartition(FailoverSetup setup) {
        ServerProcess primary = setup.primary();
        Set<String> acknowledged = new HashSet<>();
        setup.isolate(primary);
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(partitionSeconds);
        for (int i = 0; System.nanoTime() - endNs < 0; i++) {
            String member = Integer.toString(i);
            if (write(primary.port(), member)) {
                acknowledged.add(member);
            }
            LockSupport.parkNanos(WRITE_PAUSE.toNanos());
        }
        setup.rejoin(primary);
        return acknowledged;
    }

    /** Returns whether the write was acknowledged. */
    private static boolean write(int port, String member) {
        try (RespConnection connection = RespConnection.to(port, REPLY_TIMEOUT_MS)) {
            return !connection.command("SADD", KEY, member).isError();
        } catch (UncheckedIOException noReply) {
            return false;
        }
    }
}
