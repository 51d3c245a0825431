package dev.rondo.server.rdb;

import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringBytes;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the fields of one module value, as RedisModule_SaveSigned and its siblings do. An opcode precedes each field,
 * so a reader can skip a value without knowing its type.
 */
public final class ModuleWriter {
    static final int END = 0;
    static final int SIGNED = 1;
    static final int UNSIGNED = 2;
    static final int FLOAT = 3;
    static final int DOUBLE = 4;
    static final int STRING = 5;

    private final RdbWriter out;
    private @Nullable ModuleParts parts; // null if fields are written at once

    /** Begins a value with its id. */
    public ModuleWriter(ModuleId id, RdbWriter out) {
        this(id, out, null);
    }

    ModuleWriter(ModuleId id, RdbWriter out, @Nullable ModuleParts parts) {
        this.out = out;
        this.parts = parts;
        out.writeLength(id.bits());
    }

    /** Writes a signed or unsigned number. Redis uses the same opcode for both. */
    public void writeLong(long value) {
        out.writeLength(UNSIGNED);
        out.writeLength(value);
    }

    public void writeFloat(float value) {
        out.writeLength(FLOAT);
        out.writeLittleEndian(Float.floatToRawIntBits(value), Float.BYTES);
    }

    public void writeDouble(double value) {
        out.writeLength(DOUBLE);
        out.writeDouble(value);
    }

    public void writeString(byte[] value) {
        out.writeLength(STRING);
        out.writeString(value);
    }

    /** Writes a string that can be huge. Snapshots and full syncs share its chunks, and make no copy. */
    public void writeString(StringBytes value) {
        out.writeLength(STRING);
        if (parts != null && value instanceof ChunkedString chunked && chunked.length() > 0) {
            List<byte[]> chunks = chunked.sharePieces();
            out.writeLength(chunked.length());
            writeEach(chunks.size(), index -> out.writeBytes(chunks.get(index), 0, chunks.get(index).length));
        } else {
            out.writeString(value instanceof ChunkedString ? value : value.toByteArray());
        }
    }

    /** See {@link RdbWriter#writeRuns}. A type that needs this must also have items of its own. */
    public void writeRuns(Consumer<StringBytes.RunVisitor> string) {
        out.writeLength(STRING);
        out.writeRuns(string);
    }

    /** Writes a series that can be long. The function writes the fields for one index, perhaps later. */
    public void writeEach(int count, IntConsumer writer) {
        if (parts == null) {
            IntStream.range(0, count).forEach(writer);
        } else {
            parts.postpone(count, writer);
        }
    }

    /** Ends the value. */
    public void end() {
        out.writeLength(END);
        parts = null;
    }
}
