package dev.rondo.server.command;

import dev.rondo.server.resp.Ascii;
import java.math.BigDecimal;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;

/** Where a blocking command has its timeout, and in which unit. Immutable. */
public final class BlockTimeout {
    /** Instead of an index: this request does not block. */
    public static final int ABSENT = -1;

    private static final Pattern MILLISECONDS = Pattern.compile("[1-9]\\d{0,14}");
    private static final Pattern SECONDS =
            Pattern.compile("\\+?(\\d{1,12}(\\.\\d{0,20})?|\\.\\d{1,20})([eE][+-]?\\d{1,2})?");
    private static final BigDecimal MAX_SHORTENED_MS = BigDecimal.TEN.pow(15);

    private final ToIntFunction<byte[][]> finder;
    private final boolean isInSeconds;

    private BlockTimeout(ToIntFunction<byte[][]> finder, boolean isInSeconds) {
        this.finder = finder;
        this.isInSeconds = isInSeconds;
    }

    /** The argument at this index is a timeout in seconds. A negative index counts from the end. */
    public static BlockTimeout secondsAt(int index) {
        return new BlockTimeout(arguments -> index < 0 ? arguments.length + index : index, true);
    }

    /** The finder returns the index of a timeout in milliseconds, or {@link #ABSENT}. */
    public static BlockTimeout millisecondsAt(ToIntFunction<byte[][]> finder) {
        return new BlockTimeout(finder, false);
    }

    /** Whether this request can block. */
    public boolean isPresent(byte[][] arguments) {
        return finder.applyAsInt(arguments) != ABSENT;
    }

    /** Returns the request with the rest of its timeout. A timeout stays if it is 0, huge or no decimal number. */
    public byte[][] shortened(byte[][] arguments, long waitedMs) {
        int index = finder.applyAsInt(arguments);
        String text = index == ABSENT ? "" : Ascii.string(arguments[index]);
        boolean isDecimal = (isInSeconds ? SECONDS : MILLISECONDS).matcher(text).matches();
        int scale = isInSeconds ? 3 : 0;
        BigDecimal exactMs = isDecimal ? new BigDecimal(text).movePointRight(scale) : BigDecimal.ZERO;
        long timeoutMs = exactMs.compareTo(MAX_SHORTENED_MS) > 0 ? 0 : exactMs.longValue();
        if (timeoutMs == 0) {
            return arguments;
        }
        long restMs = Math.max(1, timeoutMs - waitedMs); // 0 would wait without end
        byte[][] shorter = arguments.clone();
        shorter[index] = Ascii.bytes(BigDecimal.valueOf(restMs, scale).toPlainString());
        return shorter;
    }
}
