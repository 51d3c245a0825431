package dev.rondo.server.state;

import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.state.proto.StateProtos;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * What a node keeps of the cluster's state. Only the owner can read the file, because it has hashes of passwords.
 * Immutable.
 *
 * @param configured digests of what this node's configuration said last, and since when; empty before the first start
 *     is complete
 * @param members the client addresses of the other members, by node id
 */
public record StateFile(StateDocument document, Map<String, String> configured, Map<String, String> members) {
    public static final String NAME = "cluster-state";

    /** A file for a node that has never run. */
    public static StateFile of(StateDocument document) {
        return new StateFile(document, Map.of(), Map.of());
    }

    /**
     * Reads the file of a data folder. The document is empty if there is no file.
     *
     * @throws IOException with a sentence for the user
     */
    public static StateFile read(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        if (Files.notExists(file)) {
            return of(StateDocument.EMPTY);
        }
        ByteBuffer bytes = ByteBuffer.wrap(FileFormat.CLUSTER_STATE.read(file));
        if (bytes.remaining() <= Integer.BYTES || bytes.getInt() != checksum(bytes.slice())) {
            throw new IOException(file + " is damaged. Delete it, and start this node while another one runs:"
                    + " it then gets the users, settings and functions from there");
        }
        StateProtos.StoredState stored = StateProtos.StoredState.parseFrom(bytes);
        return new StateFile(
                StateDocument.fromProto(stored.getDocument()), stored.getConfiguredMap(), stored.getMembersMap());
    }

    /** Replaces the file of a data folder. Returns when the new one is on disk. */
    public void write(Path folder) throws IOException {
        byte[] content = StateProtos.StoredState.newBuilder()
                .setDocument(document.toProto())
                .putAllConfigured(configured)
                .putAllMembers(members)
                .build()
                .toByteArray();
        ByteBuffer whole = ByteBuffer.allocate(Integer.BYTES + content.length)
                .putInt(checksum(ByteBuffer.wrap(content)))
                .put(content);
        SecretFile.replace(folder.resolve(NAME), FileFormat.CLUSTER_STATE.withLabel(whole.array()));
    }

    private static int checksum(ByteBuffer content) {
        CRC32C sum = new CRC32C();
        sum.update(content);
        return (int) sum.getValue();
    }
}
