package dev.rondo.compat.chaos.fault;

import dev.rondo.compat.testkit.ClockedNode;
import dev.rondo.compat.testkit.ReplicaCheck;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.SlotOwners;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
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
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The processes of a run. There is a fixed number of places, each with an address, and some of them hold a running
 * node. A node is identified by its place. For the scheduler's thread, except {@link #members}, {@link #placeOf} and
 * {@link #connect}, which are thread-safe.
 */
public final class ChaosCluster implements AutoCloseable {
    /** Number of slots of every cluster. */
    public static final int SLOTS = 16384;
    /** With these directives, the nodes form a replicated server. */
    public static final List<String> REPLICATED = List.of("--cluster-enabled", "no", "--enable-debug-command", "yes");

    private static final Duration LOOK = Duration.ofMillis(200);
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
        this.isReplicated = isReplicated(directives);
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

    /** Places of the nodes that should be running now. Thread-safe. */
    public List<Integer> members() {
        return members;
    }

    /** Returns the place with this address, or -1 if there is none. Thread-safe. */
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
        command.addAll(SlotOwners.DIRECTIVE);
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
        process(place).awaitPong();
        setMember(place, true);
    }

    /** Whether the commit mode is raft. */
    public boolean isRaft() {
        return isRaft;
    }

    /** Whether nodes with these directives form a replicated server. */
    public static boolean isReplicated(List<String> directives) {
        return Collections.indexOfSubList(directives, REPLICATED) >= 0;
    }

    /** Whether the nodes form a replicated server, and not a sharded cluster. */
    public boolean isReplicated() {
        return isReplicated;
    }

    /** The ports at which clients write. */
    public List<Port> ports() {
        return isReplicated ? List.of(Port.MAIN) : List.of(Port.MAIN, Port.GATEWAY);
    }

    /** The port at which each node answers for all keys. */
    public Port plainPort() {
        return isReplicated ? Port.MAIN : Port.GATEWAY;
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
        next.remove((Integer) place);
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

    RespConnection connect(int place, Port port, int timeoutMs) {
        return RespConnection.to(new InetSocketAddress(network.host(place), portNumber(place, port)), timeoutMs);
    }

    private int portNumber(int place, Port port) {
        return port == Port.MAIN ? network.port(place) : secondPort(place);
    }

    /** The gateway, or the replica port in a replicated server. */
    private int secondPort(int place) {
        return RondoNodes.gatewayPort(network.port(place));
    }

    /** Opens a connection that reads the node's own copy of the data. Thread-safe. */
    public RespConnection connectToCopy(int place, int timeoutMs) {
        if (isReplicated) {
            return RespConnection.to(new InetSocketAddress(network.host(place), secondPort(place)), timeoutMs);
        }
        RespConnection connection = connect(place, timeoutMs);
        try {
            connection.command("READONLY");
            return connection;
        } catch (UncheckedIOException e) {
            connection.close();
            throw e;
        }
    }

    // ---- state of the cluster ----

    /**
     * Waits until the cluster is whole and stays whole for a while, because a fault may be noticed late. The cluster is
     * whole when all members agree on one slot table, the table spreads the slots evenly, and every copy is complete.
     * With Raft, it is enough that every node serves some slots.
     *
     * @param lasting how long the cluster must stay whole
     * @return null, or what is still wrong after the timeout
     */
    public @Nullable String awaitWhole(Duration timeout, Duration lasting) {
        return awaitWhole(timeout, lasting, LOOK);
    }

    /**
     * Like {@link #awaitWhole(Duration, Duration)}, with a given interval between checks. A check makes the nodes
     * examine all their slots, and clients have to wait meanwhile.
     */
    public @Nullable String awaitWhole(Duration timeout, Duration lasting, Duration interval) {
        try {
            Awaitility.await()
                    .atMost(timeout)
                    .during(lasting)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(interval)
                    .until(() -> flaw() == null);
            return null;
        } catch (ConditionTimeoutException e) {
            String flaw = flaw();
            return flaw == null ? "it becomes whole again and again, but not for " + lasting : flaw;
        }
    }

    /** Returns why the cluster is not whole, or null if it is. */
    private @Nullable String flaw() {
        for (int place : members) {
            if (!process(place).isAlive()) {
                return "node " + place + " has ended by itself: "
                        + process(place).tail();
            }
        }
        return isReplicated ? new GroupCheck(this).flaw() : flawOfShards();
    }

    private @Nullable String flawOfShards() {
        List<List<Integer>> agreed = List.of();
        long primary = 0;
        long inSync = 0;
        int replicas = 0;
        for (int place : members) {
            try (RespConnection connection = connect(place, CONTROL_TIMEOUT_MS)) {
                Map<String, String> facts = facts(connection.command("CLUSTER", "INFO"));
                facts.putAll(facts(connection.command("INFO", "cluster")));
                if (!facts.getOrDefault("cluster_state", "").equals("ok")) {
                    return "node " + place + ": cluster_state is " + facts.get("cluster_state");
                }
                long moving = number(facts, "cluster_slots_moving") + number(facts, "cluster_slots_incomplete");
                if (moving > 0 || number(facts, "cluster_known_nodes") != members.size()) {
                    return "node " + place + ": " + facts;
                }
                primary += number(facts, "cluster_slots_primary");
                inSync += number(facts, "cluster_slots_replica");
                replicas = replicas(connection.command("CONFIG", "GET", "replicas"));
                List<List<Integer>> owners = owners(connection);
                if (!agreed.isEmpty() && !agreed.equals(owners)) {
                    return "node " + place + " has another table than the nodes before it";
                }
                agreed = owners;
            } catch (UncheckedIOException | IllegalStateException e) {
                return "node " + place + ": " + e.getMessage();
            }
        }
        if (primary != SLOTS || inSync != (long) SLOTS * Math.min(replicas, members.size() - 1)) {
            return primary + " slots have a primary and " + inSync + " a complete replica";
        }
        return spreadFlaw(agreed);
    }

    /** The replicas of each slot, by the reply to CONFIG GET. A Raft group has three or five voters. */
    private int replicas(Reply configured) {
        int replicas = Integer.parseInt(configured.asTexts().get(1));
        return isRaft ? RondoCluster.raftVoters(replicas) - 1 : replicas;
    }

    private @Nullable String spreadFlaw(List<List<Integer>> owners) {
        Map<Integer, Integer> slotsOf = new HashMap<>();
        owners.forEach(list -> slotsOf.merge(list.get(0), 1, Integer::sum));
        int share = SLOTS / members.size();
        boolean even = slotsOf.size() == members.size()
                && (isRaft || slotsOf.values().stream().allMatch(slots -> slots == share || slots == share + 1));
        return even ? null : "the slots are not spread evenly: " + slotsOf;
    }

    /** Places of the owners of each slot, the primary first, according to the first member. */
    public List<List<Integer>> owners() {
        if (isReplicated) {
            return Collections.nCopies(SLOTS, new GroupCheck(this).primaryFirst());
        }
        try (RespConnection connection = connect(members.get(0), CONTROL_TIMEOUT_MS)) {
            return owners(connection);
        }
    }

    private List<List<Integer>> owners(RespConnection connection) {
        List<List<Integer>> owners = SlotOwners.ask(connection, this::placeOf);
        int lost = owners.indexOf(List.of());
        if (lost >= 0) {
            throw new IllegalStateException("slot " + lost + " is not served");
        }
        return owners;
    }

    /**
     * Describes how copies of slots differ, or returns null if they don't. See {@link ReplicaCheck#difference}. With
     * Raft, all copies become equal when no client writes. So copies that can't be compared are reported too.
     */
    public @Nullable String differenceOfCopies(Duration patience) {
        if (isReplicated) {
            return new GroupCheck(this).difference(patience);
        }
        try (ReplicaCheck check =
                new ReplicaCheck(members.stream().map(this::process).toList())) {
            int replicas = isRaft
                    ? Math.min(replicas(process(members.get(0)).ask("CONFIG", "GET", "replicas")), members.size() - 1)
                    : 0;
            return check.difference(SLOTS * replicas, patience);
        }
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

    private static Map<String, String> facts(Reply info) {
        Map<String, String> facts = new HashMap<>();
        for (String line : info.asText().split("\r\n")) {
            int colon = line.indexOf(':');
            if (line.startsWith("cluster_") && colon > 0) {
                facts.put(line.substring(0, colon), line.substring(colon + 1));
            }
        }
        return facts;
    }

    private static long number(Map<String, String> facts, String name) {
        return Long.parseLong(facts.getOrDefault(name, "0"));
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
