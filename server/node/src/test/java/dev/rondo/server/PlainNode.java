package dev.rondo.server;

import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.config.StartException;
import dev.rondo.server.consensus.data.RecordReplay;
import dev.rondo.server.net.FreePorts;
import dev.rondo.server.replay.ShadowKeyspace;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** A plain server inside the test, on a free port, with a folder of its own, and the clients that a test opened. */
public final class PlainNode implements AutoCloseable {
    private final RondoServer server;
    private final ShadowKeyspace shadow;
    private final List<WireClient> clients = new CopyOnWriteArrayList<>();

    /** Starts a node with directives given as name, value, name, value... */
    public PlainNode(String... directives) {
        this(set(plain(), directives));
    }

    private PlainNode(RondoServerBuilder builder) {
        this(builder, new ShadowKeyspace(new RecordReplay()));
    }

    private PlainNode(RondoServerBuilder builder, ShadowKeyspace shadow) {
        this.shadow = shadow;
        try {
            server = builder.start();
        } catch (StartException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Starts a node for tests of commands. Closing it fails if a write did not replay: see {@link ShadowKeyspace}. */
    public static PlainNode shadowed(String... directives) {
        return shadowed(TestHooks.NONE, directives);
    }

    /** As the other method, with hooks such as a clock. */
    public static PlainNode shadowed(TestHooks hooks, String... directives) {
        ShadowKeyspace shadow = new ShadowKeyspace(new RecordReplay());
        return new PlainNode(set(plain(), directives).with(hooks.withObserver(shadow::follow)), shadow);
    }

    /** Starts a node with something between its parts. */
    public static PlainNode with(TestHooks hooks, String... directives) {
        return new PlainNode(set(plain(), directives).with(hooks));
    }

    /** A node that takes the time from this clock. */
    public static PlainNode withClock(Clock clock) {
        return with(TestHooks.NONE.withClock(clock));
    }

    /** Starts a node with what a configuration file says. */
    public static PlainNode withFile(Path file) {
        return new PlainNode(plain().file(file));
    }

    /** Starts a plain server on an existing folder, which stays. The caller closes the server. */
    public static RondoServer on(Path folder, String... directives) throws StartException {
        RondoServerBuilder builder = plain().set("dir", folder.toString()).set("enable-debug-command", "yes");
        return set(builder, directives).start();
    }

    private static RondoServerBuilder plain() {
        return RondoServer.builder()
                .set("cluster-enabled", "no")
                .set("io-threads", "2")
                .set("save", "");
    }

    private static RondoServerBuilder set(RondoServerBuilder builder, String... directives) {
        for (int i = 0; i < directives.length; i += 2) {
            builder.set(directives[i], directives[i + 1]);
        }
        return builder;
    }

    /** Directives, and in front of them those that make a node a cluster of one. */
    public static String[] clusterOfOne(String... directives) {
        String busPort = Integer.toString(freePort() + FreePorts.BUS_OFFSET);
        return Stream.concat(Stream.of("cluster-enabled", "yes", "cluster-port", busPort), Stream.of(directives))
                .toArray(String[]::new);
    }

    /** A port of the loopback address that nothing listened on a moment ago. */
    public static int freePort() {
        return FreePorts.takeOne();
    }

    public CommandTable commands() {
        return server.commands();
    }

    public int port() {
        return server.port();
    }

    /** Whether this node sees all slots at rest, with their replicas. */
    boolean isWhole() {
        SlotTable table = server.table();
        return server.obstacle() == null && (table == null || !table.hasMoves());
    }

    /** Stops the node at once, without a handover. */
    void crash() {
        clients.forEach(WireClient::close);
        server.crash(0);
    }

    /** Waits until the node has stopped and returns its exit code. */
    public int awaitStop() throws InterruptedException {
        return server.awaitStop();
    }

    /** A new client, closed with the node. */
    public WireClient connect() {
        WireClient client = new WireClient(port());
        clients.add(client);
        return client;
    }

    @Override
    public void close() {
        clients.forEach(WireClient::close);
        server.close();
        shadow.takeDifference().ifPresent(difference -> {
            throw difference;
        });
    }
}
