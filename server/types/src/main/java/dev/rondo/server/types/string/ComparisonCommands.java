package dev.rondo.server.types.string;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyExpiry;
import dev.rondo.server.datatype.StringType;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.types.string.ValueCondition.Comparison;
import java.util.List;

/**
 * Commands that compare a string with an expected one: DELEX and DIGEST of Redis 8.4, and DELIFEQ of Valkey 9.0. SET
 * has the same conditions as DELEX.
 *
 * <p>With a condition, the commands never delete a missing key: no node knows whether the condition holds for a value
 * that only an unreachable node has.
 */
final class ComparisonCommands {
    private static final int WITH_CONDITION = 4;

    private ComparisonCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                command("delex", -2)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "RW", "delete", "variable_flags")
                        .keyFlags(ComparisonCommands::delExFlags)
                        .runs(ComparisonCommands::delEx),
                command("delifeq", 3)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "RM", "delete")
                        .runs(ComparisonCommands::delIfEq),
                command("digest", 2)
                        .flags(Flag.READONLY, Flag.FAST)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "RO", "access")
                        .runs(ComparisonCommands::digest));
    }

    /** DELEX needs the value of the key only with a condition. */
    private static List<String> delExFlags(byte[][] arguments) {
        boolean reads = arguments.length > 2 && Comparison.named(arguments[2]) != null;
        return List.of(reads ? "RW" : "RM", "delete");
    }

    private static void delEx(Call call) {
        if (call.count() == 2) {
            deleteIf(call, true);
            return;
        }
        if (call.count() != WITH_CONDITION) {
            throw CommandException.wrongArity(call.spec().fullName());
        }
        Entry entry = call.keys().read(call.argument(1));
        deleteIf(call, entry != null && delExCondition(call, entry).holds(entry.string()));
    }

    /** Redis checks the name of the condition only if the key has a string. */
    private static ValueCondition delExCondition(Call call, Entry entry) {
        if (entry.type() != StringType.STRING) {
            throw new CommandException("ERR Key should be of string type if conditions are specified");
        }
        Comparison comparison = Comparison.named(call.argument(2));
        if (comparison == null) {
            throw new CommandException("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
        }
        return new ValueCondition(comparison, call.argument(3));
    }

    private static void delIfEq(Call call) {
        Entry entry = call.keys().write(call.argument(1));
        deleteIf(call, entry != null && Entries.bytesOf(entry).hasBytes(call.argument(2)));
    }

    private static void deleteIf(Call call, boolean condition) {
        byte[] key = call.argument(1);
        boolean deleted = condition && call.keys().delete(key);
        if (deleted) {
            call.effects().propagate(KeyExpiry.DEL, key);
        }
        call.reply().integer(deleted ? 1 : 0);
    }

    private static void digest(Call call) {
        StringBytes string = call.keys().readString(call.argument(1));
        if (string == null) {
            call.reply().nullBulk();
        } else {
            call.reply().bulk(StringValue.digest(string));
        }
    }
}
