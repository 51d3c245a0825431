package dev.rondo.server.persistence.snapshot;

import dev.rondo.server.file.FileFormat;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.rdb.RdbFormatException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a Raft group at one moment, on their way to an RDB file. A checkpoint can be written beside a snapshot.
 * Used by one thread.
 */
public final class CheckpointFile implements AutoCloseable {
    private final KeyspaceSnapshot snapshot;

    private CheckpointFile(KeyspaceSnapshot snapshot) {
        this.snapshot = snapshot;
    }

    /**
     * Takes the keys of a range of slots. Returns null if a script has changed one of them and has not ended, or if
     * {@code moment} returns false.
     *
     * @param endSlot the first slot after the range
     * @param hasVersions whether the file needs the versions of the keys
     * @param moment runs with these slots locked, and must not block
     */
    public static @Nullable CheckpointFile take(
            Databases databases, int firstSlot, int endSlot, boolean hasVersions, BooleanSupplier moment) {
        KeyspaceSnapshot snapshot = KeyspaceSnapshot.ofRange(databases, firstSlot, endSlot, hasVersions, moment);
        return snapshot == null ? null : new CheckpointFile(snapshot);
    }

    /** Writes the file with some auxiliary fields, and returns when it is on disk. */
    public void write(Path file, Map<String, byte[]> facts) throws IOException {
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            RdbFileWriter writer = new RdbFileWriter(channel);
            FileFormat.RAFT_CHECKPOINT.writeLabel(writer::aux);
            facts.forEach(writer::aux);
            snapshot.write(writer, false, 0);
            writer.finish();
        }
    }

    /** Adds only the keys to another RDB file. */
    public void appendTo(RdbFileWriter file) throws IOException {
        snapshot.write(file, true, 0);
    }

    @Override
    public void close() {
        snapshot.drop();
    }

    /** Fills empty slots from any RDB file, and returns its auxiliary fields. Keeps expired keys. */
    public static Function<String, @Nullable String> read(Path file, Databases databases, long nowMs)
            throws IOException {
        try (SnapshotLoader loader = new SnapshotLoader(databases, true, nowMs).quarantiningIn(file);
                InputStream stream = Files.newInputStream(file)) {
            RdbFileReader.read(stream, Files.size(file), databases.types(), loader);
            loader.finish();
            return loader::fact;
        } catch (RdbFormatException e) {
            throw new IOException(file + " can't be loaded: " + e.getMessage(), e);
        }
    }

    /**
     * Compares the checksum of a file.
     *
     * @throws LoadException if it is damaged or missing
     */
    public static void check(Path file) throws IOException, LoadException {
        try (InputStream stream = Files.newInputStream(file)) {
            RdbFileReader.checkBeginning(stream, Files.size(file));
        } catch (RdbFormatException | EOFException | NoSuchFileException e) {
            throw new LoadException(e.toString());
        }
    }
}
