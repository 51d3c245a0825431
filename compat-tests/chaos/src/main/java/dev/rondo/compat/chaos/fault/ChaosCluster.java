package dev.rondo.compat.chaos.fault;

import static java.net.HttpURLConnection.HTTP_BAD_REQUEST;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.compat.checks.cluster.ClusterUnderTest;
import dev.rondo.compat.checks.cluster.ClusterView;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.testkit.ClockedNode;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.SlotOwners;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.net.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The processes of a run. There is a fixed number of places, each with an address, and some of them hold a running
 * node. A node is identified by its place. For the scheduler's thread, except the methods of {@link ClusterUnderTest},
 * which are thread-safe.
 */
public final class ChaosCluster implements ClusterUnderTest, AutoCloseable {
    /** Number of slots of every cluster. */
    public static final int SLOTS = 16384;

    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(60);
    private static final int CONTROL_TIMEOUT_MS = 3000;
    private static final long THREADS_PRINTED_NS = 2_000_000_000L;

    private final Network network;
    private final Path root;
    private final @Nullable ServerProcess[] processes;
    private final Map<String, Integer> placeByAddress = new HashMap<>();
    private final IntFunction<List<String>> commandLine;
    private final List<String> directives;
    /** A file system for the data of each place, or none at all. */
    private final List<LoopDisk> disks;

    private final boolean isRaft;
    private final boolean isReplicated;
    private final ClusterView view;
    private volatile List<Integer> members = List.of();
    private int folders;

    /** Like the other constructor, with all data in the folder {@code root}. */
    public ChaosCluster(
            Network network, int places, Path root, IntFunction<List<String>> commandLine, List<String> directives) {
        this(network, places, root, commandLine, directives, List.of());
    }

    /**
     * Creates the places, without any nodes.
     *
     * @param commandLine start of the command line for the node at a place; the directives follow
     * @param disks one for the data of each place, or none
     */
    public ChaosCluster(
            Network network,
            int places,
            Path root,
            IntFunction<List<String>> commandLine,
            List<String> directives,
            List<LoopDisk> disks) {
        this.network = network;
        this.root = root;
        this.commandLine = commandLine;
        this.directives = directives;
        this.disks = disks;
        this.isRaft = directives.contains("raft");
        this.isReplicated = Collections.indexOfSubList(directives, List.of("--cluster-enabled", "no")) >= 0;
        // The view treats the modes async and replica alike.
        this.view = new ClusterView(
                this,
                NodeRuntime.system(),
                isReplicated ? Form.REPLICATED : Form.SHARDED,
                isRaft ? Mode.RAFT : Mode.ASYNC);
        this.processes = new ServerProcess[places];
        for (int place = 0; place < places; place++) {
            placeByAddress.put(network.host(place) + ":" + network.port(place), place);
        }
    }

    /** The addresses of the nodes, and the links between them. */
    public Network network() {
        return network;
    }

    /** Maximum number of nodes. */
    public int places() {
        return processes.length;
    }

    @Override
    public List<Integer> members() {
        return members;
    }

    @Override
    public int placeOf(String address) {
        return placeByAddress.getOrDefault(address, -1);
    }

    // ---- operations on nodes ----

    /** Starts a new node with an empty folder. The node becomes a member when {@link #awaitPong} returns. */
    public void launchNew(int place) {
        launch(place, places());
    }

    /** Like {@link #launchNew}, for the first nodes. With Raft, a new cluster waits for all nodes that they name. */
    public void launchFounders(int count) {
        IntStream.range(0, count).forEach(place -> launch(place, isRaft || isReplicated ? count : places()));
    }

    private void launch(int place, int seedPlaces) {
        ServerProcess old = processes[place];
        if (old != null && old.isAlive()) {
            throw new IllegalStateException("node " + place + " runs already");
        }
        String seeds = IntStream.range(0, seedPlaces)
                .filter(other -> other != place || seedPlaces == 1)
                .mapToObj(network::busAddress)
                .collect(Collectors.joining(","));
        Path folder = root.resolve("node-" + place + "-" + ++folders);
        List<String> command = new ArrayList<>(network.launcher(place));
        command.addAll(commandLine.apply(place));
        command.addAll(List.of("--port", Integer.toString(network.port(place)), "--bind", network.host(place)));
        command.addAll(List.of("--protected-mode", "no")); // the clients of a private network are not on loopback
        command.addAll(List.of("--cluster-allow-open-bus", "yes"));
        command.addAll(List.of("--dir", data(place, folder).toString(), "--join", seeds));
        command.addAll(
                List.of(isReplicated ? "--replica-port" : "--gateway-port", Integer.toString(secondPort(place))));
        command.addAll(List.of("--metrics-port", Integer.toString(metricsPort(place))));
        if (Collections.indexOfSubList(directives, SlotOwners.DIRECTIVE) < 0) {
            command.addAll(SlotOwners.DIRECTIVE);
        }
        command.addAll(directives);
        try {
            Files.createDirectories(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        processes[place] = new ServerProcess("node " + place, network.host(place), network.port(place), folder, command)
                .reusingJvm()
                .launch();
    }

    private Path data(int place, Path folder) {
        if (disks.isEmpty()) {
            return folder.resolve("data");
        }
        Path data = disks.get(place).folder().resolve("data");
        ServerProcess.removeFolder(data);
        return data;
    }

    /** Waits until the node answers. From then on, it is a member. */
    public void awaitPong(int place) {
        process(place).expectPong(); // if it fails, its threads and its log are still needed
        setMember(place, true);
    }

    /** Whether the commit mode is raft. */
    public boolean isRaft() {
        return isRaft;
    }

    /** Whether the nodes form a replicated server, and not a sharded cluster. */
    public boolean isReplicated() {
        return isReplicated;
    }

    boolean hasDisks() {
        return !disks.isEmpty();
    }

    /** Kills the node without warning. */
    public void kill(int place) {
        setMember(place, false);
        process(place).kill();
    }

    /** Asks the node to stop for a restart, and waits until it has exited. */
    public void stop(int place) {
        setMember(place, false);
        process(place).terminate();
        process(place).awaitExit(LEAVE_TIMEOUT);
    }

    /** Asks the node to leave for good, and waits until it has exited. */
    public void leave(int place) {
        setMember(place, false);
        Reply reply = process(place).ask("CLUSTER", "LEAVE", "FORCE");
        if (reply.isError()) {
            throw new IllegalStateException("node " + place + " does not leave: " + reply);
        }
        process(place).awaitExit(LEAVE_TIMEOUT);
    }

    /** Changes a directive of the cluster, and returns its former value. */
    String configure(String directive, String value) {
        ServerProcess node = process(members.get(0));
        String former = node.ask("CONFIG", "GET", directive).asTexts().get(1);
        Reply reply = node.ask("CONFIG", "SET", directive, value);
        if (reply.isError()) {
            throw new IllegalStateException(directive + " can't be changed: " + reply);
        }
        return former;
    }

    /** Restarts a killed or stopped node with its old folder, and waits until it answers. */
    public void restart(int place) {
        restart(List.of(place));
    }

    /** Like {@link #restart(int)}, with several nodes at the same time, because they may wait for each other. */
    void restart(List<Integer> places) {
        places.forEach(place -> process(place).launch());
        places.forEach(this::awaitPong);
    }

    /** Makes the disk of a killed node lose everything that was not forced to it. */
    void cutPower(int place) {
        try {
            disks.get(place).cutPower();
            disks.get(place).restorePower();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void fillDisk(int place) {
        disks.get(place).fill();
    }

    void freeDisk(int place) {
        disks.get(place).free();
    }

    /** Whether a node has ended by itself. Then it is no member until it is restarted. */
    boolean hasEnded(int place) {
        boolean hasEnded = !process(place).isAlive();
        if (hasEnded) {
            setMember(place, false);
        }
        return hasEnded;
    }

    void pause(int place) {
        process(place).pause();
    }

    void resume(int place) {
        process(place).resume();
    }

    /** Sets the offset of a {@link ClockedNode}'s wall clock in milliseconds. 0 restores the correct time. */
    void shiftClock(int place, long offsetMs) {
        Path file = process(place).folder().resolve(ClockedNode.FILE);
        Path written = file.resolveSibling(ClockedNode.FILE + ".new");
        try {
            Files.writeString(written, Long.toString(offsetMs));
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ServerProcess process(int place) {
        ServerProcess process = processes[place];
        if (process == null) {
            throw new IllegalStateException("there was never a node " + place);
        }
        return process;
    }

    private void setMember(int place, boolean member) {
        List<Integer> next = new ArrayList<>(members);
        next.removeIf(each -> each == place);
        if (member) {
            next.add(place);
        }
        next.sort(Comparator.naturalOrder());
        members = List.copyOf(next);
    }

    /** Opens a connection to the main port of a node. Thread-safe. */
    public RespConnection connect(int place, int timeoutMs) {
        return connect(place, Port.MAIN, timeoutMs);
    }

    @Override
    public RespConnection connect(int place, Port port, int timeoutMs) {
        return RespConnection.to(new InetSocketAddress(network.host(place), portNumber(place, port)), timeoutMs);
    }

    private int portNumber(int place, Port port) {
        return port == Port.MAIN ? network.port(place) : secondPort(place);
    }

    /** The gateway, or the replica port in a replicated server. */
    private int secondPort(int place) {
        return RondoNodes.gatewayPort(network.port(place));
    }

    /** The nodes have no console, so its port is free. */
    private int metricsPort(int place) {
        return network.port(place) + FreePorts.CONSOLE_OFFSET;
    }

    @Override
    public Page get(int place, String path, int timeoutMs) {
        URI uri = URI.create("http://" + network.host(place) + ":" + metricsPort(place) + path);
        try {
            HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            http.setConnectTimeout(timeoutMs);
            http.setReadTimeout(timeoutMs);
            http.setRequestProperty("Connection", "close");
            int status = http.getResponseCode();
            try (InputStream body = status < HTTP_BAD_REQUEST ? http.getInputStream() : http.getErrorStream()) {
                return new Page(status, body == null ? "" : new String(body.readAllBytes(), UTF_8).strip());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- state of the cluster ----

    /** What clients can find out about the cluster. */
    public ClusterView view() {
        return view;
    }

    /** See {@link ClusterView#awaitWhole(Duration, Duration)}. */
    public @Nullable String awaitWhole(Duration timeout, Duration lasting) {
        return withEndedNodes(view.awaitWhole(timeout, lasting));
    }

    /** See {@link ClusterView#awaitWhole(Duration, Duration, Duration)}. */
    public @Nullable String awaitWhole(Duration timeout, Duration lasting, Duration interval) {
        return withEndedNodes(view.awaitWhole(timeout, lasting, interval));
    }

    private @Nullable String withEndedNodes(@Nullable String flaw) {
        return flaw == null ? null : flaw + endedNodes();
    }

    /** The last output of each member that has ended by itself. Empty if there is none. */
    public String endedNodes() {
        return members.stream()
                .filter(place -> !process(place).isAlive())
                .map(place -> "\nnode " + place + " has ended by itself: "
                        + process(place).tail())
                .collect(Collectors.joining());
    }

    /** See {@link ClusterView#owners}. */
    public List<List<Integer>> owners() {
        return view.owners();
    }

    /** Number of keys in each slot, according to its primary. */
    public int[] keyCounts() {
        List<List<Integer>> owners = owners();
        int[] counts = new int[SLOTS];
        for (int place : members) {
            int[] served = IntStream.range(0, SLOTS)
                    .filter(slot -> owners.get(slot).get(0) == place)
                    .toArray();
            try (RespConnection connection = connect(place, CONTROL_TIMEOUT_MS)) {
                for (int slot : served) {
                    connection.queue(List.of("CLUSTER", "COUNTKEYSINSLOT", Integer.toString(slot)));
                }
                connection.flush();
                for (int slot : served) {
                    counts[slot] = (int) connection.read().asLong();
                }
            }
        }
        return counts;
    }

    /**
     * Counts the warnings and errors in the output of the nodes. Messages that differ only in ids and numbers count as
     * equal.
     */
    public Map<String, Integer> complaints() {
        Map<String, Integer> counts = new TreeMap<>();
        for (ServerProcess process : processes) {
            if (process != null) {
                process.output()
                        .lines()
                        .filter(line -> line.contains(" WARN ") || line.contains(" ERROR "))
                        .map(line -> line.substring(Math.max(line.indexOf(" WARN "), line.indexOf(" ERROR "))))
                        .map(line -> line.replaceAll("[0-9a-f]{40}", "ID").replaceAll("[0-9]+", "N"))
                        .forEach(line -> counts.merge(line.strip(), 1, Integer::sum));
            }
        }
        return counts;
    }

    /** Makes all running nodes print their threads twice, to show which threads make progress. */
    public void printThreads() {
        for (int times = 0; times < 2; times++) {
            for (ServerProcess process : processes) {
                if (process != null && process.isAlive()) {
                    process.printThreads();
                }
            }
            LockSupport.parkNanos(THREADS_PRINTED_NS);
        }
    }

    /**
     * A few lines for the report of a failure: how busy the machine is, and where the threads of the nodes have stalled
     * or stood at {@link #printThreads}. Also {@linkplain #keepLogs keeps the logs}.
     */
    public List<String> clues() {
        List<String> clues = new ArrayList<>();
        clues.add(machineLoad() + "; the output of the nodes is in " + keepLogs());
        for (int place = 0; place < processes.length; place++) {
            ServerProcess process = processes[place];
            if (process != null) {
                for (String clue : ThreadClues.in(process.output())) {
                    clues.add("node " + place + ": " + clue);
                }
            }
        }
        return clues;
    }

    /** A load far above the number of cores means that threads have waited for a core. */
    private static String machineLoad() {
        try {
            List<String> loads =
                    List.of(Files.readString(Path.of("/proc/loadavg")).split(" "));
            return "load of the last 1, 5 and 15 minutes: " + String.join(", ", loads.subList(0, 3)) + " on "
                    + Runtime.getRuntime().availableProcessors() + " cores";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Saves the output of all nodes of this run, to analyse a failure. Returns the folder. */
    public Path keepLogs() {
        try (Stream<Path> files = Files.walk(root)) {
            Path kept = Files.createTempDirectory("rondo-chaos-logs-");
            for (Path log : files.filter(file -> file.endsWith("process.log")).toList()) {
                Files.copy(log, kept.resolve(root.relativize(log).getName(0) + ".log"));
            }
            return kept;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills all processes when this JVM exits early. May run on any thread. */
    public void killAll() {
        for (ServerProcess process : processes) {
            if (process != null && process.isAlive()) {
                process.kill();
            }
        }
        removeFolders();
    }

    @Override
    public void close() {
        ServerProcess.closeAll(Stream.of(processes).filter(Objects::nonNull).toList());
        removeFolders();
    }

    private void removeFolders() {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
