package dev.rondo.server.persistence;

import dev.rondo.server.config.Config;
import dev.rondo.server.persistence.aof.file.AofDirectory;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** What the snapshot or the AOF of a data folder has. A look changes nothing, and ends at the first key. */
public enum FileContents {
    MISSING,
    /** Neither keys nor functions, nor any write. */
    EMPTY,
    /** Keys, functions or writes. A file that can't be read, or a rewritten AOF, may stand for some too. */
    DATA;

    /** Stops at the first key or function. */
    private static final RdbFileReader.Visitor FIRST_ENTRY = new RdbFileReader.Visitor() {
        @Override
        public void function(byte[] code) throws RdbFormatException {
            throw new RdbFormatException("a function");
        }

        @Override
        public boolean takes(RdbFileReader.EncodedKey key) throws RdbFormatException {
            throw new RdbFormatException("a key");
        }

        @Override
        public void key(byte[] key, Object value, long expireAtMs) {}
    };

    /** Looks at a snapshot. The file of a Redis before 7.0 that has only commands counts as one with data. */
    public static FileContents ofSnapshot(Path file, RdbValue.Decoder types) {
        if (!Files.isRegularFile(file)) {
            return MISSING;
        }
        try (InputStream in = Files.newInputStream(file)) {
            long size = Files.size(file);
            return size == 0 || RdbFileReader.readBeginning(in, size, types, FIRST_ENTRY) == size ? EMPTY : DATA;
        } catch (IOException | RdbFormatException _) {
            return DATA;
        }
    }

    /** Looks at the AOF that the configuration names, also if it is off. */
    public static FileContents ofAof(Config config, RdbValue.Decoder types) {
        String name = config.get(Config.APPEND_FILENAME);
        try {
            AofDirectory directory = AofDirectory.inspect(config.dir(), config.get(Config.APPEND_DIR_NAME), name);
            Path base = directory.base();
            if (base == null && directory.increments().isEmpty()) {
                return ofSnapshot(config.dir().resolve(name), types);
            }
            if (base != null && (directory.wasRewritten() || ofSnapshot(base, types) == DATA)) {
                return DATA;
            }
            directory.inspectIncrements(_ -> {
                throw new IOException("a write");
            });
            return EMPTY;
        } catch (IOException _) {
            return DATA;
        }
    }
}
