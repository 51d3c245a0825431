package dev.rondo.server;

import static org.awaitility.Awaitility.await;

import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.config.StartException;
import dev.rondo.server.net.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three nodes inside the test that keep their ports and folders. The clock of node 0 can be wrong. */
final class RestartingNodes implements AutoCloseable {
    private final Path folder;
    private final List<String> directives;
    private final List<Integer> ports = List.copyOf(FreePorts.take(3));
    private final Map<Integer, RondoServer> running = new ConcurrentSkipListMap<>();

    /** The error of the clock of node 0. */
    volatile long clockErrorMs;

    /** The hooks for nodes that start from now on. */
    volatile TestHooks hooks = TestHooks.NONE;

    /** The port of the gateway of node 0; 0 for none. */
    volatile int gatewayPort;

    /** The first so many nodes are named in --join. In mode raft, a new cluster waits for all of them. */
    volatile int seedCount = ports.size();

    RestartingNodes(Path folder, String... directives) {
        this.folder = folder;
        this.directives = new ArrayList<>(List.of(directives));
    }

    /** Adds a directive for the nodes that start from now on. */
    void configure(String directive) {
        directives.add(directive);
    }

    static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(90)).pollDelay(Duration.ZERO).until(condition);
    }

    /** Starts nodes side by side, because they wait for one another. */
    void start(int... numbers) {
        IntStream.of(numbers)
                .mapToObj(
                        number -> CompletableFuture.runAsync(() -> startOne(number), task -> new Thread(task).start()))
                .toList()
                .forEach(start -> start.orTimeout(3, TimeUnit.MINUTES).join());
    }

    private void startOne(int number) {
        String seeds = ports.stream()
                .limit(seedCount)
                .map(port -> "127.0.0.1:" + (port + FreePorts.BUS_OFFSET))
                .collect(Collectors.joining(" "));
        RondoServerBuilder builder = RondoServer.builder()
                .with(hooks.withClock(() -> System.currentTimeMillis() + (number == 0 ? clockErrorMs : 0)))
                .lines(List.of("io-threads 1", "rebalance-slots 16384", "loglevel warning"))
                .lines(directives)
                .set("dir", folder.resolve("node" + number).toString())
                .set("port", Integer.toString(ports.get(number)))
                .set("gateway-port", Integer.toString(number == 0 ? gatewayPort : 0))
                .set("join", seeds);
        try {
            running.put(number, builder.start());
        } catch (StartException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Stops a node as SIGTERM does. */
    void stop(int number) {
        running.remove(number).close();
    }

    /** Ends a node as a crash does. */
    void kill(int number) {
        running.remove(number).crash(0);
    }

    RondoServer node(int number) {
        return running.get(number);
    }

    /** Waits until these nodes form one cluster, in which all slots have their copies. */
    void awaitWhole(int... numbers) {
        eventually(() -> IntStream.of(numbers)
                .mapToObj(running::get)
                .allMatch(node -> node.table().members().size() == numbers.length
                        && !node.table().hasMoves()
                        && node.obstacle() == null));
    }

    Object ask(int number, String... command) {
        try (WireClient client = WireClient.to(ports.get(number))) {
            return client.call(command);
        }
    }

    /** Asks a node, and follows its redirects until the slot is served. */
    Object route(int first, String... command) {
        Object[] reply = new Object[1];
        eventually(() -> {
            reply[0] = ask(first, command);
            if (reply[0] instanceof WireClient.Err error && error.text().startsWith("MOVED")) {
                reply[0] = ask(ports.indexOf(Integer.valueOf(error.text().replaceAll(".*:", ""))), command);
            }
            return !(reply[0] instanceof WireClient.Err error && error.text().matches("(MOVED|CLUSTERDOWN) .*"));
        });
        return reply[0];
    }

    /** Waits until a node has a key, as its primary or as a replica. */
    void awaitKey(int number, String key) {
        try (WireClient client = WireClient.to(ports.get(number))) {
            client.call("READONLY");
            eventually(() -> Long.valueOf(1).equals(client.call("EXISTS", key)));
        }
    }

    void killAll() {
        running.values().forEach(node -> node.crash(0));
        running.clear();
    }

    @Override
    public void close() {
        killAll();
    }
}
