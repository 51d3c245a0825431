package dev.rondo.server.datatype;

import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.ModuleParts;
import dev.rondo.server.rdb.ModuleReader;
import dev.rondo.server.rdb.ModuleWriter;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Encodes values as a module of Redis does. With the same id and fields as a module, RDB files and DUMP payloads pass
 * between Rondo and a Redis that has this module. Stateless.
 *
 * @param <V> the class of the values
 */
public class ModuleCodec<V extends Value> implements ValueCodec<V> {
    /** Reads the fields of a value. Clients can send any fields with RESTORE, so it must check them. */
    @FunctionalInterface
    public interface Loader<V> {
        V load(ModuleReader in) throws RdbFormatException;
    }

    private final ModuleId id;
    private final int newestVersion;
    private final BiConsumer<V, ModuleWriter> saver;
    private final Loader<V> loader;

    /** The saver writes the version in {@code id}. The loader reads that version and all older ones. */
    public ModuleCodec(ModuleId id, BiConsumer<V, ModuleWriter> saver, Loader<V> loader) {
        this(id, id.version(), saver, loader);
    }

    /** For a loader that also reads versions after the one that the saver writes. */
    public ModuleCodec(ModuleId id, int newestVersion, BiConsumer<V, ModuleWriter> saver, Loader<V> loader) {
        this.id = id;
        this.newestVersion = newestVersion;
        this.saver = saver;
        this.loader = loader;
    }

    @Override
    public final ModuleId moduleId() {
        return id;
    }

    @Override
    public final List<Integer> types() {
        return List.of(ModuleId.RDB_TYPE);
    }

    @Override
    public final int typeOf(V value) {
        return ModuleId.RDB_TYPE;
    }

    @Override
    public final void write(V value, RdbWriter out) {
        ModuleWriter fields = new ModuleWriter(id, out);
        saver.accept(value, fields);
        fields.end();
    }

    final ModuleParts parts(V value, RdbWriter out) {
        @SuppressWarnings("unchecked")
        V copy = (V) value.copy();
        return new ModuleParts(id, fields -> saver.accept(copy, fields), out);
    }

    @Override
    public ItemWriter itemWriter(V value) {
        return new EncodedItems.Writer<>(this, value);
    }

    @Override
    public ItemReader itemReader(int type) {
        return new EncodedItems.Reader(this);
    }

    @Override
    public final V read(int type, RdbReader in) throws RdbFormatException {
        ModuleReader fields = new ModuleReader(in);
        if (fields.version() > newestVersion) {
            throw new RdbFormatException(
                    "version " + fields.version() + " of the module type '" + id.name() + "', which is too new");
        }
        V value = loader.load(fields);
        fields.end();
        return value;
    }
}
