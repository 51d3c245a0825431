package dev.rondo.server.rdb;

import java.util.function.LongConsumer;

/**
 * The payload of DUMP and RESTORE: the type and value in RDB encoding, two bytes for the RDB version, and eight bytes
 * for the {@link Crc64}. Version and checksum are little-endian. Pure functions.
 */
public final class DumpPayload {
    private static final int VERSION_BYTES = Short.BYTES;
    static final int FOOTER_BYTES = VERSION_BYTES + Long.BYTES;

    private DumpPayload() {}

    public static byte[] of(Object value) {
        return of(value, new RdbWriter());
    }

    /** As {@link #of}, for cases where time matters more than size. */
    public static byte[] uncompressed(Object value) {
        return of(value, RdbWriter.uncompressed());
    }

    private static byte[] of(Object value, RdbWriter writer) {
        int type = RdbWriter.typeOf(value);
        writer.writeByte(type);
        writer.writeValue(value);
        return sealed(writer, RdbWriter.versionOf(type));
    }

    /** Adds the version and the checksum to the written bytes, and returns them all. */
    static byte[] sealed(RdbWriter writer, int version) {
        writer.writeLittleEndian(version, VERSION_BYTES);
        writer.writeLittleEndian(Crc64.update(0, writer.array(), 0, writer.size()), Long.BYTES);
        return writer.toByteArray();
    }

    /** Whether the version is supported and the checksum is correct. */
    public static boolean isIntact(byte[] payload) {
        int footer = payload.length - FOOTER_BYTES;
        if (footer < 0) {
            return false;
        }
        int checksum = footer + VERSION_BYTES;
        return RdbReader.supports(versionOf(payload))
                && littleEndian(payload, checksum, Long.BYTES) == Crc64.update(0, payload, 0, checksum);
    }

    /** Returns the RDB version in the footer. */
    public static int versionOf(byte[] payload) {
        return (int) littleEndian(payload, payload.length - FOOTER_BYTES, VERSION_BYTES);
    }

    private static long littleEndian(byte[] bytes, int from, int count) {
        long value = 0;
        for (int i = 0; i < count; i++) {
            value |= (bytes[from + i] & 0xffL) << 8 * i;
        }
        return value;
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
        return reader.readValue(reader.readByte(), types);
    }
}
