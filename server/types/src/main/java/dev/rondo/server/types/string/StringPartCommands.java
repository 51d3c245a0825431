package dev.rondo.server.types.string;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.datatype.StringType;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Commands on parts of strings: APPEND, STRLEN, ranges and LCS. */
final class StringPartCommands {
    private static final byte[] EMPTY = {};

    private final LongSupplier maxStringBytes;

    StringPartCommands(LongSupplier maxStringBytes) {
        this.maxStringBytes = maxStringBytes;
    }

    List<CommandSpec> commands() {
        return List.of(
                command("append", 3)
                        .flags(Flag.WRITE, Flag.DENYOOM, Flag.FAST)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "RW", "insert")
                        .runs(this::append),
                command("strlen", 2)
                        .flags(Flag.READONLY, Flag.FAST)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "RO")
                        .runs(StringPartCommands::strLen),
                command("setrange", 4)
                        .flags(Flag.WRITE, Flag.DENYOOM)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "RW", "update")
                        .runs(this::setRange),
                command("getrange", 4)
                        .flags(Flag.READONLY)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "RO", "access")
                        .runs(StringPartCommands::getRange),
                command("substr", 4)
                        .flags(Flag.READONLY)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "RO", "access")
                        .runs(StringPartCommands::getRange),
                command("lcs", -3)
                        .flags(Flag.READONLY)
                        .acl(Category.STRING)
                        .keys(1, 2, 1, "RO", "access")
                        .runs(StringPartCommands::lcs));
    }

    private void append(Call call) {
        byte[] key = call.argument(1);
        byte[] more = call.argument(2);
        Entry entry = call.keys().write(key);
        if (entry == null) {
            call.memory().requireRoomToCopy(more.length);
            call.keys().set(key, null, StringValue.of(more), false);
            call.events().publish(EventClass.STRING, "append", key);
            call.reply().integer(more.length);
            return;
        }
        write(call, entry, Entries.bytesOf(entry).length(), more, "append");
    }

    /** Writes into the string of the command's key, which grows as necessary, and replies with its length. */
    private void write(Call call, @Nullable Entry present, long offset, byte[] patch, String event) {
        requireLength(call, offset > Integer.MAX_VALUE ? offset : offset + patch.length);
        Entry entry = call.keys().editString(call.argument(1), present, Math.toIntExact(offset + patch.length));
        StringBytes string = entry.string();
        string.write((int) offset, StringBytes.of(patch));
        call.keys().changed(entry, EventClass.STRING, event);
        call.reply().integer(string.length());
    }

    private static void strLen(Call call) {
        StringBytes string = call.keys().readString(call.argument(1));
        call.reply().integer(string == null ? 0 : string.length());
    }

    private void setRange(Call call) {
        byte[] key = call.argument(1);
        byte[] patch = call.argument(3);
        long offset = call.longArgument(2);
        if (offset < 0) {
            throw new CommandException("ERR offset is out of range");
        }
        Entry entry = call.keys().write(key);
        int length = entry == null ? 0 : Entries.bytesOf(entry).length();
        if (patch.length == 0) {
            call.reply().integer(length);
        } else {
            write(call, entry, offset, patch, "setrange");
        }
    }

    /**
     * Rejects a value that would be too long. A replay is never rejected, because the primary has already accepted the
     * write.
     */
    private void requireLength(Call call, long bytes) {
        if (bytes > maxStringBytes.getAsLong() && !call.mustObey()) {
            throw new CommandException("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
        }
    }

    private static void getRange(Call call) {
        long start = call.longArgument(2);
        long end = call.longArgument(3);
        StringBytes value = call.keys().readString(call.argument(1));
        int length = value == null ? 0 : value.length();
        if (start < 0 && end < 0 && start > end) {
            call.reply().bulk(EMPTY);
            return;
        }
        start = Math.max(0, start < 0 ? start + length : start);
        end = Math.min(length - 1L, Math.max(0, end < 0 ? end + length : end));
        if (value == null || start > end) {
            call.reply().bulk(EMPTY);
        } else {
            value.reply(call.reply(), (int) start, (int) end + 1);
        }
    }

    // ---- LCS ----

    private static void lcs(Call call) {
        Entry firstEntry = call.keys().read(call.argument(1));
        Entry secondEntry = call.keys().read(call.argument(2));
        byte[] first = lcsOperand(call, firstEntry);
        byte[] second = lcsOperand(call, secondEntry);
        boolean index = false;
        boolean lengthOnly = false;
        boolean withLength = false;
        long minLength = 0;
        for (int i = 3; i < call.count(); i++) {
            byte[] option = call.argument(i);
            if (Arguments.is(option, "idx")) {
                index = true;
            } else if (Arguments.is(option, "len")) {
                lengthOnly = true;
            } else if (Arguments.is(option, "withmatchlen")) {
                withLength = true;
            } else if (Arguments.is(option, "minmatchlen") && i + 1 < call.count()) {
                minLength = call.longArgument(++i);
            } else {
                throw CommandException.syntax();
            }
        }
        if (index && lengthOnly) {
            throw new CommandException("ERR If you want both the length and indexes, please just use IDX.");
        }
        if (!CommonSubsequence.isPossible(first.length, second.length)) {
            throw new CommandException("ERR Insufficient memory, failed allocating transient memory for LCS");
        }
        call.memory().requireWorkingRoom(CommonSubsequence.workingBytes(first.length, second.length, lengthOnly));
        if (lengthOnly) {
            call.reply().integer(CommonSubsequence.length(first, second));
        } else if (index) {
            replyIndex(call.reply(), CommonSubsequence.of(first, second), minLength, withLength);
        } else {
            call.reply().bulk(CommonSubsequence.of(first, second).bytes());
        }
    }

    private static byte[] lcsOperand(Call call, @Nullable Entry entry) {
        if (entry == null) {
            return EMPTY;
        }
        if (entry.type() != StringType.STRING) {
            throw new CommandException("ERR The specified keys must contain string values");
        }
        call.memory().requireWorkingRoom(entry.string().length());
        return StringValue.bytes(entry.value());
    }

    private static void replyIndex(ReplyWriter reply, CommonSubsequence found, long minLength, boolean withLength) {
        reply.map(2);
        reply.bulk("matches");
        int mark = reply.mark();
        int count = 0;
        for (CommonSubsequence.Match match : found.matches()) {
            if (match.length() < minLength) {
                continue;
            }
            count++;
            reply.array(withLength ? 3 : 2);
            range(reply, match.firstStart(), match.length());
            range(reply, match.secondStart(), match.length());
            if (withLength) {
                reply.integer(match.length());
            }
        }
        reply.arrayAt(mark, count);
        reply.bulk("len");
        reply.integer(found.length());
    }

    private static void range(ReplyWriter reply, int start, int length) {
        reply.array(2);
        reply.integer(start);
        reply.integer(start + length - 1L);
    }
}
