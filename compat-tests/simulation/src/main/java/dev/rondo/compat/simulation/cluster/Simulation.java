package dev.rondo.compat.simulation.cluster;

import dev.rondo.compat.simulation.bus.Groups;
import dev.rondo.compat.simulation.kernel.Limits;
import dev.rondo.compat.simulation.kernel.Scheduler;
import dev.rondo.compat.simulation.network.BlockingSocket;
import dev.rondo.compat.simulation.network.Host;
import dev.rondo.compat.simulation.network.Impairment;
import dev.rondo.compat.simulation.network.Network;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.compat.testkit.resp.Streams;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * Machines, a network and virtual time. The same seed and the same calls give the same run. The thread that creates a
 * simulation drives it: time passes while it sleeps, or waits for a reply.
 */
public final class Simulation implements AutoCloseable {

    private static final Duration LOOK = Duration.ofMillis(20);

    private static final int HOST_OF_CLIENTS = 50_000;

    private final Scheduler scheduler;
    private final Conditions conditions;
    private final Timeline timeline;
    private final Limits limits;
    private final Map<String, Integer> chosenLimits = new HashMap<>();
    private final Network network;
    private final Groups groups;
    private final Host clients;
    private final List<Machine> machines = new ArrayList<>();
    private final NodeLogs.Capture logs;

    public Simulation(long seed, Conditions conditions) {
        this.scheduler = new Scheduler(seed);
        this.conditions = conditions;
        this.timeline = new Timeline(scheduler);
        this.logs = NodeLogs.capture(scheduler, timeline);
        this.limits = conditions.hasSmallLimits()
                ? new DrawnLimits(scheduler.random().split(), timeline)
                : (name, usual, least) -> usual;
        this.network = new Network(scheduler, conditions.maxLatencyNs(), conditions.socketBytes());
        this.groups = new Groups(network);
        this.clients = network.newHost(HOST_OF_CLIENTS);

        scheduler.slowWakeUps(conditions.slowWakeUpsPerMillion());
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    /** The runtime of the driver and of clients. No fault touches it. */
    public NodeRuntime runtime() {
        return scheduler.outside();
    }

    public Timeline timeline() {
        return timeline;
    }

    /** Lets nodes log lines that match, although they are signs of a bug. For scenarios that plant one. */
    public void expectLogged(Pattern lines) {
        logs.expect(lines);
    }

    public Network network() {
        return network;
    }

    Conditions conditions() {
        return conditions;
    }

    /** Sets one {@linkplain NodeRuntime#limit limit} for the nodes that start from now on. */
    public void limit(String name, int value) {
        chosenLimits.put(name, value);
    }

    Limits limits() {
        return (name, usual, least) -> chosenLimits.getOrDefault(name, limits.limit(name, usual, least));
    }

    Groups groups() {
        return groups;
    }

    /** Adds a machine on which nothing runs yet. The first is node-0, at 127.1.0.0. */
    public Machine newMachine() {
        Machine machine = new Machine(this, machines.size());
        machines.add(machine);
        return machine;
    }

    public List<Machine> machines() {
        return List.copyOf(machines);
    }

    // ---- links ----

    /** Impairs the links from each of some machines to each of the others. Returns what heals them. */
    public Runnable impair(Collection<Machine> from, Collection<Machine> to, Impairment impairment) {
        List<Runnable> cures = new ArrayList<>();
        for (Machine one : from) {
            for (Machine other : to) {
                if (one != other) {
                    cures.add(network.impair(one.host(), other.host(), impairment));
                }
            }
        }
        return () -> cures.forEach(Runnable::run);
    }

    /** Like {@link #impair}, in both directions. */
    public Runnable impairBetween(Collection<Machine> side, Collection<Machine> others, Impairment impairment) {
        Runnable there = impair(side, others, impairment);
        Runnable back = impair(others, side, impairment);
        return () -> {
            there.run();
            back.run();
        };
    }

    /** Cuts some machines off from all others. Clients still reach them. Returns what heals the links. */
    public Runnable isolate(Collection<Machine> side) {
        return impairBetween(
                side, machines.stream().filter(each -> !side.contains(each)).toList(), Impairment.CUT);
    }

    // ---- clients ----

    /** Connects a client. Throws an {@link UncheckedIOException} if nobody answers. */
    public RespConnection connect(Machine to, int port, int timeoutMs) {
        BlockingSocket socket = open(to, port, timeoutMs);
        return RespConnection.over(new ClientStreams(socket), timeoutMs);
    }

    /** Like {@link #connect}, for a client that needs the socket itself. */
    public BlockingSocket open(Machine to, int port, int timeoutMs) {
        try {
            return BlockingSocket.connect(
                    network, scheduler.outside(), clients, to.host().name(), port, timeoutMs);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record ClientStreams(BlockingSocket socket) implements Streams {
        @Override
        public InputStream input() {
            return socket.input();
        }

        @Override
        public OutputStream output() {
            return socket.output();
        }

        @Override
        public void readTimeoutMs(int timeoutMs) {
            socket.timeout(timeoutMs);
        }

        @Override
        public void close() {
            socket.close();
        }
    }

    // ---- time ----

    public Duration now() {
        return Duration.ofNanos(scheduler.nowNs());
    }

    public void sleep(Duration duration) {
        runtime().pause(duration.toNanos());
    }

    /** Lets time pass until the condition holds. Returns false if it does not within the timeout. */
    public boolean await(Duration timeout, BooleanSupplier condition) {
        return await(timeout, LOOK, condition);
    }

    /** The same, with a given time between two tests of the condition. */
    public boolean await(Duration timeout, Duration interval, BooleanSupplier condition) {
        long endNs = scheduler.nowNs() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (scheduler.nowNs() >= endNs) {
                return false;
            }
            sleep(interval);
        }
        return true;
    }

    @Override
    public void close() {
        logs.close();
        scheduler.close();
    }
}
