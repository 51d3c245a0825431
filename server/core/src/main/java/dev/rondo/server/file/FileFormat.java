package dev.rondo.server.file;

import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The kinds of files in a data folder. Each has one format.
 *
 * <p>Each file begins with a label, the line {@code #rondo-format KIND VERSION}. Redis takes it for a comment in an AOF
 * and in its manifest. In an RDB file, the label is the first auxiliary field. Files of Redis have none. The WAL has
 * one, but the Raft engine writes and checks it, because that engine depends on no other part.
 */
public enum FileFormat {
    /** Its label has the version of the cluster. Every release reads this file first, so it guards the folder. */
    NODE_ID("node-id"),
    PEERS("peers"),
    SLOT_TABLE("slot-table"),
    CLUSTER_STATE("cluster-state"),
    SNAPSHOT("snapshot"),
    AOF("aof"),
    AOF_MANIFEST("aof-manifest"),
    BACKUP_ID("backup-id"),
    RAFT_CLUSTER("raft-cluster"),
    RAFT_DEPARTURES("raft-departures"),
    RAFT_CHECKPOINT("raft-checkpoint");

    /** The auxiliary field that has the label in an RDB file. */
    public static final String NAME = "rondo-format";

    private static final int VERSION = 1;
    private static final int MAX_LABEL_BYTES = 64;

    private final String kind;
    private final Pattern anyVersion;

    FileFormat(String kind) {
        this.kind = kind;
        // In an RDB file, the dots stand for the opcode and the two lengths.
        this.anyVersion = Pattern.compile("(?s)(?:#|REDIS\\d{4}..)" + NAME + "." + kind + " (\\d{1,9})");
    }

    /** The label with its line break. An AOF has the line breaks of RESP. */
    public byte[] label() {
        return label(VERSION);
    }

    private byte[] label(int ofVersion) {
        return Ascii.bytes("#" + NAME + " " + kind + " " + ofVersion + (this == AOF ? "\r\n" : "\n"));
    }

    /** The bytes of a file with this content. */
    public byte[] withLabel(byte[] content) {
        return withLabel(VERSION, content);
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
        auxiliaryField.accept(NAME, kind + " " + VERSION);
    }

    /**
     * Returns the content of a file that was made with {@link #withLabel}.
     *
     * @throws IOException with a sentence for the user if the label is missing or has an unknown version
     */
    public byte[] read(Path file) throws IOException {
        checkVersion(file);
        return read(VERSION, file);
    }

    /** The same, if the caller has checked the version of the file. */
    public byte[] read(int ofVersion, Path file) throws IOException {
        byte[] label = label(ofVersion);
        try (InputStream in = Files.newInputStream(file)) {
            if (!Arrays.equals(label, in.readNBytes(label.length))) {
                throw new IOException(file + " is damaged: its first line must be '"
                        + Ascii.string(label).strip() + "'");
            }
            return in.readAllBytes();
        }
    }

    /** The version in the label of a file; empty if it has no label. */
    public OptionalInt versionOf(Path file) throws IOException {
        return versionIn(beginningOf(file));
    }

    /** Refuses a file that begins with the label of an unknown version. */
    public void checkVersion(Path file) throws IOException {
        checkVersion(file, beginningOf(file));
    }

    /** The same for some text of a file. */
    public void checkVersion(Path file, String text) throws UnknownVersionException {
        int found = versionIn(text).orElse(VERSION);
        if (found != VERSION) {
            throw new UnknownVersionException(file + " has format version " + found
                    + ", but this release reads only version " + VERSION + "; start the release that wrote it");
        }
    }

    private OptionalInt versionIn(String text) {
        Matcher label = anyVersion.matcher(text);
        return label.lookingAt() ? OptionalInt.of(Integer.parseInt(label.group(1))) : OptionalInt.empty();
    }

    private static String beginningOf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(MAX_LABEL_BYTES), StandardCharsets.ISO_8859_1);
        }
    }

    /** Another release has written a file. It is not damaged, so nobody may repair it or advise deleting it. */
    public static final class UnknownVersionException extends IOException {
        private static final long serialVersionUID = 1L;

        private UnknownVersionException(String message) {
            super(message);
        }
    }
}
