package dev.rondo.server.cli.transfer;

import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFileWriter;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Writes the keys and functions that it visits to an RDB file. Throws {@link UncheckedIOException}. For one thread. */
class RdbCopier implements RdbFileReader.Visitor {
    private final RdbFileWriter writer;
    long keys;
    int libraries;

    RdbCopier(RdbFileWriter writer) {
        this.writer = writer;
    }

    @Override
    public void function(byte[] code) {
        writer.function(code);
        libraries++;
    }

    @Override
    public void database(int number) {
        writer.database(number, 0, 0);
    }

    @Override
    public void key(byte[] key, Object value, long expireAtMs) {
        try {
            writer.key(key, expireAtMs, value);
            keys++;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
