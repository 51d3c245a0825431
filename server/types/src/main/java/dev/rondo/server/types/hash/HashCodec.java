package dev.rondo.server.types.hash;

import dev.rondo.server.datatype.ItemReader;
import dev.rondo.server.datatype.MemberDecoder;
import dev.rondo.server.datatype.MemberItems;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.Listpack;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.rdb.Ziplist;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encodings of a hash: pairs of strings, or one string that is a listpack, ziplist or zipmap. Stateless.
 *
 * <p>A hash with expiring fields has an encoding of Redis 7.4. It begins with the earliest expiry time. Each field has
 * the difference between its expiry time and the earliest one, plus 1; or 0 if it does not expire. The release
 * candidates of Redis 7.4 had no earliest time. Valkey 9 has an encoding of its own, with a time after each field.
 */
final class HashCodec implements ValueCodec<HashValue> {
    private static final int PAIRS = 4;
    private static final int ZIPMAP = 9;
    private static final int ZIPLIST = 13;
    private static final int LISTPACK = 16;
    private static final int EARLY_PAIRS_WITH_TIMES = 22;
    private static final int EARLY_LISTPACK_WITH_TIMES = 23;
    private static final int PAIRS_WITH_TIMES = 24;
    private static final int LISTPACK_WITH_TIMES = 25;
    private static final int PAIRS_OF_VALKEY = RdbReader.VALKEY + 22;
    private static final int TRIPLE = 3;
    /** The expiry time of a field that does not expire, in the encoding of Valkey. */
    private static final long NEVER = -1;

    @Override
    public List<Integer> types() {
        return List.of(
                PAIRS,
                ZIPMAP,
                ZIPLIST,
                LISTPACK,
                EARLY_PAIRS_WITH_TIMES,
                EARLY_LISTPACK_WITH_TIMES,
                PAIRS_WITH_TIMES,
                LISTPACK_WITH_TIMES,
                PAIRS_OF_VALKEY);
    }

    @Override
    public HashValue read(int type, RdbReader in) throws RdbFormatException {
        MemberDecoder<HashValue> fields = members(type, in);
        if (fields != null) {
            return readFields(fields, in);
        }
        return switch (type) {
            case ZIPMAP -> fromElements(Ziplist.readZipmap(in.readStringBytes()));
            case ZIPLIST -> fromElements(Ziplist.read(in.readStringBytes()));
            case LISTPACK -> fromListpack(in.readDistinct(2));
            case EARLY_LISTPACK_WITH_TIMES -> readTriples(in);
            default -> {
                in.readLittleEndian(Long.BYTES); // the earliest expiry time
                yield readTriples(in);
            }
        };
    }

    @Override
    public @Nullable MemberDecoder<HashValue> members(int type, RdbReader in) throws RdbFormatException {
        return switch (type) {
            case PAIRS -> decoder((hash, pair) -> put(hash, pair.readStringBytes(), pair.readStringBytes(), 0));
            case EARLY_PAIRS_WITH_TIMES -> pairsWithTimes(1); // so that the differences are the times
            case PAIRS_WITH_TIMES -> pairsWithTimes(in.readLittleEndian(Long.BYTES));
            case PAIRS_OF_VALKEY -> decoder(HashCodec::readPairOfValkey);
            default -> null;
        };
    }

    private static MemberDecoder<HashValue> decoder(MemberDecoder.Step<HashValue> step) {
        return new MemberDecoder<>(HashValue.class, HashValue::new, step);
    }

    private static HashValue readFields(MemberDecoder<HashValue> fields, RdbReader in) throws RdbFormatException {
        int count = in.readCount();
        HashValue hash = new HashValue();
        hash.expect(count, Limits.DEFAULT);
        for (int left = count; left > 0; left--) {
            fields.readInto(hash, in);
        }
        return hash;
    }

    private static HashValue fromElements(List<byte[]> elements) throws RdbFormatException {
        if (elements.size() % 2 != 0) {
            throw new RdbFormatException("field without a value");
        }
        HashValue hash = new HashValue();
        for (int i = 0; i < elements.size(); i += 2) {
            if (!hash.put(elements.get(i), elements.get(i + 1), Limits.DEFAULT)) {
                throw repeated();
            }
        }
        return hash;
    }

    private static HashValue fromListpack(Listpack pack) throws RdbFormatException {
        if (pack.count() % 2 != 0) {
            throw new RdbFormatException("field without a value");
        }
        return new HashValue(pack);
    }

    private static MemberDecoder<HashValue> pairsWithTimes(long earliestMs) {
        return decoder((hash, in) -> {
            long time = in.readLength();
            byte[] field = in.readStringBytes();
            put(hash, field, in.readStringBytes(), time == 0 ? 0 : earliestMs + time - 1);
        });
    }

    /** Reads a field, its value and its expiry time. */
    private static void readPairOfValkey(HashValue hash, RdbReader in) throws RdbFormatException {
        byte[] field = in.readStringBytes();
        byte[] value = in.readStringBytes();
        long atMs = in.readLittleEndian(Long.BYTES);
        put(hash, field, value, atMs == NEVER ? 0 : atMs);
    }

    /** Reads a listpack in which fields, values and expiry times alternate. */
    private static HashValue readTriples(RdbReader in) throws RdbFormatException {
        Listpack pack = in.readListpack();
        if (pack.count() % TRIPLE != 0) {
            throw new RdbFormatException("field without a value or a time");
        }
        HashValue hash = new HashValue();
        for (int at = pack.first(); at != Listpack.NONE; ) {
            int valueAt = pack.next(at);
            int timeAt = pack.next(valueAt);
            if (!pack.isLong(timeAt)) {
                throw new RdbFormatException("time of a field that is no number");
            }
            put(hash, pack.get(at), pack.get(valueAt), pack.toLong(timeAt));
            at = pack.next(timeAt);
        }
        return hash;
    }

    private static void put(HashValue hash, byte[] field, byte[] value, long expireAtMs) throws RdbFormatException {
        if (!hash.put(field, value, Limits.DEFAULT)) {
            throw repeated();
        }
        if (expireAtMs < 0) {
            throw new RdbFormatException("negative time of a field");
        }
        if (expireAtMs > 0) {
            hash.expireAt(field, Math.min(expireAtMs, HashValue.MAX_EXPIRY_MS));
        }
    }

    private static RdbFormatException repeated() {
        return new RdbFormatException("field repeated");
    }

    @Override
    public int typeOf(HashValue value) {
        if (value.earliestExpiryMs() != Long.MAX_VALUE) {
            return PAIRS_WITH_TIMES;
        }
        return value.pack() != null ? LISTPACK : PAIRS;
    }

    @Override
    public int typeOf(HashValue value, Dialect dialect) {
        int type = typeOf(value);
        return type == PAIRS_WITH_TIMES && dialect == Dialect.VALKEY_9 ? PAIRS_OF_VALKEY : type;
    }

    @Override
    public void write(HashValue value, RdbWriter out) {
        long earliestMs = value.earliestExpiryMs();
        boolean withTimes = earliestMs != Long.MAX_VALUE;
        Listpack pack = value.pack();
        if (pack != null && !withTimes) {
            out.writeListpack(pack);
            return;
        }
        writeEarliest(earliestMs, out);
        out.writeLength(value.size());
        value.forEach((field, content) -> writeField(field, content, value.expiryOf(field), earliestMs, out));
    }

    private static void writeEarliest(long earliestMs, RdbWriter out) {
        if (earliestMs != Long.MAX_VALUE && out.dialect() != Dialect.VALKEY_9) {
            out.writeLittleEndian(earliestMs, Long.BYTES);
        }
    }

    private static void writeField(byte[] name, byte[] value, long expireAtMs, long earliestMs, RdbWriter out) {
        boolean withTimes = earliestMs != Long.MAX_VALUE;
        if (withTimes && out.dialect() != Dialect.VALKEY_9) {
            out.writeLength(expireAtMs == HashValue.NO_EXPIRY ? 0 : expireAtMs - earliestMs + 1);
        }
        out.writeString(name);
        out.writeString(value);
        if (withTimes && out.dialect() == Dialect.VALKEY_9) {
            out.writeLittleEndian(expireAtMs == HashValue.NO_EXPIRY ? NEVER : expireAtMs, Long.BYTES);
        }
    }

    /** A field with its value, and its expiry or {@link HashValue#NO_EXPIRY}. */
    private record Field(byte[] name, byte[] value, long expireAtMs) {}

    @Override
    public MemberItems<?> itemWriter(HashValue hash) {
        long earliestMs = hash.earliestExpiryMs();
        return new MemberItems<Field>(hash) {
            @Override
            protected long scan(long from) {
                return hash.scan(from, (name, value) -> found(name, new Field(name, value, hash.expiryOf(name))));
            }

            @Override
            protected @Nullable Field find(byte[] name) {
                byte[] value = hash.get(name);
                return value == null ? null : new Field(name, value, hash.expiryOf(name));
            }

            @Override
            protected void write(Field field, RdbWriter out) {
                out.writeString(field.name);
                out.writeString(field.value);
                out.writeLength(field.expireAtMs + 1);
            }

            @Override
            protected void beginInFile(RdbWriter out) {
                writeEarliest(earliestMs, out);
            }

            @Override
            protected void writeInFile(Field field, RdbWriter out) {
                writeField(field.name, field.value, field.expireAtMs, earliestMs, out);
            }
        };
    }

    @Override
    public ItemReader itemReader(int type) {
        HashValue hash = new HashValue();
        return ItemReader.of(hash, in -> {
            byte[] name = in.readStringBytes();
            hash.put(name, in.readStringBytes(), Limits.DEFAULT);
            long expireAtMs = in.readLength() - 1;
            if (expireAtMs >= 0) {
                hash.expireAt(name, expireAtMs);
            }
        });
    }
}
