package dev.rondo.compat.simulation.cluster;

import static java.util.Objects.requireNonNull;

import dev.rondo.compat.simulation.disk.SimulatedDisk;
import dev.rondo.compat.simulation.kernel.Scheduler;
import dev.rondo.compat.simulation.kernel.SimulatedProcess;
import dev.rondo.compat.simulation.network.Host;
import dev.rondo.compat.simulation.network.SimulatedSockets;
import dev.rondo.server.bootstrap.NodeLifecycle;
import dev.rondo.server.bootstrap.Platform;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.ConfigReader;
import dev.rondo.server.config.StartException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A host with a disk and a clock, on which one node runs at a time. No method waits. */
public final class Machine {

    public static final int PORT = 7000;
    public static final int BUS_PORT = PORT + 10_000;
    public static final String FOLDER = "/data";

    /** If the disk has this file, a node reads it before the lines of {@link #configure}. */
    public static final String CONFIG_FILE = "/rondo.conf";

    private static final long DISK_BYTES = 1L << 40;

    /** One of so many writes waits for a sound disk. */
    private static final int WAIT_ODDS = 50;

    private final Simulation simulation;
    private final Scheduler scheduler;
    private final String name;
    private final Host host;
    private final SimulatedDisk disk;
    private final List<String> directives = new ArrayList<>();

    private TestHooks hooks = TestHooks.NONE;
    private long clockOffsetNs;
    private long diskDelayNs;
    private int fillers;
    private @Nullable SimulatedProcess process;
    private @Nullable NodeLifecycle node;
    private boolean isServing;
    private @Nullable Exit exit;

    /**
     * How a process has ended by itself.
     *
     * @param reason the sentence of a failed start; otherwise empty
     */
    public record Exit(int code, String reason) {}

    Machine(Simulation simulation, int number) {
        this.simulation = simulation;
        this.scheduler = simulation.scheduler();
        this.name = "node-" + number;
        this.host = simulation.network().newHost(number);
        this.disk = new SimulatedDisk(scheduler.random().split());
        configure("bind " + host.name(), "port " + PORT, "dir " + FOLDER);
    }

    public Host host() {
        return host;
    }

    public SimulatedDisk disk() {
        return disk;
    }

    /** The address for clients, as host:port. */
    public String address() {
        return host.name() + ":" + PORT;
    }

    /** The address for {@code join}. */
    public String busAddress() {
        return host.name() + ":" + BUS_PORT;
    }

    /** Adds lines of redis.conf for the next starts. */
    public Machine configure(String... lines) {
        directives.addAll(List.of(lines));
        return this;
    }

    /** Removes the lines of some directives, so that these have their defaults at the next starts. */
    public Machine leaveOut(String... names) {
        directives.removeIf(line -> List.of(names).contains(line.split(" ", 2)[0]));
        return this;
    }

    /** Sets the hooks for the next starts. */
    public Machine hooks(TestHooks other) {
        hooks = other;
        return this;
    }

    // ---- the process ----

    /** Switches the machine on if it is off, and starts a node. */
    public void start() {
        if (isAlive()) {
            throw new IllegalStateException(name + " runs already");
        }
        host.switchOn();
        SimulatedProcess started = new SimulatedProcess(scheduler, name, () -> clockOffsetNs, simulation.limits());
        SimulatedDisk.Mount mount = disk.mount((operation, path, bytes) -> awaitDisk(started, operation, bytes));
        started.atDeath(mount::close);
        started.atDeath(host::closeAll);
        process = started;
        node = null;
        isServing = false;
        exit = null;
        started.spawn("main", () -> run(started, mount.files()));
    }

    private void run(SimulatedProcess own, FileSystem files) {
        Exit result;
        try {
            Platform platform = new Platform(
                    new SimulatedSockets(simulation.network(), host, own),
                    simulation.groups().of(host, own),
                    open -> open); // a simulation has one system user
            NodeLifecycle life;
            do {
                ConfigReader reader = new ConfigReader(new Config(files));
                if (Files.exists(files.getPath(CONFIG_FILE))) {
                    reader.file(files.getPath(CONFIG_FILE));
                }
                reader.lines(name, directives);
                life = NodeLifecycle.prepare(platform, reader.finish(), hooks, own.nanoTime());
                life.allowRestart(() -> null);
                node = life;
                life.open();
                isServing = true;
                result = new Exit(life.awaitStop(), "");
                isServing = false;
            } while (life.wantsRestart());
        } catch (StartException | ConfigException | InterruptedException e) {
            result = new Exit(1, String.valueOf(e.getMessage()));
        }
        if (own.isAlive()) {
            exit = result;
            simulation.timeline().add(name, "Exit code " + result.code() + " " + result.reason());
            own.kill();
        }
    }

    private void awaitDisk(SimulatedProcess owner, SimulatedDisk.Operation operation, long bytes) {
        scheduler.record(bytes);
        long maxNs = simulation.conditions().maxSyncNs();
        boolean isWrite = operation == SimulatedDisk.Operation.WRITE;
        if (operation == SimulatedDisk.Operation.SYNC
                || isWrite && scheduler.random().nextInt(WAIT_ODDS) == 0) {
            long durationNs = scheduler.random().nextLong(diskDelayNs / 2, diskDelayNs + maxNs + 1);
            if (durationNs > 0) {
                owner.awaitDevice(durationNs, wait -> {});
            }
        }
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Whether the start of the present process is complete. */
    public boolean hasStarted() {
        return isAlive() && isServing;
    }

    /** Null unless the last process has ended by itself. */
    public @Nullable Exit exit() {
        return exit;
    }

    /** Like SIGTERM. */
    public void stop() {
        SimulatedProcess running = requireNonNull(process);
        running.spawn("signal", () -> {
            if (node == null) {
                running.kill();
            } else {
                node.closeAfterSignal(node.config().get(Config.SHUTDOWN_ON_SIGTERM));
            }
        });
    }

    /** Like SIGKILL. */
    public void kill() {
        if (process != null) {
            process.kill();
        }
    }

    /** Ends the process without a word to any peer, and loses what the disk has not synced. */
    public void cutPower() {
        host.switchOff();
        kill();
        disk.powerCut();
    }

    /** Like SIGSTOP. Returns what lets the process go on. */
    public Runnable pause() {
        SimulatedProcess paused = requireNonNull(process);
        paused.pause();
        return paused::resume;
    }

    /** Lets the wall clock jump. */
    public void moveClock(long forwardNs) {
        clockOffsetNs += forwardNs;
    }

    /** Lets another program take all space of the disk but so many bytes. Returns what frees the space again. */
    public Runnable fillDisk(long freeBytes) {
        fillers++;
        disk.capacity(disk.usedBytes() + freeBytes);
        return () -> {
            if (--fillers == 0) {
                disk.capacity(DISK_BYTES);
            }
        };
    }

    /** Lets each sync and some writes take up to this time longer. Returns what ends that. */
    public Runnable slowDisk(long delayNs) {
        diskDelayNs += delayNs;
        return () -> diskDelayNs -= delayNs;
    }

    @Override
    public String toString() {
        return name;
    }
}
