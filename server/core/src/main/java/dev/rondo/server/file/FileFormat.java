package dev.rondo.server.file;

import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The kinds of files in a data folder, with the versions of their formats. Raise a version when an older node would
 * misread the new files, and write it only if the version of the cluster allows that.
 *
 * <p>Each file begins with a label, the line {@code #rondo-format KIND VERSION}. Redis takes it for a comment in an AOF
 * and in its manifest. In an RDB file, the label is the first auxiliary field. Files of Redis have none. The WAL has
 * one, but the Raft engine writes and checks it, because that engine depends on no other part.
 */
public enum FileFormat {
    /** Its version is that of the cluster. Every release reads this file first, so it guards the whole folder. */
    NODE_ID("node-id", 3),
    PEERS("peers", 1),
    SLOT_TABLE("slot-table", 1),
    CLUSTER_STATE("cluster-state", 1),
    SNAPSHOT("snapshot", 1),
    AOF("aof", 1),
    AOF_MANIFEST("aof-manifest", 1),
    RAFT_CLUSTER("raft-cluster", 1),
    RAFT_DEPARTURES("raft-departures", 1),
    RAFT_LIBRARIES("raft-libraries", 1),
    RAFT_CHECKPOINT("raft-checkpoint", 1);

    private static final String NAME = "rondo-format";
    private static final int MAX_LABEL_BYTES = 64;

    private final String kind;
    private final int version;
    private final Pattern anyVersion;

    FileFormat(String kind, int version) {
        this.kind = kind;
        this.version = version;
        // In an RDB file, the dots stand for the opcode and the two lengths.
        this.anyVersion = Pattern.compile("(?s)(?:#|REDIS\\d{4}..)" + NAME + "." + kind + " (\\d{1,9})");
    }

    /** The label with its line break. An AOF has the line breaks of RESP. */
    public byte[] label() {
        return label(version);
    }

    private byte[] label(int ofVersion) {
        return Ascii.bytes("#" + NAME + " " + kind + " " + ofVersion + (this == AOF ? "\r\n" : "\n"));
    }

    /** The bytes of a file with this content. */
    public byte[] withLabel(byte[] content) {
        return withLabel(version, content);
    }

    /** The same in a given version. */
    public byte[] withLabel(int ofVersion, byte[] content) {
        byte[] label = label(ofVersion);
        return ByteBuffer.allocate(label.length + content.length)
                .put(label)
                .put(content)
                .array();
    }

    /** Labels an RDB file that has just been begun. */
    public void writeLabel(BiConsumer<String, String> auxiliaryField) {
        auxiliaryField.accept(NAME, kind + " " + version);
    }

    /**
     * Returns the content of a file that was made with {@link #withLabel}.
     *
     * @throws IOException with a sentence for the user if the label is missing or has an unknown version
     */
    public byte[] read(Path file) throws IOException {
        byte[] label = label(checkVersion(file));
        try (InputStream in = Files.newInputStream(file)) {
            if (!Arrays.equals(label, in.readNBytes(label.length))) {
                throw new IOException(file + " is damaged: its first line must be '"
                        + Ascii.string(label).strip() + "'");
            }
            return in.readAllBytes();
        }
    }

    /** Refuses a file that begins with the label of an unknown version. Returns the version; 1 without a label. */
    public int checkVersion(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return checkVersion(file, new String(in.readNBytes(MAX_LABEL_BYTES), StandardCharsets.ISO_8859_1));
        }
    }

    /** The same for some text of a file. */
    public int checkVersion(Path file, String text) throws UnknownVersionException {
        Matcher label = anyVersion.matcher(text);
        int found = label.lookingAt() ? Integer.parseInt(label.group(1)) : 1;
        if (found < 1 || found > version) {
            throw new UnknownVersionException(file + " has format version " + found + ", but this release reads only "
                    + (version == 1 ? "version 1" : "versions 1 to " + version) + "; start the release that wrote it");
        }
        return found;
    }

    /** Another release has written a file. It is not damaged, so nobody may repair it or advise deleting it. */
    public static final class UnknownVersionException extends IOException {
        private static final long serialVersionUID = 1L;

        private UnknownVersionException(String message) {
            super(message);
        }
    }
}
