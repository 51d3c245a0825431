package dev.rondo.server.bootstrap.recovery;

import static java.util.Objects.requireNonNull;

import dev.rondo.raft.core.MemberId;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.acl.CommandCatalog;
import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.bootstrap.Commands;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Routing;
import dev.rondo.server.config.Form;
import dev.rondo.server.consensus.StoredGroup;
import dev.rondo.server.consensus.data.GroupKeys;
import dev.rondo.server.consensus.data.GroupReplica;
import dev.rondo.server.consensus.data.SlotRange;
import dev.rondo.server.consensus.data.WholeKeyspace;
import dev.rondo.server.consensus.transaction.TransactionRecovery;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotPosition;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.psync.ReplicaOf;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.replay.Replayer;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.scripting.ScriptCache;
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
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the keys of each Raft group from the newest copy that can be read. Only one group is in memory at a time. So
 * with several groups, each is loaded twice: first to find the decisions on transactions, and then for the result. For
 * one thread.
 */
final class RecoveredGroups {
    private final NodeRuntime runtime;
    private final Form form;
    private final long nowMs;
    private final int slotsPerGroup;
    private final CommandTable commands = loggedCommands();
    private final Salvage salvage = new Salvage();
    private final TransactionRecovery transactions = new TransactionRecovery(this::replay);
    private Databases databases;
    private Replayer replayer;

    /** The group that is in memory. */
    private record Loaded(int group, GroupReplica state, Set<Key> suspects) {}

    private @Nullable Loaded loaded;

    private final Map<Integer, StoredGroup> chosen = new HashMap<>();
    private final BitSet missing = new BitSet();
    private final BitSet withoutQuorum = new BitSet();
    private final List<Path> unreadable = new ArrayList<>();
    private final long[] newestVersions;
    private long keys;

    RecoveredGroups(NodeRuntime runtime, Form form, List<StoredGroup> copies, long nowMs) throws IOException {
        this.runtime = runtime;
        this.form = form;
        this.nowMs = nowMs;
        this.newestVersions = new long[SurvivingFolder.schemeOf(form).groups()];
        this.slotsPerGroup = KeySlot.SLOTS / newestVersions.length;
        startEmpty();
        for (int group = 0; group < newestVersions.length; group++) {
            choose(group, copies);
        }
        if (chosen.isEmpty()) {
            throw new IOException(
                    "no folder has a checkpoint that can be read; name more folders, or restore a backup");
        }
    }

    /** Besides changes of keys, a log can have the position in the stream of a source. */
    private static CommandTable loggedCommands() {
        List<CommandSpec> all = new ArrayList<>(Commands.ofData(() -> Long.MAX_VALUE));
        all.add(CommandSpec.command("replicaof", 3).routing(Routing.ONE_NODE).runs(ReplicaOf::replay));
        return new CommandTable(all);
    }

    private void startEmpty() {
        databases = form == Form.SHARDED
                ? Databases.sharded(runtime, 1, AllTypes.TYPES)
                : new Databases(runtime, StoredKey.MAX_DATABASES, Slot.Role.PRIMARY, AllTypes.TYPES);
        replayer = new Replayer(databases, () -> commands, new CommandStats(CommandCatalog.MAX_COMMANDS));
        loaded = null;
    }

    private GroupReplica emptyState(int group) {
        GroupKeys groupKeys = form == Form.SHARDED
                ? new SlotRange(databases, group, () -> commands, transactions::apply)
                : new WholeKeyspace(databases, () -> commands, new CommandStats(commands.size()), new ScriptCache());
        return new GroupReplica(groupKeys, state -> {}, () -> commands, salvage.quarantineOf(databases));
    }

    private @Nullable String replay(Slot slot, long version, long atMs, byte[][] effect, BorrowedValue value) {
        return replayer.apply(slot, version, atMs, effect, value);
    }

    private void choose(int group, List<StoredGroup> all) throws IOException {
        Deque<StoredGroup> copies = all.stream()
                .filter(each -> each.group() == group)
                .sorted(StoredGroup.NEWEST_FIRST)
                .collect(Collectors.toCollection(ArrayDeque::new));
        while (!copies.isEmpty() && !tryToLoad(group, copies.getFirst())) {
            copies.removeFirst();
        }
        if (copies.isEmpty()) {
            missing.set(group * slotsPerGroup, (group + 1) * slotsPerGroup);
            return;
        }
        chosen.put(group, copies.getFirst());
        List<MemberId> survivors = copies.stream()
                .flatMap(copy -> Stream.ofNullable(copy.member()))
                .toList();
        if (!copies.getFirst().isEveryQuorumMetBy(survivors)) {
            withoutQuorum.set(group * slotsPerGroup, (group + 1) * slotsPerGroup);
        }
        forEachSlot(slot -> {
            transactions.survey(slot);
            newestVersions[group] =
                    Math.max(newestVersions[group], slot.position().lastVersion());
        });
    }

    private boolean tryToLoad(int group, StoredGroup copy) throws IOException {
        try {
            load(group, copy);
            return true;
        } catch (FileFormat.UnknownVersionException | AccessDeniedException e) {
            throw e; // the file is not damaged
        } catch (IOException e) {
            unreadable.add(copy.checkpoint());
            startEmpty(); // a damaged key can be in any slot
            return false;
        }
    }

    /** @param copy null if no folder has the group */
    private Loaded load(int group, @Nullable StoredGroup copy) throws IOException {
        if (loaded != null) {
            loaded.state.clear(false);
        }
        GroupReplica state = emptyState(group);
        loaded = new Loaded(
                group, state, copy == null ? state.recover(null, List.of(), nowMs) : copy.loadInto(state, nowMs));
        return loaded;
    }

    /** Adds the keys of all groups to a file. */
    void appendTo(RdbFileWriter file) throws IOException {
        for (int group = 0; group < newestVersions.length; group++) {
            recover(group).appendTo(file);
        }
    }

    void writeCheckpoint(int group, Path file) throws IOException {
        recover(group).write(file);
    }

    /** Returns the final state of a group. Must be called once for each group. */
    private GroupReplica.Cut recover(int group) throws IOException {
        Loaded present = loaded != null && loaded.group == group ? loaded : load(group, chosen.get(group));
        if (chosen.containsKey(group)) {
            forEachSlot(slot -> transactions.settle(slot, nowMs));
            salvage.suspect(databases, present.suspects);
            salvage.release(databases);
            forEachSlot(slot -> keys += slot.size());
        }
        return requireNonNull(present.state.cut());
    }

    private void forEachSlot(Consumer<Slot> action) {
        for (Keyspace keyspace : databases.existing()) {
            requireNonNull(loaded)
                    .state
                    .keys()
                    .slotsOf(keyspace)
                    .forEach(slot -> slot.locked(() -> action.accept(slot)));
        }
    }

    /** The numbers of keys and transactions cover the groups that were {@linkplain #recover recovered} so far. */
    RecoveryReport report() {
        long completeUntil = withoutQuorum.stream()
                .mapToLong(slot -> newestVersions[slot / slotsPerGroup])
                .min()
                .orElse(0);
        return new RecoveryReport(
                form,
                keys,
                SlotPosition.timeOf(Arrays.stream(newestVersions).max().orElse(0)),
                SlotPosition.timeOf(completeUntil),
                missing,
                withoutQuorum,
                List.copyOf(unreadable),
                salvage.findings(),
                transactions.completed(),
                transactions.undecidedSlots(),
                databases.isInFullSync());
    }
}
