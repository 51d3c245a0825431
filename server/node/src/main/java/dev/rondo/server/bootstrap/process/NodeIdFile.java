package dev.rondo.server.bootstrap.process;

import dev.rondo.membership.NodeId;
import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;

/** Keeps the permanent id of a node in the file {@code node-id} of its data folder. */
public final class NodeIdFile {
    private NodeIdFile() {}

    /** Returns the id. At the first start, generates one and waits until it is on disk. */
    public static NodeId loadOrCreate(Path folder) throws IOException {
        Path file = folder.resolve("node-id");
        if (!Files.exists(file)) {
            NodeId id = NodeId.random(new SecureRandom());
            SecretFile.replace(file, FileFormat.NODE_ID.withLabel(Ascii.bytes(id.hex() + "\n")));
            return id;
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
