package dev.rondo.server.modules.array;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Portability;
import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.modules.array.ArrayValue.Element;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.ToLongFunction;

/** Reads, writes and removes the elements of an array by their indexes. */
final class ArrayCommands {
    /** ARGETRANGE replies to each hole too. The limit is that of Redis. */
    private static final int MAX_RANGE = 1_000_000;

    private ArrayCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                reading("arget", 3).flags(Flag.FAST).runs(ArrayCommands::get),
                reading("armget", -3).flags(Flag.FAST).runs(ArrayCommands::getEach),
                reading("argetrange", 4).runs(ArrayCommands::getRange),
                reading("arscan", -4).runs(ArrayCommands::scan),
                reading("arlen", 2)
                        .flags(Flag.FAST)
                        .runs(call -> Indexes.reply(call.reply(), read(call).length())),
                reading("arcount", 2)
                        .flags(Flag.FAST)
                        .runs(call -> call.reply().integer(read(call).size())),
                reading("arinfo", -2).runs(ArrayCommands::info),
                writing("arset", -4, "update").flags(Flag.DENYOOM, Flag.FAST).runs(ArrayCommands::set),
                writing("armset", -4, "update").flags(Flag.DENYOOM, Flag.FAST).runs(ArrayCommands::setEach),
                writing("ardel", -3, "delete").flags(Flag.FAST).runs(call -> delete(call, 1)),
                writing("ardelrange", -4, "delete").runs(call -> delete(call, 2)));
    }

    static CommandSpec reading(String name, int arity) {
        return command(name, arity).flags(Flag.READONLY).acl(Category.ARRAY).keys(1, 1, 1, "RO", "access");
    }

    static CommandSpec writing(String name, int arity, String keyFlag) {
        return command(name, arity)
                .flags(Flag.WRITE)
                .acl(Category.ARRAY)
                .keys(1, 1, 1, "RW", keyFlag)
                .portability(Portability.REDIS_8);
    }

    /** The array of the command's key. A missing key reads as an empty array. */
    static ArrayValue read(Call call) {
        ArrayValue array = call.keys().read(call.argument(1), ArrayValue.class);
        return array == null ? new ArrayValue() : array;
    }

    /** Changes the array of the command's key, and creates it if it is missing. Replies with the change's result. */
    static void change(Call call, ToLongFunction<ArrayValue> change) {
        Entry entry = call.keys().writeOrAdd(call.argument(1), ArrayValue.class, ArrayValue::new);
        long result = change.applyAsLong(Entries.valueOf(entry, ArrayValue.class));
        call.keys().changed(entry, EventClass.ARRAY, call.spec().name());
        Indexes.reply(call.reply(), result);
    }

    /** Whether the request goes on at this argument, which must then be the keyword. */
    static boolean hasOption(Call call, int at, String keyword) {
        if (at < call.count() && !Arguments.is(call.argument(at), keyword)) {
            throw CommandException.syntax();
        }
        return at < call.count();
    }

    static long parseLimit(byte[] text) {
        long limit = Arguments.toLong(text);
        if (limit <= 0) {
            throw new CommandException("ERR LIMIT must be positive");
        }
        return limit;
    }

    /** Parses every {@code step}th argument after the key. */
    private static long[] parseIndexes(Call call, int step) {
        long[] indexes = new long[(call.count() - 2) / step];
        Arrays.setAll(indexes, i -> Indexes.parse(call.argument(2 + step * i)));
        return indexes;
    }

    private static void get(Call call) {
        call.reply().bulkOrNull(read(call).get(Indexes.parse(call.argument(2))));
    }

    private static void getEach(Call call) {
        ArrayValue array = read(call);
        long[] indexes = parseIndexes(call, 1);
        call.reply().array(indexes.length);
        for (long index : indexes) {
            call.reply().bulkOrNull(array.get(index));
        }
    }

    private static void getRange(Call call) {
        Range range = Range.parse(call, 2);
        ArrayValue array = read(call);
        long count = range.high() - range.low() + 1;
        if (Indexes.isBelow(MAX_RANGE, count)) {
            throw new CommandException("ERR range exceeds maximum of " + MAX_RANGE + " items");
        }
        call.reply().array((int) count);
        for (int i = 0; i < count; i++) {
            call.reply().bulkOrNull(array.get(range.start() + (range.descends() ? -i : i)));
        }
    }

    private static void scan(Call call) {
        Range range = Range.parse(call, 2);
        call.requireArity(call.count() == 4 || call.count() == 6);
        long limit = hasOption(call, 4, "limit") ? parseLimit(call.argument(5)) : Long.MAX_VALUE;
        Iterator<Element> elements = read(call).in(range).iterator();
        int mark = call.reply().mark();
        int count = 0;
        for (; count < limit && elements.hasNext(); count++) {
            elements.next().reply(call.reply());
        }
        call.reply().arrayAt(mark, count);
    }

    /** The fields are those of Redis. In its terms, all our slices are sparse, and the directory has one level. */
    private static void info(Call call) {
        if (call.count() > 3) {
            throw CommandException.syntax();
        }
        boolean isFull = hasOption(call, 2, "full");
        ArrayValue array = read(call);
        if (array.isEmpty()) {
            throw new CommandException("ERR no such key");
        }
        ReplyWriter reply = call.reply();
        reply.map(isFull ? 12 : 7);
        field(reply, "count", array.size());
        field(reply, "len", array.length());
        field(reply, "next-insert-index", array.cursor() == Indexes.END ? 0 : array.cursor());
        field(reply, "slices", array.sliceCount());
        field(reply, "directory-size", array.sliceCount());
        field(reply, "super-dir-entries", 0);
        field(reply, "slice-size", Slice.POSITIONS);
        if (isFull) {
            field(reply, "dense-slices", 0);
            field(reply, "sparse-slices", array.sliceCount());
            average(reply, "avg-dense-size", 0);
            average(reply, "avg-dense-fill", 0);
            average(reply, "avg-sparse-size", (double) array.size() / array.sliceCount());
        }
    }

    private static void field(ReplyWriter reply, String name, long value) {
        reply.bulk(name);
        Indexes.reply(reply, value);
    }

    private static void average(ReplyWriter reply, String name, double value) {
        reply.bulk(name);
        reply.doubleText(ScoreText.text(value));
    }

    private static void set(Call call) {
        long first = Indexes.parse(call.argument(2));
        int count = call.count() - 3;
        if (!Indexes.haveRoom(first, count)) {
            throw new CommandException("ERR array index overflow");
        }
        change(call, array -> {
            long before = array.size();
            for (int i = 0; i < count; i++) {
                array.set(first + i, call.argument(3 + i));
            }
            return array.size() - before;
        });
    }

    private static void setEach(Call call) {
        call.requireArity(call.count() % 2 == 0);
        long[] indexes = parseIndexes(call, 2);
        call.memory().requireRoom(indexes.length * ArrayValue.SLICE_BYTES);
        change(call, array -> {
            long before = array.size();
            for (int i = 0; i < indexes.length; i++) {
                array.set(indexes[i], call.argument(3 + 2 * i));
            }
            return array.size() - before;
        });
    }

    private static void delete(Call call, int argumentsPerRange) {
        call.requireArity(call.count() % argumentsPerRange == 0);
        long[] ends = parseIndexes(call, 1);
        Entry entry = call.keys().write(call.argument(1), ArrayValue.class);
        if (entry == null) {
            call.reply().integer(0);
            return;
        }
        ArrayValue array = Entries.valueOf(entry, ArrayValue.class);
        long before = array.size();
        for (int i = 0; i < ends.length; i += argumentsPerRange) {
            array.remove(new Range(ends[i], ends[i + argumentsPerRange - 1]));
        }
        if (array.size() < before) {
            call.keys().changedOrEmptied(entry, EventClass.ARRAY, call.spec().name());
        }
        call.reply().integer(before - array.size());
    }
}
