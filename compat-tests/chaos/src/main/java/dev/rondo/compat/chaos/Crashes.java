package dev.rondo.compat.chaos;

import dev.rondo.compat.chaos.CrashRun.Crash;
import dev.rondo.compat.chaos.CrashRun.Fsync;
import dev.rondo.compat.chaos.fault.LoopDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Crashes a server without a cluster under load, and checks that its append-only log has what it promises. */
@Command(
        name = "crashes",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description =
                "kill -9 or power cuts of a single server with an append-only log: no promised write may be lost.")
final class Crashes implements Callable<Integer> {
    private static final int MIN_MS = 50;
    private static final int MAX_MS = 1500;
    private static final int MAX_MS_EVERYSEC = 4000; // longer than what may be lost

    @Option(names = "--fsync", description = "appendfsync: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
    Fsync fsync = Fsync.ALWAYS;

    @Option(names = "--times", description = "how often (default: ${DEFAULT-VALUE})")
    int times = 20;

    @Option(names = "--seed", description = "decides operations and moments (default: a random one)")
    long seed = ThreadLocalRandom.current().nextLong(1_000_000_000L);

    @Option(
            names = "--power-cut",
            description = "let the disk lose what was not forced to it, in 3 of 4 crashes; needs root, and loop mounts")
    boolean isPowerCut;

    @Override
    public Integer call() throws IOException, InterruptedException {
        System.out.printf("seed %d, appendfsync %s%n", seed, fsync.directive());
        if (!isPowerCut) {
            return conclude(run(null, maxMs()));
        }
        LoopDisk disk;
        try {
            disk = LoopDisk.create();
        } catch (IOException e) {
            System.err.println("crashes: this machine does not allow loop mounts of ext4: " + e.getMessage());
            return 2;
        }
        try (disk) {
            return conclude(run(disk, maxMs()));
        }
    }

    private int maxMs() {
        return fsync == Fsync.EVERYSEC ? MAX_MS_EVERYSEC : MAX_MS;
    }

    /** Crashes a new server, each time after at most {@code maxMs}. Stops after the first violation. */
    List<Crash> run(@Nullable LoopDisk disk, int maxMs) throws IOException, InterruptedException {
        SplittableRandom random = new SplittableRandom(seed);
        List<Crash> crashes = new ArrayList<>();
        try (CrashRun run = new CrashRun(fsync, random.nextLong(), disk)) {
            while (crashes.size() < times) {
                Crash crash = run.crash(random.nextInt(MIN_MS, maxMs));
                crashes.add(crash);
                System.out.println(line(crashes.size(), crash));
                if (!crash.violations().isEmpty()) {
                    crash.violations().forEach(violation -> System.out.println("VIOLATION " + violation));
                    System.out.println(run.tail());
                    break;
                }
            }
        }
        return crashes;
    }

    private static String line(int number, Crash crash) {
        return String.format(
                Locale.ROOT,
                "%3d %s after %4d ms: %5d writes acknowledged, %d rewrites begun, %d writes lost%s",
                number,
                crash.isPowerCut() ? "power cut" : "kill -9  ",
                crash.afterMs(),
                crash.acknowledged(),
                crash.rewrites(),
                crash.lost(),
                crash.lost() == 0 ? "" : String.format(Locale.ROOT, ", the oldest %.0f ms old", crash.lostMs()));
    }

    private int conclude(List<Crash> crashes) {
        boolean isClean = crashes.stream().allMatch(crash -> crash.violations().isEmpty());
        System.out.println(isClean ? "OK" : "FAILED");
        double killMs = summarise("kill -9", crashes, crash -> !crash.isPowerCut());
        if (isPowerCut) {
            double cutMs = summarise("power cuts", crashes, Crash::isPowerCut);
            if (fsync == Fsync.NO) {
                System.out.println(
                        cutMs > killMs
                                ? "This control run shows that a power cut loses what was not forced to disk."
                                : "In this control run, power cuts lost no more than kill -9: they prove nothing.");
            }
        }
        return isClean ? 0 : 1;
    }

    /** Prints the figures of one kind of crash. Returns the age of the oldest acknowledged write that is lost. */
    private static double summarise(String name, List<Crash> all, Predicate<Crash> kind) {
        List<Crash> crashes = all.stream().filter(kind).toList();
        double lostMs = crashes.stream().mapToDouble(Crash::lostMs).max().orElse(0);
        System.out.printf(
                Locale.ROOT,
                "%s: %d times, %d writes acknowledged, %d rewrites begun, %d writes lost, the oldest %.0f ms old%n",
                name,
                crashes.size(),
                crashes.stream().mapToLong(Crash::acknowledged).sum(),
                crashes.stream().mapToLong(Crash::rewrites).sum(),
                crashes.stream().mapToLong(Crash::lost).sum(),
                lostMs);
        return lostMs;
    }
}
