package dev.rondo.server.types.generic;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CallKeys;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CrossSlotWrite;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyExpiry;
import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Slot;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands that check, delete, rename, copy and move keys of any type. */
final class KeyCommands {
    private static final int DATABASE_NOT_GIVEN = -1;

    /** Maximum number of pieces of a value that Redis frees at once. Only larger values count as freed lazily. */
    private static final int MAX_PIECES_FREED_AT_ONCE = 64;

    private KeyCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                command("del", -2)
                        .flags(Flag.WRITE)
                        .acl(Category.KEYSPACE)
                        .keys(1, -1, 1, "RM", "delete")
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .crossSlotWrite(CrossSlotWrite.forEach("DEL", 1))
                        .runs(call -> delete(call, false)),
                command("unlink", -2)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.KEYSPACE)
                        .keys(1, -1, 1, "RM", "delete")
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .crossSlotWrite(CrossSlotWrite.forEach("DEL", 1))
                        .runs(call -> delete(call, true)),
                command("exists", -2)
                        .flags(Flag.READONLY, Flag.FAST)
                        .acl(Category.KEYSPACE)
                        .keys(1, -1, 1, "RO")
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .runs(KeyCommands::exists),
                command("touch", -2)
                        .flags(Flag.READONLY, Flag.FAST)
                        .acl(Category.KEYSPACE)
                        .keys(1, -1, 1, "RO")
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .runs(KeyCommands::touch),
                command("type", 2)
                        .flags(Flag.READONLY, Flag.FAST)
                        .acl(Category.KEYSPACE)
                        .keys(1, 1, 1, "RO")
                        .runs(KeyCommands::type),
                command("rename", 3)
                        .flags(Flag.WRITE)
                        .acl(Category.KEYSPACE)
                        .keys(1, 1, 1, "RW", "access", "delete")
                        .keys(2, 2, 1, "OW", "update")
                        .crossSlotWrite(KeyCommands::splitRename)
                        .runs(call -> rename(call, false)),
                command("renamenx", 3)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.KEYSPACE)
                        .keys(1, 1, 1, "RW", "access", "delete")
                        .keys(2, 2, 1, "OW", "insert")
                        .crossSlotWrite(KeyCommands::splitRename)
                        .runs(call -> rename(call, true)),
                command("copy", -3)
                        .flags(Flag.WRITE, Flag.DENYOOM)
                        .acl(Category.KEYSPACE)
                        .keys(1, 1, 1, "RO", "access")
                        .keys(2, 2, 1, "OW", "update")
                        .otherDatabase(KeyCommands::databaseOfCopy)
                        .crossSlotWrite(CrossSlotWrite.TO_LAST_KEY)
                        .runs(KeyCommands::copy),
                command("move", 3)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.KEYSPACE)
                        .keys(1, 1, 1, "RW", "access", "update")
                        .otherDatabase(arguments -> databaseOrNone(arguments[2]))
                        .runs(KeyCommands::move));
    }

    /**
     * DEL and UNLINK. Both do the same, because the collector frees large collections. Only the statistics differ, as
     * in Redis. The effect names only keys that existed. If the deletion of a missing key matters, {@link
     * CallKeys#remove} has already propagated it.
     */
    private static void delete(Call call, boolean lazily) {
        byte[][] effect = new byte[call.count()][];
        int deleted = 0;
        for (int i = 1; i < call.count(); i++) {
            boolean large = lazily && isLarge(call.keys().peek(call.argument(i)));
            if (call.keys().delete(call.argument(i))) {
                call.stats().lazilyFreed += large ? 1 : 0;
                effect[++deleted] = call.argument(i);
            }
        }
        if (deleted > 0) {
            effect[0] = KeyExpiry.DEL;
            call.effects().propagate(Arrays.copyOf(effect, deleted + 1));
        }
        call.reply().integer(deleted);
    }

    private static boolean isLarge(@Nullable Entry entry) {
        return entry != null && entry.unpacked() instanceof Value value && value.pieces() > MAX_PIECES_FREED_AT_ONCE;
    }

    private static void exists(Call call) {
        int present = 0;
        for (int i = 1; i < call.count(); i++) {
            if (call.keys().readUntouched(call.argument(i)) != null) {
                present++;
            }
        }
        call.reply().integer(present);
    }

    private static void touch(Call call) {
        int present = 0;
        for (int i = 1; i < call.count(); i++) {
            Entry entry = call.keys().readUntouched(call.argument(i));
            if (entry != null) {
                call.keys().touch(entry); // even for a client with CLIENT NO-TOUCH
                present++;
            }
        }
        call.reply().integer(present);
    }

    private static void type(Call call) {
        Entry entry = call.keys().readUntouched(call.argument(1));
        call.reply().simple(entry == null ? "none" : entry.type().redisName());
    }

    private static void rename(Call call, boolean onlyIfAbsent) {
        byte[] from = call.argument(1);
        byte[] to = call.argument(2);
        Entry source = call.keys().write(from);
        if (source == null) {
            throw new CommandException("ERR no such key");
        }
        boolean same = Arrays.equals(from, to);
        if (onlyIfAbsent && (same || call.keys().write(to) != null)) {
            call.reply().integer(0);
            return;
        }
        if (!same) {
            call.databases().memory().eviction().modified(source, call.nowMs());
            Slot target = call.keys().slotOf(to);
            DataType<?> former = call.keys().typeOf(target, to);
            Object value = valueToMove(source);
            call.keys().remove(target, to);
            call.keys().remove(call.keys().slotOf(from), from);
            Entry renamed = call.keys().put(target, to, value, source.expireAtMs());
            renamed.lruField(source.lruField());
            call.events().publish(EventClass.GENERIC, "rename_from", from);
            call.events().publish(EventClass.GENERIC, "rename_to", to);
            call.events().overwritten(target, renamed, former);
        }
        if (onlyIfAbsent) {
            call.reply().integer(1);
        } else {
            call.reply().ok();
        }
    }

    /** The value of a key that is about to be removed. The removal frees the chunks of a string. */
    private static Object valueToMove(Entry source) {
        Object value = source.value();
        return value instanceof ChunkedString ? StringValue.copy(value) : value;
    }

    // ---- COPY and MOVE ----

    private static void copy(Call call) {
        byte[] from = call.argument(1);
        byte[] to = call.argument(2);
        boolean replace = false;
        int database = call.database().number();
        for (int i = 3; i < call.count(); i++) {
            if (Arguments.is(call.argument(i), "replace")) {
                replace = true;
            } else if (Arguments.is(call.argument(i), "db") && i + 1 < call.count()) {
                database = database(call, call.argument(++i));
            } else {
                throw CommandException.syntax();
            }
        }
        if (database == call.database().number() && Arrays.equals(from, to)) {
            throw sameObject();
        }
        Entry source = call.keys().read(from);
        if (source == null || existsIn(call, database, to) && !replace) {
            call.reply().integer(0);
            return;
        }
        call.memory().requireRoom(Footprint.of(source));
        Slot target = slotIn(call, database, to);
        call.inDatabase(database, () -> {
            DataType<?> former = call.keys().typeOf(target, to);
            call.keys().remove(target, to);
            Entry copy = call.keys().put(target, to, DataType.copy(source.value()), source.expireAtMs());
            call.events().publish(EventClass.GENERIC, "copy_to", target, copy);
            call.events().overwritten(target, copy, former);
            return copy;
        });
        call.effects().propagate(call.keys().slotOf(from), call.arguments());
        call.reply().integer(1);
    }

    private static void move(Call call) {
        byte[] key = call.argument(1);
        int database = database(call, call.argument(2));
        if (database == call.database().number()) {
            throw sameObject();
        }
        Entry source = call.keys().write(key);
        if (source == null || existsIn(call, database, key)) {
            call.reply().integer(0);
            return;
        }
        call.databases().memory().eviction().modified(source, call.nowMs());
        Slot target = slotIn(call, database, key);
        Object value = valueToMove(source);
        call.keys().remove(call.keys().slotOf(key), key);
        Entry moved = call.inDatabase(database, () -> call.keys().put(target, key, value, source.expireAtMs()));
        moved.lruField(source.lruField());
        call.events().publish(EventClass.GENERIC, "move_from", key);
        call.events().publish(EventClass.GENERIC, "move_to", target, moved);
        call.effects().propagate(call.keys().slotOf(key), call.arguments());
        call.reply().integer(1);
    }

    private static Slot slotIn(Call call, int database, byte[] key) {
        return call.inDatabase(database, () -> call.keyspace().slotOf(key));
    }

    private static boolean existsIn(Call call, int database, byte[] key) {
        return call.inDatabase(database, () -> call.keys().peek(call.keyspace().slotOf(key), key) != null);
    }

    private static CommandException sameObject() {
        return new CommandException("ERR source and destination objects are the same");
    }

    private static int database(Call call, byte[] number) {
        return call.requireDatabase(Arguments.toInt(number));
    }

    /** The last database in the request. The dispatcher locks it. The command itself checks the other arguments. */
    private static int databaseOfCopy(byte[][] arguments) {
        int database = DATABASE_NOT_GIVEN;
        for (int i = 3; i + 1 < arguments.length; i++) {
            if (Arguments.is(arguments[i], "db")) {
                database = databaseOrNone(arguments[++i]);
            }
        }
        return database;
    }

    private static int databaseOrNone(byte[] number) {
        @Nullable Long value = Arguments.longOrNull(number);
        return value == null || value < 0 || value > Integer.MAX_VALUE ? DATABASE_NOT_GIVEN : (int) (long) value;
    }

    private static void splitRename(byte[][] arguments, byte[][] keys, CrossSlotWrite.Target target)
            throws IOException {
        target.runOnCopies(keys[1]);
        target.write("DEL", keys[0]);
    }
}
