package dev.rondo.server.rdb;

import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Locale;

/**
 * Writes an RDB file: a header, facts about the file, function libraries, the keys of each database, and a checksum.
 * Used by one thread at a time.
 *
 * @see <a href="https://github.com/redis/redis/blob/7.2/src/rdb.c">rdb.c, for the format</a>
 */
public final class RdbFileWriter {
    private static final int BUFFER_BYTES = 1 << 16;
    /** The JDK copies what is written together to memory that the thread keeps. */
    private static final int MAX_WRITTEN_BYTES = 1 << 18;
    /** Bytes after which the file is forced to disk. Otherwise, the last sync holds up all other writes to the disk. */
    private static final long FORCED_BYTES = 32 << 20;

    private final WritableByteChannel out;
    private final RdbWriter buffer;
    private final byte[] header;
    private final int headerVersion;
    private int version;
    private long checksum;
    private long written;
    private long forced;

    /** Begins a file, which must be empty. */
    public RdbFileWriter(FileChannel file) {
        this(file, RdbWriter.VERSION, Dialect.RONDO);
    }

    /**
     * Begins a file or a stream. The header of a stream keeps this version, even if a key needs a newer one. Readers
     * decide by the type of each value, so an older one then fails at that key.
     */
    public RdbFileWriter(WritableByteChannel out, int leastVersion, Dialect dialect) {
        this.out = out;
        this.buffer = new RdbWriter(dialect, true);
        this.headerVersion = switch (dialect) {
            case VALKEY_9 -> RdbReader.VALKEY_VERSION;
            case REDIS_7_2 -> RdbWriter.VERSION;
            default -> leastVersion;
        };
        this.header = header(headerVersion);
        this.version = headerVersion;
        buffer.writeBytes(header, 0, header.length);
    }

    private static byte[] header(int version) {
        return Ascii.bytes(
                String.format(Locale.ROOT, version == RdbReader.VALKEY_VERSION ? "VALKEY%03d" : "REDIS%04d", version));
    }

    /** Writes a fact about the file. Readers ignore names that they don't know. */
    public void aux(String name, byte[] value) {
        buffer.writeByte(RdbOpcode.AUX);
        buffer.writeString(Ascii.bytes(name));
        buffer.writeString(value);
    }

    /** As the other method, for a text. */
    public void aux(String name, String value) {
        aux(name, Ascii.bytes(value));
    }

    /** Writes a function library. */
    public void function(byte[] code) {
        buffer.writeByte(RdbOpcode.FUNCTION);
        buffer.writeString(code);
    }

    /**
     * Begins a database.
     *
     * @param keys number of keys, which may be an estimate
     * @param expiring number of keys with an expiry, which may be an estimate
     */
    public void database(int number, long keys, long expiring) {
        buffer.writeByte(RdbOpcode.DATABASE);
        buffer.writeLength(number);
        buffer.writeByte(RdbOpcode.SIZES);
        buffer.writeLength(keys);
        buffer.writeLength(expiring);
    }

    /** Writes a key of the current database; see {@link RdbWriter#writeKey}. */
    public void key(byte[] key, long expireAtMs, Object value) throws IOException {
        version = Math.max(version, buffer.beginKey(key, expireAtMs, value));
        buffer.writeThrough(this::flush, () -> buffer.writeValue(value));
        if (buffer.size() >= BUFFER_BYTES) {
            flush();
        }
    }

    /**
     * Writes keys of the current database.
     *
     * @param keys what {@link RdbWriter#writeKey} has written
     * @param keysVersion the highest version that it has returned
     */
    public void keys(byte[] keys, int length, int keysVersion) throws IOException {
        flush();
        write(keys, length);
        version = Math.max(version, keysVersion);
    }

    private void flush() throws IOException {
        write(buffer.array(), buffer.size());
        buffer.reset();
    }

    private void write(byte[] bytes, int length) throws IOException {
        checksum = Crc64.update(checksum, bytes, 0, length);
        for (int at = 0; at < length; ) {
            at += out.write(ByteBuffer.wrap(bytes, at, Math.min(length - at, MAX_WRITTEN_BYTES)));
        }
        written += length;
        if (written - forced >= FORCED_BYTES && out instanceof FileChannel file) {
            file.force(false);
            forced = written;
        }
    }

    /** Writes the end, and waits until the file is on disk. Returns its size in bytes. */
    public long finish() throws IOException {
        buffer.writeByte(RdbOpcode.END);
        flush();
        if (version != headerVersion && out instanceof FileChannel file) {
            raiseVersion(file);
        }
        buffer.writeLittleEndian(checksum, Long.BYTES);
        flush();
        if (out instanceof FileChannel file) {
            file.force(true);
        }
        return written;
    }

    /**
     * Writes the version that the keys need into the header, so that older readers accept the file whenever they can. A
     * CRC without an initial value is linear. So the new checksum is the old one, combined with that of the changed
     * bits followed by zeros.
     */
    private void raiseVersion(FileChannel file) throws IOException {
        byte[] newHeader = header(version);
        ByteBuffer bytes = ByteBuffer.wrap(newHeader);
        while (bytes.hasRemaining()) {
            file.write(bytes, bytes.position());
        }
        byte[] change = new byte[header.length];
        for (int i = 0; i < change.length; i++) {
            change[i] = (byte) (header[i] ^ newHeader[i]);
        }
        long changed = Crc64.update(0, change, 0, change.length);
        byte[] zeros = new byte[BUFFER_BYTES];
        for (long left = written - header.length; left > 0; left -= zeros.length) {
            changed = Crc64.update(changed, zeros, 0, (int) Math.min(left, zeros.length));
        }
        checksum ^= changed;
    }
}
