package dev.rondo.server.rdb;

import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.LittleEndian;
import dev.rondo.server.encoding.StringBytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The payload of DUMP and RESTORE: the type and value in RDB encoding, two bytes for the RDB version, and eight bytes
 * for the {@link Crc64}. Version and checksum are little-endian. Pure functions.
 */
public final class DumpPayload {
    private static final int VERSION_BYTES = Short.BYTES;
    static final int FOOTER_BYTES = VERSION_BYTES + Long.BYTES;

    /** The size of each piece of a payload that is too large for one request. Such arrays waste little of the heap. */
    public static final int PIECE_BYTES = 16_000;

    private DumpPayload() {}

    public static byte[] of(Object value) {
        return of(value, new RdbWriter());
    }

    /** As {@link #of}, for cases where time matters more than size. */
    public static byte[] uncompressed(Object value) {
        return of(value, RdbWriter.uncompressed());
    }

    /** As {@link #uncompressed(Object)}, for a server that can load the value. */
    public static byte[] uncompressed(Object value, Dialect dialect) {
        return of(value, new RdbWriter(dialect, false));
    }

    /**
     * As {@link #of}, for a large string, without one array for the payload.
     *
     * @param room is told the size before the payload is allocated. It may throw
     */
    public static ChunkedString inChunks(ChunkedString string, LongConsumer room) {
        RdbWriter part = new RdbWriter();
        part.writeByte(RdbReader.TYPE_STRING);
        LargeStringWriter blocks = new LargeStringWriter(string::forEachRun, part);
        room.accept(blocks.bodyBytes());
        ChunkedString payload = new ChunkedString();
        long[] checksum = {0};
        RdbWriter.Drain toPayload = () -> {
            checksum[0] = Crc64.update(checksum[0], part.array(), 0, part.size());
            payload.append(StringBytes.of(part.array(), 0, part.size()), ChunkPool.NONE);
            part.reset();
        };
        try {
            part.writeThrough(toPayload, blocks::writeBody);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        payload.append(StringBytes.of(sealed(part, RdbWriter.VERSION, checksum[0])), ChunkPool.NONE);
        return payload;
    }

    private static byte[] of(Object value, RdbWriter writer) {
        int type = RdbWriter.typeOf(value, writer.dialect());
        writer.writeByte(type);
        writer.writeValue(value);
        return sealed(writer, RdbWriter.versionOf(type));
    }

    /** Adds the version and the checksum to the written bytes, and returns them all. */
    static byte[] sealed(RdbWriter writer, int version) {
        return sealed(writer, version, 0);
    }

    private static byte[] sealed(RdbWriter writer, int version, long checksumSoFar) {
        writer.writeLittleEndian(version, VERSION_BYTES);
        writer.writeLittleEndian(Crc64.update(checksumSoFar, writer.array(), 0, writer.size()), Long.BYTES);
        return writer.toByteArray();
    }

    /** The end of a payload whose type and value have this checksum. */
    public static byte[] footer(int version, long checksum) {
        return sealed(RdbWriter.uncompressed(), version, checksum);
    }

    /** Whether the version is supported and the checksum is correct. */
    public static boolean isIntact(byte[] payload) {
        int footer = payload.length - FOOTER_BYTES;
        if (footer < 0) {
            return false;
        }
        int checksum = footer + VERSION_BYTES;
        return RdbReader.supports(versionOf(payload))
                && LittleEndian.read(payload, checksum, Long.BYTES) == Crc64.update(0, payload, 0, checksum);
    }

    /** Whether the version is supported and the checksum is zero. Redis 8 restores such a payload unchecked. */
    public static boolean lacksChecksum(byte[] payload) {
        return payload.length >= FOOTER_BYTES
                && RdbReader.supports(versionOf(payload))
                && LittleEndian.read(payload, payload.length - Long.BYTES, Long.BYTES) == 0;
    }

    /** Returns the RDB version in the footer. */
    public static int versionOf(byte[] payload) {
        return (int) LittleEndian.read(payload, payload.length - FOOTER_BYTES, VERSION_BYTES);
    }

    /** Returns the value of an {@linkplain #isIntact intact} payload. Like Redis, ignores any bytes after the value. */
    public static Object parse(byte[] payload, RdbValue.Decoder types) throws RdbFormatException {
        return parse(payload, types, bytes -> {});
    }

    /** As {@link #parse(byte[], RdbValue.Decoder)}. See {@link RdbReader#beforeExpanding} for {@code room}. */
    public static Object parse(byte[] payload, RdbValue.Decoder types, LongConsumer room) throws RdbFormatException {
        RdbReader reader = new RdbReader(payload, 0, payload.length);
        reader.beforeExpanding(room);
        if (payload.length >= FOOTER_BYTES) {
            reader.version(versionOf(payload));
        }
        int type = reader.readByte();
        if (type == RdbOpcode.KEY_METADATA && !reader.isOfValkey()) {
            RdbFileReader.skipMetadata(reader, kind -> false);
            type = reader.readByte();
        }
        return reader.readValue(type, types);
    }

    /** Prepares a reader for a part of the payload with this footer. The caller checks the checksum. */
    public static RdbReader prepare(RdbReader reader, byte[] footer, LongConsumer room) throws RdbFormatException {
        if (footer.length != FOOTER_BYTES || !RdbReader.supports(versionOf(footer))) {
            throw new RdbFormatException("unknown version");
        }
        reader.beforeExpanding(room);
        reader.version(versionOf(footer));
        return reader;
    }

    /** The module type of the value in a payload; null if it has another type, or is damaged. */
    public static @Nullable ModuleId moduleOf(byte[] payload) {
        RdbReader reader = new RdbReader(payload, 0, payload.length);
        try {
            return reader.readByte() == ModuleId.RDB_TYPE ? ModuleId.of(reader.readLength()) : null;
        } catch (RdbFormatException e) {
            return null;
        }
    }
}
