package dev.rondo.server.bootstrap.recovery;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.bootstrap.Commands;
import dev.rondo.server.cluster.raft.StoredGroup;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.cluster.transaction.TransactionRecovery;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.config.Form;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.dispatch.replay.Replayer;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotPosition;
import dev.rondo.server.persistence.snapshot.SlotsFile;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.replication.protocol.SlotChangeCodec;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rebuilds the slots of each Raft group from the newest copy that can be read. Only one group is in memory at a time.
 * So each is loaded twice: first to find the decisions on transactions, and then for the result. For one thread.
 */
final class RecoveredGroups implements RecoveredKeys {
    /** Takes the slots of a group, which are not locked. */
    @FunctionalInterface
    interface Sink {
        void accept(List<Slot> slots) throws IOException;
    }

    private final NodeRuntime runtime;
    private Databases databases;
    private Replayer replayer;
    private Quarantine quarantine;
    private final Salvage salvage = new Salvage();
    private final CommandTable commands = new CommandTable(Commands.ofData(() -> Long.MAX_VALUE));
    private final TransactionRecovery transactions = new TransactionRecovery(this::replay);
    private final SlotChangeCodec changes = new SlotChangeCodec(transactions::apply, AllTypes.TYPES);
    private final long nowMs;
    private final Map<Integer, StoredGroup> chosen = new HashMap<>();
    private final BitSet missing = new BitSet();
    private final BitSet withoutQuorum = new BitSet();
    private final List<Path> unreadable = new ArrayList<>();
    private long keys;
    private final long[] newestVersions = new long[SlotGroups.GROUPS];

    RecoveredGroups(NodeRuntime runtime, List<StoredGroup> copies, long nowMs) throws IOException {
        this.runtime = runtime;
        this.nowMs = nowMs;
        startEmpty();
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            choose(group, copies);
        }
    }

    private void startEmpty() {
        databases = Databases.sharded(runtime, 1, AllTypes.TYPES);
        quarantine = salvage.quarantineOf(databases);
        replayer = new Replayer(databases, () -> commands, new CommandStats(Commands.MAX_COMMANDS));
    }

    /** An effect that fails costs only its keys, and those that are computed from them. */
    private boolean replay(Slot slot, long version, long atMs, byte[][] effect) {
        byte[][] command = DatabaseEffects.commandOf(effect);
        int database = DatabaseEffects.databaseOf(effect);
        CommandSpec spec = commands.named(command);
        if (spec == null) {
            return replayer.apply(slot, version, atMs, effect);
        }
        if (quarantine.blocks(database, spec, command) || !replayer.apply(slot, version, atMs, effect)) {
            quarantine.isolate(database, spec, command, spec.fullName() + " can't be replayed", true);
        }
        return true;
    }

    private void choose(int group, List<StoredGroup> all) throws IOException {
        Deque<StoredGroup> copies = all.stream()
                .filter(each -> each.group() == group)
                .sorted(StoredGroup.NEWEST_FIRST)
                .collect(Collectors.toCollection(ArrayDeque::new));
        while (!copies.isEmpty() && !tryToLoad(copies.getFirst())) {
            copies.removeFirst();
        }
        if (copies.isEmpty()) {
            missing.set(SlotGroups.first(group), SlotGroups.first(group + 1));
            return;
        }
        chosen.put(group, copies.getFirst());
        if (!copies.getFirst()
                .isEveryQuorumMetBy(copies.stream()
                        .flatMap(copy -> Stream.ofNullable(copy.member()))
                        .toList())) {
            withoutQuorum.set(SlotGroups.first(group), SlotGroups.first(group + 1));
        }
        forEachSlot(group, slot -> {
            transactions.survey(slot);
            newestVersions[group] =
                    Math.max(newestVersions[group], slot.position().lastVersion());
        });
        unload(group);
    }

    private boolean tryToLoad(StoredGroup copy) throws IOException {
        try {
            copy.load(databases, changes, nowMs);
            return true;
        } catch (FileFormat.UnknownVersionException | AccessDeniedException e) {
            throw e; // the file is not damaged
        } catch (IOException e) {
            unreadable.add(copy.checkpoint());
            startEmpty(); // a damaged key can be in any slot
            return false;
        }
    }

    @Override
    public void appendTo(RdbFileWriter file) throws IOException {
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            recover(group, slots -> SlotsFile.appendKeys(slots, file));
        }
    }

    @Override
    public void writeCheckpoint(int group, Path file) throws IOException {
        recover(group, slots -> SlotsFile.write(slots, file));
    }

    /** Passes the final state of a group to the sink. Must be called once for each group. */
    void recover(int group, Sink sink) throws IOException {
        StoredGroup copy = chosen.get(group);
        if (copy != null) {
            copy.load(databases, changes, nowMs);
            forEachSlot(group, slot -> transactions.settle(slot, nowMs));
            salvage.release(databases);
            forEachSlot(group, slot -> keys += slot.size());
        }
        sink.accept(SlotGroups.slots(databases.get(0), group));
        unload(group);
    }

    private void unload(int group) {
        forEachSlot(group, slot -> {
            slot.clear();
            slot.reset(0, 0);
        });
    }

    private void forEachSlot(int group, Consumer<Slot> action) {
        for (Slot slot : SlotGroups.slots(databases.get(0), group)) {
            slot.lock();
            try {
                action.accept(slot);
            } finally {
                slot.unlock();
            }
        }
    }

    /** The numbers of keys and transactions cover the groups that were {@linkplain #recover recovered} so far. */
    @Override
    public RecoveryReport report() {
        long completeUntil = withoutQuorum.stream()
                .mapToLong(slot -> newestVersions[SlotGroups.of(slot)])
                .min()
                .orElse(0);
        return new RecoveryReport(
                Form.SHARDED,
                keys,
                SlotPosition.timeOf(Arrays.stream(newestVersions).max().orElse(0)),
                SlotPosition.timeOf(completeUntil),
                missing,
                withoutQuorum,
                List.copyOf(unreadable),
                salvage.findings(),
                transactions.completed(),
                transactions.undecidedSlots(),
                false);
    }
}
