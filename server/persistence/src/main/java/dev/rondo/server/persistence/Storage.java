package dev.rondo.server.persistence;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.Journal;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.dispatch.StorageState;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.file.Folders;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.GroupRole;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.persistence.aof.Aof;
import dev.rondo.server.persistence.aof.AofCommits;
import dev.rondo.server.persistence.aof.AofJournal;
import dev.rondo.server.persistence.aof.AofSlotLoader;
import dev.rondo.server.persistence.aof.LostKeys;
import dev.rondo.server.persistence.aof.SlotReplay;
import dev.rondo.server.persistence.aof.file.AofCommand;
import dev.rondo.server.persistence.aof.file.AofEnd;
import dev.rondo.server.persistence.aof.file.AofFailure;
import dev.rondo.server.persistence.aof.file.AofReader;
import dev.rondo.server.persistence.snapshot.LoadException;
import dev.rondo.server.persistence.snapshot.LoadedContent;
import dev.rondo.server.persistence.snapshot.SnapshotLoader;
import dev.rondo.server.persistence.snapshot.SnapshotSource;
import dev.rondo.server.persistence.snapshot.SnapshotWriter;
import dev.rondo.server.persistence.snapshot.Snapshots;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a node keeps on disk: loads it at the start, and saves it. Thread-safe. */
public final class Storage implements StorageState {
    /** Applies what is not a key of a snapshot. Used by one thread. */
    public interface Replay {
        /** Loads the function libraries of a snapshot. */
        void load(List<byte[]> libraries) throws LoadException;

        /** Runs a command of the AOF. */
        void run(AofCommand command, long nowMs) throws LoadException;

        /** The keys that failed commands have cost so far. */
        List<LostKeys.Name> lostKeys();
    }

    /** A load of all keys, which may be in progress. Any thread may ask. */
    public final class Load {
        private final SnapshotLoader loader;
        private final CountedInput input;
        private final long totalBytes;
        private final long startedAtMs;
        private final long startNs = runtime.nanoTime();

        private Load(SnapshotLoader loader, CountedInput input, long totalBytes, long startedAtMs) {
            this.loader = loader;
            this.input = input;
            this.totalBytes = totalBytes;
            this.startedAtMs = startedAtMs;
        }

        /** Size of the file. */
        public long totalBytes() {
            return totalBytes;
        }

        public long loadedBytes() {
            return input.count;
        }

        /** Unix time in milliseconds. */
        public long startedAtMs() {
            return startedAtMs;
        }

        /** Seconds that the rest will probably take. */
        public long secondsLeft() {
            double perByte = (runtime.nanoTime() - startNs) / 1e9 / Math.max(1, loadedBytes());
            return Math.round(perByte * (totalBytes - loadedBytes()));
        }

        public long keys() {
            return loader.keys();
        }

        /** The number of keys that were left out, because they had expired. */
        public long expired() {
            return loader.expired();
        }
    }

    /** Counts the bytes that were read. Read by one thread. */
    private static final class CountedInput extends FilterInputStream {
        private long total;
        private volatile long count; // the total, for other threads

        CountedInput(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            int read = super.read(into, from, length);
            total += Math.max(0, read);
            count = total;
            return read;
        }
    }

    private static final Logger log = LoggerFactory.getLogger(Storage.class);

    private final NodeRuntime runtime;
    private final Config config;
    private final Path folder;
    private final Databases databases;
    private final SnapshotWriter writer;
    private final Snapshots snapshots;
    private final Aof aof;
    private volatile boolean isLoading = true;
    private volatile LastSnapshot lastSnapshot = LastSnapshot.WITH_SAVE_POINTS;
    private volatile @Nullable Load load;
    private volatile int lostKeys;

    /**
     * Creates an object that does nothing until {@link #load}.
     *
     * @param folder the data folder of the node
     * @param backpressure called with true when writes must wait for the disk, and later with false
     */
    public Storage(
            Config config, Path folder, Databases databases, SnapshotSource source, Consumer<Boolean> backpressure) {
        this.runtime = databases.runtime();
        this.config = config;
        this.folder = folder;
        this.databases = databases;
        this.writer = new SnapshotWriter(config, databases, source);
        this.snapshots = new Snapshots(config, folder, databases, source, writer);
        this.aof = new Aof(runtime, config, folder, writer, backpressure);
    }

    public Snapshots snapshots() {
        return snapshots;
    }

    public Aof aof() {
        return aof;
    }

    /** The commit mode of a server without a cluster. The observer gets the same effects as the AOF. */
    public CommitMode commits(CommitRules rules, CommitPath observer) {
        CommitPath path = (effects, nowMs) -> {
            aof.append(effects);
            observer.commit(effects, nowMs);
        };
        return commits(CommitMode.async(path, slot -> 0, rules));
    }

    /** The commit mode of a cluster node. All changes must also go to {@link #aofJournal}. */
    public CommitMode commits(CommitMode ofCluster) {
        return new AofCommits(aof, ofCluster);
    }

    /**
     * Creates the journal that keeps the slots of a cluster node on disk.
     *
     * @param keysOf returns the stored keys of an effect; none for a command on the whole slot
     */
    public Journal aofJournal(UnaryOperator<byte[][]> keysOf, SlotHistory history) {
        return new AofJournal(aof, databases.get(0), keysOf, history);
    }

    @Override
    public boolean hasAofFailed() {
        return aof.hasFailed();
    }

    @Override
    public boolean isHealthy() {
        return !isLoading() && !snapshots.hasFailed() && aof.failure() == null;
    }

    @Override
    public @Nullable String refusal() {
        AofFailure failure = aof.failure();
        return failure == null ? snapshots.refusal() : "MISCONF Errors writing to the AOF file: " + failure.reason();
    }

    /** Applies a changed configuration. */
    public void follow() {
        aof.follow();
    }

    @Override
    public long aofBufferBytes() {
        return aof.unwrittenBytes();
    }

    @Override
    public void writeInfo(InfoText text) {
        PersistenceInfo.write(this, databases.memory().snapshotBudget(), text);
    }

    @Override
    public void resetStats() {
        snapshots.resetStarts();
        aof.rewrites().resetStarts();
    }

    @Override
    public void tick() {
        databases.memory().snapshotBudget().tick();
        snapshots.tick();
        aof.tick();
    }

    // ---- the start ----

    /** Whether there may be something to load. */
    public boolean hasFiles() {
        return Files.exists(snapshotFile())
                || config.keepsAof()
                        && (Files.exists(folder.resolve(config.get(Config.APPEND_DIR_NAME)))
                                || Files.exists(folder.resolve(config.get(Config.APPEND_FILENAME))));
    }

    private Path snapshotFile() {
        return folder.resolve(config.get(Config.DB_FILENAME));
    }

    /**
     * Loads the AOF if the configuration asks for one, and otherwise the snapshot. Then starts the AOF. The
     * databases must be empty.
     *
     * @throws StartException if a file is damaged, or contains something unknown
     */
    public void load(Replay replay, long nowMs) throws StartException {
        load(new PlainContent(replay, nowMs), nowMs);
        List<LostKeys.Name> lost = replay.lostKeys();
        for (LostKeys.Name name : lost) {
            name.report(databases);
            Effects deletion = new Effects();
            deletion.add(0, new byte[][] {Ascii.bytes("DEL"), name.key().bytes()}, name.database());
            aof.append(deletion);
        }
        lostKeys = lost.size();
    }

    /** As the other method, for a cluster node. It loads only an AOF. */
    public void load(SlotReplay replay, SlotHistory history, long nowMs) throws StartException {
        if (config.keepsAof()) {
            AofSlotLoader slots = new AofSlotLoader(databases.get(0), history, replay, name -> name.report(databases));
            load(slots, nowMs);
            lostKeys = slots.lostKeys();
        } else if (config.isGiven(Config.SAVE)) { // not for the temporary folder of an embedded node
            log.warn("This node keeps its keys only in memory, because it has save \"\" without appendonly yes");
        }
    }

    /** On a full disk, the node starts nevertheless. It refuses writes until a later attempt succeeds. */
    private void beginAof() throws IOException {
        try {
            aof.rewrites().run();
        } catch (IOException e) {
            if (!Folders.isOutOfRoom(folder, e)) {
                throw e;
            }
            log.error("The append-only log can't begin until the disk has room: {}", e.getMessage());
        }
    }

    private void load(LoadedContent content, long nowMs) throws StartException {
        try {
            if (!config.keepsAof()) {
                loadSnapshotFile(content, nowMs);
            } else if (aof.open()) {
                loadLog(content, nowMs);
            } else {
                if (content instanceof PlainContent) {
                    loadSnapshotFile(content, nowMs); // Redis would start without keys, and replace the file later
                }
                content.end();
                beginAof();
            }
        } catch (FileFormat.UnknownVersionException e) {
            throw new StartException(e);
        } catch (IOException e) {
            throw new StartException("the data can't be loaded: " + e.getMessage(), e);
        } catch (OutOfMemoryError e) {
            long megabytes = Runtime.getRuntime().maxMemory() >> 20;
            throw new StartException(
                    "the data does not fit into the " + megabytes + " MB of the JVM; give the node more memory", e);
        }
    }

    private void loadSnapshotFile(LoadedContent content, long nowMs) throws StartException, IOException {
        if (Files.exists(snapshotFile())) {
            loadSnapshot(snapshotFile(), content, nowMs);
        }
    }

    /** Returns the offset at which the snapshot ends. Only the file of an old AOF goes on after it. */
    private long loadSnapshot(Path path, LoadedContent content, long nowMs) throws StartException, IOException {
        long startNs = runtime.nanoTime();
        FileFormat.SNAPSHOT.checkVersion(path);
        SnapshotLoader loader = new SnapshotLoader(databases, !path.equals(snapshotFile()), nowMs).quarantiningIn(path);
        long end;
        try (loader;
                InputStream stream = Files.newInputStream(path)) {
            long bytes = Files.size(path);
            CountedInput counted = new CountedInput(stream);
            load = new Load(loader, counted, bytes, nowMs);
            end = RdbFileReader.readBeginning(counted, bytes, databases.types(), loader);
            if (end < bytes) {
                checkBeginning(path, end);
            }
            loader.finish();
            content.snapshot(loader);
        } catch (RdbFormatException e) {
            throw new StartException(path + " can't be loaded: " + e.getMessage(), e);
        } catch (LoadException e) {
            throw new StartException(path + " contains " + e.getMessage(), e);
        }
        log.info(
                "Loaded {} keys from {} in {} s; {} others had expired",
                loader.keys(),
                path,
                seconds(startNs),
                loader.expired());
        return end;
    }

    private static void checkBeginning(Path path, long end) throws IOException, RdbFormatException {
        try (InputStream stream = Files.newInputStream(path)) {
            RdbFileReader.checkBeginning(stream, end);
        }
    }

    private String seconds(long startNs) {
        return String.format(Locale.ROOT, "%.2f", (runtime.nanoTime() - startNs) / 1e9);
    }

    private void loadLog(LoadedContent content, long nowMs) throws StartException, IOException {
        long startNs = runtime.nanoTime();
        Path base = aof.base();
        if (base != null) {
            long begin = AofReader.beginsWithSnapshot(base) ? loadSnapshot(base, content, nowMs) : 0;
            AofEnd end = AofReader.read(base, begin, content); // before Redis 7, commands followed in the same file
            if (end.isTorn()) {
                aof.cutBase(end);
            }
        }
        aof.replay(content);
        content.end();
        log.info("Replayed the append-only log in {} s", seconds(startNs));
        if (!aof.isOn()) {
            beginAof();
        }
    }

    /** What a server without a cluster has kept. */
    private record PlainContent(Replay replay, long nowMs) implements LoadedContent {
        @Override
        public void snapshot(SnapshotLoader loaded) throws LoadException {
            replay.load(loaded.libraries());
        }

        @Override
        public void unit(List<AofCommand> commands) throws IOException {
            for (AofCommand each : commands) {
                try {
                    replay.run(each, nowMs);
                } catch (LoadException e) {
                    throw new IOException("at offset " + each.offset() + " the log contains " + e.getMessage(), e);
                } catch (RuntimeException e) { // for example, since arguments are missing
                    String name = Ascii.string(each.arguments()[0]);
                    throw new IOException("at offset " + each.offset() + " the log contains an invalid " + name, e);
                }
            }
        }
    }

    /** Called when everything is loaded. Ends the error LOADING for clients, and lets the node save its keys. */
    public void isReady() {
        isLoading = false;
    }

    @Override
    public boolean isLoading() {
        return isLoading || databases.groupRole() == GroupRole.LOADING;
    }

    /** The last load; null if nothing was loaded. */
    public @Nullable Load lastLoad() {
        return load;
    }

    /** The number of keys that were not loaded, because an effect in the AOF has failed. */
    public int lostKeys() {
        return lostKeys;
    }

    // ---- the end ----

    private enum LastSnapshot {
        WITH_SAVE_POINTS,
        ALWAYS,
        NEVER
    }

    /** Saves the keys when no client can change them any more, if the node saves its keys at all. Ends the AOF. */
    public void close() throws IOException {
        snapshots.end();
        writer.cancel();
        try {
            if (savesAtEnd() && wantsSnapshot()) {
                snapshots.saveLast();
            }
        } finally {
            endLog();
        }
    }

    /** Completes an AOF that was just switched on or lacks a value, since the next start would miss keys. */
    private void endLog() throws IOException {
        try {
            while (savesAtEnd() && aof.awaitsBase() && !aof.rewrites().run()) {
                writer.cancel(); // another file was begun in between
            }
        } finally {
            aof.end();
        }
    }

    /** Whether {@link #close} saves the keys: to a snapshot, or to a base file that the AOF needs. */
    public boolean savesAtEnd() {
        return !isLoading && lastSnapshot != LastSnapshot.NEVER && (wantsSnapshot() || aof.awaitsBase());
    }

    private boolean wantsSnapshot() {
        return lastSnapshot == LastSnapshot.ALWAYS || config.savesKeys();
    }

    /** Decides that {@link #close} saves a snapshot even without save points. */
    public void endWithSnapshot() {
        lastSnapshot = LastSnapshot.ALWAYS;
    }

    @Override
    public void saveLast() throws IOException {
        snapshots.saveLast();
    }

    @Override
    public void endWithoutSaving() {
        lastSnapshot = LastSnapshot.NEVER;
    }
}
