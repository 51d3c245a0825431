package dev.rondo.server.cluster.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.server.cluster.ReplicaCensus;
import dev.rondo.server.cluster.SimulatedCommands;
import dev.rondo.server.cluster.SimulatedRules;
import dev.rondo.server.cluster.SimulationTrace;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.ReplicaCondition;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Runs a few nodes in commit mode {@code replica} in one thread, with all events between them in random order. The
 * simulation finds every confirmed write that is lost and every deleted key that returns, because each write sets a new
 * key or deletes one. Each write also appends its name to one shared key, in the same transaction. That key shows
 * whether a merge has let an unconfirmed write win, or has left half of a transaction. The clocks differ by seconds.
 *
 * <p>Only one node at a time has a fault: it crashes, hangs, or is excluded while it still serves clients and knows
 * nothing of the exclusion. An excluded node may also make slot tables for itself. The next fault comes only after all
 * slots have their copies again. So another node may crash just as an excluded one is taken back. A node that is taken
 * back may get the slot tables late. That is no fault, so another node may crash meanwhile. In half of the schedules,
 * the nodes report their copies as if they had append-only logs.
 */
final class CommitSimulation {
    private static final int[] SLOTS = {0, 77, 16383};
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final byte[] SHARED = Ascii.bytes("shared");

    /** Fault of the node {@link #odd}. */
    private enum Trouble {
        NONE,
        STOPPED,
        STOPPED_AND_EXCLUDED,
        EXCLUDED
    }

    /** A write that its client waits for. */
    private record Pending(SimulatedNode node, int slot, String key, boolean deletion, ReplicaCondition commit) {}

    private final Random random;
    private final SimulationTrace trace;
    private final SimulatedMembers cluster;
    private final ReplicaCensus copies;
    private final boolean haveLogs;
    private final boolean hasSpareNode;
    private final Map<NodeId, CommitLedger> ledgers = new HashMap<>();
    private final Map<Integer, NavigableSet<String>> confirmed = new HashMap<>();
    private final Map<Integer, Set<String>> deleted = new HashMap<>();
    private final List<Pending> pending = new ArrayList<>();
    private Trouble trouble = Trouble.NONE;
    private @Nullable SimulatedNode odd;
    /** Whether an excluded node is taken back only when the other nodes have all their copies again. */
    private boolean staysAway;
    /** Whether confirmed writes may be only on nodes that must still merge them. */
    private boolean awaitsMerges;

    private long nowNs = 1;
    private int writes;
    /** Figures for the test, which fails if too little has happened. */
    int faults;

    int overlaps;
    int confirmations;
    int deletions;
    int lost;

    CommitSimulation(long seed, SimulationTrace trace) {
        this.trace = trace;
        this.random = new Random(seed);
        int count = 3 + random.nextInt(2);
        int wanted = 2 + random.nextInt(2);
        this.cluster = new SimulatedMembers(random, SLOTS, wanted, () -> nowNs, trace);
        this.copies = new ReplicaCensus(cluster, SLOTS, wanted);
        this.haveLogs = random.nextBoolean();
        this.hasSpareNode = count > wanted;
        for (int slot : SLOTS) {
            confirmed.put(slot, new TreeSet<>());
            deleted.put(slot, new TreeSet<>());
        }
        for (int i = 0; i < count; i++) {
            start(i);
        }
        viewChanged();
        plan(false);
        cluster.nodes.values().forEach(SimulatedNode::hear);
    }

    private void start(int number) {
        SimulatedNode node = cluster.start(number);
        if (haveLogs) {
            node.reportAsWithLog();
        }
        CommitMode mode = node.replication.replicaMode(new SimulatedRules());
        ledgers.put(node.id(), mode.newLedger(() -> {}));
    }

    private boolean isStopped(SimulatedNode node) {
        return node == odd && (trouble == Trouble.STOPPED || trouble == Trouble.STOPPED_AND_EXCLUDED);
    }

    private boolean isExcluded(SimulatedNode node) {
        return node == odd && (trouble == Trouble.EXCLUDED || trouble == Trouble.STOPPED_AND_EXCLUDED);
    }

    /** The nodes that are not stopped. */
    private List<SimulatedNode> running() {
        return cluster.nodes.values().stream().filter(node -> !isStopped(node)).toList();
    }

    /** The nodes that the other nodes regard as members. */
    private List<SimulatedNode> members() {
        return cluster.nodes.values().stream().filter(node -> !isExcluded(node)).toList();
    }

    /** Number of copies that needed only the differences. */
    long partialCopies() {
        return cluster.sum(stats -> stats.partialSlots);
    }

    /** Number of slots served from copies that were outdated when the primary died. */
    long takenOutdated() {
        return cluster.takenOutdated();
    }

    // ---- events ----

    void run(int steps) {
        for (int i = 0; i < steps; i++) {
            step();
        }
        settle();
    }

    private void step() {
        trace.states(nowNs, SLOTS, cluster.nodes.values());
        nowNs += random.nextInt(2_000_000);
        int what = random.nextInt(1000);
        if (what < 330) {
            cluster.any(running()).step(random);
        } else if (what < 730) {
            cluster.bus.deliverOne();
        } else if (what < 830) {
            write(cluster.any(running()), SLOTS[random.nextInt(SLOTS.length)]);
        } else if (what < 900) {
            look();
        } else if (what < 930) {
            report(cluster.any(members()));
        } else if (what < 960) {
            cluster.any(running()).hear();
        } else if (what < 975) {
            plan(random.nextInt(8) == 0);
        } else if (what < 980) {
            cluster.assertCopiesAgree();
        } else if (what < 985) {
            SimulatedNode node = cluster.any(running());
            node.getsNoTables = false;
            node.roles.requestMissing();
        } else {
            next();
        }
    }

    private void write(SimulatedNode node, int index) {
        Slot slot = node.keyspace.slot(index);
        slot.lock();
        try {
            if (slot.isPrimary()) {
                String old = random.nextInt(4) == 0 ? confirmed.get(index).ceiling("w" + random.nextInt(10)) : null;
                if (old != null && slot.find(Ascii.bytes(old)) != null) {
                    confirmed.get(index).remove(old); // until the deletion is confirmed, the key may be there or not
                    write(node, slot, old, true, Ascii.bytes("DEL"), Ascii.bytes(old));
                } else {
                    String key = "w" + ++writes;
                    byte[] value = Ascii.bytes("x".repeat(random.nextInt(60)));
                    write(node, slot, key, false, Ascii.bytes("SET"), Ascii.bytes(key), value);
                }
            }
        } finally {
            slot.unlock();
        }
    }

    private void write(SimulatedNode node, Slot slot, String key, boolean deletion, byte[]... command) {
        trace.event(Ascii.string(command[0]) + " " + key + " of slot " + slot.index() + " on "
                + SimulatedMembers.number(node));
        long nowMs = NOW_MS + nowNs / 1_000_000 + 3000L * SimulatedMembers.number(node);
        byte[][] append = {Ascii.bytes("APPEND"), SHARED, Ascii.bytes((deletion ? "-" : "") + key + ",")};
        ReplicaCondition commit =
                SimulatedCommands.commit(ledgers.get(node.id()), slot, nowMs, List.of(command, append));
        pending.add(new Pending(node, slot.index(), key, deletion, commit));
    }

    /** Gives each client the result of its write, if there is one. */
    private void look() {
        pending.removeIf(each -> {
            if (cluster.nodes.get(each.node.id()) != each.node) {
                return true; // the node died without an answer
            }
            if (isStopped(each.node) || !(random.nextBoolean() ? each.commit.decide() : each.commit.reconsider())) {
                return false;
            }
            if (each.commit.state(0) == ReplicaCondition.State.CONFIRMED) {
                (each.deletion ? deleted : confirmed).get(each.slot).add(each.key);
                confirmations++;
                deletions += each.deletion ? 1 : 0;
                trace.event(each.key + " confirmed by " + SimulatedMembers.number(each.node));
            } else {
                assertEquals(ReplicaCondition.State.LOST, each.commit.state(0));
                lost++;
            }
            return true;
        });
    }

    private void report(SimulatedNode node) {
        if (!isStopped(node)) {
            cluster.report(node);
        }
    }

    /** Makes a slot table. A stopped node does not report for it, and a node that gets no tables may not either. */
    private boolean plan(boolean move) {
        if (trouble == Trouble.STOPPED) {
            return cluster.planWithout(odd, members());
        }
        for (SimulatedNode node : members()) {
            if (node.getsNoTables && random.nextInt(4) == 0) {
                return cluster.planWithout(node, members());
            }
        }
        return cluster.plan(move, members());
    }

    private void viewChanged() {
        cluster.viewChanged(members());
    }

    private void planOnView() {
        viewChanged();
        members().forEach(SimulatedNode::hear); // nodes must know the view before they report on it
        plan(false);
    }

    // ---- faults ----

    private void next() {
        if (trouble == Trouble.EXCLUDED && staysAway) {
            if (copies.areEnough() && members().stream().allMatch(node -> node.table.member(odd.id()) == null)) {
                takeBackDuringCrash();
            } else if (random.nextInt(8) == 0) {
                goOnAlone();
            }
            return;
        }
        if (awaitsMerges) {
            if (copies.areComplete() && running().stream().noneMatch(node -> node.roles.isMerging())) {
                quiet(); // the merged entries reach the replicas
                awaitsMerges = false;
            }
            return;
        }
        if (trouble != Trouble.NONE && random.nextInt(4) == 0) { // a node with a fault can't hand anything over
            look();
            crash(odd);
            return;
        }
        switch (trouble) {
            case NONE -> {
                if (copies.areComplete()) {
                    checkConfirmed();
                }
                if (copies.areEnough()) {
                    fault();
                }
            }
            case STOPPED -> {
                if (random.nextInt(4) == 0) {
                    resume(Trouble.NONE);
                } else {
                    exclude(Trouble.STOPPED_AND_EXCLUDED);
                }
            }
            case STOPPED_AND_EXCLUDED -> resume(Trouble.EXCLUDED);
            case EXCLUDED -> {
                if (random.nextInt(3) == 0) {
                    goOnAlone();
                } else {
                    takeBack();
                }
            }
        }
    }

    private void fault() {
        faults++;
        odd = cluster.any(members());
        switch (random.nextInt(3)) {
            case 0 -> {
                if (random.nextBoolean()) {
                    interrupt(odd);
                }
                crash(odd);
            }
            case 1 -> {
                cluster.note("stop of " + SimulatedMembers.number(odd));
                trouble = Trouble.STOPPED;
                cluster.bus.stop(odd.id());
            }
            default -> exclude(Trouble.EXCLUDED);
        }
    }

    /**
     * Interrupts the links of a node for a moment. This invalidates the copies of its slots. The node continues before
     * they are renewed.
     */
    private void interrupt(SimulatedNode node) {
        cluster.note("interruption of " + SimulatedMembers.number(node));
        cluster.nodes.keySet().forEach(id -> cluster.bus.cut(id, node.id()));
        for (int slot : SLOTS) {
            write(node, slot);
        }
        node.stepAll();
        cluster.nodes.keySet().forEach(id -> cluster.bus.heal(id, node.id()));
        nowNs += 100_000_000; // after this time the node opens new streams
        for (int steps = random.nextInt(200); steps > 0; steps--) {
            switch (random.nextInt(8)) {
                case 0 -> write(node, SLOTS[random.nextInt(SLOTS.length)]);
                case 1 -> look();
                case 2, 3, 4 -> node.step(random);
                default -> cluster.bus.deliverOne();
            }
            nowNs += random.nextInt(2_000_000);
        }
    }

    /** Kills a node and starts it again without data. */
    private void crash(SimulatedNode victim) {
        cluster.note("crash of " + SimulatedMembers.number(victim));
        trouble = Trouble.NONE;
        odd = null;
        cluster.bus.resume(victim.id());
        cluster.remove(victim);
        if (random.nextBoolean()) {
            planOnView();
        }
        start(SimulatedMembers.number(victim));
        viewChanged();
    }

    private void exclude(Trouble next) {
        cluster.note("exclusion of " + SimulatedMembers.number(odd));
        trouble = next;
        // A node that was never in a table would found another cluster, and nobody would miss it.
        boolean isKnown =
                cluster.nodes.values().stream().allMatch(node -> odd.member.equals(node.table.member(odd.id())));
        staysAway = hasSpareNode && isKnown && random.nextBoolean();
        planOnView();
        if (random.nextBoolean()) {
            odd.nextView = Set.of(odd.member); // the node will notice the exclusion
        }
    }

    private void resume(Trouble next) {
        cluster.note(SimulatedMembers.number(odd) + " goes on");
        trouble = next;
        cluster.bus.resume(odd.id());
        odd = next == Trouble.NONE ? null : odd;
    }

    /** The excluded node serves what it has. It may have heard the table of the others before, over a one-way link. */
    private void goOnAlone() {
        if (random.nextBoolean()) {
            odd.nextTable = cluster.newest;
        }
        cluster.planAlone(odd);
    }

    private void takeBack() {
        cluster.adoptTableOf(odd);
        cluster.note(SimulatedMembers.number(odd) + " is taken back");
        odd.getsNoTables = random.nextBoolean();
        trouble = Trouble.NONE;
        odd = null;
        viewChanged();
        plan(false);
    }

    /**
     * The other nodes have all their copies again, so one of them may crash. It does so shortly before or after the
     * excluded node is taken back, which may have the newest table.
     */
    private void takeBackDuringCrash() {
        overlaps++;
        awaitsMerges = true;
        SimulatedNode victim = cluster.any(members());
        boolean diesFirst = random.nextBoolean();
        look();
        if (diesFirst) {
            cluster.note("crash of " + SimulatedMembers.number(victim));
            cluster.remove(victim);
            if (random.nextBoolean()) {
                viewChanged();
                plan(false);
            }
        }
        if (random.nextBoolean()) {
            cluster.planAlone(odd);
        }
        takeBack();
        if (diesFirst) {
            start(SimulatedMembers.number(victim));
            viewChanged();
        } else {
            running().forEach(SimulatedNode::hear);
            crash(victim);
        }
    }

    // ---- the checks ----

    private void checkConfirmed() {
        look();
        for (int index : SLOTS) {
            for (Member owner : cluster.newest.owners(index)) {
                Slot slot = cluster.nodes.get(owner.id()).keyspace.slot(index);
                slot.lock();
                try {
                    String where = " of slot " + index + " on " + SimulatedMembers.number(owner) + "\n" + cluster.log();
                    for (String key : confirmed.get(index)) {
                        assertNotNull(slot.find(Ascii.bytes(key)), () -> key + " was confirmed and is gone," + where);
                    }
                    for (String key : deleted.get(index)) {
                        assertNull(slot.find(Ascii.bytes(key)), () -> key + " was deleted and is back," + where);
                    }
                    checkTransactions(slot, where);
                } finally {
                    slot.unlock();
                }
            }
        }
    }

    /** The other keys of the slot must be exactly those that the shared key tells of. */
    private static void checkTransactions(Slot slot, String where) {
        Map<String, String> contents = SimulatedCommands.contents(slot);
        String shared = contents.remove(Ascii.string(SHARED));
        Set<String> keys = new TreeSet<>();
        for (String name : shared == null
                ? new String[0]
                : shared.substring(0, shared.indexOf(' ')).split(",")) {
            if (name.startsWith("-")) {
                keys.remove(name.substring(1));
            } else {
                keys.add(name);
            }
        }
        assertEquals(keys, contents.keySet(), () -> "half of a transaction" + where);
    }

    private void settle() {
        while (trouble != Trouble.NONE) {
            staysAway = false;
            next();
        }
        members().forEach(node -> node.getsNoTables = false);
        int idleRounds = 0;
        for (int round = 0; round < 200 && idleRounds < ReplicationSimulation.MAX_IDLE_ROUNDS; round++) {
            idleRounds = quiet() ? 0 : idleRounds + 1;
            nowNs += 1_000_000_000L;
            members().forEach(node -> node.roles.requestMissing());
        }
        assertTrue(
                copies.areComplete(),
                () -> "the slots do not get their copies: " + cluster.newest + "\n" + cluster.log());
        checkConfirmed();
        cluster.assertCopiesAgree();
        assertTrue(pending.isEmpty(), () -> "not decided: " + pending + "\n" + cluster.log());
    }

    /** Processes everything that is possible without time passing. Returns false if there was nothing. */
    private boolean quiet() {
        boolean any = false;
        boolean more = true;
        while (more) {
            more = cluster.bus.deliverOne();
            for (SimulatedNode node : running()) {
                more |= node.stepAll();
                more |= node.hear();
                more |= cluster.reportNews(node);
            }
            more |= plan(false);
            any |= more;
        }
        pending.forEach(each -> each.commit.reconsider());
        look();
        return any;
    }
}
