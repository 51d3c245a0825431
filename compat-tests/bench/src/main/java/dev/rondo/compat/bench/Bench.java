package dev.rondo.compat.bench;

import static java.util.Objects.requireNonNull;

import dev.rondo.compat.testkit.RepositoryRoot;
import java.io.IOException;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rondo bench}: compares each form of Rondo with what a user would run instead. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        subcommands = {
            TypesBench.class,
            DiskBench.class,
            FailoverBench.class,
            RelayBench.class,
            MemoryBench.class,
            FillBench.class,
            TailBench.class
        },
        description = "Measures Rondo beside Valkey or Redis, and etcd, with the same copies and durability."
                + " Prints tables in Markdown, and draws a chart.")
public final class Bench implements Callable<Integer> {
    private static final int CALLS_PER_ROUND = 1000;
    /** Policies get the memory divided by this, since each of eight caches must be filled several times. */
    private static final int POLICY_DIVISOR = 8;

    private static final int MIN_MEGABYTES = 64;
    private static final double MIN_SECONDS = 0.01;
    private static final String NO_PEER = "The PATH has neither valkey-server nor redis-server";

    @Parameters(
            paramLabel = "FORM",
            description = "among ${COMPLETION-CANDIDATES} (default: all but sharded-replica and sharded-raft)")
    private List<Form> forms =
            List.of(Form.SINGLE, Form.SHARDED, Form.REPLICATED, Form.REPLICATED_REPLICA, Form.REPLICATED_RAFT);

    @Option(
            names = "--loads",
            split = ",",
            paramLabel = "LOAD[:CLIENTS]",
            description = "in place of the usual ones of each form. LOAD is set, get, large, eviction, script,"
                    + " sessions, queue, leaderboard or cache."
                    + " CLIENTS is plain, one, pipelined, shared, library or gateway")
    private List<Trial> trials = List.of();

    @Option(names = "--megabytes", description = "memory for one copy of all keys (default: ${DEFAULT-VALUE})")
    private int megabytes = 512;

    @Option(names = "--keys", description = "the keys of the loads set and get (default: ${DEFAULT-VALUE})")
    private int keys = 100_000;

    @Option(names = "--rounds", description = "the measured turns of each server (default: ${DEFAULT-VALUE})")
    private int rounds = 5;

    @Option(names = "--seconds", description = "the length of a turn (default: ${DEFAULT-VALUE})")
    private double seconds = 1;

    @Option(names = "--cold", description = "the seconds of the turn after the start (default: ${DEFAULT-VALUE})")
    private double coldSeconds = 5;

    @Option(
            names = "--warm-up",
            description = "the most seconds to wait for the JIT compilers; later loads of a form get a sixth"
                    + " (default: ${DEFAULT-VALUE})")
    private double warmUpSeconds = 60;

    @Option(
            names = "--peer",
            paramLabel = "FILE",
            description = "the valkey-server or redis-server to compare with (default: the newest on the PATH)")
    private @Nullable Path peerProgram;

    @Option(names = "--rondo", paramLabel = "FOLDER", description = "the build of Rondo to measure (default: this one)")
    private @Nullable Path rondoFolder;

    @Option(names = "--baseline", paramLabel = "FOLDER", description = "another build of Rondo, as a further peer")
    private @Nullable Path baselineFolder;

    @Option(names = "--chart", paramLabel = "FILE", description = "where the chart goes (default: ${DEFAULT-VALUE})")
    private Path chart = Path.of("target", "bench.svg");

    @Spec
    private CommandSpec spec;

    private final Report report;
    private final String searchPath;

    Bench(PrintStream out, String searchPath) {
        report = new Report(out);
        this.searchPath = searchPath;
    }

    public static void main(String[] args) {
        System.exit(Options.of(new Bench(System.out, System.getenv().getOrDefault("PATH", "")))
                .execute(args));
    }

    @Override
    public Integer call() throws IOException {
        checkOptions();
        List<Product> builds = new ArrayList<>();
        if (baselineFolder != null) {
            builds.add(RondoBuild.prepare("baseline", baselineFolder));
        }
        builds.add(rondo());
        String caption = "Measured on %s with %d cores and Java %s. Cold is the first %s s after the start."
                .formatted(
                        LocalDate.now(ZoneOffset.UTC),
                        Runtime.getRuntime().availableProcessors(),
                        System.getProperty("java.version"),
                        BigDecimal.valueOf(coldSeconds).stripTrailingZeros().toPlainString());
        report.note(caption + " Rounds: " + rounds + ", with turns of " + seconds + " s. Each copy of the keys has "
                + megabytes + " MB.");
        int exitCode = 0;
        for (Form form : forms) {
            try {
                run(form, builds);
            } catch (RuntimeException | AssertionError e) { // the latter if copies differ
                report.note("The form " + form + " has failed: " + e);
                exitCode = 1;
            }
        }
        Files.createDirectories(requireNonNull(chart.toAbsolutePath().getParent()));
        Files.writeString(chart, Chart.draw(caption, report.bars()));
        report.note("The chart is in " + chart);
        return exitCode;
    }

    private void run(Form form, List<Product> builds) {
        List<Trial> chosen = trials.isEmpty() ? form.usualTrials() : trials;
        List<Product> products = new ArrayList<>(peersOf(form, chosen));
        products.addAll(builds);
        FormBench.Settings settings = new FormBench.Settings(
                new Trial.Sizes(memoryBytes(), keys), new Contest(rounds, seconds), coldSeconds, warmUpSeconds);
        try (FormBench bench = new FormBench(form, settings, report)) {
            bench.run(products, chosen);
        }
    }

    /** Also says which peers are missing. */
    private List<Product> peersOf(Form form, List<Trial> chosen) {
        List<Product> peers = new ArrayList<>();
        boolean isRaft = form.mode() == Form.Mode.RAFT;
        Optional<Peer> peer = peer();
        if (peer.isEmpty()) {
            skip(form, "Valkey", NO_PEER);
        } else if (isRaft && !peer.get().hasWaitAof()) {
            skip(form, peer.get().name(), "It lacks WAITAOF, which came with version 7.2");
        } else {
            peers.add(peer.get());
        }
        if (isRaft && chosen.stream().anyMatch(trial -> trial.clients() == Clients.LIBRARY)) {
            Etcd.firstIn(searchPath).ifPresentOrElse(peers::add, () -> skip(form, "etcd", "The PATH has no etcd"));
        }
        return peers;
    }

    private void skip(Form form, String peer, String reason) {
        report.note("The form " + form + " is not compared with " + peer + ". " + reason + ".");
    }

    @Command(name = "policies", description = "Compares the hit rates of eviction policies.")
    void policies() {
        checkOptions();
        PolicyBench.run(requiredPeer(), rondo(), memoryBytes() / POLICY_DIVISOR, report);
    }

    @Command(
            name = "scale",
            description = "Times filling, saving, a failover, a restart, a refill and a backup of much data.")
    void scale(
            @Parameters(paramLabel = "FORM", description = "single or replicated") Form form,
            @Parameters(paramLabel = "KEYS", description = "the number of keys, with 1 KB each") int count) {
        checkOptions();
        require(form == Form.SINGLE || form == Form.REPLICATED, "The form must be single or replicated.");
        ScaleBench.run(form, count, requiredPeer(), rondo(), report);
    }

    @Command(name = "info", description = "Compares the time of INFO.")
    void info() {
        checkOptions();
        InfoBench.run(requiredPeer(), rondo(), memoryBytes(), rounds * CALLS_PER_ROUND, report);
    }

    @Command(name = "json", description = "Times JSON.SET and JSON.GET in a small and in a large document.")
    void json() {
        checkOptions();
        JsonBench.run(rondo(), memoryBytes(), rounds * CALLS_PER_ROUND, report);
    }

    private void checkOptions() {
        require(Math.min(seconds, coldSeconds) >= MIN_SECONDS, "A turn must have " + MIN_SECONDS + " seconds or more.");
        require(megabytes >= MIN_MEGABYTES, "--megabytes must be " + MIN_MEGABYTES + " or more.");
        require(peerProgram == null || Files.isExecutable(peerProgram), peerProgram + " is no program.");
        requireLauncher(rondoFolder);
        requireLauncher(baselineFolder);
        require(
                trials.stream().noneMatch(trial -> trial.clients() == Clients.GATEWAY)
                        || forms.stream().allMatch(form -> form.layout() == Form.Layout.SHARDED),
                "Only the sharded forms have a gateway.");
    }

    private void requireLauncher(@Nullable Path folder) {
        require(folder == null || Files.isExecutable(folder.resolve("rondo")), folder + " has no launcher.");
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    private long memoryBytes() {
        return (long) megabytes << 20;
    }

    private RondoBuild rondo() {
        return RondoBuild.prepare("Rondo", rondoFolder == null ? RepositoryRoot.find() : rondoFolder);
    }

    private Optional<Peer> peer() {
        return peerProgram == null ? Peer.newestIn(searchPath) : Optional.of(Peer.of(peerProgram));
    }

    private Peer requiredPeer() {
        return peer().orElseThrow(() -> new ParameterException(spec.commandLine(), NO_PEER + "."));
    }
}
