package dev.rondo.server.psync;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Replaces all keys and functions with those of a source's RDB file. The keys are ordinary writes, so the AOF and the
 * replicas of a group need nothing special. For one thread and one file.
 */
final class SourceSnapshot implements RdbFileReader.Visitor {
    static final List<SourceCommand> FLUSH = List.of(SourceCommand.of(0, "FLUSHALL"));

    private static final int MAX_BATCH_KEYS = 200;
    private static final int MAX_BATCH_BYTES = 1 << 18;

    private final Databases databases;
    private final SourceApplier applier;
    private final ReplicaLink link;
    private final List<SourceCommand> batch = new ArrayList<>();
    private Map<Long, SnapshotPrescan.LargeValue> largeValues = Map.of();
    private long batchBytes;
    private int database;

    SourceSnapshot(Databases databases, SourceApplier applier, ReplicaLink link) {
        this.databases = databases;
        this.applier = applier;
        this.link = link;
    }

    /** Reads the file twice, so that a file that can't be loaded leaves the old keys alone. But see {@link #survey}. */
    void load(Path file, SourceLibraries libraries) throws IOException {
        long heapBytes = databases.memory().policy().maxImportedBytes(); // before the survey lowers it for a moment
        SnapshotPrescan survey = survey(file, heapBytes);
        applier.checkDatabase(survey.lastDatabase);
        applier.checkSize(survey.longestKeyBytes);
        if (survey.memoryBytes > heapBytes) {
            throw new UnfollowableException("the data of the source does not fit into the heap: it needs "
                    + InfoText.human(survey.memoryBytes) + ", and there is room for " + InfoText.human(heapBytes));
        }
        applier.checkDisk(survey.memoryBytes);
        largeValues = survey.largeValues;
        applier.apply(List.of(), applier.source()); // throws if the session was cancelled meanwhile
        libraries.replaceAll(survey.codes); // the last step that can be refused
        applier.apply(FLUSH, applier.source().loading());
        read(file, UnaryOperator.identity(), this);
        applier.apply(batch, applier.source());
        applier.apply(List.of(), applier.source().at(link.position()));
    }

    /**
     * The check needs room for the largest key. Only an earlier copy of a source is deleted for that, because a large
     * key would otherwise end each resync. Even that copy stays if the file alone is larger than the heap.
     */
    private SnapshotPrescan survey(Path file, long heapBytes) throws IOException {
        SnapshotPrescan survey = new SnapshotPrescan(databases.memory());
        try {
            read(file, survey::watch, survey);
            return survey;
        } catch (SnapshotPrescan.NoRoomException e) {
            boolean isCopy = !applier.source().position().equals(StreamPosition.NONE);
            if (!survey.isBesideKeys() || !isCopy || Files.size(file) > heapBytes) {
                throw new UnfollowableException("a key of the source does not fit into the heap"
                        + (survey.isBesideKeys() ? " beside the keys of this server; empty this server first" : ""));
            }
            applier.checkDatabase(survey.lastDatabase);
            applier.checkDisk(survey.memoryBytes);
            applier.apply(FLUSH, applier.source().loading());
            return survey(file, heapBytes);
        }
    }

    private void read(Path file, UnaryOperator<InputStream> filter, RdbFileReader.Visitor visitor) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            RdbFileReader.read(filter.apply(content), Files.size(file), databases.types(), visitor);
        } catch (UncheckedIOException e) {
            throw requireNonNull(e.getCause());
        } catch (RdbFormatException e) {
            throw new UnfollowableException("the data of the source can't be loaded: " + e.getMessage());
        }
    }

    @Override
    public void aux(String name, byte[] value) {
        link.snapshotHas(name, value);
    }

    @Override
    public void database(int number) {
        database = number;
    }

    @Override
    public boolean takes(RdbFileReader.EncodedKey key) throws RdbFormatException {
        SnapshotPrescan.LargeValue large = largeValues.get(key.in().remaining());
        if (large == null) {
            return false;
        }
        StagedRestore staged = new StagedRestore("replicaof", database, key.name(), request -> apply(List.of(request)));
        staged.stage(key, large.encodedBytes(), large.memoryBytes());
        apply(List.of(staged.restore(key.expireAtMs(), true), staged.cleanUp()));
        return true;
    }

    @Override
    public void key(byte[] key, Object value, long expireAtMs) {
        byte[] payload = DumpPayload.uncompressed(value);
        batch.add(SourceCommand.restore(database, key, expireAtMs, payload));
        batchBytes += key.length + payload.length;
        if (batch.size() == MAX_BATCH_KEYS || batchBytes >= MAX_BATCH_BYTES) {
            apply(batch);
            batch.clear();
            batchBytes = 0;
        }
    }

    private void apply(List<SourceCommand> commands) {
        try {
            applier.apply(commands, applier.source());
        } catch (UnfollowableException e) {
            throw new UncheckedIOException(e);
        }
    }
}
