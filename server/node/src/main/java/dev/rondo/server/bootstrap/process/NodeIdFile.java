package dev.rondo.server.bootstrap.process;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.security.ProtocolVersions;
import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.cluster.ClusterUpgrade;
import dev.rondo.server.config.StartException;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.file.Folders;
import dev.rondo.server.jvm.Sha256;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the permanent id of a node in the file {@code node-id} of its data folder. The label of the file has the
 * version of the cluster. So a release refuses a folder of another version before it reads or writes anything else.
 */
public final class NodeIdFile implements ClusterUpgrade.Store {
    public static final String FILE_NAME = "node-id";
    private static final int ID_BYTES = 20;

    /** This empty file exists until a cluster has accepted the node. Until then, the label means nothing. */
    private static final String UNJOINED = "unjoined";

    private static final String MOVE_THE_KEYS = "; with the older build, write the keys to a file (rondo export,"
            + " or rondo recover --to-file), then start this one on an empty folder and run rondo import;"
            + " if a single server has used the folder last, it is enough to delete " + FILE_NAME;

    private final Path folder;
    private final ProtocolVersions supported;
    private final NodeId id;
    private final @Nullable ClusterVersion versionAtStart;

    private NodeIdFile(Path folder, ProtocolVersions supported) throws IOException {
        this.folder = folder;
        this.supported = supported;
        Path file = folder.resolve(FILE_NAME);
        ClusterVersion label =
                new ClusterVersion(FileFormat.NODE_ID.versionOf(file).orElse(supported.lowest()));
        this.id = read(file, label);
        boolean isNew = label.equals(supported.oldest()) && Files.exists(folder.resolve(UNJOINED));
        this.versionAtStart = isNew ? null : label;
    }

    /**
     * Refuses a folder with a cluster version that this release does not support. Writes nothing. The folder of a
     * single server has no version, because it has only files in the formats of Redis.
     *
     * @throws IOException with a sentence for the user
     */
    public static void checkVersion(Path folder, ProtocolVersions supported) throws IOException {
        Path file = folder.resolve(FILE_NAME);
        if (!Files.exists(file)) {
            return;
        }
        OptionalInt label;
        try {
            label = FileFormat.NODE_ID.versionOf(file);
        } catch (IOException e) {
            throw new IOException(file + " can't be read: " + e, e);
        }
        if (label.isEmpty()) {
            throw new IOException(
                    file + " names no cluster version: it is damaged, or an older build wrote it" + MOVE_THE_KEYS);
        }
        int version = label.getAsInt();
        if (version < supported.lowest()) {
            throw new IOException(
                    folder + " has cluster version " + version + ", which this build can't migrate" + MOVE_THE_KEYS);
        }
        if (version > supported.highest()) {
            throw new IOException(folder + " has cluster version " + version + ", but this build supports only "
                    + supported + "; start the release that wrote it");
        }
    }

    /**
     * Reads the file, or creates it for a new node.
     *
     * @param name unless it is empty, each new folder gets the same id for it
     */
    public static NodeIdFile open(RandomGenerator random, Path folder, String name, ProtocolVersions supported)
            throws StartException {
        try {
            checkVersion(folder, supported);
        } catch (IOException e) {
            throw new StartException(e);
        }
        try {
            if (!Files.exists(folder.resolve(FILE_NAME))) {
                Files.write(folder.resolve(UNJOINED), new byte[0]);
                write(folder, name.isEmpty() ? NodeId.random(random) : idOf(name), supported.oldest());
            }
            return new NodeIdFile(folder, supported);
        } catch (IOException e) {
            throw new StartException("the node's id can't be kept: " + e.getMessage(), e);
        }
    }

    private static NodeId idOf(String name) {
        return new NodeId(HexFormat.of().formatHex(Sha256.of(name.getBytes(StandardCharsets.UTF_8)), 0, ID_BYTES));
    }

    /** Generates an id, and returns it when it is on disk. */
    public static NodeId create(RandomGenerator random, Path folder, ClusterVersion version) throws IOException {
        NodeId id = NodeId.random(random);
        write(folder, id, version);
        return id;
    }

    public NodeId id() {
        return id;
    }

    @Override
    public ProtocolVersions supported() {
        return supported;
    }

    @Override
    public @Nullable ClusterVersion versionAtStart() {
        return versionAtStart;
    }

    @Override
    public void keep(ClusterVersion version) throws IOException {
        write(folder, id, version);
        if (Files.deleteIfExists(folder.resolve(UNJOINED))) {
            Folders.forceParentOf(folder.resolve(UNJOINED));
        }
    }

    private static void write(Path folder, NodeId id, ClusterVersion version) throws IOException {
        SecretFile.replace(
                folder.resolve(FILE_NAME),
                FileFormat.NODE_ID.withLabel(version.number(), Ascii.bytes(id.hex() + "\n")));
    }

    private static NodeId read(Path file, ClusterVersion label) throws IOException {
        try {
            return new NodeId(
                    Ascii.string(FileFormat.NODE_ID.read(label.number(), file)).strip());
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "the node id file " + file + " is damaged: it must hold 40 lower-case hexadecimal"
                            + " characters; restore it, or delete it to start as a new node",
                    e);
        }
    }
}
