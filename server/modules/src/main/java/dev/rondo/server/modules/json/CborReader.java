package dev.rondo.server.modules.json;

import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads the part of CBOR (RFC 8949) that Redis writes: definite lengths, and the typed arrays of RFC 8746. */
final class CborReader {
    private enum Major {
        UNSIGNED,
        NEGATIVE,
        BYTES,
        TEXT,
        ARRAY,
        MAP,
        TAG,
        SIMPLE
    }

    private static final List<Major> MAJORS = List.of(Major.values());
    private static final int INFO_BITS = 5;
    private static final int INFO_MASK = (1 << INFO_BITS) - 1;
    private static final int ONE_BYTE_FOLLOWS = 24;
    private static final int EIGHT_BYTES_FOLLOW = 27;

    /** The tags of little-endian arrays. Redis has invented the one for BF16. */
    private static final Map<Long, FloatType> FLOAT_TAGS =
            Map.of(84L, FloatType.F16, 85L, FloatType.F32, 86L, FloatType.F64, 0x10000L, FloatType.BF16);

    private static final Set<Long> UNSIGNED_TAGS = Set.of(64L, 69L, 70L, 71L);
    private static final Set<Long> SIGNED_TAGS = Set.of(72L, 77L, 78L, 79L);

    private final RdbReader in;
    private final Budget budget;

    private CborReader(RdbReader in, Budget budget) {
        this.in = in;
        this.budget = budget;
    }

    static Object read(RdbReader in, int maxDepth, Budget budget) throws MalformedJsonException, RdbFormatException {
        CborReader reader = new CborReader(in, budget);
        Object root = reader.value(maxDepth);
        require(in.remaining() == 0);
        return root;
    }

    private Object value(int levels) throws MalformedJsonException, RdbFormatException {
        int head = (int) bigEndian(1);
        long argument = argument(head);
        Object value = switch (MAJORS.get(head >>> INFO_BITS)) {
            case UNSIGNED -> JsonNumbers.unsigned(argument);
            case NEGATIVE -> {
                require(argument >= 0);
                yield -1 - argument;
            }
            case BYTES -> throw invalid();
            case TEXT -> text(count(argument));
            case ARRAY -> items(count(argument), false, JsonDocument.descend(levels));
            case MAP -> JsonObject.of(items(count(argument), true, JsonDocument.descend(levels)));
            case TAG -> {
                require(levels > 0);
                yield typedArray(argument);
            }
            case SIMPLE -> simple(head & INFO_MASK, argument);
        };
        return budget.built(value);
    }

    /** RFC 8949, section 3.3. */
    private static Object simple(int info, long bits) throws MalformedJsonException {
        return switch (info) {
            case 20 -> false;
            case 21 -> true;
            case 22 -> Kind.NULL;
            case 25 -> FloatType.F16.decode(bits);
            case 26 -> FloatType.F32.decode(bits);
            case 27 -> FloatType.F64.decode(bits);
            default -> throw invalid();
        };
    }

    private byte[] text(int length) throws MalformedJsonException, RdbFormatException {
        byte[] utf8 = in.readBytes(length);
        return JsonStrings.checked(utf8, budget);
    }

    private JsonArray items(int count, boolean haveNames, int levels)
            throws MalformedJsonException, RdbFormatException {
        JsonArray.Builder items = new JsonArray.Builder();
        for (int i = 0; i < count; i++) {
            if (haveNames) {
                Object name = value(0);
                require(name instanceof byte[]);
                items.add(name);
            }
            items.add(value(levels));
        }
        return items.build();
    }

    private JsonArray typedArray(long tag) throws MalformedJsonException, RdbFormatException {
        FloatType floats = FLOAT_TAGS.get(tag);
        boolean isSigned = SIGNED_TAGS.contains(tag);
        require(floats != null || isSigned || UNSIGNED_TAGS.contains(tag));
        int width = floats != null ? floats.bytes() : 1 << (int) (tag % 4);
        int unusedBits = Long.SIZE - Byte.SIZE * width;
        int head = (int) bigEndian(1);
        int length = count(argument(head));
        require(MAJORS.get(head >>> INFO_BITS) == Major.BYTES && length % width == 0);
        JsonArray.Builder numbers = new JsonArray.Builder();
        for (int at = 0; at < length; at += width) {
            long highBits = Long.reverseBytes(bigEndian(width));
            if (floats != null) {
                numbers.add(budget.built(floats.shown(floats.decode(highBits >>> unusedBits))));
            } else {
                numbers.add(budget.built(
                        isSigned ? highBits >> unusedBits : JsonNumbers.unsigned(highBits >>> unusedBits)));
            }
        }
        return numbers.build();
    }

    private long argument(int head) throws MalformedJsonException, RdbFormatException {
        int info = head & INFO_MASK;
        require(info <= EIGHT_BYTES_FOLLOW);
        return info < ONE_BYTE_FOLLOWS ? info : bigEndian(1 << info - ONE_BYTE_FOLLOWS);
    }

    private long bigEndian(int bytes) throws MalformedJsonException, RdbFormatException {
        long value = 0;
        for (int left = count(bytes); left > 0; left--) {
            value = value << Byte.SIZE | in.readByte();
        }
        return value;
    }

    private int count(long claimed) throws MalformedJsonException {
        require(claimed >= 0 && claimed <= Math.min(in.remaining(), RdbReader.MAX_ARRAY));
        return (int) claimed;
    }

    private static void require(boolean isValid) throws MalformedJsonException {
        if (!isValid) {
            throw invalid();
        }
    }

    private static MalformedJsonException invalid() {
        return new MalformedJsonException("invalid CBOR");
    }
}
