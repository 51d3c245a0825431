package dev.rondo.server.cluster.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.server.cluster.LastWrites;
import dev.rondo.server.cluster.SimulatedCommands;
import dev.rondo.server.cluster.SimulatedReader;
import dev.rondo.server.cluster.SimulationTrace;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.fullsync.SyncStats;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a few nodes that replicate a few slots in one thread, with all events between them in random order. A model of
 * each slot checks at every write that the primary has exactly the effects that were acknowledged before.
 */
final class ReplicationSimulation {
    private static final int[] SLOTS = {0, 77, 16383};
    /** Seconds of silence after which nothing happens by itself. The longest timeout is that of a copy, 10 s. */
    static final int MAX_IDLE_ROUNDS = 15;

    /** Which faults may occur. */
    enum Faults {
        /** All nodes run and reach each other, but streams overflow. */
        NONE,
        /** Nodes hang, and the other nodes continue without them. Later they return with all their data. */
        HANGS,
        /** Nodes die and start again without data. */
        CRASHES,
        /** All nodes stop together, and start again in any order with the data on their disks. */
        OUTAGES,
        /** Nodes are cut off and continue to serve their slots. */
        SPLITS
    }

    private final SimulationTrace trace;
    private final Random random;
    private final Faults faults;
    private final SimulatedMembers cluster;
    private final Map<Integer, Map<String, String>> model = new HashMap<>();
    private final Map<Integer, LastWrites> lastWrites = new HashMap<>();
    /** All states of each slot since the beginning. After a crash, a slot must be in one of them. */
    private final Map<Integer, List<Map<String, String>>> history = new HashMap<>();

    /** A client's request that had to wait for a parked slot. */
    private record Retry(SimulatedNode node, int slot) {}

    private final List<Retry> parked = new ArrayList<>();
    private final List<Retry> retries = new ArrayList<>();
    private final List<SimulatedReader> readers = new ArrayList<>();
    private @Nullable SimulatedNode hung;
    private long nowNs = 1;
    private int writes;

    ReplicationSimulation(long seed, Faults faults, SimulationTrace trace) {
        this.trace = trace;
        this.random = new Random(seed);
        this.faults = faults;
        int count = 2 + random.nextInt(3);
        int copies = 1 + random.nextInt(Math.min(count, 3));
        this.cluster = new SimulatedMembers(random, SLOTS, copies, () -> nowNs, trace);
        for (int slot : SLOTS) {
            model.put(slot, Map.of());
            lastWrites.put(slot, new LastWrites());
            history.put(slot, new ArrayList<>(List.of(Map.of())));
        }
        for (int i = 0; i < count; i++) {
            cluster.start(i);
        }
        viewChanged();
        plan(false);
        members().forEach(SimulatedNode::hear);
    }

    private List<SimulatedNode> members() {
        return cluster.nodes.values().stream().filter(node -> node != hung).toList();
    }

    /** Any running node, on either side of a split. */
    private SimulatedNode anyRunning() {
        return cluster.any(faults == Faults.SPLITS ? List.copyOf(cluster.nodes.values()) : members());
    }

    private SimulatedNode any() {
        return cluster.any(members());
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
        assertNothingMerges();
        nowNs += random.nextInt(2_000_000);
        int what = random.nextInt(1000);
        if (what < 350) {
            anyRunning().step(random);
        } else if (what < 750) {
            cluster.bus.deliverOne();
        } else if (what < 900) {
            write(anyRunning(), SLOTS[random.nextInt(SLOTS.length)]);
        } else if (what < 930) {
            cluster.report(any());
        } else if (what < 960) {
            anyRunning().hear();
        } else if (what < 980) {
            plan(random.nextInt(4) == 0);
        } else if (what < 985) {
            cluster.assertCopiesAgree();
        } else if (what < 990) {
            anyRunning().tick();
        } else if (what < 993) {
            fault();
        } else if (what < 997) {
            read(anyRunning(), SLOTS[random.nextInt(SLOTS.length)]);
        } else if (!retries.isEmpty()) {
            retry(random.nextInt(retries.size()));
        }
    }

    /** Only nodes that could not reach each other merge. Otherwise a merge could mix two states of a slot. */
    private void assertNothingMerges() {
        if (faults != Faults.HANGS && faults != Faults.SPLITS) {
            for (SimulatedNode node : cluster.nodes.values()) {
                assertFalse(node.roles.isMerging(), () -> node.id() + " merges\n" + cluster.log());
            }
        }
    }

    private void retry(int index) {
        Retry retry = retries.remove(index);
        write(retry.node, retry.slot);
    }

    /** Begins or ends a script that reads a slot, on any node that has a complete copy. */
    private void read(SimulatedNode node, int index) {
        readers.removeIf(reader -> !reader.reads());
        Slot slot = node.keyspace.slot(index);
        slot.lock();
        try {
            if (slot.slotReservation() instanceof SimulatedReader reader) {
                reader.end();
            } else if (slot.role() == Slot.Role.REPLICA && slot.isInSync()) {
                readers.add(new SimulatedReader(node, slot));
            }
        } finally {
            slot.unlock();
        }
    }

    private void write(SimulatedNode node, int index) {
        Slot slot = node.keyspace.slot(index);
        slot.lock();
        try {
            if (slot.isOccupied()) {
                return; // the request would wait for the script
            }
            if (slot.role() == Slot.Role.PARKED) {
                Retry retry = new Retry(node, index);
                parked.add(retry);
                slot.park(() -> {
                    parked.remove(retry);
                    retries.add(retry);
                });
            } else if (slot.isPrimary()) {
                check(node, slot);
                // A merge may bring back an evicted key, if nobody has written it since.
                boolean evicts = faults == Faults.SPLITS && random.nextInt(8) == 0;
                Entry evicted = evicts ? slot.random(random) : null;
                if (evicted != null) {
                    lastWrites.get(index).noteEviction(evicted);
                    node.evict(slot, evicted);
                } else {
                    List<byte[][]> commands = SimulatedCommands.draw(random, ++writes);
                    Map<String, String> before = SimulatedCommands.contents(slot);
                    node.write(slot, node.nowMs(), commands);
                    lastWrites.get(index).note(commands, before, slot);
                }
                model.put(index, SimulatedCommands.contents(slot));
                history.get(index).add(model.get(index));
            }
        } finally {
            slot.unlock();
        }
    }

    private void check(SimulatedNode node, Slot slot) {
        Map<String, String> contents = SimulatedCommands.contents(slot);
        if (faults == Faults.SPLITS) {
            return; // both sides differ until they have merged
        }
        if (faults != Faults.NONE && faults != Faults.OUTAGES && !contents.equals(model.get(slot.index()))) {
            // A crash may lose acknowledged writes, but the rest must be an earlier state of the slot.
            assertTrue(
                    faults == Faults.HANGS || history.get(slot.index()).contains(contents),
                    () -> "slot " + slot.index() + " of " + node.id() + " never was " + contents);
            model.put(slot.index(), contents);
        }
        assertEquals(
                model.get(slot.index()),
                contents,
                () -> "slot " + slot.index() + " of " + node.id() + "\n" + cluster.log());
    }

    private boolean plan(boolean move) {
        return cluster.plan(move, members());
    }

    private void viewChanged() {
        cluster.viewChanged(members());
    }

    private void fault() {
        trace.event("fault");
        if (faults == Faults.OUTAGES) {
            if (random.nextInt(4) == 0) { // each takes much time
                outage();
            }
        } else if (faults == Faults.CRASHES) {
            SimulatedNode victim = any();
            cluster.note("crash of " + SimulatedMembers.number(victim));
            cluster.remove(victim);
            retries.removeIf(retry -> retry.node == victim);
            parked.removeIf(retry -> retry.node == victim);
            readers.removeIf(reader -> reader.node == victim);
            if (random.nextBoolean()) {
                viewChanged();
                plan(false);
            }
            cluster.start(SimulatedMembers.number(victim));
            viewChanged();
        } else if (faults != Faults.NONE && hung == null && cluster.nodes.size() > 2) {
            hung = any();
            cluster.note("hang of " + SimulatedMembers.number(hung));
            cluster.nodes.keySet().forEach(id -> cluster.bus.cut(id, hung.id()));
            viewChanged();
            if (faults == Faults.SPLITS) {
                hung.nextView = random.nextBoolean() ? Set.of(hung.member) : hung.nextView;
            }
            plan(false);
        } else if (faults != Faults.NONE && hung != null) {
            cluster.note("return of " + SimulatedMembers.number(hung));
            cluster.nodes.keySet().forEach(id -> cluster.bus.heal(id, hung.id()));
            hung = null;
            viewChanged();
            plan(false);
            members().forEach(SimulatedNode::hear);
        }
    }

    private void outage() {
        cluster.note("outage");
        List<SimulatedNode> victims = new ArrayList<>(cluster.nodes.values());
        victims.forEach(cluster::remove);
        retries.clear();
        parked.clear();
        readers.clear();
        Collections.shuffle(victims, random);
        for (SimulatedNode victim : victims) {
            cluster.note("return of " + SimulatedMembers.number(victim));
            SimulatedNode returned = cluster.start(SimulatedMembers.number(victim), victim.disk);
            for (int slot : SLOTS) {
                assertEquals(
                        SimulatedCommands.contents(victim.keyspace.slot(slot)),
                        SimulatedCommands.contents(returned.keyspace.slot(slot)),
                        () -> "the disk of " + SimulatedMembers.number(victim) + ", slot " + slot + "\n"
                                + cluster.log());
            }
            viewChanged();
            if (random.nextBoolean()) {
                quiet();
                writeEverywhere();
            }
        }
    }

    /** Sum of a figure over all nodes, including dead ones. */
    long sum(Function<SyncStats, LongAdder> figure) {
        return cluster.sum(figure);
    }

    // ---- the end ----

    private void settle() {
        readers.forEach(SimulatedReader::end);
        if (hung != null) {
            fault();
        }
        int idleRounds = 0;
        for (int round = 0; round < 200 && idleRounds < MAX_IDLE_ROUNDS; round++) {
            idleRounds = quiet() ? 0 : idleRounds + 1;
            nowNs += 1_000_000_000L;
            members().forEach(SimulatedNode::tick);
        }
        cluster.assertCopiesAgree();
        for (int slot : SLOTS) {
            checkSettled(slot);
        }
        writeEverywhere();
        while (progress()) {
            nowNs += 1_000_000;
        }
        cluster.assertCopiesAgree();
        for (int slot : SLOTS) {
            checkSettled(slot);
        }
        assertTrue(parked.isEmpty(), () -> "requests are still parked: " + parked);
    }

    private void writeEverywhere() {
        for (int slot : SLOTS) {
            Member primary = cluster.newest.primary(slot);
            if (primary != null) {
                write(cluster.nodes.get(primary.id()), slot);
            }
        }
    }

    /** Processes everything that is possible without time passing. Returns false if there was nothing. */
    private boolean quiet() {
        boolean any = false;
        boolean more = true;
        while (more) {
            more = progress();
            for (SimulatedNode node : members()) {
                more |= node.hear();
                more |= cluster.reportNews(node);
            }
            more |= plan(false);
            any |= more;
        }
        return any;
    }

    private boolean progress() {
        trace.states(nowNs, SLOTS, cluster.nodes.values());
        boolean more = false;
        while (!retries.isEmpty()) {
            retry(0);
        }
        while (cluster.bus.deliverOne()) {
            more = true;
        }
        for (SimulatedNode node : members()) {
            more |= node.stepAll();
        }
        return more;
    }

    private void checkSettled(int index) {
        Member primary = cluster.newest.primary(index);
        if (faults == Faults.CRASHES && primary == null) {
            return; // all its owners have died
        }
        assertNotNull(primary, () -> "nobody serves slot " + index + "\n" + cluster.log());
        assertEquals(
                cluster.newest.target(index),
                cluster.newest.owners(index),
                () -> "slot " + index + " moves forever\n" + cluster.log());
        SimulatedNode server = cluster.nodes.get(primary.id());
        Slot original = server.keyspace.slot(index);
        assertEquals(Slot.Role.PRIMARY, original.role(), () -> "slot " + index + "\n" + cluster.log());
        check(server, original);
        if (faults == Faults.SPLITS) {
            lastWrites.get(index).check(SimulatedCommands.contents(original), "slot " + index + "\n" + cluster.log());
        }
        for (SimulatedNode node : cluster.nodes.values()) {
            Slot slot = node.keyspace.slot(index);
            if (node == server) {
                continue;
            }
            String where = "slot " + index + " of " + SimulatedMembers.number(node) + "\n" + cluster.log();
            if (cluster.newest.isOwner(node.id(), index)) {
                assertEquals(Slot.Role.REPLICA, slot.role(), where);
                assertTrue(slot.isInSync(), where);
                assertEquals(SimulatedCommands.contents(original), SimulatedCommands.contents(slot), where);
                assertEquals(original.position().sequence(), slot.position().sequence(), where);
            } else {
                assertEquals(Slot.Role.ABSENT, slot.role(), where);
                assertFalse(slot.size() > 0, where);
            }
        }
    }
}
