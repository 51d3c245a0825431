package dev.rondo.server.migration;

import dev.rondo.server.acl.SecretFile;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.persistence.snapshot.CheckpointFile;
import dev.rondo.server.persistence.snapshot.LoadException;
import dev.rondo.server.rdb.Crc64;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/**
 * An intact checkpoint of cluster version 3. That of a replicated server needs no change. That of a sharded cluster
 * begins with its label and the positions of its slots, and needs one more auxiliary field. No key is decoded.
 */
final class Version3Checkpoint {
    private static final int HEADER_BYTES = "REDIS0010".length();
    private static final int AUXILIARY_FIELD = 250;
    private static final String POSITIONS = "rondo-changes";
    private static final String OFFSET = "rondo-offset";

    /** Has room for the label and the positions. */
    private static final int BUFFER_BYTES = 64 << 10;

    private final Path file;

    /** The first two auxiliary fields of a sharded cluster, and the offset in the file after them. */
    private record Beginning(String positions, int end) {}

    /** The file is missing, or its checksum is wrong. */
    static final class DamagedException extends IOException {
        private static final long serialVersionUID = 1L;

        private DamagedException(Path file, Exception cause) {
            super(file + " is damaged or missing", cause);
        }
    }

    private Version3Checkpoint(Path file) {
        this.file = file;
    }

    /** Compares the checksum of the file. */
    static Version3Checkpoint open(Path file) throws IOException {
        try {
            CheckpointFile.check(file);
        } catch (LoadException e) {
            throw new DamagedException(file, e);
        }
        FileFormat.RAFT_CHECKPOINT.checkVersion(file);
        return new Version3Checkpoint(file);
    }

    /** The sequence number of each slot of the group. */
    long[] sequences() throws IOException {
        return beginning()
                .positions
                .lines()
                .mapToLong(line -> Long.parseLong(line.split(" ", -1)[0]))
                .toArray();
    }

    private Beginning beginning() throws IOException {
        try (InputStream stream = Files.newInputStream(file)) {
            byte[] bytes = stream.readNBytes(BUFFER_BYTES);
            RdbReader in = new RdbReader(bytes, HEADER_BYTES, bytes.length);
            readField(in, FileFormat.NAME);
            return new Beginning(readField(in, POSITIONS), in.position());
        } catch (RdbFormatException e) {
            throw new IOException(file + " is damaged: " + e.getMessage(), e);
        }
    }

    private static String readField(RdbReader in, String name) throws RdbFormatException {
        if (in.readByte() != AUXILIARY_FIELD
                || !Ascii.string(in.readStringBytes()).equals(name)) {
            throw new RdbFormatException("the field " + name + " is missing");
        }
        return Ascii.string(in.readStringBytes());
    }

    /** Returns when the content of the copy is on disk. */
    void copyTo(Path target) throws IOException {
        try (FileChannel channel = create(target)) {
            Files.copy(file, Channels.newOutputStream(channel));
            channel.force(true);
        }
    }

    /** The same for a sharded cluster. The copy gets the offset of the last record that it includes. */
    void copyTo(Path target, long offset) throws IOException {
        int fieldsEnd = beginning().end;
        try (InputStream in = Files.newInputStream(file);
                FileChannel channel = create(target)) {
            OutputStream out = Channels.newOutputStream(channel);
            RdbWriter fields = new RdbWriter();
            fields.writeBytes(in.readNBytes(fieldsEnd), 0, fieldsEnd);
            fields.writeByte(AUXILIARY_FIELD);
            fields.writeString(Ascii.bytes(OFFSET));
            fields.writeString(Ascii.decimal(offset));
            long checksum = write(out, fields.toByteArray(), 0);
            for (long left = Files.size(file) - fieldsEnd - Long.BYTES; left > 0; left -= BUFFER_BYTES) {
                checksum = write(out, in.readNBytes((int) Math.min(left, BUFFER_BYTES)), checksum);
            }
            RdbWriter end = new RdbWriter();
            end.writeLittleEndian(checksum, Long.BYTES);
            out.write(end.toByteArray());
            channel.force(true);
        }
    }

    private static FileChannel create(Path target) throws IOException {
        return FileChannel.open(
                target, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), SecretFile.ownerOnly(target));
    }

    /** Returns the checksum after these bytes. */
    private static long write(OutputStream out, byte[] bytes, long checksum) throws IOException {
        out.write(bytes);
        return Crc64.update(checksum, bytes, 0, bytes.length);
    }
}
