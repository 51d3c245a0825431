package dev.rondo.server.cluster.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.Agent;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.ManualRuntime;
import dev.rondo.server.cluster.JournalReader;
import dev.rondo.server.cluster.SimulatedBus;
import dev.rondo.server.cluster.SimulatedCommands;
import dev.rondo.server.cluster.SimulatedDisk;
import dev.rondo.server.cluster.routing.ReportedHandovers;
import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.Journal;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.TombstoneBudget;
import dev.rondo.server.persistence.aof.AofJournal;
import dev.rondo.server.replication.Replication;
import dev.rondo.server.replication.state.ReplicationListener;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.stream.PublishedMessages;
import dev.rondo.server.replication.stream.StreamSettings;
import dev.rondo.server.replication.verify.ReplicaComparison;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Slots, roles and replication of a node, without threads. The simulation runs each step. */
public final class SimulatedNode {
    static final int MAX_HANDOVER_BACKLOG_BYTES = 400;
    static final int STREAM_LIMIT_BYTES = 3000;
    private static final long START_MS = 1_700_000_000_000L;
    private static final long NS_PER_MS = 1_000_000;

    public final Member member;
    public long streamLimitBytes = STREAM_LIMIT_BYTES; // for streams that open later
    public final SimulatedDisk disk;
    public final Keyspace keyspace;
    public final Replication replication;
    final SlotTableApplier roles;
    private final SlotInventoryCollector heldSlots;
    final Effects effects = new Effects();
    private final TombstoneBudget tombstoneBudget = new TombstoneBudget();
    private final AwayMembers awayMembers = new AwayMembers(tombstoneBudget);
    private final JournalReader journal;
    private final LongSupplier nanoTime;
    final ReportedHandovers handovers = new ReportedHandovers();
    public SlotTable table = SlotTable.NONE;
    /** The newest view and table that the membership thread has not processed yet. */
    public @Nullable Set<Member> nextView;

    public @Nullable SlotTable nextTable;
    /** While this is true, {@link #nextTable} waits. */
    boolean getsNoTables;

    boolean hasChanged;
    int urgentReports;
    final long largeValueBytes;
    private final ManualRuntime runtime;

    /** Starts a node without data. */
    public SimulatedNode(Member member, SimulatedBus bus, Random random, LongSupplier nanoTime) {
        this(
                member,
                bus,
                random,
                nanoTime,
                new SimulatedDisk(),
                () -> new Keyspace(NodeRuntime.system(), 0, BuiltIns.TYPES));
    }

    /** Starts a node with what the disk has. Only the slots of the keyspaces exist. */
    SimulatedNode(
            Member member,
            SimulatedBus bus,
            Random random,
            LongSupplier nanoTime,
            SimulatedDisk disk,
            Supplier<Keyspace> keyspaces) {
        this.disk = disk;
        this.keyspace = keyspaces.get();
        this.journal = new JournalReader(keyspaces.get());
        this.member = member;
        this.nanoTime = nanoTime;
        keyspace.keepTombstones(tombstoneBudget);
        runtime = ManualRuntime.stepped(nanoTime);
        ReplicationSettings settings = new ReplicationSettings(
                new StreamSettings(runtime, 80 + random.nextInt(200), 400 + random.nextInt(800), 0),
                Journal.both(journal, new AofJournal(disk, keyspace, SimulatedCommands::keysOf, new History())),
                1 + random.nextInt(200),
                200 + random.nextInt(600),
                50 + random.nextInt(MAX_HANDOVER_BACKLOG_BYTES - 50),
                1 + random.nextInt(3),
                1 + random.nextInt(3),
                1);
        largeValueBytes = settings.largeValueBytes();
        replication = new Replication(
                settings,
                keyspace,
                member.id(),
                bus.of(member),
                member.incarnation(),
                () -> streamLimitBytes,
                () -> table,
                SimulatedCommands::keysOf,
                (slot, version, nowMs, command, value) ->
                        SimulatedCommands.run(slot, version, command) ? null : "ERR it fails",
                new SlotEvents(),
                new NoMessages());
        long bytesPerSecond = random.nextInt(3) == 0 ? 50_000 : 0;
        replication.limitFullSyncs(() -> bytesPerSecond);
        roles = new SlotTableApplier(member.id(), replication, () -> table, nanoTime, slot -> {});
        heldSlots = new SlotInventoryCollector(replication);
        disk.load(keyspace, replication);
        keyspace.slots().stream().filter(slot -> slot.size() > 0).forEach(journal::becameUncertain);
        bus.connect(member.id(), replication);
    }

    public NodeId id() {
        return member.id();
    }

    /** Whether the node has the key in a slot, whatever its role for the slot is. */
    public boolean holds(int index, String key) {
        Slot slot = keyspace.slot(index);
        slot.lock();
        try {
            return slot.find(Ascii.bytes(key)) != null;
        } finally {
            slot.unlock();
        }
    }

    /** Fails if two copies of a slot differ although they have applied the same effects of the same primary. */
    public static void assertCopiesAgree(Collection<SimulatedNode> nodes, int... slots) {
        ReplicaComparison comparison = new ReplicaComparison();
        for (int index : slots) {
            nodes.forEach(node -> node.addTo(comparison, node.keyspace.slot(index)));
        }
        for (ReplicaComparison.Difference difference : comparison.compare().differences()) {
            Map<String, Map<String, String>> held = new TreeMap<>();
            nodes.forEach(node ->
                    held.put(node.id().hex(), SimulatedCommands.contents(node.keyspace.slot(difference.slot()))));
            assertEquals(
                    held.get(difference.primary()), held.get(difference.replica()), () -> "slot " + difference.slot());
        }
    }

    private void addTo(ReplicaComparison comparison, Slot slot) {
        slot.lock();
        try {
            journal.check(slot);
            if (slot.role() != Slot.Role.ABSENT) {
                NodeId source = slot.role() == Slot.Role.REPLICA
                        ? replication.states().of(slot).source()
                        : id();
                String primary = source == null || !slot.isInSync() ? "" : source.hex();
                int digest = SimulatedCommands.contents(slot).hashCode();
                comparison.add(
                        id().hex(),
                        primary,
                        slot.index(),
                        slot.index(),
                        slot.position().sequence(),
                        digest);
            }
        } finally {
            slot.unlock();
        }
    }

    /** Runs one step of each loop. */
    public boolean stepAll() {

        boolean some = false;
        for (Agent agent : runtime.agents()) {
            some |= runtime.step(agent);
        }
        return some;
    }

    /** Processes the newest view and table, as the membership thread does. */
    public boolean hear() {
        Set<Member> view = nextView;
        SlotTable next = getsNoTables ? null : nextTable;
        nextView = null;
        nextTable = getsNoTables ? nextTable : null;
        if (view != null) {
            replication.reachable(view.stream()
                    .filter(member -> !member.id().equals(id()))
                    .collect(Collectors.toMap(Member::id, Member::incarnation)));
        }
        if (next != null && next.epoch() > table.epoch()) {
            SlotTable previous = table;
            table = next;
            if (awayMembers.tableChanged(previous, next, nowMs())) {
                replication.announceAway();
            }
            handovers.tableChanged(previous, next);
            roles.apply(next, awayMembers.sideOf(id(), previous, next));
            hasChanged = true;
        }
        return view != null || next != null;
    }

    /** Unix time in milliseconds. */
    public long nowMs() {
        return START_MS + nanoTime.getAsLong() / NS_PER_MS;
    }

    /** Runs the regular tasks. */
    public void tick() {
        roles.requestMissing();
        awayMembers.forgetDeletions(keyspace, nowMs());
    }

    public SlotInventory slotInventory() {
        return heldSlots.slotInventory();
    }

    /** Runs commands as one transaction on a locked slot that this node serves. */
    public void write(Slot slot, long nowMs, List<byte[][]> commands) {
        long version = slot.position().nextVersion(nowMs);
        effects.begin(slot);
        for (byte[][] command : commands) {
            byte[][] effect = SimulatedCommands.effect(slot, command);
            SimulatedCommands.run(slot, version, command);
            if (effect != null) {
                effects.add(effect);
            }
        }
        if (!effects.isEmpty()) {
            replication.commitPath().commit(effects, nowMs);
        }
    }

    /** Evicts an entry of a locked slot that this node serves. The eviction keeps the version of the entry. */
    public void evict(Slot slot, Entry entry) {
        byte[][] effect = DatabaseEffects.of(entry.prefix(), Ascii.bytes("DEL"), entry.name());
        SimulatedCommands.run(slot, entry.version(), effect);
        effects.begin(slot);
        effects.add(entry.version(), effect, 0);
        replication.commitPath().commit(effects, nowMs());
    }

    /** The history of the slots, for a log that is created before the replication. */
    private final class History implements SlotHistory {
        @Override
        public @Nullable String termOf(Slot slot) {
            return replication.termOf(slot);
        }

        @Override
        public void restore(Slot slot, String term) {
            replication.restore(slot, term);
        }

        @Override
        public void lose(Slot slot, List<byte[]> keys) {
            replication.lose(slot, keys);
        }
    }

    private final class SlotEvents implements ReplicationListener {
        @Override
        public void inventoryChanged() {
            hasChanged = true;
        }

        @Override
        public void replicasLost() {
            hasChanged = true;
            urgentReports++;
        }

        @Override
        public void handedOver(Slot slot) {
            roles.handedOver(slot);
        }

        @Override
        public void kept(Slot slot) {
            roles.kept(slot);
        }

        @Override
        public void served(Identity by, int slot) {
            handovers.served(by, slot);
        }

        @Override
        public Map<Identity, Long> missedForMs() {
            return awayMembers.missedForMs(nowMs());
        }

        @Override
        public void missed(Identity node, long forMs) {
            awayMembers.toldOf(node, forMs, nowMs());
        }
    }

    private static final class NoMessages implements PublishedMessages.Sink {
        @Override
        public void published(byte[] channel, byte[] message, long term) {}

        @Override
        public void publishedToShard(int slot, byte[] channel, byte[] message, long term) {}
    }
}
