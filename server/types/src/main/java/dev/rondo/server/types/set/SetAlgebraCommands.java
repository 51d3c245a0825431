package dev.rondo.server.types.set;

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
import dev.rondo.server.command.RepeatedKeys;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Intersections, unions and differences of sets: SINTER, SUNION, SDIFF, and the variants that store or count the
 * result.
 */
final class SetAlgebraCommands {
    private SetAlgebraCommands() {}

    /** One of the three operations. Passes the members of the result to a consumer. */
    @FunctionalInterface
    private interface Operation {
        void apply(List<@Nullable SetValue> sets, Consumer<byte[]> found);
    }

    private static final Operation INTERSECTION = (sets, found) -> SetAlgebra.intersection(sets, Long.MAX_VALUE, found);

    static List<CommandSpec> commands() {
        return List.of(
                answering("sinter").runs(call -> answer(call, INTERSECTION)),
                answering("sunion").runs(call -> answer(call, SetAlgebra::union)),
                answering("sdiff").runs(call -> answer(call, SetAlgebra::difference)),
                storing("sinterstore").runs(call -> store(call, INTERSECTION)),
                storing("sunionstore").runs(call -> store(call, SetAlgebra::union)),
                storing("sdiffstore").runs(call -> store(call, SetAlgebra::difference)),
                command("sintercard", -3)
                        .flags(Flag.READONLY, Flag.MOVABLEKEYS)
                        .acl(Category.SET)
                        .countedKeys(1, "RO", "access")
                        .runs(SetAlgebraCommands::count));
    }

    private static CommandSpec answering(String name) {
        return command(name, -2)
                .flags(Flag.READONLY)
                .acl(Category.SET)
                .keys(1, -1, 1, "RO", "access")
                .tips("nondeterministic_output_order");
    }

    private static CommandSpec storing(String name) {
        return command(name, -3)
                .flags(Flag.WRITE, Flag.DENYOOM)
                .acl(Category.SET)
                .keys(1, 1, 1, "OW", "update")
                .keys(2, -1, 1, "RO", "access")
                .crossSlotWrite(CrossSlotWrite.TO_FIRST_KEY);
    }

    /** The sets of the keys {@code arguments[from..to)}, with null for a missing key. Equal keys get one object. */
    private static List<@Nullable SetValue> sets(Call call, int from, int to) {
        RepeatedKeys.check(call, from, to);
        List<@Nullable SetValue> sets = new ArrayList<>();
        Map<Key, SetValue> known = new HashMap<>();
        for (int i = from; i < to; i++) {
            Entry entry = call.keys().read(call.argument(i));
            Key key = new Key(call.argument(i));
            if (entry != null && !known.containsKey(key)) {
                call.memory().requireRoomToKeep(entry);
                known.put(key, Entries.valueOf(entry, SetValue.class));
            }
            sets.add(known.get(key));
        }
        return sets;
    }

    private static void answer(Call call, Operation operation) {
        List<byte[]> found = new ArrayList<>();
        operation.apply(sets(call, 1, call.count()), member -> {
            call.memory().requireRoomFor(member);
            found.add(member);
        });
        SetCommands.writeSet(call.reply(), found);
    }

    /** Replaces the value of the target with the result. Deletes the target if the result is empty. */
    private static void store(Call call, Operation operation) {
        byte[] target = call.argument(1);
        SetValue result = new SetValue();
        operation.apply(sets(call, 2, call.count()), member -> {
            call.memory().requireRoomFor(member);
            result.add(member, call.limits());
        });
        if (result.size() == 0) {
            call.keys().delete(target);
        } else {
            call.keys().set(target, result);
            call.events().publish(EventClass.SET, call.spec().name(), target);
        }
        call.reply().integer(result.size());
    }

    private static void count(Call call) {
        long keys = Arguments.toLong(call.argument(1), 1, Long.MAX_VALUE, "ERR numkeys should be greater than 0");
        if (keys > call.count() - 2) {
            throw new CommandException("ERR Number of keys can't be greater than number of args");
        }
        int end = 2 + (int) keys;
        long most = 0;
        for (int i = end; i < call.count(); i += 2) {
            if (i + 1 == call.count() || !Arguments.is(call.argument(i), "limit")) {
                throw CommandException.syntax();
            }
            most = Arguments.toLong(call.argument(i + 1), 0, Long.MAX_VALUE, "ERR LIMIT can't be negative");
        }
        long[] count = {0};
        SetAlgebra.intersection(sets(call, 2, end), most == 0 ? Long.MAX_VALUE : most, member -> count[0]++);
        call.reply().integer(count[0]);
    }
}
