package dev.rondo.server.types.string;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.ExpiryOption;
import dev.rondo.server.command.FloatIncrement;
import dev.rondo.server.encoding.LongDouble;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One call of INCREX: adds to a number within bounds, and sets its expiry. A sum outside the bounds changes nothing, or
 * becomes the nearest bound with SATURATE. The reply has the value and the applied increment.
 */
final class BoundedIncrement {
    private static final String NOT_AN_INTEGER = " is not an integer or out of range";
    private static final String NOT_A_FLOAT = " is not a valid float";
    private static final String EMPTY_RANGE = "ERR LBOUND can't be greater than UBOUND";

    private final Call call;
    private final byte[] key;
    private @Nullable Long byInteger;
    private @Nullable LongDouble byFloat;
    private byte @Nullable [] lowerBound;
    private byte @Nullable [] upperBound;
    private boolean saturate;
    private @Nullable ExpiryOption expiry;
    private int expiryAt; // the index of its argument
    private boolean onlyFirstExpiry;
    private boolean persist;

    private BoundedIncrement(Call call) {
        this.call = call;
        this.key = call.argument(1);
    }

    static void run(Call call) {
        BoundedIncrement request = new BoundedIncrement(call);
        for (int i = 2; i < call.count(); i++) {
            if (!request.takeFlag(call.argument(i))) {
                request.takeOption(i++);
            }
        }
        if (request.byFloat != null) {
            request.addFloat(request.byFloat);
        } else {
            request.addInteger(Objects.requireNonNullElse(request.byInteger, 1L));
        }
    }

    // ---- options: each can occur once ----

    private boolean takeFlag(byte[] word) {
        if (!saturate && Arguments.is(word, "saturate")) {
            saturate = true;
        } else if (!onlyFirstExpiry && !persist && Arguments.is(word, "enx")) {
            onlyFirstExpiry = true;
        } else if (!onlyFirstExpiry && !persist && expiry == null && Arguments.is(word, "persist")) {
            persist = true;
        } else {
            return false;
        }
        return true;
    }

    private void takeOption(int at) {
        if (at + 1 == call.count()) {
            throw CommandException.syntax();
        }
        byte[] word = call.argument(at);
        byte[] value = call.argument(at + 1);
        boolean lacksIncrement = byInteger == null && byFloat == null;
        if (lacksIncrement && Arguments.is(word, "byint")) {
            byInteger = integer(value, "ERR Increment" + NOT_AN_INTEGER);
        } else if (lacksIncrement && Arguments.is(word, "byfloat")) {
            byFloat = finite(
                    FloatIncrement.parse(value, "ERR Increment" + NOT_A_FLOAT),
                    "ERR BYFLOAT increment cannot be Infinity");
        } else if (lowerBound == null && Arguments.is(word, "lbound")) {
            lowerBound = value;
        } else if (upperBound == null && Arguments.is(word, "ubound")) {
            upperBound = value;
        } else if (expiry == null && !persist && ExpiryOption.named(word) != null) {
            expiry = ExpiryOption.named(word);
            expiryAt = at + 1;
        } else {
            throw CommandException.syntax();
        }
    }

    private long expireAtMs() {
        if (onlyFirstExpiry && expiry == null) {
            throw new CommandException("ERR ENX flag requires an expiration");
        }
        return expiry == null ? Entry.NO_EXPIRY : expiry.toUnixMs(call, call.argument(expiryAt));
    }

    // ---- integers ----

    private void addInteger(long increment) {
        long lower = lowerBound == null ? Long.MIN_VALUE : integer(lowerBound, "ERR LBOUND" + NOT_AN_INTEGER);
        long upper = upperBound == null ? Long.MAX_VALUE : integer(upperBound, "ERR UBOUND" + NOT_AN_INTEGER);
        if (upper < lower) {
            throw new CommandException(EMPTY_RANGE);
        }
        long expireAtMs = expireAtMs();
        Entry present = call.keys().write(key);
        long old = present == null ? 0 : CounterCommands.toLong(Entries.stringOf(present));
        long sum = old + increment;
        boolean overflows = (sum < old) != (increment < 0);
        if (overflows || sum < lower || upper < sum) {
            if (!saturate) {
                replyIntegers(old, 0);
                return;
            }
            sum = (overflows ? increment < 0 : sum < lower) ? lower : upper;
        }
        long applied = sum - old;
        if ((sum < old) != (applied < 0)) {
            throw new CommandException("ERR applied increment would overflow");
        }
        store(present, sum, expireAtMs, "incrby");
        replyIntegers(sum, applied);
    }

    private static long integer(byte[] text, String error) {
        return Arguments.toLong(text, Long.MIN_VALUE, Long.MAX_VALUE, error);
    }

    private void replyIntegers(long value, long applied) {
        call.reply().array(2);
        call.reply().integer(value);
        call.reply().integer(applied);
    }

    // ---- floats ----

    private void addFloat(LongDouble increment) {
        LongDouble lower = lowerBound == null ? LongDouble.MAX.negate() : bound(lowerBound, "ERR LBOUND" + NOT_A_FLOAT);
        LongDouble upper = upperBound == null ? LongDouble.MAX : bound(upperBound, "ERR UBOUND" + NOT_A_FLOAT);
        if (upper.isLessThan(lower)) {
            throw new CommandException(EMPTY_RANGE);
        }
        long expireAtMs = expireAtMs();
        Entry present = call.keys().write(key);
        LongDouble old = present == null ? LongDouble.ZERO : floatOf(present);
        LongDouble sum = old.plus(increment);
        if (sum == null || sum.isLessThan(lower) || upper.isLessThan(sum)) {
            if (!saturate) {
                replyFloats(old, LongDouble.ZERO);
                return;
            }
            sum = (sum == null ? increment.isLessThan(LongDouble.ZERO) : sum.isLessThan(lower)) ? lower : upper;
        }
        LongDouble applied = finite(sum.plus(old.negate()), "ERR applied increment would be Infinity");
        store(present, Ascii.bytes(sum.toString()), expireAtMs, "incrbyfloat");
        replyFloats(sum, applied);
    }

    private static LongDouble floatOf(Entry entry) {
        byte[] text = CounterCommands.textOf(Entries.stringOf(entry));
        return finite(FloatIncrement.parse(text, FloatIncrement.NOT_A_FLOAT), "ERR value cannot be Infinity");
    }

    private static LongDouble bound(byte[] text, String error) {
        LongDouble number = FloatIncrement.parse(text, error);
        if (number != null) {
            return number;
        }
        return text[0] == '-' ? LongDouble.BEYOND_RANGE.negate() : LongDouble.BEYOND_RANGE;
    }

    private static LongDouble finite(@Nullable LongDouble number, String error) {
        if (number == null) {
            throw new CommandException(error);
        }
        return number;
    }

    private void replyFloats(LongDouble value, LongDouble applied) {
        call.reply().array(2);
        call.reply().doubleText(value.toString());
        call.reply().doubleText(applied.toString());
    }

    // ---- storing ----

    private void store(@Nullable Entry present, Object value, long expireAtMs, String event) {
        boolean hadExpiry = present != null && present.hasExpiry();
        boolean expires = expiry != null && !(onlyFirstExpiry && hadExpiry);
        if (expires && call.isPast(expireAtMs)) {
            StringCommands.expireAtOnce(call, key);
            return;
        }
        byte[] text = StringValue.bytes(value);
        call.effects().requireRoom(0, text.length);
        Entry entry = call.keys().set(key, present, value, !persist);
        call.events().publish(EventClass.STRING, event, key);
        if (expires) {
            call.keys().expireAt(entry, expireAtMs);
            call.events().publish(EventClass.GENERIC, "expire", key);
        } else if (persist && hadExpiry) {
            call.events().publish(EventClass.GENERIC, "persist", key);
        }
        StringCommands.propagateSet(call, key, text, expires ? expireAtMs : Entry.NO_EXPIRY, !persist);
    }
}
