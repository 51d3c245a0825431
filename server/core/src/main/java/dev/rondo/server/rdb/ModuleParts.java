package dev.rondo.server.rdb;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * The encoding of a module value in small parts. Strings in chunks and {@linkplain ModuleWriter#writeEach series} are
 * encoded when their turn comes, and all other fields at once. The value must not change. Not thread-safe.
 */
public final class ModuleParts {
    private final RdbWriter out;
    private final ArrayDeque<Series> unwritten = new ArrayDeque<>();
    private int next; // in the first series

    private record Series(int count, IntConsumer writer) {}

    /** Takes an empty writer. */
    public ModuleParts(ModuleId id, Consumer<ModuleWriter> saver, RdbWriter out) {
        this.out = out;
        ModuleWriter writer = new ModuleWriter(id, out, this);
        saver.accept(writer);
        writer.end();
        postponeWritten();
    }

    private void postponeWritten() {
        byte[] fields = out.toByteArray();
        out.reset();
        unwritten.add(new Series(1, index -> out.writeBytes(fields, 0, fields.length)));
    }

    void postpone(int count, IntConsumer writer) {
        if (count > 0) {
            postponeWritten();
            unwritten.add(new Series(count, writer));
        }
    }

    /** Writes the next part. Returns false if nothing is left after it, and must not be called again then. */
    public boolean writeNext() {
        Series series = unwritten.element();
        series.writer.accept(next++);
        if (next == series.count) {
            unwritten.remove();
            next = 0;
        }
        return !unwritten.isEmpty();
    }
}
