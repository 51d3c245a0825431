package dev.rondo.server.consensus;

import static java.util.Objects.requireNonNull;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.HardState;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.core.StoredState;
import dev.rondo.raft.wal.GroupStore;
import dev.rondo.raft.wal.WalContents;
import dev.rondo.raft.wal.WalReader;
import dev.rondo.raft.wal.WriteAheadLog;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.consensus.checkpoint.CheckpointFolder;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The layout of the folder with a node's Raft groups. Reads and writes such a folder while no group runs on it. */
public record RaftFolder(Path path) {
    private static final int READ_BYTES = 1 << 16;
    /** Writes the first checkpoint of a group, and returns when it is on disk. */
    @FunctionalInterface
    public interface CheckpointSource {
        void write(int group, Path file) throws IOException;
    }

    /** The id of a cluster, and the groups of which a folder has a state. */
    public record Contents(
            String cluster,
            List<StoredGroup> groups,
            @Nullable String damage) {}

    /** Whether the node has ever belonged to a cluster. Before that, the folder has no data. */
    public boolean hasCluster() {
        return Files.exists(path.resolve(ClusterFile.NAME)) || Files.exists(wal());
    }

    /** Whether the groups have had a write or a checkpoint. A log that can't be read may have one. Changes nothing. */
    public boolean hasWrites() {
        try {
            if (!Folders.listOrEmpty(checkpoints()).isEmpty()) {
                return true;
            }
            WalReader wal = Files.exists(wal()) ? WalReader.open(wal()) : null;
            if (wal != null) {
                for (int group : wal.groups().keySet()) {
                    if (hasCommands(wal, group)) {
                        return true;
                    }
                }
            }
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    private static boolean hasCommands(WalReader wal, int group) throws IOException {
        List<Entry> entries = wal.read(group, 1, READ_BYTES);
        while (!entries.isEmpty() && entries.stream().noneMatch(each -> each.content() instanceof Entry.Command)) {
            entries = wal.read(group, entries.getLast().index() + 1, READ_BYTES);
        }
        return !entries.isEmpty();
    }

    Path wal() {
        return path.resolve("log");
    }

    Path checkpoints() {
        return path.resolve("checkpoints");
    }

    Path reserve() {
        return path.resolve("reserve");
    }

    Path departures() {
        return path.resolve("departures");
    }

    /** Checks, as a starting node does, that the small files are intact and agree with the WAL. Changes nothing. */
    public void check(NodeId node, WalReader wal) throws IOException {
        if (!wal.cluster().equals(new ClusterFile(path).cluster())) {
            throw new IOException(
                    path.resolve(ClusterFile.NAME) + " is damaged or missing: it must name the cluster of the log");
        }
        if (wal.member().node() != PeerTable.number(node)) {
            throw new IOException("the log in " + wal() + " belongs to another node than node-id names");
        }
        if (!wal.groups().isEmpty() || Files.exists(departures())) {
            new MemberIdFile(departures(), wal.member(), false);
        }
    }

    /** Changes nothing on disk. */
    public Contents read() throws IOException {
        WalContents wal = WalContents.read(wal());
        IntFunction<MemberId> identities = identities(wal.member());
        List<StoredGroup> groups = new ArrayList<>();
        boolean isWhole = wal.damage() == null;
        for (Map.Entry<Integer, StoredState> each : wal.groups().entrySet()) {
            int group = each.getKey();
            StoredState state = isWhole ? each.getValue() : withNewestCheckpoint(group, each.getValue());
            if (state.snapshot().index() >= 0) { // otherwise the node still waited for its first checkpoint
                Path checkpoint = CheckpointFolder.file(checkpoints(), group, state.snapshot());
                groups.add(new StoredGroup(group, isWhole ? identities.apply(group) : null, state, checkpoint));
            }
        }
        return new Contents(wal.cluster(), groups, wal.damage());
    }

    /** The part of a WAL before its damage may name a checkpoint that a newer one has replaced. */
    private StoredState withNewestCheckpoint(int group, StoredState state) throws IOException {
        Snapshot newest = state.snapshot();
        for (Snapshot each : CheckpointFolder.list(checkpoints(), group, newest.members())) {
            newest = each.index() > newest.index() ? each : newest;
        }
        return newest.equals(state.snapshot()) ? state : new StoredState(state.hardState(), newest, List.of());
    }

    private IntFunction<MemberId> identities(MemberId first) {
        try {
            return new MemberIdFile(departures(), first, false)::in;
        } catch (IOException e) {
            return group -> first; // the data is still good. At worst, the node is not recognized as a voter
        }
    }

    /**
     * Writes the folder of a new cluster with a new id. The node is the only member of all groups. After a crash, the
     * folder is complete or has no cluster.
     */
    public void found(NodeRuntime runtime, NodeId node, int groups, CheckpointSource source) throws IOException {
        if (hasCluster()) {
            throw new IOException(path + " has the data of a cluster already");
        }
        Path unfinished = path.resolveSibling(path.getFileName() + ".part");
        Folders.delete(unfinished);
        try {
            new RaftFolder(unfinished).fill(runtime, node, groups, source);
            Folders.delete(path);
            Files.move(unfinished, path);
            Folders.forceParentOf(path);
        } finally {
            Folders.delete(unfinished);
        }
    }

    private void fill(NodeRuntime runtime, NodeId node, int groups, CheckpointSource source) throws IOException {
        ClusterFile cluster = new ClusterFile(path);
        cluster.found(runtime.secureRandom());
        CheckpointFolder files = new CheckpointFolder(checkpoints());
        try (WriteAheadLog wal =
                WriteAheadLog.open(runtime, wal(), requireNonNull(cluster.cluster()), PeerTable.number(node))) {
            List<MemberId> voters = List.of(new MemberIdFile(departures(), wal.self(), true).in(0));
            Snapshot first = new Snapshot(1, 1, new Members(voters, List.of())); // index 0 would mean "empty"
            List<GroupStore.Change> changes = new ArrayList<>();
            for (int group = 0; group < groups; group++) {
                source.write(group, files.file(group, first));
                changes.add(GroupStore.Step.beginning(group, new HardState(1, null), first));
            }
            Folders.force(checkpoints());
            wal.write(changes);
            cluster.choose(voters);
        }
    }
}
