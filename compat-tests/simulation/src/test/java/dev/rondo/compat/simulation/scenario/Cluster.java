package dev.rondo.compat.simulation.scenario;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.ClusterUnderTest.Page;
import dev.rondo.compat.checks.cluster.ClusterView;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.cluster.SimulatedCluster;
import dev.rondo.compat.simulation.cluster.Simulation;
import dev.rondo.compat.simulation.network.Impairment;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.keyspace.KeySlot;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** The nodes of a {@link Scenario}, as its clients see them. All times are virtual. */
public final class Cluster {

    private static final Duration PATIENCE = ofSeconds(60);
    private static final int TIMEOUT_MS = (int) PATIENCE.toMillis();
    private static final Duration LOOK = ofMillis(50);

    private final Simulation simulation;
    private final Form form;
    private final SimulatedCluster machines;
    private final ClusterView view;

    Cluster(Simulation simulation, Form form, Mode mode, int nodes, List<String> directives) {
        this.simulation = simulation;
        this.form = form;
        this.machines = new SimulatedCluster(simulation, form, mode, nodes, directives);
        this.view = new ClusterView(machines, simulation.runtime(), form, mode);
    }

    /** Breaks links, and runs further clients. */
    public Simulation simulation() {
        return simulation;
    }

    public SimulatedCluster machines() {
        return machines;
    }

    // ---- nodes ----

    /** All that were ever added. */
    public List<Machine> nodes() {
        return machines.machines();
    }

    public Machine node(int place) {
        return nodes().get(place);
    }

    /** The nodes that run, except for these. */
    public List<Machine> others(Machine... except) {
        return nodes().stream()
                .filter(each -> each.isAlive() && !List.of(except).contains(each))
                .toList();
    }

    /** Starts a further node, and does not wait for it. */
    public Machine join(String... directives) {
        Machine machine = machines.addMachine().configure(directives);
        machine.start();
        return machine;
    }

    /** Sends SIGTERM, and waits for the end. */
    public void stop(Machine node) {
        node.stop();
        eventually(PATIENCE.multipliedBy(2), () -> !node.isAlive());
    }

    /** Cuts some nodes off from all others. Returns what heals the links. */
    public Runnable isolate(Machine... side) {
        return simulation.isolate(List.of(side));
    }

    /** Cuts the link between two nodes. Returns what heals it. */
    public Runnable cut(Machine one, Machine other) {
        return simulation.impairBetween(List.of(one), List.of(other), Impairment.CUT);
    }

    // ---- roles: the first node that runs must know them ----

    /** The node that plans the slot tables. */
    public Machine coordinator() {
        List<Reply> fields = ask(others().get(0), "RONDO", "NODES").asList().stream()
                .map(Reply::asList)
                .filter(node -> valueOf("coordinator", node).asLong() == 1)
                .findFirst()
                .orElseThrow();
        return node(machines.placeOf(valueOf("address", fields).asText()));
    }

    private static Reply valueOf(String name, List<Reply> fields) {
        return fields.get(fields.indexOf(Reply.bulk(name)) + 1);
    }

    /** The primary of a replicated server. */
    public Machine primary() {
        return primaryOf("");
    }

    public Machine primaryOf(String key) {
        return ownersOf(key).get(0);
    }

    /** The primary first. */
    public List<Machine> ownersOf(String key) {
        return view.owners().get(slotOf(key)).stream().map(this::node).toList();
    }

    /** A key with this prefix whose owners begin with these nodes. */
    public String keyOf(String prefix, Machine... owners) {
        List<List<Integer>> table = view.owners();
        List<Integer> wanted = List.of(owners).stream().map(nodes()::indexOf).toList();
        return IntStream.range(0, 100_000)
                .mapToObj(number -> prefix + number)
                .filter(key -> table.get(slotOf(key)).stream()
                        .limit(owners.length)
                        .toList()
                        .equals(wanted))
                .findFirst()
                .orElseThrow();
    }

    public static int slotOf(String key) {
        return KeySlot.of(key.getBytes(StandardCharsets.ISO_8859_1));
    }

    // ---- clients: their connections end with the scenario ----

    public RespConnection connect(Machine node) {
        return connect(node, Port.MAIN);
    }

    public RespConnection connect(Machine node, Port port) {
        return view.connect(nodes().indexOf(node), port, TIMEOUT_MS);
    }

    /** Sends one command to the main port. A connection that fails gives an error that begins with DISCONNECTED. */
    public Reply ask(Machine node, String... command) {
        return ask(node, false, command);
    }

    /** Like {@link #ask}, but the node answers itself, also if it is a replica of a replicated server. */
    public Reply askLocally(Machine node, String... command) {
        return ask(node, form == Form.REPLICATED, command);
    }

    private Reply ask(Machine node, boolean isLocal, String... command) {
        try (RespConnection client = connect(node)) {
            if (isLocal) {
                client.command("RONDO", "LOCAL");
            }
            return client.command(command);
        } catch (UncheckedIOException e) {
            return Reply.error("DISCONNECTED " + e.getCause());
        }
    }

    /** Like {@link #route(Machine, String...)}, from the first node that runs. */
    public Reply route(String... command) {
        return route(others().get(0), command);
    }

    /** Asks a node, follows its redirect, and tries again for as long as the reply says that nothing has run. */
    public Reply route(Machine first, String... command) {
        Reply[] reply = new Reply[1];
        boolean isServed = simulation.await(PATIENCE, () -> {
            reply[0] = ask(first, command);
            if (isError(reply[0], "MOVED")) {
                reply[0] = ask(node(machines.placeOf(reply[0].asText().replaceAll(".* ", ""))), command);
            }
            return !isError(reply[0], "(MOVED|TRYAGAIN|CLUSTERDOWN|LOADING|DISCONNECTED .*ConnectException)");
        });
        assertTrue(isServed, () -> List.of(command) + " is not served: " + reply[0]);
        return reply[0];
    }

    /** A field of the node's own INFO or CLUSTER INFO; empty if the node does not tell it. */
    public String info(Machine node, String field) {
        String value = field(askLocally(node, "INFO", "everything"), field);
        return value.isEmpty() && form == Form.SHARDED ? field(ask(node, "CLUSTER", "INFO"), field) : value;
    }

    /** Like {@link #info}, for a number; -1 if the node does not tell it. */
    public long figure(Machine node, String field) {
        String value = info(node, field);
        return value.isEmpty() ? -1 : Long.parseLong(value);
    }

    private static String field(Reply info, String name) {
        return info.asText()
                .lines()
                .filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    /** Asks the metrics port, for instance for /ready. */
    public Page page(Machine node, String path) {
        return view.get(nodes().indexOf(node), path);
    }

    /** Whether the node has ever logged a line with these words. */
    public boolean hasLogged(Machine node, String words) {
        return simulation.timeline().lines().stream()
                .anyMatch(line -> line.contains(node + " ") && line.contains(words));
    }

    /** The data folder of a machine, as an operator sees it. Valid until the disk is wiped or loses its power. */
    public static Path folderOf(Machine node) {
        return node.disk().mount((operation, path, bytes) -> {}).files().getPath(Machine.FOLDER);
    }

    /** Lets the Raft log of a key grow until its checkpoint is due, after {@link Scenario#withShortLogs}. */
    public void causeCheckpoint(String key) {
        String padding = "{" + key + "}padding";
        assertEquals(OK, route("SET", padding, "x".repeat(Scenario.SHORT_LOG_BYTES)));
        assertEquals(Reply.integer(1), route("DEL", padding));
    }

    // ---- time ----

    public void sleep(Duration duration) {
        simulation.sleep(duration);
    }

    public Duration eventually(BooleanSupplier condition) {
        return eventually(PATIENCE, condition);
    }

    /** Fails unless the condition becomes true in time. Returns how long that has taken. */
    public Duration eventually(Duration timeout, BooleanSupplier condition) {
        Duration start = simulation.now();
        assertTrue(simulation.await(timeout, LOOK, condition), () -> "not true within " + timeout);
        return simulation.now().minus(start);
    }

    /** Fails if the condition is false at any look in this time. */
    public void always(Duration duration, BooleanSupplier condition) {
        assertTrue(
                !simulation.await(duration, LOOK, () -> !condition.getAsBoolean()),
                () -> "false at " + simulation.now());
    }

    /** Waits until the nodes that run agree on the roles, and all copies are complete. */
    public void awaitWhole() {
        eventually(() -> others().stream().allMatch(Machine::hasStarted));
        assertNull(view.awaitWhole(PATIENCE, Duration.ZERO));
    }

    /** The cluster must be whole, and no client may write.  */
    public void assertEqualCopies() {
        assertNull(view.differenceOfCopies(PATIENCE));
    }

    // ---- replies ----

    public static final Reply OK = Reply.status("OK");

    /** Whether the reply is an error whose beginning matches a regular expression. */
    public static boolean isError(Reply reply, String beginning) {
        return reply.isError() && reply.asText().matches("(?s)" + beginning + ".*");
    }

    /** Checks {@link #isError}, and returns the whole text. */
    public static String assertError(String beginning, Reply reply) {
        assertTrue(isError(reply, beginning), () -> "expected " + beginning + ", but got " + reply);
        return reply.asText();
    }

    public static String[] words(String command) {
        return command.split(" ", -1);
    }
}
