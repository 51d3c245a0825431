package dev.rondo.server.persistence.aof;

import dev.rondo.server.config.Config;
import dev.rondo.server.file.Folders;
import dev.rondo.server.persistence.aof.file.AofDirectory;
import dev.rondo.server.persistence.aof.file.AofEnd;
import dev.rondo.server.persistence.aof.file.AofFile;
import dev.rondo.server.persistence.aof.file.AofReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files of the AOF of a node, as the configuration names them. All methods may block. Thread-safe. */
final class AofFiles {
    /**
     * The files that a rewrite fills.
     *
     * @param base for the snapshot, until it is complete
     * @param increment for the effects since the moment of the snapshot
     * @param number the sequence number of {@code increment}
     */
    record Next(Path base, AofFile increment, long number) {}

    private static final Logger log = LoggerFactory.getLogger(AofFiles.class);

    private final Config config;
    private final Path folder;
    private @Nullable AofDirectory directory; // guarded by this; null until the folder is opened

    /** @param folder the data folder of the node */
    AofFiles(Config config, Path folder) {
        this.config = config;
        this.folder = folder;
    }

    /** Opens the folder. Returns whether it contains an AOF. */
    synchronized boolean open() throws IOException {
        AofDirectory opened =
                AofDirectory.open(folder, config.get(Config.APPEND_DIR_NAME), config.get(Config.APPEND_FILENAME));
        directory = opened;
        return opened.base() != null || !opened.increments().isEmpty();
    }

    /** The snapshot that the AOF begins with; null if there is none. */
    synchronized @Nullable Path base() {
        return Objects.requireNonNull(directory).base();
    }

    /**
     * Reads the effects after the snapshot, and cuts off an incomplete end.
     *
     * @return false if the AOF must be rewritten: after a failed sync, the page cache can show what the disk lacks
     * @throws IOException if a file is damaged; the message names the file and the offset
     */
    synchronized boolean read(AofReader.Consumer consumer) throws IOException {
        List<AofEnd> ends = Objects.requireNonNull(directory).readIncrements(consumer);
        for (int i = ends.size() - 1; i >= 0; i--) { // in this order, a crash in between leaves no gap
            if (ends.get(i).isTorn()) {
                cut(ends.get(i));
            }
        }
        return ends.stream().noneMatch(AofEnd::isAtLoss);
    }

    /** Cuts off the incomplete end of a base file with commands, if it is the last file. Otherwise it is damage. */
    synchronized void cutBase(AofEnd torn) throws IOException {
        if (!Objects.requireNonNull(directory).increments().isEmpty()) {
            throw new IOException(torn.file() + " ends too early, at offset " + torn.size() + ": " + torn.reason());
        }
        cut(torn);
    }

    private void cut(AofEnd torn) throws IOException {
        if (!config.get(Config.LOAD_TRUNCATED_LOG)) {
            throw new IOException(torn.file() + " is incomplete after offset " + torn.size() + ": " + torn.reason()
                    + "; with aof-load-truncated yes, the node goes on without the last " + torn.lostBytes()
                    + " bytes");
        }
        String rest;
        try {
            rest = "now in " + torn.cut();
        } catch (IOException e) {
            if (!Folders.isOutOfRoom(folder, e)) {
                throw e;
            }
            torn.discard();
            rest = "deleted, because the disk has no room for a copy";
        }
        log.warn(
                "{} was not written to its end ({}): its last {} bytes, after offset {}, are {}",
                torn.file(),
                torn.reason(),
                torn.lostBytes(),
                torn.size(),
                rest);
    }

    /** Size of all files in bytes. */
    synchronized long bytes() throws IOException {
        AofDirectory present = Objects.requireNonNull(directory);
        long bytes = present.base() == null ? 0 : Files.size(present.base());
        for (Path each : present.increments()) {
            bytes += Files.size(each);
        }
        return bytes;
    }

    /** Opens the last file, to go on writing the AOF after a start. */
    synchronized AofFile last() throws IOException {
        return Objects.requireNonNull(directory).continueIncrement();
    }

    /** Creates the files for a rewrite of the present AOF. */
    synchronized Next next() throws IOException {
        AofDirectory present = Objects.requireNonNull(directory);
        AofFile increment = present.addIncrement();
        return new Next(present.unfinishedBase(), increment, present.lastIncrement());
    }

    /** Creates the files for a new AOF. The folder names them only when the snapshot is complete. */
    synchronized Next first() throws IOException {
        AofDirectory present = directory;
        if (present == null) {
            present = AofDirectory.openToReplace(
                    folder, config.get(Config.APPEND_DIR_NAME), config.get(Config.APPEND_FILENAME));
            directory = present;
        }
        AofFile increment = present.beginAnew();
        return new Next(present.unfinishedBase(), increment, present.lastIncrement());
    }

    /** Replaces all older files by a complete snapshot and the file with the effects since then. */
    synchronized void replace(Next complete) throws IOException {
        Objects.requireNonNull(directory).replaceBase(complete.base, complete.number);
    }
}
