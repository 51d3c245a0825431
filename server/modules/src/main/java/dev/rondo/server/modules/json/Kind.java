package dev.rondo.server.modules.json;

import dev.rondo.server.encoding.ObjectSize;
import java.math.BigInteger;
import java.util.Locale;

/** The types of JSON values. No value ever changes. Scalars have no wrapper, because documents have millions. */
enum Kind {
    /** This constant is also the value. */
    NULL,
    /** A {@link Boolean}. */
    BOOLEAN,
    /** A {@link Long}, a finite {@link Double}, or a {@link BigInteger} from 2^63 to 2^64 - 1. */
    NUMBER,
    /** A {@code byte[]}; see {@link JsonStrings}. */
    STRING,
    /** A {@link JsonArray}. */
    ARRAY,
    /** A {@link JsonObject}. */
    OBJECT;

    private static final long NUMBER_BYTES = ObjectSize.of(Long.BYTES);
    private static final long BIG_INTEGER_BYTES = 64;

    static Kind of(Object value) {
        return switch (value) {
            case byte[] _ -> STRING;
            case Number _ -> NUMBER;
            case JsonArray _ -> ARRAY;
            case Container _ -> OBJECT;
            case Boolean _ -> BOOLEAN;
            default -> NULL;
        };
    }

    /** The memory of a value with all that it contains, in constant time. Shared parts count each time. */
    static long footprintOf(Object value) {
        return switch (of(value)) {
            case NULL, BOOLEAN -> 0;
            case NUMBER -> value instanceof BigInteger ? BIG_INTEGER_BYTES : NUMBER_BYTES;
            case STRING -> ObjectSize.ofArray(((byte[]) value).length);
            case ARRAY, OBJECT -> ((Container) value).footprintBytes();
        };
    }

    static int depthOf(Object value) {
        return value instanceof Container container ? container.depth() : 0;
    }

    /** Whether two values have the same content. The order of members does not matter, and 1 is not 1.0. */
    static boolean areEqual(Object one, Object other, Budget budget) {
        budget.spend(1);
        return switch (one) {
            case byte[] first when other instanceof byte[] second -> JsonStrings.areEqual(first, second, budget);
            case Double first when other instanceof Double second -> JsonNumbers.compare(first, second) == 0;
            case Container first
            when other instanceof Container second ->
                of(first) == of(second) && first.size() == second.size() && haveEqualValues(first, second, budget);
            default -> one.equals(other);
        };
    }

    private static boolean haveEqualValues(Container one, Container other, Budget budget) {
        for (int i = 0; i < one.size(); i++) {
            int position = i;
            if (one instanceof JsonObject object) {
                budget.spendOnBytes(object.name(i).length);
                position = ((JsonObject) other).find(object.name(i));
            }
            if (position < 0 || !areEqual(one.get(i), other.get(position), budget)) {
                return false;
            }
        }
        return true;
    }

    String redisName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
