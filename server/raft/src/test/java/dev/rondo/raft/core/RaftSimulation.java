package dev.rondo.raft.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a group with clients and faults in one thread and in virtual time. Everything depends only on the seed. A tick
 * of most members takes 10 units of time. Some have slower clocks.
 */
final class RaftSimulation {
    private static final int TICK = 10;
    private static final int SLOWEST_TICK = 4 * TICK;
    private static final int ELECTION_TICKS = 10;
    private static final int MTU_BYTES = 1400;
    private static final int DURATION = 3000;
    /** How long it may take to commit a new entry everywhere after all faults have ended: 50 election timeouts. */
    private static final int MAX_RECOVERY = 50 * ELECTION_TICKS * TICK;

    private final SafetyChecks checks = new SafetyChecks();
    private final Timeline time = new Timeline();
    private final RandomGenerator random;
    private final SimulationTrace trace;
    private final SimulatedNetwork network;
    private final SimulatedAdmin admin;
    private final SimulatedMember.Setting setting;
    private final Members founders;

    /** All nodes with their disks. */
    private final Map<MemberId, SimulatedMember> nodes = new LinkedHashMap<>();

    private final Map<MemberId, Long> pausedUntil = new HashMap<>();
    private final boolean changesMembers;
    private boolean isStable;
    /** The member whose large messages are lost. */
    private @Nullable MemberId narrow;

    RaftSimulation(long seed, Acknowledgement level, Set<Rule> rules, Set<Mistake> mistakes, SimulationTrace trace) {
        this.random = new SplittableRandom(seed);
        this.trace = trace;
        this.network = new SimulatedNetwork(time, random);
        this.admin = new SimulatedAdmin(nodes, random);
        int maxMessageBytes = random.nextBoolean() ? 1 : 200;
        RaftOptions options = new RaftOptions(ELECTION_TICKS, 1 + random.nextInt(3), maxMessageBytes, 4)
                .with(level, 4 * ELECTION_TICKS);
        this.setting = new SimulatedMember.Setting(rules, mistakes, options, checks, this::send);
        this.changesMembers = random.nextBoolean();
        List<MemberId> ids = new ArrayList<>();
        int count = 3 + random.nextInt(3);
        for (int node = 1; node <= count; node++) {
            ids.add(new MemberId(node, 1));
        }
        this.founders = new Members(ids, List.of());
        ids.forEach(id -> startNode(id, StoredState.ofNewGroup(founders)));
        for (int node = count + 1; changesMembers && node <= count + 2; node++) {
            startNode(new MemberId(node, 1), StoredState.ofNewcomer());
        }
    }

    SafetyChecks checks() {
        return checks;
    }

    /** Runs faults and clients for a while. Then all faults end, and the group must work again. */
    void run() {
        repeat(20, this::request);
        repeat(random.nextInt(3) == 0 ? 30 : 200, this::fault);
        repeat(100, this::makeCheckpoint);
        if (changesMembers) {
            repeat(150, this::changeMembers);
        }
        while (time.now() < DURATION) {
            time.next();
        }
        recover();
    }

    /**
     * After {@link #run}, the leader's large messages are lost for good. Another member must take over. This is the
     * only fault: a voter that still recovers from its restart would need the vote of that leader.
     */
    void narrowTheLeadersLinks() {
        await(MAX_RECOVERY, () -> leader() != null && !isAnyVoterRecovering(Objects.requireNonNull(leader())));
        SimulatedMember old = Objects.requireNonNull(leader());
        List<MemberId> voters = old.group().members().voters();
        if (voters.size() < 3 || !nodes.keySet().containsAll(voters)) {
            return; // the others may be no majority
        }
        narrow = old.id;
        act(old, "propose a large entry", node -> node.propose(new byte[MTU_BYTES]));
        long committed = old.group().lastIndex();
        long noticing = (long) setting.options().blockedTicks() * SLOWEST_TICK; // the leader counts its own ticks
        await(noticing + MAX_RECOVERY, () -> hasRecovered(committed));
    }

    private boolean isAnyVoterRecovering(SimulatedMember leader) {
        return leader.group().members().voters().stream()
                .map(nodes::get)
                .anyMatch(voter -> voter != null && voter.group().isRecovering());
    }

    /** Repeats an action in random intervals. */
    private void repeat(int meanDelay, Runnable action) {
        time.after(1 + random.nextInt(2 * meanDelay), () -> {
            action.run();
            repeat(meanDelay, action);
        });
    }

    // ---- nodes ----

    private void startNode(MemberId id, StoredState initial) {
        SimulatedMember node = new SimulatedMember(id, initial, setting, random);
        nodes.put(id, node);
        tickLater(node, random.nextInt(4) == 0 ? TICK * (2 + random.nextInt(3)) : TICK);
    }

    private void tickLater(SimulatedMember node, int meanDelay) {
        time.after(meanDelay - 1 + random.nextInt(3), () -> {
            if (nodes.get(node.id) == node) {
                if (pauseOf(node) == 0) {
                    act(node, "tick", SimulatedMember::tick);
                }
                tickLater(node, meanDelay);
            }
        });
    }

    /** How much longer a node does nothing. */
    private long pauseOf(SimulatedMember node) {
        return Math.max(0, pausedUntil.getOrDefault(node.id, 0L) - time.now());
    }

    private void send(Message message) {
        if (message.from().equals(narrow) && message.sizeBytes() > MTU_BYTES) {
            return;
        }
        network.send(message.from().node(), message.to().node(), () -> deliver(message));
    }

    private void deliver(Message message) {
        SimulatedMember node = nodes.get(message.to());
        if (node != null) {
            whenAwake(node, message, receiver -> receiver.receive(message));
        }
    }

    /** What reaches a paused node waits there, and is then processed in the old order. */
    private void whenAwake(SimulatedMember node, Object cause, Consumer<SimulatedMember> action) {
        long pause = pauseOf(node);
        if (pause > 0) {
            time.after(pause, () -> whenAwake(node, cause, action));
        } else {
            act(node, cause, action);
        }
    }

    /** Everything that a member does goes through this method. A node that is down does nothing. */
    private void act(SimulatedMember node, Object cause, Consumer<SimulatedMember> action) {
        if (!node.isUp()) {
            return;
        }
        trace.before(time.now(), node, cause);
        boolean wasSynced = node.disk.isSynced();
        boolean wasSatisfied = node.wanted == null;
        action.accept(node);
        trace.after(node);
        if (wasSynced && !node.disk.isSynced()) {
            syncLater(node);
        }
        if (wasSatisfied && node.wanted != null) {
            time.after(5 + random.nextInt(50), () -> fetch(node));
        }
    }

    private void syncLater(SimulatedMember node) {
        int syncsPerSlowOne = setting.options().acknowledgement().isBeforeSync() && !isStable ? 3 : 20;
        time.after(1 + random.nextInt(random.nextInt(syncsPerSlowOne) == 0 ? 200 : 8), () -> {
            if (!node.isUp() || node.disk.isSynced()) {
                return;
            }
            node.sync(1 + random.nextInt(node.disk.unsynced()));
            trace.event(time.now(), node, "has written");
            time.after(random.nextInt(3), () -> {
                act(node, "written", SimulatedMember::finishSync);
            });
            if (!node.disk.isSynced()) {
                syncLater(node);
            }
        });
    }

    /** Gets the newest checkpoint from any node that has one. */
    private void fetch(SimulatedMember node) {
        Snapshot wanted = node.wanted;
        if (wanted == null || !node.isUp()) {
            return;
        }
        for (SimulatedMember source : nodes.values()) {
            Snapshot checkpoint = source.disk.checkpoint();
            if (source.isUp() && checkpoint.index() >= wanted.index()) {
                act(node, "fetched " + checkpoint, receiver -> receiver.fetched(checkpoint));
                return;
            }
        }
        node.wanted = null; // the leader will offer it again
    }

    // ---- clients ----

    private void request() {
        List<SimulatedMember> leaders =
                nodes.values().stream().filter(SimulatedMember::isLeader).toList();
        if (leaders.isEmpty()) {
            return;
        }
        SimulatedMember leader = leaders.get(random.nextInt(leaders.size()));
        if (random.nextInt(3) == 0) {
            whenAwake(leader, "read", SimulatedMember::read);
        } else {
            whenAwake(leader, "propose", node -> node.propose(new byte[random.nextInt(100)]));
        }
    }

    /** The leader of the latest term, if it is up and there is one. */
    private @Nullable SimulatedMember leader() {
        SimulatedMember newest = null;
        for (SimulatedMember node : nodes.values()) {
            boolean isNewer = newest == null
                    || (node.isLeader() && node.group().term() > newest.group().term());
            newest = node.isLeader() && isNewer ? node : newest;
        }
        return newest;
    }

    private void makeCheckpoint() {
        SimulatedMember node = any();
        if (node.isUp()) {
            act(node, "checkpoint", SimulatedMember::checkpoint);
            node.cutLog(random.nextInt(5));
        }
    }

    private SimulatedMember any() {
        return List.copyOf(nodes.values()).get(random.nextInt(nodes.size()));
    }

    // ---- faults and changes ----

    private void fault() {
        if (isStable) {
            return;
        }
        SimulatedMember leader = leader();
        SimulatedMember node = leader != null && random.nextInt(3) == 0 ? leader : any();
        switch (random.nextInt(7)) {
            case 0, 1 -> crash(node);
            case 2 -> pausedUntil.put(node.id, time.now() + random.nextInt(400));
            case 3, 4 -> network.cut(nodes.keySet().stream().map(MemberId::node).toList());
            case 5 -> network.heal();
            default -> {
                if (random.nextInt(4) == 0) {
                    List.copyOf(nodes.values()).forEach(this::crash);
                }
            }
        }
    }

    private void crash(SimulatedMember node) {
        if (!node.isUp()) {
            return;
        }
        trace.event(time.now(), node, "crashes");
        node.crash(random.nextInt(node.disk.unsynced() + 1));
        time.after(random.nextInt(random.nextBoolean() ? 10 : 300), () -> restart(node));
    }

    private void restart(SimulatedMember node) {
        if (!node.isUp()) {
            node.start();
            trace.event(time.now(), node, "starts");
        }
    }

    private void changeMembers() {
        SimulatedMember leader = leader();
        if (leader == null || isStable) {
            return;
        }
        MemberId expendable = random.nextInt(4) == 0 ? admin.expendable(leader.group()) : null;
        MemberId idle = any().id;
        boolean isNeeded = checks.isMember(idle, founders)
                || leader.group().neededMembers().contains(idle);
        if (!isNeeded && random.nextBoolean()) {
            leave(idle);
        } else if (expendable != null) {
            loseDisk(expendable);
        } else if (random.nextInt(4) == 0) {
            List<MemberId> voters = leader.group().members().voters();
            MemberId successor = voters.get(random.nextInt(voters.size()));
            act(leader, "transfer to " + successor, node -> node.wish(group -> group.transferLeadership(successor)));
        } else {
            act(
                    leader,
                    "change members",
                    node -> node.wish(group -> {
                        admin.change(group);
                        return true;
                    }));
        }
    }

    /** A node that was removed deletes what it has of the group. It may be added again. */
    private void leave(MemberId id) {
        trace.event(time.now(), nodes.get(id), "leaves");
        nodes.remove(id);
        boolean isSame = setting.mistakes().contains(Mistake.SAME_IDENTITY_AFTER_LEAVING);
        startNode(id.after(isSame ? 0 : 1), StoredState.ofNewcomer());
    }

    private void loseDisk(MemberId id) {
        trace.event(time.now(), nodes.get(id), "loses its disk");
        checks.failed();
        nodes.remove(id);
        if (setting.mistakes().contains(Mistake.SAME_IDENTITY_WITHOUT_DISK)) {
            startNode(id, StoredState.ofNewGroup(founders));
        } else {
            startNode(new MemberId(id.node(), id.incarnation() + 1), StoredState.ofNewcomer());
        }
    }

    // ---- the end ----

    private void recover() {
        isStable = true;
        network.calm();
        pausedUntil.clear();
        nodes.values().forEach(this::restart);
        long committed = checks.committed();
        await(MAX_RECOVERY, () -> hasRecovered(committed));
    }

    private void await(long maxTime, BooleanSupplier condition) {
        long end = time.now() + maxTime;
        while (!condition.getAsBoolean()) {
            if (time.now() > end) {
                throw new AssertionError("no progress after all faults have ended");
            }
            time.next();
        }
    }

    /** Whether a new entry was acknowledged, and all members have applied it. */
    private boolean hasRecovered(long committed) {
        SimulatedMember leader = leader();
        if (leader == null || checks.acknowledgedIndex() <= committed) {
            return false;
        }
        return leader.group().members().all().stream()
                .map(nodes::get)
                .allMatch(node -> node == null || node.appliedIndex() > committed);
    }
}
