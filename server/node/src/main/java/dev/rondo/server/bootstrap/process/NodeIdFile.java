package dev.rondo.server.bootstrap.process;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.NodeId;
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
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the permanent id of a node in the file {@code node-id} of its data folder. The label of the file has the
 * version of the cluster. So a release that is too old for the cluster refuses the folder before it reads any data.
 */
public final class NodeIdFile implements ClusterUpgrade.Store {
    private static final String FILE_NAME = "node-id";
    private static final int ID_BYTES = 20;

    /** This empty file exists until a cluster has accepted the node. Until then, the label means nothing. */
    private static final String UNJOINED = "unjoined";

    private final Path folder;
    private final NodeId id;
    private final @Nullable ClusterVersion versionAtStart;

    private NodeIdFile(Path folder) throws IOException {
        this.folder = folder;
        this.id = loadOrCreate(folder);
        ClusterVersion label = versionOf(folder);
        boolean isNew = label.equals(ClusterVersion.OLDEST) && Files.exists(folder.resolve(UNJOINED));
        this.versionAtStart = isNew ? null : label;
    }

    /** Reads the file, or creates it for a new node. */
    public static NodeIdFile open(Path folder) throws StartException {
        return open(folder, "");
    }

    /** Like the other {@code open}. With a name that is not empty, each new folder gets the same id. */
    public static NodeIdFile open(Path folder, String name) throws StartException {
        try {
            if (!Files.exists(folder.resolve(FILE_NAME))) {
                Files.write(folder.resolve(UNJOINED), new byte[0]);
                if (!name.isEmpty()) {
                    byte[] digest = Sha256.of(name.getBytes(StandardCharsets.UTF_8));
                    write(folder, new NodeId(HexFormat.of().formatHex(digest, 0, ID_BYTES)), ClusterVersion.OLDEST);
                }
            }
            return new NodeIdFile(folder);
        } catch (FileFormat.UnknownVersionException e) {
            throw new StartException(e);
        } catch (IOException e) {
            throw new StartException("the node's id can't be kept: " + e.getMessage(), e);
        }
    }

    /** The version in the label of the file; the oldest one if there is no file. Writes nothing. */
    public static ClusterVersion versionOf(Path folder) throws IOException {
        Path file = folder.resolve(FILE_NAME);
        return Files.exists(file) ? new ClusterVersion(FileFormat.NODE_ID.checkVersion(file)) : ClusterVersion.OLDEST;
    }

    /** Generates an id, and returns it when it is on disk. */
    public static NodeId create(Path folder, ClusterVersion version) throws IOException {
        NodeId id = NodeId.random(new SecureRandom());
        write(folder, id, version);
        return id;
    }

    public NodeId id() {
        return id;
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

    /** Returns the id. If there is none, generates one and waits until it is on disk, in the oldest version. */
    public static NodeId loadOrCreate(Path folder) throws IOException {
        Path file = folder.resolve(FILE_NAME);
        if (!Files.exists(file)) {
            return create(folder, ClusterVersion.OLDEST);
        }
        try {
            return new NodeId(Ascii.string(FileFormat.NODE_ID.read(file)).strip());
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "the node id file " + file + " is damaged: it must hold 40 lower-case hexadecimal"
                            + " characters; restore it, or delete it to start as a new node",
                    e);
        }
    }
}
