package dev.rondo.compat.checks;

import dev.rondo.compat.checks.cluster.ClusterUnderTest.Page;
import dev.rondo.compat.checks.cluster.ClusterView;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Polling;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.checks.fault.Effect;
import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.fault.Faults;
import dev.rondo.compat.testkit.SlotOwners;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the pages for probes tell the truth:
 *
 * <ul>
 *   <li>{@code /ready} does not go on saying yes while the node serves no client.
 *   <li>It does not go on saying no while the node serves at all its ports, unless its disk, clock or links are faulty.
 *   <li>{@code /safe} does not go on saying yes while so many nodes are down that a slot can't lose another one.
 *   <li>In a whole cluster, both say yes, and so does {@code /live}.
 * </ul>
 *
 * <p>A node needs some time to notice a fault. So only a series of wrong answers counts. For one thread at a time.
 */
final class HealthCheck {
    static final Duration INTERVAL = Duration.ofMillis(500);

    private static final Duration MAX_FALSELY_READY = Duration.ofSeconds(10);
    private static final Duration MAX_FALSELY_UNREADY = Duration.ofSeconds(1);
    private static final Duration MAX_FALSELY_SAFE = Duration.ofSeconds(2);
    private static final int MIN_WRONG_ANSWERS = 3;
    /** Longer than a request waits for an election. */
    private static final int TIMEOUT_MS = 3000;

    private static final int READ_TIMEOUT_MS = 300;
    private static final int UNAVAILABLE = 503;
    private static final String KEY = "health";
    private static final int MAX_KEYS_TRIED = 100;

    private static final int MIN_SAFE_NODES = 3;
    /** Reasons that depend on sizes and zones, of which the checks know nothing. */
    private static final Pattern OTHER_RISK = Pattern.compile("(?i)memory|disk|zone|NOREPLICAS");

    private final Settings settings;
    private final ClusterView cluster;
    private final Faults faults;
    private final boolean hasReplicas;
    private final SplittableRandom random;
    private final Series falselyReady = new Series(MAX_FALSELY_READY);
    private final Series falselyUnready = new Series(MAX_FALSELY_UNREADY);
    private final Series falselySafe = new Series(MAX_FALSELY_SAFE);
    private final Set<String> lies = new LinkedHashSet<>();
    private int node;

    /** Wrong answers in a row. */
    private static final class Series {
        private final Duration limit;
        private int length;
        private long sinceNs;

        Series(Duration limit) {
            this.limit = limit;
        }

        /** Returns whether the series is too long now. */
        boolean add(boolean isWrong, long nowNs) {
            length = isWrong ? length + 1 : 0;
            sinceNs = length == 1 ? nowNs : sinceNs;
            return length >= MIN_WRONG_ANSWERS && nowNs - sinceNs >= limit.toNanos();
        }
    }

    HealthCheck(Settings settings, ClusterView cluster, Faults faults, int replicas, SplittableRandom random) {
        this.settings = settings;
        this.cluster = cluster;
        this.faults = faults;
        this.hasReplicas = replicas > 0 || settings.form().hasRaftLog(settings.mode());
        this.random = random;
    }

    // ---- during faults ----

    /** Asks one node. Stays with it for as long as its answers are wrong. */
    void step() {
        List<Integer> members = cluster.members();
        if (falselyReady.length == 0 && falselyUnready.length == 0 && falselySafe.length == 0 && !members.isEmpty()) {
            node = members.get(random.nextInt(members.size()));
        }
        Page ready = cluster.get(node, "/ready");
        if (falselyUnready.add(ready.status() == UNAVAILABLE && isFalselyUnready(), nowNs())) {
            lies.add("node " + node + " serves, but for " + MAX_FALSELY_UNREADY + " its /ready says: " + ready.body());
        }
        if (falselyReady.add(ready.isOk() && isFalselyReady(), nowNs())) {
            lies.add("/ready of node " + node + " says yes for " + MAX_FALSELY_READY + ", but the node serves nobody");
        }
        List<Integer> down = down();
        if (falselySafe.add(isFalselySafe(down), nowNs())) {
            lies.add("/safe of node " + node + " says yes for " + MAX_FALSELY_SAFE + ", but nodes " + down
                    + " are down");
        }
    }

    /** A slow link or disk can delay a read for any time, although the node serves. */
    private boolean isFalselyReady() {
        long fromNs = nowNs();
        return !serves()
                && cluster.get(node, "/ready").isOk()
                && faults.unrepaired().stream()
                        .filter(fault -> fault.effect() == Effect.LAG || fault.effect() == Effect.DISK)
                        .noneMatch(fault -> fault.isInForce(fromNs, nowNs()));
    }

    private boolean isFalselyUnready() {
        return faults.unrepaired().stream().noneMatch(this::isReasonToBeUnready)
                && answersAnyRead(Port.MAIN)
                && (settings.form() != Form.REPLICATED || answersAnyRead(Port.REPLICA))
                && cluster.get(node, "/ready").status() == UNAVAILABLE;
    }

    /** A former primary that reaches no majority can't tell a cut link from one that loses large messages. */
    private boolean isReasonToBeUnready(Fault fault) {
        return switch (fault.effect()) {
            case STOP, DISK, LAG -> true;
            case PARTIAL_SPLIT -> settings.form() == Form.REPLICATED;
            case NONE -> fault.kind() == FaultKind.CLOCK_JUMP;
            case CRASH, FREEZE, SPLIT -> false;
        };
    }

    private boolean answersAnyRead(Port port) {
        try (RespConnection connection = cluster.connect(node, port, READ_TIMEOUT_MS)) {
            return !connection.command("EXISTS", keyOfNode(connection)).isError();
        } catch (UncheckedIOException | IllegalStateException e) {
            return false;
        }
    }

    /** A key that the node says it serves, if there is one among a few. */
    private String keyOfNode(RespConnection connection) {
        if (settings.form() != Form.SHARDED) {
            return KEY;
        }
        List<List<Integer>> owners = SlotOwners.ask(connection, cluster::placeOf);
        return IntStream.range(0, MAX_KEYS_TRIED)
                .mapToObj(number -> KEY + number)
                .filter(key -> owners.get(Request.slotOf(key)).indexOf(node) == 0)
                .findFirst()
                .orElse(KEY);
    }

    /** A node of a sharded cluster also serves if it redirects, or if only this slot is down. */
    private boolean serves() {
        try (RespConnection connection = cluster.connect(node, Port.MAIN, TIMEOUT_MS)) {
            Reply reply = connection.command("EXISTS", KEY);
            return !reply.isError()
                    || settings.form() == Form.SHARDED && !reply.asText().startsWith("LOADING");
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    private boolean isFalselySafe(List<Integer> down) {
        return !down.isEmpty()
                && !down.contains(node)
                && cluster.get(node, "/safe").isOk()
                && lacksCopies(down)
                && down().containsAll(down);
    }

    /** The nodes that are dead or frozen now. */
    private List<Integer> down() {
        List<Integer> members = cluster.members();
        return faults.unrepaired().stream()
                .filter(fault -> fault.endNs() == Fault.NOT_YET)
                .flatMap(fault -> fault.victims().stream()
                        .filter(victim -> fault.effect() == Effect.FREEZE
                                || fault.effect() == Effect.CRASH && !members.contains(victim)))
                .distinct()
                .toList();
    }

    /** To lose one more node, a slot needs two copies, or three with a Raft log. */
    private boolean lacksCopies(List<Integer> down) {
        int least = settings.form().hasRaftLog(settings.mode()) ? MIN_SAFE_NODES : 2;
        if (settings.form() != Form.SHARDED) {
            return running(cluster.members().stream(), down) < least;
        }
        try {
            return cluster.slotTableOf(node, TIMEOUT_MS).stream()
                    .map(range -> Stream.concat(range.owners().stream(), range.futureOwners().stream()))
                    .anyMatch(owners -> running(owners, down) < least);
        } catch (UncheckedIOException | IllegalStateException e) {
            return false;
        }
    }

    private static long running(Stream<Integer> nodes, List<Integer> down) {
        return nodes.distinct().filter(each -> !down.contains(each)).count();
    }

    private long nowNs() {
        return cluster.runtime().nanoTime();
    }

    // ---- in a whole cluster ----

    /** Returns all wrong answers since the last call. The cluster must be whole. */
    List<String> check() {
        List<String> found = new ArrayList<>(lies);
        lies.clear();
        falselyReady.length = 0;
        falselyUnready.length = 0;
        falselySafe.length = 0;
        if (faults.unrepaired().isEmpty()) {
            String no = new Polling(cluster.runtime(), INTERVAL).awaitNone(this::anyNo, settings.copyPatience());
            if (no != null) {
                found.add("the cluster is whole, but " + no);
            }
        }
        return found;
    }

    private @Nullable String anyNo() {
        List<Integer> members = cluster.members();
        for (int place : members) {
            for (String path : List.of("/live", "/ready")) {
                Page page = cluster.get(place, path);
                if (!page.isOk()) {
                    return path + " of node " + place + " says: " + page.body();
                }
            }
        }
        if (!hasReplicas || members.size() < MIN_SAFE_NODES) {
            return null;
        }
        Page page = cluster.get(members.get(0), "/safe");
        boolean isExplained = page.body().lines().allMatch(OTHER_RISK.asPredicate());
        return page.isOk() || isExplained ? null : "/safe of node " + members.get(0) + " says: " + page.body();
    }
}
