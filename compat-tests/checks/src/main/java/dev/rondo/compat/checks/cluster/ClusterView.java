package dev.rondo.compat.checks.cluster;

import dev.rondo.compat.testkit.SlotOwners;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.runtime.NodeRuntime;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** All that a client can find out about a cluster. Each answer comes fresh from the nodes. Thread-safe. */
public final class ClusterView {
    static final int TIMEOUT_MS = 3000;

    private static final Duration LOOK = Duration.ofMillis(200);
    /** A fault waits for the holdings of its victims, and a victim may be frozen already. */
    private static final int HOLDINGS_TIMEOUT_MS = 300;

    private final ClusterUnderTest cluster;
    private final NodeRuntime runtime;
    private final Form form;
    private final Mode mode;

    public ClusterView(ClusterUnderTest cluster, NodeRuntime runtime, Form form, Mode mode) {
        this.cluster = cluster;
        this.runtime = runtime;
        this.form = form;
        this.mode = mode;
    }

    /** The clocks and threads of the clients. */
    public NodeRuntime runtime() {
        return runtime;
    }

    public Form form() {
        return form;
    }

    /** See {@link ClusterUnderTest#members}. */
    public List<Integer> members() {
        return cluster.members();
    }

    public int placeOf(String address) {
        return cluster.placeOf(address);
    }

    int firstMember() {
        return members().stream().findFirst().orElseThrow(() -> new IllegalStateException("no node runs"));
    }

    // ---- connections ----

    /** Like {@link ClusterUnderTest#connect}, but {@link Port#REPLICA} reads the node's own copy in every form. */
    public RespConnection connect(int place, Port port, int timeoutMs) {
        if (port != Port.REPLICA || form == Form.REPLICATED) {
            return cluster.connect(place, port, timeoutMs);
        }
        RespConnection connection = cluster.connect(place, Port.MAIN, timeoutMs);
        return form == Form.SHARDED ? after(connection, "READONLY") : connection;
    }

    /** Opens a connection that is not relayed to a primary. */
    RespConnection connectLocally(int place, int timeoutMs) {
        RespConnection connection = cluster.connect(place, Port.MAIN, timeoutMs);
        return form == Form.REPLICATED ? after(connection, "RONDO", "LOCAL") : connection;
    }

    private static RespConnection after(RespConnection connection, String... command) {
        try {
            connection.command(command);
            return connection;
        } catch (UncheckedIOException e) {
            connection.close();
            throw e;
        }
    }

    /** Returns the node's own reply, or an error if there is none. */
    public Reply ask(int place, String... command) {
        try (RespConnection connection = connectLocally(place, TIMEOUT_MS)) {
            return connection.command(command);
        } catch (UncheckedIOException e) {
            return Reply.error(String.valueOf(e.getMessage()));
        }
    }

    /** Like {@link ClusterUnderTest#get}, but returns a page with the status 0 if there is no reply. */
    public ClusterUnderTest.Page get(int place, String path) {
        try {
            return cluster.get(place, path, TIMEOUT_MS);
        } catch (UncheckedIOException e) {
            return new ClusterUnderTest.Page(0, "no reply: " + e.getMessage());
        }
    }

    // ---- state ----

    /**
     * Waits until the cluster is whole and stays whole for a while, because a fault may be noticed late. The cluster is
     * whole when every slot has one primary and all its replicas, and nothing moves.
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
        return new Polling(runtime, interval).awaitNone(formCheck()::flaw, timeout, lasting);
    }

    /** Places of the owners of each slot, the primary first. The cluster must be whole. */
    public List<List<Integer>> owners() {
        return formCheck().owners();
    }

    /** The slot table as this node of a sharded cluster knows it. */
    public List<SlotOwners.Range<Integer>> slotTableOf(int place, int timeoutMs) {
        try (RespConnection connection = connectLocally(place, timeoutMs)) {
            return SlotOwners.ranges(connection, cluster::placeOf);
        }
    }

    /** The slots of a node, or null if it does not tell them at once. */
    public @Nullable Holdings holdingsOf(int place) {
        try {
            return formCheck().holdingsOf(place, HOLDINGS_TIMEOUT_MS);
        } catch (UncheckedIOException | IllegalStateException e) {
            return null;
        }
    }

    /**
     * Describes how copies of slots differ, or returns null if they don't. No client may write meanwhile.
     *
     * @param patience how long copies that are behind may take to catch up
     */
    public @Nullable String differenceOfCopies(Duration patience) {
        return formCheck().differenceOfCopies(patience);
    }

    /** The directives of the first member. All nodes must have the same ones. */
    public Durability durability() {
        try (RespConnection connection = connectLocally(firstMember(), TIMEOUT_MS)) {
            boolean hasAof = connection.command("INFO", "persistence").asText().contains("aof_enabled:1");
            String aof = hasAof ? directive(connection, "appendfsync") : "off";
            long waitS = Long.parseLong(directive(connection, "restart-timeout"));
            return new Durability(
                    Integer.parseInt(directive(connection, "replicas")),
                    Durability.Aof.valueOf(aof.toUpperCase(Locale.ROOT)),
                    directive(connection, "commit-without-replicas").equals("continue"),
                    directive(connection, "lost-slots").equals("reset"),
                    waitS < 0 ? Duration.ofNanos(Long.MAX_VALUE) : Duration.ofSeconds(waitS));
        }
    }

    static String directive(RespConnection connection, String name) {
        return connection.command("CONFIG", "GET", name).asTexts().get(1);
    }

    private FormCheck formCheck() {
        return switch (form) {
            case SINGLE -> new SingleCheck(this);
            case SHARDED -> new ShardCheck(this, mode == Mode.RAFT);
            case REPLICATED -> new GroupCheck(this);
        };
    }
}
