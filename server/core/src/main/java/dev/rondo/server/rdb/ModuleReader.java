package dev.rondo.server.rdb;

import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringValue;

/** Reads the fields of one module value; see {@link ModuleWriter}. A field of another kind is an error. */
public final class ModuleReader {
    private final RdbReader in;
    private final ModuleId id;

    /** Reads the id that begins a value. */
    public ModuleReader(RdbReader in) throws RdbFormatException {
        this.in = in;
        this.id = ModuleId.of(in.readLength());
    }

    /** The version of the encoding that the writer has used. */
    public int version() {
        return id.version();
    }

    public long readLong() throws RdbFormatException {
        expect(ModuleWriter.UNSIGNED);
        return in.readLength();
    }

    /** Reads the number of elements that follow. The input is long enough for them, so it is safe to allocate. */
    public int readCount() throws RdbFormatException {
        expect(ModuleWriter.UNSIGNED);
        return in.readCount();
    }

    public float readFloat() throws RdbFormatException {
        expect(ModuleWriter.FLOAT);
        return Float.intBitsToFloat((int) in.readLittleEndian(Float.BYTES));
    }

    public double readDouble() throws RdbFormatException {
        expect(ModuleWriter.DOUBLE);
        return in.readDouble();
    }

    public byte[] readString() throws RdbFormatException {
        expect(ModuleWriter.STRING);
        return in.readStringBytes();
    }

    /** Reads a string that can be huge. */
    public ChunkedString readChunks() throws RdbFormatException {
        expect(ModuleWriter.STRING);
        Object string = in.readString();
        if (string instanceof ChunkedString large) {
            return large;
        }
        ChunkedString small = new ChunkedString();
        small.append(StringValue.view(string), ChunkPool.NONE);
        return small;
    }

    /** Opens a string that need not fit into memory. The caller must read all of it before the next field. */
    public RdbReader openString() throws RdbFormatException {
        expect(ModuleWriter.STRING);
        return in.openString();
    }

    /** See {@link RdbReader#requireRoom}. */
    public void requireRoom(long bytes) {
        in.requireRoom(bytes);
    }

    /** Checks that the value has no more fields. */
    public void end() throws RdbFormatException {
        expect(ModuleWriter.END);
    }

    private void expect(int opcode) throws RdbFormatException {
        if (in.readLength() != opcode) {
            throw new RdbFormatException("unexpected field in a value of the module type '" + id.name() + "'");
        }
    }

    /** Skips the fields of a value, and its end. */
    static void skipFields(RdbReader in) throws RdbFormatException {
        for (int opcode = (int) in.readLength(); opcode != ModuleWriter.END; opcode = (int) in.readLength()) {
            switch (opcode) {
                case ModuleWriter.SIGNED, ModuleWriter.UNSIGNED -> in.readLength();
                case ModuleWriter.FLOAT -> in.readBytes(Float.BYTES);
                case ModuleWriter.DOUBLE -> in.readBytes(Double.BYTES);
                case ModuleWriter.STRING -> in.readStringBytes();
                default -> throw new RdbFormatException("unknown part " + opcode + " of a module's value");
            }
        }
    }
}
