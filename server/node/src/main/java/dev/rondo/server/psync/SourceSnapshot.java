package dev.rondo.server.psync;

import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Replaces all keys and functions with those of a source's RDB file. The keys are ordinary writes, so the AOF and the
 * replicas of a group need nothing special. For one thread and one file.
 */
final class SourceSnapshot implements RdbFileReader.Visitor {
    static final List<SourceCommand> FLUSH = List.of(SourceCommand.of(0, "FLUSHALL"));

    private static final int MAX_BATCH_KEYS = 200;
    private static final int MAX_BATCH_BYTES = 1 << 18;

    private final SourceApplier applier;
    private final ReplicaLink link;
    private final List<SourceCommand> batch = new ArrayList<>();
    private long batchBytes;
    private int database;

    SourceSnapshot(SourceApplier applier, ReplicaLink link) {
        this.applier = applier;
        this.link = link;
    }

    /** Reads the file twice, so that a file that can't be loaded leaves the old keys alone. */
    void load(Path file, DataTypes types, SourceLibraries libraries) throws IOException {
        Survey survey = new Survey();
        read(file, types, survey);
        applier.checkDatabase(survey.lastDatabase);
        applier.apply(FLUSH, applier.source().loading());
        libraries.replaceAll(survey.codes);
        read(file, types, this);
        applyBatch();
        applier.apply(List.of(), applier.source().at(link.position()));
    }

    private static void read(Path file, DataTypes types, RdbFileReader.Visitor visitor) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            RdbFileReader.read(content, Files.size(file), types, visitor);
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
    public void key(byte[] key, Object value, long expireAtMs) throws RdbFormatException {
        byte[] payload = DumpPayload.uncompressed(value);
        batch.add(SourceCommand.restore(database, key, expireAtMs, payload));
        batchBytes += key.length + payload.length;
        if (batch.size() == MAX_BATCH_KEYS || batchBytes >= MAX_BATCH_BYTES) {
            try {
                applyBatch();
            } catch (UnfollowableException e) {
                throw new RdbFormatException(String.valueOf(e.getMessage()), e);
            }
        }
    }

    private void applyBatch() throws UnfollowableException {
        applier.check(batch);
        applier.apply(batch, applier.source());
        batch.clear();
        batchBytes = 0;
    }

    /** What the file has besides keys. */
    private static final class Survey implements RdbFileReader.Visitor {
        final List<byte[]> codes = new ArrayList<>();
        int lastDatabase;

        @Override
        public void function(byte[] code) {
            codes.add(code);
        }

        @Override
        public void database(int number) {
            lastDatabase = Math.max(lastDatabase, number);
        }

        @Override
        public void key(byte[] key, Object value, long expireAtMs) {}
    }
}
