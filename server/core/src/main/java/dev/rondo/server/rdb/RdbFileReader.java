package dev.rondo.server.rdb;

import dev.rondo.server.resp.Ascii;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads RDB files of Redis 2.6 to 8.8 and Valkey up to 9.1. Checks the checksum, and refuses what Rondo can't
 * represent. Used by one thread at a time.
 */
public final class RdbFileReader {
    /**
     * Receives the content of a file in its order. The methods may take their time. All except {@link #key} do nothing
     * by default.
     */
    public interface Visitor {
        /** A fact about the file. */
        default void aux(String name, byte[] value) {}

        /** The code of a function library. */
        default void function(byte[] code) throws RdbFormatException {}

        /** The following keys belong to this database. */
        default void database(int number) throws RdbFormatException {}

        /**
         * Whether to go on without some data of a module that Rondo does not have. By default the file is refused.
         *
         * @param kind describes the data to operators
         */
        default boolean skips(String kind) {
            return false;
        }

        /** Valkey was still importing these slots, so the file has only a part of their keys. */
        default void importingSlots(int first, int last) {}

        /** A key before its value is decoded. Returns true if it has read the value, in place of {@link #key}. */
        default boolean takes(EncodedKey key) throws RdbFormatException {
            return false;
        }

        /** The value that is being decoded will take up to so much more memory. The method may throw. */
        default void expanding(long bytes) {}

        /**
         * A value of a known type can't be decoded. Returns null to refuse the file, as by default. Otherwise returns a
         * replacement, and has read to the end of the value; see {@link IntactFile#skipRest}.
         */
        default @Nullable Object undecodable(EncodedKey key, long remainingBytes, Exception cause)
                throws RdbFormatException {
            return null;
        }

        /**
         * A key.
         *
         * @param value a string or a collection, as {@link RdbWriter#writeValue} takes it
         * @param expireAtMs Unix time in milliseconds, or -1
         */
        void key(byte[] key, Object value, long expireAtMs) throws RdbFormatException;
    }

    /** A key with the file's RDB version, the type byte, and the reader at the beginning of the value. */
    public record EncodedKey(byte[] name, long expireAtMs, int version, int type, RdbReader in) {}

    private static final Logger LOG = LoggerFactory.getLogger(RdbFileReader.class);
    private static final Pattern HEADER = Pattern.compile("(?:REDIS(\\d)|VALKEY)(\\d{3})");
    private static final int HEADER_BYTES = 9;
    private static final int SLOTS = 16_384;
    private static final int CHECKSUM_BYTES = Long.BYTES;
    /** The first version with a checksum at the end. */
    private static final int FIRST_WITH_CHECKSUM = 5;

    /** The type of module values before the release of Redis 4.0. */
    private static final int EARLY_MODULE_VALUE = 6;

    /** The search modules of Redis and Valkey. They store their indexes beside the keys, even if there are none. */
    private static final Set<String> SEARCH_TYPES = Set.of("ft_index0", "scdtype00", "Vk-Search");

    private static final int METADATA_NAME_LENGTH = 4;
    private static final int METADATA_NAME_SHIFT = 8;
    private static final int METADATA_IS_OPTIONAL = 1;

    private final FileContent content;
    private final RdbReader in;
    private final RdbValue.Decoder types;
    private final Visitor visitor;
    private final boolean mayHaveMore;

    private long emptyKeys;

    private RdbFileReader(FileContent content, RdbValue.Decoder types, Visitor visitor, boolean mayHaveMore) {
        this.content = content;
        this.in = new RdbReader(content);
        this.types = types;
        this.visitor = visitor;
        this.mayHaveMore = mayHaveMore;
        in.beforeExpanding(visitor::expanding);
    }

    /**
     * Reads the whole file.
     *
     * @param size length of the file in bytes
     * @throws RdbFormatException if the file is damaged or contains something unknown; the message names the offset
     */
    public static void read(InputStream file, long size, RdbValue.Decoder types, Visitor visitor)
            throws RdbFormatException {
        read(file, size, types, visitor, false);
    }

    /**
     * As the other method, for a file that may go on after the snapshot. If it does, the caller must also call {@link
     * #checkBeginning}.
     *
     * @return the offset at which the snapshot ends
     */
    public static long readBeginning(InputStream file, long size, RdbValue.Decoder types, Visitor visitor)
            throws RdbFormatException {
        return read(file, size, types, visitor, true);
    }

    private static long read(InputStream file, long size, RdbValue.Decoder types, Visitor visitor, boolean mayHaveMore)
            throws RdbFormatException {
        RdbFileReader reader = new RdbFileReader(new FileContent(file, size), types, visitor, mayHaveMore);
        try {
            reader.readAll();
            if (reader.emptyKeys > 0) { // old versions of Redis wrote them, and newer ones skip them too
                LOG.warn("Keys of an RDB file that were skipped because they are empty: {}", reader.emptyKeys);
            }

            return reader.offset();
        } catch (RdbFormatException e) {
            throw new RdbFormatException(e.getMessage() + " (before offset " + reader.offset() + ")", e);
        }
    }

    /** Checks the checksum of a snapshot that ends at this offset. */
    public static void checkBeginning(InputStream file, long end) throws IOException, RdbFormatException {
        byte[] bytes = new byte[1 << 16];
        long checksum = 0;
        for (long left = end - CHECKSUM_BYTES; left > 0; ) {
            int count = file.readNBytes(bytes, 0, (int) Math.min(left, bytes.length));
            if (count == 0) {
                throw new EOFException("the file was cut while it was read");
            }
            checksum = Crc64.update(checksum, bytes, 0, count);
            left -= count;
        }
        byte[] expected = file.readNBytes(CHECKSUM_BYTES);
        long number = new RdbReader(expected, 0, expected.length).readLittleEndian(CHECKSUM_BYTES);
        if (number != 0 && number != checksum) {
            throw new RdbFormatException("wrong checksum (before offset " + end + ")");
        }
    }

    private long offset() {
        return content.size - in.remaining();
    }

    private void readAll() throws RdbFormatException {
        int version = readVersion();
        long expireAtMs = -1;
        while (true) {
            int opcode = in.readByte();
            switch (opcode) {
                case RdbOpcode.EXPIRY_MS -> expireAtMs = in.readLittleEndian(Long.BYTES);
                case RdbOpcode.EXPIRY_SECONDS -> expireAtMs = in.readLittleEndian(Integer.BYTES) * 1000;
                case RdbOpcode.IDLE -> in.readLength();
                case RdbOpcode.FREQUENCY -> in.readByte();
                case RdbOpcode.AUX -> visitor.aux(Ascii.string(in.readStringBytes()), in.readStringBytes());
                case RdbOpcode.FUNCTION -> visitor.function(in.readStringBytes());
                case RdbOpcode.DATABASE -> visitor.database(checkedDatabase(in.readLength()));
                case RdbOpcode.SIZES -> skipLengths(2);
                case RdbOpcode.SLOT_INFO -> skipLengths(3);
                case RdbOpcode.END -> {
                    if (version >= FIRST_WITH_CHECKSUM) {
                        checkSum();
                    }
                    return;
                }
                case RdbOpcode.EARLY_FUNCTION ->
                    throw new RdbFormatException("a function library in the format before Redis 7.0");
                case RdbOpcode.KEY_METADATA -> {
                    if (in.isOfValkey()) { // where the opcode is SLOT_IMPORT
                        readSlotImport();
                    } else {
                        skipMetadata(in, visitor::skips);
                    }
                }
                case RdbOpcode.MODULE_AUX -> skipModuleAux();
                default -> {
                    readKey(version, opcode, expireAtMs);
                    expireAtMs = -1;
                }
            }
        }
    }

    private void readKey(int version, int type, long expireAtMs) throws RdbFormatException {
        byte[] key = in.readStringBytes();
        if (type == EARLY_MODULE_VALUE) { // only the module can find its end
            throw ModuleId.of(in.readLength()).unknown();
        }
        if (type == ModuleId.RDB_TYPE) {
            ModuleId module = ModuleId.of(in.peekLength());
            if (!types.hasModuleType(module.name())) {
                in.readLength();
                if (!visitor.skips(module.kind())) {
                    throw module.unknown();
                }
                ModuleReader.skipFields(in);
                return;
            }
        }
        EncodedKey encoded = new EncodedKey(key, expireAtMs, version, type, in);
        if (visitor.takes(encoded)) {
            return;
        }
        Object value = readValue(encoded);
        if (value instanceof RdbValue collection && collection.isEmpty()) {
            emptyKeys++;
        } else {
            visitor.key(key, value, expireAtMs);
        }
    }

    private Object readValue(EncodedKey key) throws RdbFormatException {
        long remainingBytes = in.remaining();
        try {
            return in.readAnyValue(key.type, types);
        } catch (RdbFormatException | RuntimeException e) {
            Object replacement =
                    e.getCause() instanceof IOException ? null : visitor.undecodable(key, remainingBytes, e);
            if (replacement == null) {
                throw e;
            }
            return replacement;
        }
    }

    private void readSlotImport() throws RdbFormatException {
        in.readStringBytes(); // the name of the migration
        for (int ranges = in.readCount(); ranges > 0; ranges--) {
            long first = in.readLength();
            long last = in.readLength();
            if (first < 0 || first > last || last >= SLOTS) {
                throw new RdbFormatException("an import of the slots " + first + " to " + last);
            }
            visitor.importingSlots((int) first, (int) last);
        }
    }

    private int readVersion() throws RdbFormatException {
        Matcher header = HEADER.matcher(in.remaining() < HEADER_BYTES ? "" : Ascii.string(in.readBytes(HEADER_BYTES)));
        if (!header.matches()) {
            throw new RdbFormatException("not an RDB file");
        }
        boolean isOfValkey = header.group(1) == null;
        int version = Integer.parseInt(isOfValkey ? header.group(2) : header.group(1) + header.group(2));
        if (!RdbReader.supports(version) || isOfValkey != (version == RdbReader.VALKEY_VERSION)) {
            throw new RdbFormatException(
                    (isOfValkey ? "Valkey's " : "") + "RDB version " + version + ", which is not supported");
        }
        in.version(version);
        return version;
    }

    private static int checkedDatabase(long number) throws RdbFormatException {
        if (number < 0 || number > Integer.MAX_VALUE) {
            throw new RdbFormatException("database " + Long.toUnsignedString(number));
        }
        return (int) number;
    }

    private void skipLengths(int count) throws RdbFormatException {
        for (int i = 0; i < count; i++) {
            in.readLength();
        }
    }

    /** Compares the checksum. Files written with {@code rdbchecksum no} have 0. */
    private void checkSum() throws RdbFormatException {
        boolean hasMore = in.remaining() > CHECKSUM_BYTES;
        if (in.remaining() < CHECKSUM_BYTES || hasMore && !mayHaveMore) {
            throw new RdbFormatException(hasMore ? "bytes after the end" : "the checksum is missing");
        }
        long expected = in.readLittleEndian(CHECKSUM_BYTES);
        if (!hasMore && expected != 0 && expected != content.checksum) {
            throw new RdbFormatException("wrong checksum");
        }
    }

    /** Skips what a module stores beside the keys. */
    private void skipModuleAux() throws RdbFormatException {
        ModuleId module = ModuleId.of(in.readLength());
        if (SEARCH_TYPES.contains(module.name())) {
            LOG.warn("Rondo has no search, so it skips any indexes of the module type '{}'", module.name());
        } else if (!types.hasModuleType(module.name()) && !visitor.skips(module.kind())) {
            throw module.unknown();
        }
        ModuleReader.skipFields(in);
    }

    /**
     * Skips what modules know about the next key, if they or the caller allow that. For each class of metadata, there
     * is a number with its name and flags, and then a value.
     */
    static void skipMetadata(RdbReader in, Predicate<String> skips) throws RdbFormatException {

        for (int left = in.readCount(); left > 0; left--) {
            long bits = in.readLittleEndian(Integer.BYTES);
            String kind =
                    "metadata '" + ModuleId.text(bits >>> METADATA_NAME_SHIFT, METADATA_NAME_LENGTH) + "' of a module";
            if ((bits & METADATA_IS_OPTIONAL) == 0 && !skips.test(kind)) {
                throw new RdbFormatException(kind + ", which Rondo does not have");
            }
            ModuleReader.skipFields(in);
        }
    }

    /** A file, and the checksum of everything before its last eight bytes. */
    static final class FileContent implements RdbReader.Source {
        private final InputStream file;
        private final long size;
        private long position;
        private long checksum;

        FileContent(InputStream file, long size) {
            this.file = file;
            this.size = size;
        }

        @Override
        public long remaining() {
            return size - position;
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            int count = file.read(into, from, (int) Math.min(length, remaining()));
            if (count < 0) {
                throw new EOFException("the file was cut while it was read");
            }
            long checked = Math.min(count, size - CHECKSUM_BYTES - position);
            if (checked > 0) {
                checksum = Crc64.update(checksum, into, from, from + (int) checked);
            }
            position += count;
            return count;
        }
    }
}
