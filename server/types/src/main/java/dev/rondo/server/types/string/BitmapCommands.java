package dev.rondo.server.types.string;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CrossSlotWrite;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Portability;
import dev.rondo.server.command.RepeatedKeys;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.types.string.Bitmap.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Commands on strings as arrays of bits: single bits, counting, searching and combining. */
final class BitmapCommands {
    private final BitAccess access;

    BitmapCommands(BitAccess access) {
        this.access = access;
    }

    List<CommandSpec> commands() {
        return List.of(
                command("setbit", 4)
                        .flags(Flag.WRITE, Flag.DENYOOM)
                        .acl(Category.BITMAP)
                        .keys(1, 1, 1, "RW", "access", "update")
                        .runs(this::setBit),
                command("getbit", 3)
                        .flags(Flag.READONLY, Flag.FAST)
                        .acl(Category.BITMAP)
                        .keys(1, 1, 1, "RO", "access")
                        .runs(this::getBit),
                command("bitcount", -2)
                        .flags(Flag.READONLY)
                        .acl(Category.BITMAP)
                        .keys(1, 1, 1, "RO", "access")
                        .runs(BitmapCommands::count),
                command("bitpos", -3)
                        .flags(Flag.READONLY)
                        .acl(Category.BITMAP)
                        .keys(1, 1, 1, "RO", "access")
                        .runs(BitmapCommands::position),
                command("bitop", -4)
                        .flags(Flag.WRITE, Flag.DENYOOM)
                        .acl(Category.BITMAP)
                        .keys(2, 2, 1, "OW", "update")
                        .keys(3, -1, 1, "RO", "access")
                        .crossSlotWrite(CrossSlotWrite.TO_FIRST_KEY)
                        .portability(Portability.REDIS_8.when(
                                effect -> !Arguments.isAt(effect, 1, "and", "or", "xor", "not")))
                        .runs(BitmapCommands::combine));
    }

    // ---- single bits ----

    private void setBit(Call call) {
        long offset = access.offset(call, call.argument(2));
        boolean bit = Arguments.toLong(call.argument(3), 0, 1, "ERR bit is not an integer or out of range") == 1;
        Entry present = call.keys().write(call.argument(1));
        int length = present == null ? 0 : Entries.bytesOf(present).length();
        Entry entry = BitAccess.edit(call, present, offset);
        StringBytes string = entry.string();
        boolean former = Bitmap.get(string, offset);
        Bitmap.set(string, offset, bit);
        if (former != bit || string.length() != length) {
            call.keys().changed(entry);
            BitAccess.tell(call);
        }
        call.reply().integer(former ? 1 : 0);
    }

    private void getBit(Call call) {
        long offset = access.offset(call, call.argument(2));
        StringBytes string = call.keys().readString(call.argument(1));
        boolean isSet = string != null && offset >> 3 < string.length() && Bitmap.get(string, offset);
        call.reply().integer(isSet ? 1 : 0);
    }

    // ---- ranges ----

    /**
     * The bits {@code [from..to)} that start, end and unit of a request select. Negative arguments count from the end.
     */
    private record Range(long from, long to) {
        static Range of(long start, long end, int length, boolean bits) {
            long units = bits ? 8L * length : length;
            long first = Math.max(0, start < 0 ? start + units : start);
            long last = Math.min(units - 1, Math.max(0, end < 0 ? end + units : end));
            if (first > last) {
                return new Range(0, 0);
            }
            return bits ? new Range(first, last + 1) : new Range(8 * first, 8 * (last + 1));
        }
    }

    private static boolean isInBits(byte[] unit) {
        if (!Arguments.is(unit, "bit") && !Arguments.is(unit, "byte")) {
            throw CommandException.syntax();
        }
        return Arguments.is(unit, "bit");
    }

    /** BITCOUNT. As in Valkey, a range needs no end. */
    private static void count(Call call) {
        if (call.count() > 5) {
            throw CommandException.syntax();
        }
        long start = call.count() > 2 ? call.longArgument(2) : 0;
        long end = call.count() > 3 ? call.longArgument(3) : -1;
        boolean inBits = call.count() == 5 && isInBits(call.argument(4));
        StringBytes string = call.keys().readString(call.argument(1));
        if (string == null || start < 0 && end < 0 && start > end) {
            call.reply().integer(0);
            return;
        }
        Range range = Range.of(start, end, string.length(), inBits);
        call.reply().integer(Bitmap.count(string, range.from, range.to));
    }

    /** BITPOS. If the request has no end, the string counts as followed by zero bits. */
    private static void position(Call call) {
        long bit = call.longArgument(2);
        if (bit != 0 && bit != 1) {
            throw new CommandException("ERR The bit argument must be 1 or 0.");
        }
        if (call.count() > 6) {
            throw CommandException.syntax();
        }
        long start = call.count() > 3 ? call.longArgument(3) : 0;
        boolean inBits = call.count() == 6 && isInBits(call.argument(5));
        boolean endless = call.count() < 5;
        long end = endless ? -1 : call.longArgument(4);
        StringBytes string = call.keys().readString(call.argument(1));
        if (string == null) {
            call.reply().integer(-bit);
            return;
        }
        Range range = Range.of(start, end, string.length(), inBits);
        long found = Bitmap.first(bit == 1, string, range.from, range.to);
        boolean behind = found < 0 && endless && bit == 0 && range.from < range.to;
        call.reply().integer(behind ? range.to : found);
    }

    // ---- combining ----

    private static Operation operation(byte[] word) {
        for (Operation operation : Operation.values()) {
            if (Arguments.is(word, operation.word())) {
                return operation;
            }
        }
        throw CommandException.syntax();
    }

    private static void combine(Call call) {
        Operation operation = operation(call.argument(1));
        if (operation == Operation.NOT && call.count() != 4) {
            throw new CommandException("ERR BITOP NOT must be called with a single source key.");
        }
        if (operation.comparesFirst() && call.count() == 4) {
            throw new CommandException("ERR BITOP " + operation + " must be called with at least two source keys.");
        }
        RepeatedKeys.check(call, 3, call.count());
        List<StringBytes> operands = new ArrayList<>();
        for (int i = 3; i < call.count(); i++) {
            operands.add(Objects.requireNonNullElse(call.keys().readString(call.argument(i)), StringValue.EMPTY));
        }
        int length = operands.stream().mapToInt(StringBytes::length).max().orElse(0);
        byte[] target = call.argument(2);
        if (length == 0) {
            call.keys().delete(target);
        } else {
            call.memory().requireRoom(StringValue.storedBytes(length));
            Object result = StringValue.padded(
                    StringValue.EMPTY,
                    length,
                    call.databases().memory().allocator().chunks());
            Bitmap.combine(operation, operands, StringValue.view(result));
            call.keys().set(target, result);
            call.events().publish(EventClass.STRING, "set", target);
        }
        call.reply().integer(length);
    }
}
