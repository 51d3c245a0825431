package dev.rondo.server.consensus;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.MemberId;
import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.file.Folders;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the id of the cluster that this node belongs to. The node that has founded it also keeps the first members of
 * the Raft groups. There is only one such list, so the groups can't start twice with different members. For one thread
 * at a time.
 *
 * <p>The file has a line with the id, and at the founder a second one that begins with "founders" and has the members.
 */
final class ClusterFile {
    static final String NAME = "cluster";
    private static final String FOUNDERS = "founders";

    private final Path folder;
    private final Path file;
    private @Nullable String cluster;
    private @Nullable List<MemberId> founders; // null if another node has founded the cluster

    /** Creates the folder if it is missing. */
    ClusterFile(Path folder) throws IOException {
        this.folder = Folders.create(folder);
        this.file = folder.resolve(NAME);
        load();
    }

    /** Reads the file, if it exists. */
    void load() throws IOException {
        if (Files.exists(file)) {
            try {
                read(Ascii.string(FileFormat.RAFT_CLUSTER.read(file)));
            } catch (IllegalArgumentException e) {
                throw new IOException(file + " is damaged: " + e.getMessage(), e);
            }
        }
    }

    private void read(String text) {
        String[] lines = text.split("\n", -1); // the last one is empty
        if (lines.length < 2 || lines.length > 3 || !lines[lines.length - 1].isEmpty()) {
            throw new IllegalArgumentException("it must have one or two whole lines");
        }
        cluster = new NodeId(lines[0]).hex();
        founders = lines.length == 2 ? null : members(lines[1]);
    }

    private static List<MemberId> members(String line) {
        List<MemberId> members = new ArrayList<>();
        String[] words = line.split(" ");
        if (!words[0].equals(FOUNDERS) || words.length % 2 == 0) {
            throw new IllegalArgumentException("the second line must have the founders, with two numbers for each");
        }
        for (int i = 1; i < words.length; i += 2) {
            members.add(new MemberId(Long.parseLong(words[i]), Long.parseLong(words[i + 1])));
        }
        return members;
    }

    Path folder() {
        return folder;
    }

    /** The id of the cluster; null if this node does not belong to one yet. */
    @Nullable String cluster() {
        return cluster;
    }

    /**
     * The first members of the groups. Null if another node has founded the cluster; empty if they are not chosen yet.
     */
    @Nullable List<MemberId> founders() {
        return founders;
    }

    /** Begins a new cluster. */
    void found(RandomGenerator random) throws IOException {
        write(NodeId.random(random).hex(), List.of());
    }

    /** Chooses the first members of the groups, for good. */
    void choose(List<MemberId> members) throws IOException {
        write(Objects.requireNonNull(cluster), members);
    }

    void join(String other) throws IOException {
        write(other, null);
    }

    private void write(String id, @Nullable List<MemberId> members) throws IOException {
        StringBuilder text = new StringBuilder(id).append('\n');
        if (members != null) {
            text.append(FOUNDERS);
            members.forEach(
                    each -> text.append(' ').append(each.node()).append(' ').append(each.incarnation()));
            text.append('\n');
        }
        SecretFile.replace(
                file, FileFormat.RAFT_CLUSTER.withLabel(text.toString().getBytes(StandardCharsets.US_ASCII)));
        cluster = id;
        founders = members;
    }
}
