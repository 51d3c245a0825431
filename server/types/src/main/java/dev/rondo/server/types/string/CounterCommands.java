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
import dev.rondo.server.command.FloatIncrement;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import java.util.List;

/** Strings as numbers: INCR, DECR, INCRBYFLOAT and INCREX. */
final class CounterCommands {
    private CounterCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                counter("incr", 2).runs(call -> add(call, 1)),
                counter("decr", 2).runs(call -> add(call, -1)),
                counter("incrby", 3).runs(call -> add(call, call.longArgument(2))),
                counter("decrby", 3).runs(CounterCommands::decrBy),
                counter("incrbyfloat", 3).runs(CounterCommands::addFloat),
                counter("increx", -2).runs(BoundedIncrement::run));
    }

    private static CommandSpec counter(String name, int arity) {
        return command(name, arity)
                .flags(Flag.WRITE, Flag.DENYOOM, Flag.FAST)
                .acl(Category.STRING)
                .keys(1, 1, 1, "RW", "access", "update");
    }

    private static void decrBy(Call call) {
        long decrement = call.longArgument(2);
        if (decrement == Long.MIN_VALUE) {
            throw new CommandException("ERR decrement would overflow");
        }
        add(call, -decrement);
    }

    private static void add(Call call, long increment) {
        byte[] key = call.argument(1);
        Entry entry = call.keys().write(key);
        long old = entry == null ? 0 : toLong(Entries.stringOf(entry));
        long sum = old + increment;
        if (((old ^ sum) & (increment ^ sum)) < 0) {
            throw new CommandException("ERR increment or decrement would overflow");
        }
        call.keys().set(key, entry, sum, true);
        call.events().publish(EventClass.STRING, "incrby", key);
        call.reply().integer(sum);
    }

    static long toLong(Object string) {
        return string instanceof Long number ? number : Arguments.toLong(textOf(string));
    }

    /** No number is as long as a string in chunks. An empty text gives the same error without a huge copy. */
    static byte[] textOf(Object string) {
        return string instanceof ChunkedString ? new byte[0] : StringValue.bytes(string);
    }

    private static void addFloat(Call call) {
        byte[] key = call.argument(1);
        byte[] addend = call.argument(2);
        Entry entry = call.keys().write(key);
        Object old = entry == null ? Long.valueOf(0) : Entries.stringOf(entry);
        byte[] text = new FloatIncrement(addend).addTo(textOf(old), FloatIncrement.NOT_A_FLOAT);
        call.effects().requireRoom(0, text.length);
        call.keys().set(key, entry, text, true);
        call.events().publish(EventClass.STRING, "incrbyfloat", key);
        StringCommands.propagateSet(call, key, text, Entry.NO_EXPIRY, true);
        call.reply().bulk(text);
    }
}
