package dev.rondo.server.rdb;

import dev.rondo.server.encoding.ChunkedString;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of a module value as it was at one moment. It shares the chunks of strings with the value, and copies
 * all other fields. So the value may change while the parts are written.
 */
public final class ModuleParts implements ValueParts {
    private final RdbWriter out;
    private final ArrayDeque<Run> runs = new ArrayDeque<>();
    private @Nullable LargeStringWriter chunks;

    /** Encoded fields, and the string that follows them. The last run has no string. */
    private record Run(byte[] fields, @Nullable ChunkedString string) {}

    public ModuleParts(ModuleId id, Consumer<ModuleWriter> saver, RdbWriter out) {
        this.out = out;
        RdbWriter fields = RdbWriter.uncompressed();
        ModuleWriter writer = new ModuleWriter(id, fields, string -> {
            runs.add(new Run(fields.toByteArray(), string.share()));
            fields.reset();
        });
        saver.accept(writer);
        writer.end();
        runs.add(new Run(fields.toByteArray(), null));
    }

    @Override
    public boolean writeNext() {
        if (chunks != null && chunks.hasNext()) {
            chunks.writeNext();
            return true;
        }
        Run run = runs.remove();
        out.writeBytes(run.fields, 0, run.fields.length);
        chunks = run.string == null ? null : new LargeStringWriter(run.string, out);
        return chunks != null;
    }
}
