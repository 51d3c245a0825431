package dev.rondo.server.modules.array;

import static dev.rondo.server.modules.array.ArrayCommands.change;
import static dev.rondo.server.modules.array.ArrayCommands.hasOption;
import static dev.rondo.server.modules.array.ArrayCommands.read;
import static dev.rondo.server.modules.array.ArrayCommands.reading;
import static dev.rondo.server.modules.array.ArrayCommands.writing;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.keyspace.Entry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Uses an array as a log or as a ring buffer, with its cursor. */
final class ArrayCursorCommands {
    private ArrayCursorCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                writing("arinsert", -3, "update").flags(Flag.DENYOOM, Flag.FAST).runs(ArrayCursorCommands::insert),
                writing("arring", -4, "update").flags(Flag.DENYOOM).runs(ArrayCursorCommands::ring),
                writing("arseek", 3, "update").flags(Flag.FAST).runs(ArrayCursorCommands::seek),
                reading("arnext", 2).flags(Flag.FAST).runs(ArrayCursorCommands::next),
                reading("arlastitems", -3).runs(ArrayCursorCommands::lastItems));
    }

    private static void insert(Call call) {
        change(call, array -> {
            if (!Indexes.haveRoom(array.cursor(), call.count() - 2)) { // never in a new array
                throw new CommandException("ERR insert index overflow");
            }
            for (int i = 2; i < call.count(); i++) {
                array.insert(call.argument(i));
            }
            return array.cursor() - 1;
        });
    }

    private static void ring(Call call) {
        long capacity = Arguments.toLong(call.argument(2), Long.MIN_VALUE, Long.MAX_VALUE, "ERR invalid size");
        if (capacity <= 0) {
            throw new CommandException("ERR size must be positive");
        }
        change(call, array -> {
            boolean hasWrapped = array.cursor() != 0 && Indexes.isBelow(array.cursor(), array.length());
            if (hasWrapped ? capacity != array.length() : Indexes.isBelow(capacity, array.length())) {
                unwind(call, array, Math.min(capacity, array.size()));
            }
            for (int i = 3; i < call.count(); i++) {
                array.seek(Long.remainderUnsigned(array.cursor(), capacity));
                array.insert(call.argument(i));
            }
            return array.cursor() - 1;
        });
    }

    /** Prepares a ring for another capacity: keeps only its newest elements, up to the first hole, from index 0 on. */
    private static void unwind(Call call, ArrayValue array, long maxKept) {
        call.memory().requireWorkingRoom(2 * maxKept * ObjectSize.REFERENCE);
        Deque<byte[]> kept = new ArrayDeque<>();
        long index = Long.remainderUnsigned(array.cursor(), array.length());
        while (kept.size() < maxKept) {
            index = array.before(index);
            byte[] element = array.get(index);
            if (element == null) {
                break;
            }
            kept.addFirst(element);
        }
        array.remove(Range.ALL);
        array.seek(0);
        kept.forEach(array::insert);
    }

    private static void seek(Call call) {
        long index = Indexes.parseCursor(call.argument(2));
        Entry entry = call.keys().write(call.argument(1), ArrayValue.class);
        if (entry != null) {
            Entries.valueOf(entry, ArrayValue.class).seek(index);
            call.keys().changed(entry, EventClass.ARRAY, "arseek");
        }
        call.reply().integer(entry == null ? 0 : 1);
    }

    private static void next(Call call) {
        long cursor = read(call).cursor();
        if (cursor == Indexes.END) {
            call.reply().nullBulk();
        } else {
            Indexes.reply(call.reply(), cursor);
        }
    }

    /** Replies with the positions before the cursor, also with holes, but with no more than there are elements. */
    private static void lastItems(Call call) {
        long wanted = Arguments.toLong(call.argument(2), Long.MIN_VALUE, Long.MAX_VALUE, "ERR invalid COUNT");
        if (wanted <= 0) {
            call.reply().array(0);
            return;
        }
        call.requireArity(call.count() <= 4);
        boolean isNewestFirst = hasOption(call, 3, "rev");
        ArrayValue array = read(call);
        int count = Math.toIntExact(Math.min(wanted, array.size()));
        long length = array.length();
        call.reply().array(count);
        for (int i = 0; i < count; i++) {
            int age = isNewestFirst ? i + 1 : count - i;
            long wrap = Indexes.isBelow(array.cursor(), age) ? length : 0;
            call.reply().bulkOrNull(array.get(array.cursor() - age + wrap));
        }
    }
}
