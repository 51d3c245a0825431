package dev.rondo.raft.node;

import dev.rondo.raft.core.Acknowledgement;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.RaftGroup;
import dev.rondo.raft.core.RaftOptions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Runs a cluster with clients and faults. Everything depends only on the seed. */
final class NodeSimulation {
    private static final int GROUPS = 2;
    private static final int ELECTION_TICKS = 10;
    private static final Duration TICK = Duration.ofMillis(10);
    private static final int UNAPPLIED_MESSAGES = 64;
    private static final int DURATION = 3000;
    private static final int READERS_PERIOD = 200;
    /** How long it may take until all is well after all faults have ended: 50 election timeouts. */
    private static final int MAX_RECOVERY = 5000;

    /** The options that are tested. */
    enum Variant {
        FREQUENT_CHECKPOINTS,
        /** The logs get longer, so that more entries come from the disk. */
        RARE_CHECKPOINTS,
        /** Also with rare checkpoints. A node crashes only when the last one has recovered. */
        ACKNOWLEDGED_IN_MEMORY
    }

    private final Variant variant;
    /** The number of groups in which the last crashed node has not recovered yet. */
    private int recovering;

    private final RandomGenerator random;
    private final SimulatedCluster cluster;
    private final int maxPause;
    private boolean isStable;
    private boolean hasClients = true;
    private int transfers;

    NodeSimulation(
            long seed,
            Variant variant,
            Set<NodeInvariant> invariants,
            Set<ListMachine.Mistake> mistakes,
            boolean isTraced) {
        this.variant = variant;
        random = new SplittableRandom(seed);
        int smallBytes = variant == Variant.FREQUENT_CHECKPOINTS ? 1 : 80;
        RaftOptions raft =
                new RaftOptions(ELECTION_TICKS, 1 + random.nextInt(3), random.nextBoolean() ? smallBytes : 200, 4);
        Acknowledgement level =
                variant == Variant.ACKNOWLEDGED_IN_MEMORY ? Acknowledgement.IN_MEMORY : Acknowledgement.SYNCED;
        NodeOptions options = new NodeOptions(
                GROUPS,
                TICK,
                raft.with(level, Integer.MAX_VALUE),
                random.nextInt(3) * 100L,
                UNAPPLIED_MESSAGES * raft.maxMessageBytes());
        cluster = new SimulatedCluster(new SimulatedCluster.Setting(options, invariants, mistakes, isTraced), random);
        maxPause = random.nextBoolean() ? 50 : 400;
    }

    SimulatedCluster cluster() {
        return cluster;
    }

    int transfers() {
        return transfers;
    }

    void run() {
        int count = 3 + random.nextInt(3);
        for (int number = 1; number <= count; number++) {
            SimulatedNode node = cluster.add(number);
            node.slowness = random.nextInt(3) == 0 ? 2 + random.nextInt(3) : 1;
        }
        for (int group = 0; group < GROUPS; group++) {
            cluster.found(group);
        }
        repeat(random.nextBoolean() ? 10 : 30, this::request);
        repeat(random.nextInt(3) == 0 ? 40 : 200, this::fault);
        repeat(variant == Variant.FREQUENT_CHECKPOINTS ? 50 : 150, this::checkpoint);
        repeat(random.nextBoolean() ? 100 : 500, this::transfer);
        cluster.runFor(DURATION);
        recover();
    }

    /** Repeats an action in random intervals. */
    private void repeat(int meanDelay, Runnable action) {
        cluster.time.after(1 + random.nextInt(2 * meanDelay), () -> {
            action.run();
            repeat(meanDelay, action);
        });
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    private SimulatedNode anyNode() {
        return any(List.copyOf(cluster.nodes()));
    }

    // ---- clients ----

    /** Sends some requests at once, so that some are not in the log when their leader loses its office. */
    private void request() {
        int group = random.nextInt(GROUPS);
        List<SimulatedNode> serving = cluster.serving(group);
        for (int i = random.nextInt(4); i >= 0 && hasClients && !serving.isEmpty(); i--) {
            SimulatedNode node = any(serving);
            int slot = random.nextInt(ListMachine.SLOTS);
            if (hasOnlyReaders(node) || random.nextInt(4) == 0) {
                node.machine().read(group, slot);
            } else {
                node.machine().write(group, slot);
            }
        }
    }

    /**
     * The clients of each node only read from time to time. Otherwise an old leader would have new records in all
     * slots, and could not answer reads for this reason alone.
     */
    private boolean hasOnlyReaders(SimulatedNode node) {
        return !isStable && (cluster.time.now() / READERS_PERIOD + node.id.node()) % 3 == 0;
    }

    private void checkpoint() {
        SimulatedNode node = anyNode();
        if (node.isUp()) {
            node.machine().checkpoint(random.nextInt(GROUPS));
        }
    }

    private void transfer() {
        int group = random.nextInt(GROUPS);
        List<SimulatedNode> serving = cluster.serving(group);
        if (isStable || serving.isEmpty()) {
            return;
        }
        SimulatedNode leader = any(serving);
        MemberId successor = anyNode().id;
        cluster.trace(leader, () -> "hands group " + group + " over to " + successor);
        if (random.nextInt(4) == 0) { // the machine does not know
            leader.raft().execute(group, member -> member.transferLeadership(successor));
        } else {
            leader.raft().transfer(group, successor).thenAccept(isPossible -> transfers += isPossible ? 1 : 0);
        }
    }

    // ---- faults ----

    private void fault() {
        if (isStable) {
            return;
        }
        List<SimulatedNode> leaders = cluster.serving(random.nextInt(GROUPS));
        SimulatedNode node = leaders.isEmpty() || random.nextBoolean() ? anyNode() : any(leaders);
        switch (random.nextInt(8)) {
            case 0, 1 -> crash(node);
            case 2, 3 -> {
                cluster.trace(node, () -> "pauses");
                node.pause(random.nextInt(maxPause));
            }
            case 4, 5 -> {
                cluster.trace(node, () -> "links are cut");
                cluster.network.cut(
                        cluster.nodes().stream().map(each -> each.id.node()).toList());
            }
            case 6 -> cluster.network.heal();
            default -> {
                if (random.nextInt(4) == 0) {
                    cluster.nodes().forEach(this::crash);
                }
            }
        }
    }

    private void crash(SimulatedNode node) {
        if (node.isUp() && recovering == 0) {
            recovering = variant == Variant.ACKNOWLEDGED_IN_MEMORY ? GROUPS : 0;
            cluster.trace(node, () -> "crashes");
            node.crash();
            cluster.time.after(random.nextInt(random.nextBoolean() ? 10 : 300), () -> restart(node));
        }
    }

    private void restart(SimulatedNode node) {
        if (!node.isUp()) {
            cluster.trace(node, () -> "starts");
            node.start();
            for (int group = 0; group < recovering; group++) {
                watchRecovery(node, group);
            }
        }
    }

    private void watchRecovery(SimulatedNode node, int group) {
        node.raft().execute(group, RaftGroup::isRecovering).thenAccept(isRecovering -> {
            if (isRecovering) {
                node.afterSomeTime(() -> watchRecovery(node, group));
            } else {
                recovering--;
            }
        });
    }

    // ---- the end ----

    /** All faults end. Clients must be served again, and all nodes must have the same state. */
    private void recover() {
        isStable = true;
        cluster.network.calm();
        cluster.nodes().forEach(node -> {
            restart(node);
            node.pause(0);
        });
        for (int group = 0; group < GROUPS; group++) {
            int number = group;
            int before = answered(number);
            cluster.runUntil("writes to group " + number, MAX_RECOVERY, () -> answered(number) > before);
        }
        hasClients = false;
        for (int group = 0; group < GROUPS; group++) {
            int number = group;
            cluster.runUntil("equal states of group " + number, MAX_RECOVERY, () -> cluster.isEqual(number));
        }
    }

    private int answered(int group) {
        int values = 0;
        for (int slot = 0; slot < ListMachine.SLOTS; slot++) {
            values += cluster.history.known(group, slot).size();
        }
        return values;
    }
}
