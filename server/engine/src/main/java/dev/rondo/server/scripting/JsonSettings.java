package dev.rondo.server.scripting;

import dev.rondo.lua.Arguments;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The settings of one instance of the module cjson, and the functions with which scripts change them. */
final class JsonSettings {
    /** A table is encoded as an array, even an empty one, if its metatable has this field. */
    static final String ARRAY_MARK = "__is_cjson_array";

    private static final int DEFAULT_MAX_DEPTH = 1000;
    private static final int MAX_DIGITS = 14;
    private static final int INVALID_AS_NULL = 2;
    private static final List<String> OFF_ON = List.of("off", "on");
    private static final List<String> OFF_ON_NULL = List.of("off", "on", "null");

    private boolean sparseAsObject;
    private int sparseRatio = 2;
    private int sparseSafe = 10;
    private int encodeDepth = DEFAULT_MAX_DEPTH;
    private int decodeDepth = DEFAULT_MAX_DEPTH;
    private int encodeInvalid;
    private boolean decodeInvalid = true;
    private int digits = MAX_DIGITS;
    private boolean keepBuffer = true;
    private @Nullable LuaTable arrayMetatable;

    boolean isSparseAsObject() {
        return sparseAsObject;
    }

    /** Whether a table is too sparse to be written as an array. {@code highest} is its highest index. */
    boolean isTooSparse(int highest, int elements) {
        return sparseRatio > 0 && highest > elements * sparseRatio && highest > sparseSafe;
    }

    int encodeDepth() {
        return encodeDepth;
    }

    int decodeDepth() {
        return decodeDepth;
    }

    /** Whether infinities and NaN may be encoded. */
    boolean encodesInvalid() {
        return encodeInvalid != 0;
    }

    /** Whether infinities and NaN are encoded as null. */
    boolean encodesInvalidAsNull() {
        return encodeInvalid == INVALID_AS_NULL;
    }

    /** Whether numbers that are invalid in JSON may be decoded. */
    boolean decodesInvalid() {
        return decodeInvalid;
    }

    /** Returns the number of significant digits. */
    int digits() {
        return digits;
    }

    /** The metatable of decoded arrays; null if they get none. */
    @Nullable LuaTable arrayMetatable() {
        return arrayMetatable;
    }

    // ---- the module's functions: each one changes a setting if it has arguments, and returns the setting ----

    @Nullable Object[] encodeSparseArray(Arguments call) {
        checkCount(call, 3);
        sparseAsObject = option(call, 1, sparseAsObject ? 1 : 0, OFF_ON, 1) == 1;
        sparseRatio = integer(call, 2, sparseRatio, 0, Integer.MAX_VALUE);
        sparseSafe = integer(call, 3, sparseSafe, 0, Integer.MAX_VALUE);
        return Arguments.results(sparseAsObject, (double) sparseRatio, (double) sparseSafe);
    }

    @Nullable Object[] encodeMaxDepth(Arguments call) {
        checkCount(call, 1);
        encodeDepth = integer(call, 1, encodeDepth, 1, Integer.MAX_VALUE);
        return Arguments.results((double) encodeDepth);
    }

    @Nullable Object[] decodeMaxDepth(Arguments call) {
        checkCount(call, 1);
        decodeDepth = integer(call, 1, decodeDepth, 1, Integer.MAX_VALUE);
        return Arguments.results((double) decodeDepth);
    }

    @Nullable Object[] encodeNumberPrecision(Arguments call) {
        checkCount(call, 1);
        digits = integer(call, 1, digits, 1, MAX_DIGITS);
        return Arguments.results((double) digits);
    }

    /** Has no effect, because there is no such buffer. The setting is kept for scripts that read it. */
    @Nullable Object[] encodeKeepBuffer(Arguments call) {
        checkCount(call, 1);
        keepBuffer = option(call, 1, keepBuffer ? 1 : 0, OFF_ON, 1) == 1;
        return Arguments.results(keepBuffer);
    }

    @Nullable Object[] encodeInvalidNumbers(Arguments call) {
        checkCount(call, 1);
        encodeInvalid = option(call, 1, encodeInvalid, OFF_ON_NULL, 1);
        return Arguments.results(
                encodeInvalid == INVALID_AS_NULL ? LuaString.of(OFF_ON_NULL.get(encodeInvalid)) : encodeInvalid == 1);
    }

    @Nullable Object[] decodeInvalidNumbers(Arguments call) {
        checkCount(call, 1);
        decodeInvalid = option(call, 1, decodeInvalid ? 1 : 0, OFF_ON, 1) == 1;
        return Arguments.results(decodeInvalid);
    }

    @Nullable Object[] decodeArrayWithMetatable(Arguments call) {
        checkCount(call, 1);
        boolean isOn = option(call, 1, arrayMetatable == null ? 0 : 1, OFF_ON, 1) == 1;
        arrayMetatable = isOn ? new Module(1).value(ARRAY_MARK, true).table().readOnly(true) : null;
        return Arguments.results(isOn);
    }

    private static void checkCount(Arguments call, int most) {
        if (call.count() > most) {
            throw call.bad(most + 1, "found too many arguments");
        }
    }

    private static int integer(Arguments call, int number, int present, int least, int most) {
        if (call.get(number) == null) {
            return present;
        }
        int value = call.int32(number);
        if (value < least || value > most) {
            throw call.bad(1, "expected integer between " + least + " and " + most);
        }
        return value;
    }

    private static int option(Arguments call, int number, int present, List<String> words, int ofTrue) {
        Object given = call.get(number);
        if (given == null) {
            return present;
        }
        if (given instanceof Boolean truth) {
            return truth ? ofTrue : 0;
        }
        String word = call.text(number);
        int value = words.indexOf(word);
        if (value < 0) {
            throw call.bad(number, "invalid option '" + word + "'");
        }
        return value;
    }
}
