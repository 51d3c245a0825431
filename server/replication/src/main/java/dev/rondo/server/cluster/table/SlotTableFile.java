package dev.rondo.server.cluster.table;

import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.proto.PlacementProtos;
import dev.rondo.server.config.StartException;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest slot table that this node knows, in the file {@value #FILE_NAME} of its data folder. After a restart of
 * the whole cluster, it says which nodes may have the newest data of a slot. Confined to one thread after the start.
 */
public final class SlotTableFile {
    private static final Logger log = LoggerFactory.getLogger(SlotTableFile.class);
    /** The name of the file in the data folder. */
    public static final String FILE_NAME = "slot-table";

    private final Path file;
    private SlotTable kept;
    private boolean isKept = true;

    private SlotTableFile(Path file, SlotTable kept) {
        this.file = file;
        this.kept = kept;
    }

    /**
     * Reads the file. Without one, the table is {@link SlotTable#NONE}.
     *
     * @throws StartException if the file can't be read or is damaged
     */
    public static SlotTableFile load(Path folder) throws StartException {
        Path file = folder.resolve(FILE_NAME);
        try {
            SlotTable table = Files.exists(file)
                    ? SlotTable.fromProto(PlacementProtos.SlotTable.parseFrom(FileFormat.SLOT_TABLE.read(file)))
                    : SlotTable.NONE;
            return new SlotTableFile(file, table);
        } catch (FileFormat.UnknownVersionException e) {
            throw new StartException(e);
        } catch (IOException e) {
            throw new StartException(
                    "the slot table in " + file + " can't be read: " + e.getMessage()
                            + "; if other nodes of the cluster have theirs, delete the file and start this node last",
                    e);
        }
    }

    /** Ignores the table in the file, which belongs to data that was not loaded. The next table replaces it. */
    public void forget() {
        kept = SlotTable.NONE;
    }

    /** The table in the file. */
    public SlotTable table() {
        return kept;
    }

    /** Writes the table if it is a newer one, and waits for the disk. After an error, the next call tries again. */
    public void keep(SlotTable newest) {
        if (newest.epoch() <= kept.epoch()) {
            return;
        }
        try {
            Path temporary = file.resolveSibling("temp-" + FILE_NAME);
            Files.write(
                    temporary, FileFormat.SLOT_TABLE.withLabel(newest.toProto().toByteArray()));
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            Folders.forceParentOf(file);
            kept = newest;
            isKept = true;
        } catch (ClosedByInterruptException e) {
            log.debug("The node stops, so {} may keep an older slot table", file);
        } catch (IOException e) {
            if (isKept) {
                log.warn("The slot table can't be kept in {}; trying again", file, e);
            }
            isKept = false;
        }
    }
}
