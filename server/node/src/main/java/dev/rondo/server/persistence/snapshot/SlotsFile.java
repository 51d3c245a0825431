package dev.rondo.server.persistence.snapshot;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.rdb.IntactFile;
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
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An RDB file with the keys of some slots at one moment, and with the sequence number, last version and
 * notes of each slot. The checkpoints of the commit mode raft are such files. Thread-safe.
 */
public final class SlotsFile {
    private static final String CHANGES = "rondo-changes";
    /** A line for each note: the place of the slot among the others, the name of the note, and its content. */
    private static final String NOTES = "rondo-notes";

    private SlotsFile() {}

    /**
     * Writes a file, and returns when it is on disk. Locks the slots for about a millisecond.
     *
     * @return false if a script has changed some of the slots and has not ended, so that there is nothing to write now
     */
    public static boolean write(List<Slot> slots, Path file) throws IOException {
        StringBuilder changes = new StringBuilder();
        List<Map<String, byte[]>> notes = new ArrayList<>();
        KeyspaceSnapshot snapshot = take(slots, changes, notes);
        if (snapshot == null) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            RdbFileWriter writer = new RdbFileWriter(channel);
            FileFormat.RAFT_CHECKPOINT.writeLabel(writer::aux);
            writer.aux(CHANGES, changes.toString());
            writer.aux(NOTES, text(notes));
            snapshot.write(writer, false, 0);
            writer.finish();
            return true;
        } finally {
            snapshot.drop();
        }
    }

    /** Adds only the keys to another RDB file. No script may use the slots. */
    public static void appendKeys(List<Slot> slots, RdbFileWriter file) throws IOException {
        KeyspaceSnapshot snapshot = requireNonNull(take(slots, new StringBuilder(), new ArrayList<>()));
        try {
            snapshot.write(file, true, 0);
        } finally {
            snapshot.drop();
        }
    }

    private static String text(List<Map<String, byte[]>> notes) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < notes.size(); i++) {
            int place = i;
            notes.get(i).forEach((name, content) -> text.append(place)
                    .append(' ')
                    .append(name)
                    .append(' ')
                    .append(Base64.getEncoder().encodeToString(content))
                    .append('\n'));
        }
        return text.toString();
    }

    private static @Nullable KeyspaceSnapshot take(
            List<Slot> slots, StringBuilder changes, List<Map<String, byte[]>> notes) {
        SlotLocks locks = new SlotLocks();
        slots.forEach(locks::add);
        locks.lock();
        try {
            if (slots.stream().anyMatch(Slot::isHalfDone)) {
                return null;
            }
            for (Slot slot : slots) {
                changes.append(slot.position().sequence())
                        .append(' ')
                        .append(slot.position().lastVersion())
                        .append('\n');
                notes.add(slot.metadata());
            }
            return KeyspaceSnapshot.ofLocked(slots);
        } finally {
            locks.unlock();
        }
    }

    /**
     * Reads a file without loading it.
     *
     * @throws LoadException if it is damaged or missing
     */
    public static void check(Path file, DataTypes types) throws IOException, LoadException {
        try (InputStream stream = Files.newInputStream(file)) {
            RdbFileReader.read(stream, Files.size(file), types, (key, value, expireAtMs) -> {});
        } catch (RdbFormatException | EOFException | NoSuchFileException e) {
            if (!(e instanceof RdbFormatException) || IntactFile.of(file) == null) {
                throw new LoadException(e.toString());
            }
        }
    }

    /**
     * Fills empty slots.
     *
     * @param slots the same slots as when the file was written
     * @param nowMs Unix time in milliseconds
     */
    public static void read(Path file, Databases databases, List<Slot> slots, long nowMs) throws IOException {
        String changes;
        String notes;
        try (SnapshotLoader loader = new SnapshotLoader(databases, true, nowMs).quarantiningIn(file);
                InputStream stream = Files.newInputStream(file)) {
            RdbFileReader.read(stream, Files.size(file), databases.types(), loader);
            loader.finish();
            changes = loader.fact(CHANGES);
            notes = loader.fact(NOTES);
        } catch (RdbFormatException e) {
            throw new IOException(file + " can't be loaded: " + e.getMessage(), e);
        }
        List<String> lines = changes == null ? List.of() : changes.lines().toList();
        if (lines.size() != slots.size()) {
            throw new IOException(file + " has " + lines.size() + " slots instead of " + slots.size());
        }
        for (int i = 0; i < lines.size(); i++) {
            String[] numbers = lines.get(i).split(" ");
            Slot slot = slots.get(i);
            slot.lock();
            try {
                slot.reset(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
            } finally {
                slot.unlock();
            }
        }
        if (notes != null) {
            notes.lines().map(line -> line.split(" ", -1)).forEach(words -> readNote(slots, words));
        }
    }

    private static void readNote(List<Slot> slots, String[] words) {
        Slot slot = slots.get(Integer.parseInt(words[0]));
        slot.lock();
        try {
            slot.setMetadata(words[1], Base64.getDecoder().decode(words[2]));
        } finally {
            slot.unlock();
        }
    }
}
