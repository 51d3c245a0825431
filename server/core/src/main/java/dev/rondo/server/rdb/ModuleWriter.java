package dev.rondo.server.rdb;

import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringBytes;
import java.util.function.Consumer;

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
    private final Consumer<ChunkedString> chunks;

    /** Begins a value with its id. */
    public ModuleWriter(ModuleId id, RdbWriter out) {
        this(id, out, out::writeString);
    }

    ModuleWriter(ModuleId id, RdbWriter out, Consumer<ChunkedString> chunks) {
        this.out = out;
        this.chunks = chunks;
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
        if (value instanceof ChunkedString chunked) {
            out.writeLength(STRING);
            chunks.accept(chunked);
        } else {
            writeString(value.toByteArray());
        }
    }

    /** Ends the value. */
    public void end() {
        out.writeLength(END);
    }
}
