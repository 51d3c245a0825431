package dev.rondo.server.bootstrap.recovery;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.backup.store.SlotRanges;
import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.bootstrap.Commands;
import dev.rondo.server.cluster.raft.StoredGroup;
import dev.rondo.server.cluster.raft.data.GroupState;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Routing;
import dev.rondo.server.config.Form;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.persistence.snapshot.KeyspaceFile;
import dev.rondo.server.psync.ReplicaOf;
import dev.rondo.server.rdb.RdbFileWriter;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Rebuilds all databases of a replicated server in memory, from the newest copy that can be read. */
final class RecoveredDatabases implements RecoveredKeys {

    private final NodeRuntime runtime;
    private final CommandTable commands = loggedCommands();
    private final List<Path> unreadable = new ArrayList<>();
    private final Salvage salvage = new Salvage();
    private final boolean hasQuorum;
    private Databases databases;

    RecoveredDatabases(NodeRuntime runtime, List<StoredGroup> all) throws IOException {
        this.runtime = runtime;
        this.databases = emptyDatabases(runtime);
        Deque<StoredGroup> copies =
                new ArrayDeque<>(all.stream().sorted(StoredGroup.NEWEST_FIRST).toList());
        while (!copies.isEmpty() && !tryToLoad(copies.getFirst())) {
            copies.removeFirst();
        }
        if (copies.isEmpty()) {
            throw new IOException(
                    "no folder has a checkpoint that can be read; name more folders, or restore a backup");
        }
        this.hasQuorum = copies.getFirst()
                .isEveryQuorumMetBy(copies.stream()
                        .flatMap(copy -> Stream.ofNullable(copy.member()))
                        .toList());
    }

    /** Besides changes of keys, the log has the position in the stream of a source. */
    private static CommandTable loggedCommands() {
        List<CommandSpec> all = new ArrayList<>(Commands.ofData(() -> Long.MAX_VALUE));
        all.add(CommandSpec.command("replicaof", 3).routing(Routing.ONE_NODE).runs(ReplicaOf::replay));
        return new CommandTable(all);
    }

    private static Databases emptyDatabases(NodeRuntime runtime) {
        return new Databases(runtime, StoredKey.MAX_DATABASES, Slot.Role.PRIMARY, AllTypes.TYPES);
    }

    private boolean tryToLoad(StoredGroup copy) throws IOException {
        Path checkpoint = copy.state().snapshot().index() > 0 ? copy.checkpoint() : null;
        try {
            if (checkpoint != null) {
                FileFormat.RAFT_CHECKPOINT.checkVersion(checkpoint);
            }
            Quarantine quarantine = salvage.quarantineOf(databases);
            salvage.suspect(
                    databases, GroupState.recover(databases, commands, quarantine, checkpoint, copy.records()));
            salvage.release(databases);
            return true;
        } catch (FileFormat.UnknownVersionException | AccessDeniedException e) {
            throw e; // the file is not damaged
        } catch (IOException e) {
            unreadable.add(copy.checkpoint());
            databases = emptyDatabases(runtime);
            return false;
        }
    }

    @Override
    public void appendTo(RdbFileWriter file) throws IOException {
        try (KeyspaceFile keys = new KeyspaceFile(databases, () -> {})) {
            keys.appendTo(file);
        }
    }

    @Override
    public void writeCheckpoint(int group, Path file) throws IOException {
        try (KeyspaceFile keys = new KeyspaceFile(databases, () -> {})) {
            keys.write(file, Map.of());
        }
    }

    @Override
    public RecoveryReport report() {
        long keys =
                databases.existing().stream().mapToLong(Keyspace::primaryKeys).sum();
        BitSet none = new BitSet();
        return new RecoveryReport(
                Form.REPLICATED,
                keys,
                0,
                0,
                none,
                hasQuorum ? none : SlotRanges.all(),
                List.copyOf(unreadable),
                salvage.findings(),
                0,
                none,
                databases.isInFullSync());
    }
}
