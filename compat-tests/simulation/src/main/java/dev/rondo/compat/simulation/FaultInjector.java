package dev.rondo.compat.simulation;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.fault.Faults;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.cluster.SimulatedCluster;
import dev.rondo.compat.simulation.cluster.Simulation;
import dev.rondo.compat.simulation.network.Impairment;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Causes one fault at a time for each of its callers, and repairs it. The faults of several callers overlap. */
final class FaultInjector {

    static final Set<FaultKind> OF_ONE_MACHINE = Collections.unmodifiableSet(EnumSet.of(
            FaultKind.KILL,
            FaultKind.POWER_CUT,
            FaultKind.STOP,
            FaultKind.PAUSE,
            FaultKind.FULL_DISK,
            FaultKind.SLOW_DISK,
            FaultKind.CLOCK_JUMP));

    static final Set<FaultKind> ALL = Collections.unmodifiableSet(EnumSet.complementOf(EnumSet.of(
            FaultKind.LATE_RETURN,
            FaultKind.KILL_CUT_OFF,
            FaultKind.KILL_ALL,
            FaultKind.KILL_WHILE_JOINING,
            FaultKind.HANG,
            FaultKind.ROLLING_RESTART,
            FaultKind.BACKUP)));

    private static final int MIN_NODES = 3;
    private static final long SHORTEST_MS = 30;
    private static final long LONGEST_MS = 12_000;
    private static final long SHORTEST_BOOT_JUMP_MS = 1_000;
    private static final long LONGEST_CLOCK_JUMP_MS = 60_000;
    private static final long LONGEST_RECOVERY_MS = 3_000;
    private static final long LONGEST_REWRITE_MS = 200;
    private static final int ASK_TIMEOUT_MS = 300;
    private static final long LONGEST_DELAY_MS = 1_500;

    /** Longer than leave-timeout and shutdown-timeout together. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(90);

    private final Simulation simulation;
    private final SimulatedCluster cluster;
    private final Faults faults;
    private final SplittableRandom random;

    /** The machines whose processes belong to a fault. */
    private final Set<Machine> taken = new LinkedHashSet<>();

    /** The machines that have left for good. */
    private final Set<Machine> gone = new LinkedHashSet<>();

    private boolean hasLostDisk;
    /** Gets half of all faults. Many bugs need several faults of one node, or of the primary. */
    private Machine favourite;

    FaultInjector(Simulation simulation, SimulatedCluster cluster, Faults faults, SplittableRandom random) {
        this.simulation = simulation;
        this.cluster = cluster;
        this.faults = faults;
        this.random = random;
        this.favourite = cluster.machines().get(0);
    }

    /**
     * Must be called when the cluster is whole. Until then, it can bear no second lost disk.
     *
     * @param primary of any slot
     */
    void healed(Machine primary) {
        favourite = primary;
        hasLostDisk = false;
    }

    /** The machines that no fault has ended, and that do not run. */
    List<Machine> endedByThemselves() {
        return members().stream()
                .filter(each -> !each.isAlive() && !taken.contains(each))
                .toList();
    }

    /** Returns when the fault is repaired. Does nothing if other faults have all possible victims. */
    void inject(FaultKind kind) {
        List<Machine> all = shuffled(members());
        List<Machine> one = all.subList(0, 1);
        List<Machine> rest = all.subList(1, all.size());
        switch (kind) {
            case KILL -> crashAgainAndAgain(kind, Machine::kill);
            case POWER_CUT -> crashAgainAndAgain(kind, Machine::cutPower);
            case LOST_DISK -> loseDisk();
            case STOP -> stop(oneFree());
            case PAUSE -> pause(oneFree());
            case JOIN -> join();
            case LEAVE -> leave(oneFree());
            case FULL_DISK -> hold(kind, all.subList(0, random.nextInt(4) == 0 ? all.size() : 1), this::fillDisks);
            case SLOW_DISK ->
                hold(kind, one, any -> one.get(0).slowDisk(MILLISECONDS.toNanos(drawMs(5, LONGEST_DELAY_MS))));
            case CLOCK_JUMP -> jumpClock(one.get(0));
            case ISOLATE -> hold(kind, one, simulation::isolate);
            case PARTITION -> hold(kind, all.subList(0, random.nextInt(1, all.size() / 2 + 1)), simulation::isolate);
            case ONE_WAY -> hold(kind, one, any -> simulation.impair(one, simulation.machines(), Impairment.CUT));
            case CUT_LINK -> hold(kind, all.subList(0, 2), this::cutLink);
            case ONE_WAY_LINK -> hold(kind, all.subList(0, 2), ends -> simulation.impair(one, ends, Impairment.CUT));
            case BRIDGE ->
                hold(
                        kind,
                        all,
                        any -> simulation.impairBetween(
                                rest.subList(0, rest.size() / 2),
                                rest.subList(rest.size() / 2, rest.size()),
                                Impairment.CUT));
            case RING -> {
                if (all.size() > MIN_NODES) { // three nodes in a ring all reach each other
                    hold(kind, all, this::cutToRing);
                } else {
                    inject(FaultKind.BRIDGE);
                }
            }
            case SLOW_LINK -> slowLinks(all.subList(0, random.nextInt(2, all.size() + 1)));
            case LARGE_PACKETS_LOST -> loseLargePackets(all.subList(0, random.nextInt(2, all.size() + 1)));
            default -> throw new IllegalArgumentException(kind + " is a combination of other faults");
        }
    }

    // ---- victims and times ----

    private List<Machine> members() {
        return cluster.machines().stream().filter(each -> !gone.contains(each)).toList();
    }

    private List<Machine> shuffled(List<Machine> machines) {
        List<Machine> order = new ArrayList<>(machines);
        Collections.shuffle(order, new Random(random.nextLong()));
        if (order.contains(favourite) && random.nextBoolean()) {
            Collections.swap(order, 0, order.indexOf(favourite));
        }
        return order;
    }

    private List<Machine> take(int most) {
        return take(shuffled(members()).stream(), most);
    }

    private List<Machine> take(Stream<Machine> candidates, int most) {
        List<Machine> victims = candidates
                .filter(each -> each.isAlive() && !taken.contains(each))
                .limit(most)
                .toList();
        taken.addAll(victims);
        return victims;
    }

    private List<Machine> oneFree() {
        return take(1);
    }

    /** Beyond three nodes, two victims cost only some slots their owners. That is a state of its own. */
    private List<Machine> someFree() {
        if (members().size() > MIN_NODES && random.nextBoolean()) {
            return take(2);
        }
        return take(random.nextInt(3) > 0 ? 1 : random.nextBoolean() ? 2 : Integer.MAX_VALUE);
    }

    /** All orders of magnitude are equally likely. */
    private long drawMs(long least, long most) {
        return Math.round(least * StrictMath.pow((double) most / least, random.nextDouble()));
    }

    private void letLast() {
        long firstMs = drawMs(SHORTEST_MS, LONGEST_MS);
        long secondMs = drawMs(SHORTEST_MS, LONGEST_MS);
        simulation.sleep(Duration.ofMillis(Math.max(firstMs, secondMs)));
    }

    private Fault begin(FaultKind kind, List<Machine> victims, long amountMs) {
        Set<Integer> places =
                victims.stream().map(cluster.machines()::indexOf).collect(Collectors.toCollection(LinkedHashSet::new));
        Fault fault = faults.begin(kind, places, amountMs);
        simulation.timeline().note(words(kind, victims) + (amountMs == 0 ? "" : " by " + amountMs + " ms"));
        return fault;
    }

    private void end(Fault fault, List<Machine> victims) {
        fault.end();
        simulation.timeline().note("end of " + words(fault.kind(), victims));
    }

    private static String words(FaultKind kind, List<Machine> victims) {
        return kind.words() + " " + victims;
    }

    /** @param cause returns what repairs the fault */
    private void hold(FaultKind kind, List<Machine> victims, Function<List<Machine>, Runnable> cause) {
        hold(kind, victims, 0, cause);
    }

    private void hold(FaultKind kind, List<Machine> victims, long amountMs, Function<List<Machine>, Runnable> cause) {
        if (!victims.isEmpty()) {
            Fault fault = begin(kind, victims, amountMs);
            Runnable repair = cause.apply(victims);
            letLast();
            repair.run();
            end(fault, victims);
        }
    }

    // ---- processes ----

    /** A further crash hits the recovery from the one before. */
    private void crashAgainAndAgain(FaultKind kind, Consumer<Machine> how) {
        List<Machine> victims = someFree();
        if (random.nextInt(3) == 0) {
            beginRewrites(victims);
        }
        crash(kind, victims, how);
        while (!victims.isEmpty() && random.nextInt(3) == 0) {
            simulation.sleep(Duration.ofMillis(drawMs(1, LONGEST_RECOVERY_MS)));
            crash(kind, take(victims.stream(), victims.size()), how);
        }
    }

    /** A rewrite of a small AOF is over so soon that a crash would hardly ever meet one by chance. */
    private void beginRewrites(List<Machine> victims) {
        for (Machine machine : victims) {
            try (RespConnection admin = simulation.connect(machine, Machine.PORT, ASK_TIMEOUT_MS)) {
                if (admin.command("INFO", "persistence").toString().contains("aof_enabled:1")) {
                    ask(machine, ASK_TIMEOUT_MS, "BGREWRITEAOF");
                }
            } catch (UncheckedIOException e) {
                simulation.timeline().note("no BGREWRITEAOF on " + machine + ": " + e.getCause());
            }
        }
        simulation.sleep(Duration.ofMillis(drawMs(1, LONGEST_REWRITE_MS)));
    }

    private void crash(FaultKind kind, List<Machine> victims, Consumer<Machine> how) {
        hold(kind, victims, any -> {
            victims.forEach(how);
            return () -> victims.forEach(this::restart);
        });
    }

    private void restart(Machine machine) {
        simulation.sleep(Duration.ofMillis(random.nextInt(300)));
        machine.start();
        taken.remove(machine);
    }

    private void loseDisk() {
        if (!hasLostDisk) {
            hasLostDisk = true;
            crash(FaultKind.LOST_DISK, oneFree(), machine -> {
                machine.cutPower();
                machine.disk().wipe();
            });
        }
    }

    private void stop(List<Machine> victims) {
        hold(FaultKind.STOP, victims, any -> {
            victims.get(0).stop();
            awaitExit(victims.get(0));
            return () -> restart(victims.get(0));
        });
    }

    private void awaitExit(Machine machine) {
        if (!simulation.await(STOP_TIMEOUT, () -> !machine.isAlive())) {
            throw new AssertionError(machine + " has not stopped within " + STOP_TIMEOUT.toSeconds() + " s");
        }
    }

    private void pause(List<Machine> victims) {
        hold(FaultKind.PAUSE, victims, any -> victims.get(0).pause());
        victims.forEach(taken::remove);
    }

    private void join() {
        if (cluster.members().isEmpty()) {
            return; // nobody would give the node an address to join
        }
        Machine machine = cluster.addMachine();
        Fault fault = begin(FaultKind.JOIN, List.of(machine), 0);
        machine.start();
        end(fault, List.of(machine));
    }

    /** A node that can't leave safely refuses, or takes its word back. */
    private void leave(List<Machine> victims) {
        if (!victims.isEmpty() && members().size() - taken.size() >= MIN_NODES) {
            Machine machine = victims.get(0);
            Fault fault = begin(FaultKind.LEAVE, victims, 0);
            if (mayLeave(machine) && simulation.await(STOP_TIMEOUT, () -> !machine.isAlive())) {
                gone.add(machine);
            }
            end(fault, victims);
        }
        victims.forEach(taken::remove);
    }

    /** Asks a node to leave. Returns false if it is known not to. */
    private boolean mayLeave(Machine machine) {
        try {
            return !ask(machine, (int) STOP_TIMEOUT.toMillis(), "CLUSTER", "LEAVE")
                    .isError();
        } catch (UncheckedIOException e) {
            simulation.timeline().note("no reply of " + machine + ": " + e.getCause());
            return !(e.getCause() instanceof ConnectException);
        }
    }

    /** A command that the node does not even understand fails the run, because its fault would never happen. */
    private Reply ask(Machine machine, int timeoutMs, String... command) {
        try (RespConnection admin = simulation.connect(machine, Machine.PORT, timeoutMs)) {
            Reply reply = admin.command(command);
            String line = String.join(" ", command) + " on " + machine + ": " + reply;
            if (reply.isError() && reply.asText().matches("ERR (unknown|syntax|wrong number).*")) {
                throw new AssertionError(line);
            }
            simulation.timeline().note(line);
            return reply;
        }
    }

    // ---- disks, clocks and links ----

    private Runnable fillDisks(List<Machine> victims) {
        List<Runnable> cures = victims.stream()
                .map(each -> each.fillDisk(random.nextInt(8192)))
                .toList();
        return () -> cures.forEach(Runnable::run);
    }

    /**
     * Half of the jumps come with a reboot, as with a bad hardware clock. Such a node has never seen the right time.
     */
    private void jumpClock(Machine victim) {
        boolean reboots = random.nextBoolean();
        long jumpMs = drawMs(reboots ? SHORTEST_BOOT_JUMP_MS : SHORTEST_MS, LONGEST_CLOCK_JUMP_MS)
                * (random.nextBoolean() ? 1 : -1);
        hold(FaultKind.CLOCK_JUMP, List.of(victim), jumpMs, any -> {
            victim.moveClock(MILLISECONDS.toNanos(jumpMs));
            if (reboots) {
                crash(FaultKind.KILL, take(Stream.of(victim), 1), Machine::kill);
                simulation.sleep(Duration.ofMillis(LONGEST_RECOVERY_MS));
            }
            return () -> victim.moveClock(-MILLISECONDS.toNanos(jumpMs));
        });
    }

    /** Some firewalls also reset the connections. */
    private Runnable cutLink(List<Machine> ends) {
        if (random.nextBoolean()) {
            simulation.timeline().note("the connections of " + ends + " are reset");
            ends.get(0).host().resetConnectionsWith(ends.get(1).host());
        }
        return simulation.impair(ends, ends, Impairment.CUT);
    }

    /** Each machine reaches only its two neighbours. */
    private Runnable cutToRing(List<Machine> ring) {
        List<Runnable> cures = new ArrayList<>();
        for (int i = 0; i < ring.size() - 2; i++) {
            List<Machine> distant = ring.subList(i + 2, i == 0 ? ring.size() - 1 : ring.size());
            cures.add(simulation.impairBetween(List.of(ring.get(i)), distant, Impairment.CUT));
        }
        return () -> cures.forEach(Runnable::run);
    }

    private void slowLinks(List<Machine> ends) {
        long delayMs = drawMs(5, LONGEST_DELAY_MS);
        hold(
                FaultKind.SLOW_LINK,
                ends,
                delayMs,
                any -> simulation.impair(ends, ends, Impairment.slow(MILLISECONDS.toNanos(delayMs))));
    }

    /** A large message of the bus holds up the heartbeats behind it, so the fault can also cut the link. */
    private void loseLargePackets(List<Machine> ends) {
        Fault asCut = begin(FaultKind.CUT_LINK, ends, 0);
        hold(FaultKind.LARGE_PACKETS_LOST, ends, any -> simulation.impair(ends, ends, Impairment.LOSES_LARGE_PACKETS));
        end(asCut, ends);
    }
}
