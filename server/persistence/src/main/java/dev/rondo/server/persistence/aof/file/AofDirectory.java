package dev.rondo.server.persistence.aof.file;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.file.FileFormat;
import dev.rondo.server.file.Folders;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder of an AOF, with the layout of Redis 7. The manifest names the files in use. Each change
 * replaces the manifest in one step, so a crash leaves the files of before or after the change. All methods may block.
 * Used by one thread at a time.
 *
 * <p>The steps of a rewrite:
 *
 * <ol>
 *   <li>{@link #addIncrement} creates the file for the commands from now on.
 *   <li>{@link AofWriter#rotate} changes to this file. The snapshot must show the content at this moment.
 *   <li>The snapshot is written to {@link #unfinishedBase}, and forced to disk.
 *   <li>{@link #replaceBase} makes it the base file, and deletes the files that it replaces.
 *   <li>{@link AofWriter#baseCovers} gets the position that {@link AofWriter#rotate} has returned.
 * </ol>
 */
public final class AofDirectory {
    private static final Logger log = LoggerFactory.getLogger(AofDirectory.class);
    /** Begins the names of unfinished files, which the next start deletes. */
    public static final String TEMPORARY = "temp-";

    private final Path folder;
    private final String logName;
    private Manifest manifest = Manifest.EMPTY;
    private Manifest.@Nullable Part unnamed; // the first incremental file of an AOF that begins anew

    private AofDirectory(Path folder, String logName) {
        this.folder = folder;
        this.logName = logName;
    }

    /**
     * Opens the folder of an AOF, and creates it if it is missing. Takes over the single file of a Redis before 7.0 as
     * the base file, and deletes what a crash has left.
     *
     * @param dataFolder the folder that contains the folder of the AOF
     * @param folderName Redis's directive {@code appenddirname}
     * @param logName Redis's directive {@code appendfilename}
     * @throws CorruptAofException if the manifest is damaged, or if a file is missing
     */
    public static AofDirectory open(Path dataFolder, String folderName, String logName) throws IOException {
        return open(dataFolder, folderName, logName, true);
    }

    /**
     * As the other method, for a caller that does not load the AOF but {@linkplain #beginAnew begins it anew}. Leaves
     * the single file of an older Redis where it is, since nobody has its content.
     */
    public static AofDirectory openToReplace(Path dataFolder, String folderName, String logName) throws IOException {
        return open(dataFolder, folderName, logName, false);
    }

    /**
     * Reads the files of an AOF without running its commands. Changes nothing.
     *
     * @throws IOException if a file is missing or damaged. A torn end is no damage
     */
    public static void check(Path dataFolder, String folderName, String logName) throws IOException {
        AofDirectory directory = inspect(dataFolder, folderName, logName);
        Path base = directory.base();
        if (base != null && base.toString().endsWith(".rdb")) {
            try (InputStream in = Files.newInputStream(base)) {
                RdbFileReader.checkBeginning(in, Files.size(base));
            } catch (RdbFormatException e) {
                throw new CorruptAofException(base + " is damaged: " + e.getMessage());
            }
        }
        directory.inspectIncrements(_ -> {});
    }

    /** Reads the manifest for a caller that changes nothing. A missing folder is an AOF without files. */
    public static AofDirectory inspect(Path dataFolder, String folderName, String logName) throws IOException {
        AofDirectory directory = new AofDirectory(dataFolder.resolve(folderName), logName);
        if (Files.isDirectory(directory.folder)) {
            directory.load();
            directory.checkFiles();
        }
        return directory;
    }

    /** Like {@link #readIncrements(AofReader.Consumer)}, without any write to the disk. */
    public void inspectIncrements(AofReader.Consumer consumer) throws IOException {
        readIncrements(consumer, AofReader::inspect);
    }

    private static AofDirectory open(Path dataFolder, String folderName, String logName, boolean takesOver)
            throws IOException {
        if (!Manifest.canHave(logName)) {
            throw new IOException("The name of the append-only log is too long: " + logName);
        }
        AofDirectory directory = new AofDirectory(dataFolder.resolve(folderName), logName);
        Folders.create(directory.folder);
        directory.load();
        if (takesOver) {
            directory.takeOver(dataFolder.resolve(logName));
        }
        directory.checkFiles();
        directory.deleteTemporaryFiles();
        directory.deleteHistory();
        return directory;
    }

    private void load() throws IOException {
        Path file = manifestFile();
        if (Files.exists(file)) {
            FileFormat.AOF_MANIFEST.checkVersion(file);
            try {
                manifest = Manifest.parse(Files.readAllBytes(file));
            } catch (CorruptAofException e) {
                throw new CorruptAofException(file + ": " + e.getMessage());
            }
        } else {
            requireNoCommands();
        }
    }

    private Path manifestFile() {
        return folder.resolve(logName + ".manifest");
    }

    /** Without a manifest, a new AOF would overwrite the files of the old one. */
    private void requireNoCommands() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path each : files) {
                String name = each.getFileName().toString();
                if (name.startsWith(logName + ".") && name.endsWith(".incr.aof") && Files.size(each) > 0) {
                    throw new CorruptAofException("The manifest is missing, but there are commands in " + each);
                }
            }
        }
    }

    /**
     * Moves the single file of an older Redis into the folder. The manifest is written first, so that a crash between
     * the two steps is repaired by the next start.
     */
    private void takeOver(Path oldFile) throws IOException {
        Manifest.Part part = new Manifest.Part(logName, 1);
        Manifest taken = new Manifest(part, List.of(), List.of());
        boolean isBegun = manifest.equals(taken) && !Files.exists(path(part));
        if (Files.isRegularFile(oldFile) && (isBegun || manifest.equals(Manifest.EMPTY))) {
            replaceManifest(taken);
            Files.move(oldFile, path(part), StandardCopyOption.ATOMIC_MOVE);
            Folders.force(folder);
            Folders.forceParentOf(oldFile);
            log.info("{} is now the base file of the append-only log in {}", oldFile, folder);
        }
    }

    private void checkFiles() throws CorruptAofException {
        for (Path each : files()) {
            if (!Files.isRegularFile(each)) {
                throw new CorruptAofException(manifestFile() + " names a file that is missing: " + each);
            }
        }
    }

    private void deleteTemporaryFiles() throws IOException {
        List<Path> known = files();
        String prefix = TEMPORARY + logName + ".";
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path each : files) {
                boolean isOurs = each.getFileName().toString().startsWith(prefix);
                if (isOurs && !known.contains(each) && !each.equals(manifestFile()) && Files.isRegularFile(each)) {
                    Files.delete(each);
                    log.info("Deleted the unfinished file {}", each);
                }
            }
        }
    }

    /** Deletes the files that are no longer needed. A file that can't be deleted stays in the manifest. */
    private void deleteHistory() throws IOException {
        if (manifest.history().isEmpty()) {
            return;
        }
        List<Manifest.Part> left = new ArrayList<>();
        for (Manifest.Part each : manifest.history()) {
            try {
                Files.deleteIfExists(path(each));
            } catch (IOException e) {
                log.warn("An old file of the append-only log could not be deleted", e);
                left.add(each);
            }
        }
        try {
            replaceManifest(new Manifest(manifest.base(), left, manifest.increments()));
        } catch (IOException e) {
            if (!Folders.isOutOfRoom(folder, e)) {
                throw e;
            }
            log.warn("The manifest of the append-only log still names deleted files, because the disk is full");
        }
    }

    private Path temporary(Manifest.Part part) {
        return folder.resolve(TEMPORARY + part.name());
    }

    private Path path(Manifest.Part part) {
        return folder.resolve(part.name());
    }

    /** The files in use. */
    public Manifest manifest() {
        return manifest;
    }

    /** The base file; null if the AOF began with no content. */
    public @Nullable Path base() {
        Manifest.Part base = manifest.base();
        return base == null ? null : path(base);
    }

    /** Whether the base file has replaced an earlier one. */
    public boolean wasRewritten() {
        Manifest.Part base = manifest.base();
        return base != null && base.sequence() > 1;
    }

    /** The files with the commands since the base file, in their order. */
    public List<Path> increments() {
        return manifest.increments().stream().map(this::path).toList();
    }

    private List<Path> files() {
        List<Path> all = new ArrayList<>(increments());
        if (manifest.base() != null) {
            all.add(0, path(manifest.base()));
        }
        return all;
    }

    /**
     * Reads the incremental files in their order. What was read is on disk afterwards.
     *
     * <p>The writer completes a file on disk before it writes commands to the next one. So a file may have a torn end
     * only if there are no commands in the files after it. If the writer has noted that it may have lost changes, the
     * AOF ends at this note: it has reported nothing after it as synced.
     *
     * @return the ends that are torn or at such a note. {@link AofEnd#cut} must remove the torn ones
     * @throws CorruptAofException if a file is damaged. The consumer has got everything before the damage
     */
    public List<AofEnd> readIncrements(AofReader.Consumer consumer) throws IOException {
        return readIncrements(consumer, AofReader::recover);
    }

    /** {@link AofReader#recover} or {@link AofReader#inspect}. */
    private interface Reading {
        AofEnd read(Path file, AofReader.Consumer consumer, boolean mayFollowLoss) throws IOException;
    }

    private List<AofEnd> readIncrements(AofReader.Consumer consumer, Reading reading) throws IOException {
        List<AofEnd> ends = new ArrayList<>();
        List<Path> files = increments();
        for (Path each : files) {
            AofEnd end = ends.stream().anyMatch(AofEnd::isAtLoss)
                    ? AofEnd.atLoss(each, 0, Files.size(each))
                    : reading.read(each, new AfterWholeFiles(ends, each, consumer), each.equals(files.get(0)));
            if (end.isTorn() || end.isAtLoss()) {
                ends.add(end);
            }
        }
        return ends;
    }

    /** Passes on what a file has, unless the end of an earlier one is missing. */
    private record AfterWholeFiles(List<AofEnd> torn, Path file, AofReader.Consumer consumer)
            implements AofReader.Consumer {
        @Override
        public void unit(List<AofCommand> commands) throws IOException {
            check();
            consumer.unit(commands);
        }

        @Override
        public void note(SlotAnnotation note) throws IOException {
            check();
            consumer.note(note);
        }

        private void check() throws CorruptAofException {
            if (!torn.isEmpty()) {
                AofEnd first = torn.get(0);
                String reason = first.reason() + ", but there are commands in " + file.getFileName();
                throw new CorruptAofException(first.file(), first.size(), reason);
            }
        }
    }

    /** The sequence number of the last incremental file; 0 if there is none. */
    public long lastIncrement() {
        if (unnamed != null) {
            return unnamed.sequence();
        }
        List<Manifest.Part> all = manifest.increments();
        return all.isEmpty() ? 0 : all.getLast().sequence();
    }

    /** Creates the next incremental file, and names it in the manifest. */
    public AofFile addIncrement() throws IOException {
        restoreFolder();
        Manifest.Part part = manifest.nextIncrement(logName);
        AofFile file = AofFile.open(path(part));
        try {
            file.truncate(0); // a file that the manifest does not name was left by a crash
            replaceManifest(manifest.withIncrement(part));
            return file;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /**
     * Creates the first incremental file of a new AOF, with a temporary name. It gets its name, also in the manifest,
     * when {@link #replaceBase} gets the snapshot that the new AOF begins with. Until then, a restart loads the AOF of
     * before. If there was none, the manifest names no files until then.
     */
    public AofFile beginAnew() throws IOException {
        if (!Files.exists(manifestFile())) {
            restoreFolder();
            replaceManifest(Manifest.EMPTY);
        }
        Manifest.Part part = manifest.nextIncrement(logName);
        Files.deleteIfExists(temporary(part)); // the writer of a cancelled attempt may still have it open
        AofFile file = AofFile.open(temporary(part));
        unnamed = part;
        return file;
    }

    /** Opens the last incremental file to continue it, as redis-server does at its start. Creates the first one. */
    public AofFile continueIncrement() throws IOException {
        List<Path> all = increments();
        return all.isEmpty() ? addIncrement() : AofFile.open(all.getLast());
    }

    /** The file for the next snapshot until it is complete. */
    public Path unfinishedBase() {
        return folder.resolve(TEMPORARY + manifest.nextBase(logName).name());
    }

    /**
     * Makes a snapshot the base file, and deletes the files that it replaces.
     *
     * @param snapshot a file in the folder of the AOF. Its content is already forced to disk
     * @param firstIncrement sequence number of the first incremental file whose commands are not in the snapshot: what
     *     {@link #lastIncrement} was when the snapshot began
     */
    public void replaceBase(Path snapshot, long firstIncrement) throws IOException {
        Manifest.Part part = manifest.nextBase(logName);
        Files.move(snapshot, path(part), StandardCopyOption.ATOMIC_MOVE);
        Manifest complete = manifest;
        if (unnamed != null) {
            Files.move(temporary(unnamed), path(unnamed), StandardCopyOption.ATOMIC_MOVE);
            complete = manifest.withIncrement(unnamed);
        }
        replaceManifest(complete.withBase(part, firstIncrement));
        unnamed = null;
        deleteHistory();
    }

    private void replaceManifest(Manifest newManifest) throws IOException {
        Path temporary = folder.resolve(TEMPORARY + logName + ".manifest");
        try (AofFile file = AofFile.open(temporary)) {
            file.truncate(0);
            byte[] text = FileFormat.AOF_MANIFEST.withLabel(newManifest.toBytes());
            Block.write(file, text, 0, text.length);
            file.force();
        }
        Files.move(temporary, manifestFile(), StandardCopyOption.ATOMIC_MOVE);
        manifest = newManifest; // even if the next step fails, since then the disk may have either manifest
        Folders.force(folder);
    }

    /** Somebody may have deleted the folder. But if the whole data folder is gone, the node must not make a new one. */
    private void restoreFolder() throws IOException {
        if (!Files.isDirectory(folder)) {
            Path dataFolder = requireNonNull(folder.toAbsolutePath().getParent());
            if (!Files.isDirectory(dataFolder)) {
                throw new NoSuchFileException(dataFolder.toString());
            }
            Folders.create(folder);
        }
    }
}
