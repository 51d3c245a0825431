package dev.rondo.compat.bench;

import dev.rondo.compat.bench.LoadBench.Application;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rondo bench}: runs the loads that users have, on Rondo and on Valkey or Redis side by side. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        subcommands = {
            TypesBench.class,
            DiskBench.class,
            FailoverBench.class,
            MemoryBench.class,
            FillBench.class,
            TailBench.class
        },
        description = "Measures Rondo beside the newest Valkey or Redis on the PATH, and prints tables in Markdown.")
public final class Bench implements Callable<Integer> {
    private static final int CALLS_PER_ROUND = 1000;
    /** Policies get the memory divided by this, since each of eight caches must be filled several times. */
    private static final int POLICY_DIVISOR = 8;

    private static final int MIN_MEGABYTES = 64;

    enum Part {
        CACHE,
        SESSIONS,
        QUEUE,
        LEADERBOARD,
        GATEWAY,
        RAFT,
        EVICTION,
        LARGE,
        SMALL,
        POLICIES,
        INFO,
        JSON;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Parameters(paramLabel = "LOAD", description = "among ${COMPLETION-CANDIDATES} (default: all)")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--megabytes", description = "maxmemory of a server (default: ${DEFAULT-VALUE})")
    private int megabytes = 512;

    @Option(names = "--rounds", description = "the measured turns of each server (default: ${DEFAULT-VALUE})")
    private int rounds = 5;

    @Option(names = "--seconds", description = "the length of a turn (default: ${DEFAULT-VALUE})")
    private double seconds = 1;

    @Option(
            names = "--warm-up",
            description = "the most seconds to wait for the JIT compiler (default: ${DEFAULT-VALUE})")
    private double warmUpSeconds = 30;

    @Option(names = "--peer", paramLabel = "FILE", description = "the valkey-server or redis-server to compare with")
    private @Nullable Path peerProgram;

    @Option(
            names = "--baseline",
            paramLabel = "FOLDER",
            description = "another build of Rondo, which replaces the peer in the load small")
    private @Nullable Path baseline;

    @Spec
    private CommandSpec spec;

    private final PrintStream out;

    Bench(PrintStream out) {
        this.out = out;
    }

    public static void main(String[] args) {
        System.exit(Options.of(new Bench(System.out)).execute(args));
    }

    @Override
    public Integer call() {
        require(seconds >= 0.01, "--seconds must be 0.01 or more.");
        require(megabytes >= MIN_MEGABYTES, "--megabytes must be " + MIN_MEGABYTES + " or more.");
        require(peerProgram == null || Files.isExecutable(peerProgram), peerProgram + " is no program.");
        require(baseline == null || Files.isExecutable(baseline.resolve("rondo")), baseline + " has no launcher.");
        Peer peer =
                peerProgram == null ? Peer.newestIn(System.getenv().getOrDefault("PATH", "")) : Peer.of(peerProgram);
        out.printf(
                "Measured on %s with %d cores, Java %s, %s and `maxmemory %dmb`, in %d rounds.%n",
                LocalDate.now(ZoneOffset.UTC),
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("java.version"),
                peer.name(),
                megabytes,
                rounds);
        Servers servers = new Servers(peer, (long) megabytes << 20, "noeviction");
        Report report = new Report(out);
        int exitCode = 0;
        for (Part part : parts) {
            try {
                run(part, servers, report);
            } catch (IllegalStateException | UncheckedIOException e) {
                System.err.println("The load " + part + " has failed: " + e.getMessage());
                exitCode = 1;
            }
        }
        report.printSummary(peer.name());
        return exitCode;
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    private void run(Part part, Servers servers, Report report) {
        LoadBench loads = new LoadBench(servers, new Contest(rounds, warmUpSeconds), seconds, report);
        switch (part) {
            case CACHE -> loads.single(Application.CACHE);
            case SESSIONS -> loads.single(Application.SESSIONS);
            case QUEUE -> loads.single(Application.QUEUE);
            case LEADERBOARD -> loads.single(Application.LEADERBOARD);
            case GATEWAY -> loads.gateway();
            case RAFT -> loads.raft();
            case EVICTION -> loads.eviction();
            case LARGE -> loads.large();
            case SMALL -> loads.small(baseline);
            case POLICIES -> PolicyBench.run(servers.withMemory(servers.maxmemoryBytes() / POLICY_DIVISOR), report);
            case INFO -> InfoBench.run(servers, rounds * CALLS_PER_ROUND, report);
            case JSON -> JsonBench.run(servers, rounds * CALLS_PER_ROUND, report);
        }
    }
}
