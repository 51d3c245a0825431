package dev.rondo.compat.simulation.cluster;

import dev.rondo.compat.checks.cluster.ClusterUnderTest;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.network.BlockingSocket;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.bootstrap.TestHooks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The machines of one cluster, replicated server or single server. A machine's place is its index. */
public final class SimulatedCluster implements ClusterUnderTest {

    public static final int GATEWAY_PORT = 7001;
    public static final int REPLICA_PORT = 7002;
    private static final int METRICS_PORT = 7003;

    /** A node is told to join at most so many others. */
    private static final int MAX_SEEDS = 5;

    private static final int STATUS_AT = "HTTP/1.1 ".length();

    private final Simulation simulation;
    private final Form form;
    private final List<String> directives;
    private final List<Machine> machines = new ArrayList<>();
    private TestHooks hooks = TestHooks.NONE;

    /**
     * Creates the machines, and starts none of them.
     *
     * @param directives lines of redis.conf for all nodes
     */
    public SimulatedCluster(Simulation simulation, Form form, Mode mode, int nodes, List<String> directives) {
        this.simulation = simulation;
        this.form = form;
        this.directives = new ArrayList<>(List.of(
                "metrics-port " + METRICS_PORT,
                "enable-admin-command yes",
                "enable-debug-command yes",
                "cluster-enabled " + (form == Form.SHARDED ? "yes" : "no")));
        if (form != Form.SINGLE) {
            this.directives.add("commit-mode " + mode);
            this.directives.add(form == Form.SHARDED ? "gateway-port " + GATEWAY_PORT : "replica-port " + REPLICA_PORT);
        }
        if (form == Form.SHARDED && mode != Mode.RAFT) {
            this.directives.add("save \"\""); // a run that wants an AOF says so
        }
        this.directives.addAll(directives);
        IntStream.range(0, nodes).forEach(place -> machines.add(simulation.newMachine()));
        machines.forEach(machine -> configure(machine, machines));
    }

    private void configure(Machine machine, List<Machine> seeds) {
        machine.configure(directives.toArray(String[]::new));
        if (form != Form.SINGLE) {
            machine.configure("join "
                    + seeds.stream().limit(MAX_SEEDS).map(Machine::busAddress).collect(Collectors.joining(",")));
        }
    }

    /** Adds a machine that will join those that run. It is not started. */
    public Machine addMachine() {
        Machine machine = simulation.newMachine().hooks(hooks);
        configure(machine, machines.stream().filter(Machine::isAlive).toList());
        machines.add(machine);
        return machine;
    }

    /** Sets the hooks of all machines, also of later ones. */
    public void hooks(TestHooks forAll) {
        hooks = forAll;
        machines.forEach(machine -> machine.hooks(forAll));
    }

    /** All that were ever added. */
    public List<Machine> machines() {
        return List.copyOf(machines);
    }

    @Override
    public List<Integer> members() {
        return IntStream.range(0, machines.size())
                .filter(place -> machines.get(place).isAlive())
                .boxed()
                .toList();
    }

    @Override
    public int placeOf(String address) {
        return machines.stream().map(Machine::address).toList().indexOf(address);
    }

    @Override
    public RespConnection connect(int place, Port port, int timeoutMs) {
        int number = switch (port) {
            case MAIN -> Machine.PORT;
            case GATEWAY -> GATEWAY_PORT;
            case REPLICA -> REPLICA_PORT;
        };
        return simulation.connect(machines.get(place), number, timeoutMs);
    }

    @Override
    public Page get(int place, String path, int timeoutMs) {
        try (BlockingSocket socket = simulation.open(machines.get(place), METRICS_PORT, timeoutMs)) {
            socket.output()
                    .write(("GET " + path + " HTTP/1.1\r\nConnection: close\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            String response = new String(socket.input().readAllBytes(), StandardCharsets.UTF_8);
            int bodyAt = response.indexOf("\r\n\r\n");
            if (bodyAt < 0) {
                throw new IOException("the response is incomplete");
            }
            return new Page(
                    Integer.parseInt(response.substring(STATUS_AT, STATUS_AT + 3)),
                    response.substring(bodyAt).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
