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
import dev.rondo.server.command.ExpiryOption;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyExpiry;
import dev.rondo.server.datatype.Packing;
import dev.rondo.server.datatype.StringType;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands on whole strings: GET and SET in all variants, and the commands for several keys. */
final class StringCommands {
    private static final byte[] SET = Ascii.bytes("SET");
    private static final byte[] MSET = Ascii.bytes("MSET");
    private static final byte[] PXAT = Ascii.bytes("PXAT");
    private static final byte[] KEEPTTL = Ascii.bytes("KEEPTTL");

    private StringCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                command("get", 2)
                        .flags(Flag.READONLY, Flag.FAST)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "RO", "access")
                        .runs(StringCommands::get),
                command("set", -3)
                        .flags(Flag.WRITE, Flag.DENYOOM)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "RW", "access", "update", "variable_flags")
                        .keyFlags(StringCommands::setFlags)
                        .stores(2)
                        .runs(StringCommands::set),
                command("setnx", 3)
                        .flags(Flag.WRITE, Flag.DENYOOM, Flag.FAST)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "OW", "insert")
                        .stores(2)
                        .runs(StringCommands::setNx),
                command("setex", 4)
                        .flags(Flag.WRITE, Flag.DENYOOM)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "OW", "update")
                        .stores(3)
                        .runs(call -> setEx(call, true)),
                command("psetex", 4)
                        .flags(Flag.WRITE, Flag.DENYOOM)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "OW", "update")
                        .stores(3)
                        .runs(call -> setEx(call, false)),
                command("getset", 3)
                        .flags(Flag.WRITE, Flag.DENYOOM, Flag.FAST)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "RW", "access", "update")
                        .runs(StringCommands::getSet),
                command("getdel", 2)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "RW", "access", "delete")
                        .runs(StringCommands::getDel),
                command("getex", -2)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.STRING)
                        .keys(1, 1, 1, "RW", "access", "update")
                        .runs(StringCommands::getEx),
                command("mget", -2)
                        .flags(Flag.READONLY, Flag.FAST)
                        .acl(Category.STRING)
                        .keys(1, -1, 1, "RO", "access")
                        .tips("request_policy:multi_shard")
                        .runs(StringCommands::mGet),
                command("mset", -3)
                        .flags(Flag.WRITE, Flag.DENYOOM)
                        .acl(Category.STRING)
                        .keys(1, -1, 2, "OW", "update")
                        .tips("request_policy:multi_shard", "response_policy:all_succeeded")
                        .crossSlotWrite(CrossSlotWrite.forEach("SET", 2))
                        .runs(StringCommands::mSet),
                command("msetnx", -3)
                        .flags(Flag.WRITE, Flag.DENYOOM)
                        .acl(Category.STRING)
                        .keys(1, -1, 2, "OW", "insert")
                        .crossSlotWrite(CrossSlotWrite.forEach("SET", 2))
                        .runs(StringCommands::mSetNx),
                command("msetex", -4)
                        .flags(Flag.WRITE, Flag.DENYOOM, Flag.MOVABLEKEYS)
                        .acl(Category.STRING)
                        .countedPairs(1, "OW", "update")
                        .tips("request_policy:multi_shard", "response_policy:all_succeeded")
                        .splitsIf(StringCommands::hasOnlyExpiry)
                        .crossSlotWrite(StringCommands::splitMSetEx)
                        .runs(StringCommands::mSetEx));
    }

    private static void get(Call call) {
        replyWithValue(call.reply(), call.keys().read(call.argument(1)));
    }

    /** SET returns the value of the key only with the option GET, and needs it also for a condition. */
    private static List<String> setFlags(byte[][] arguments) {
        boolean compares = false;
        for (int i = 3; i < arguments.length; i++) {
            if (Arguments.is(arguments[i], "get")) {
                return List.of("RW", "access", "update");
            }
            compares |= ValueCondition.Comparison.named(arguments[i]) != null;
        }
        return List.of(compares ? "RW" : "OW", "update");
    }

    private static void set(Call call) {
        call.memory().requireRoomToCopy(call.argumentLength(2));
        if (call.count() == 3) {
            set(call, call.argument(1), 2);
            call.reply().ok();
        } else {
            setWithOptions(call, StringOptions.ofSet(call.argumentsWithGap()));
        }
    }

    /** Sets a key to the argument at an index, and removes its expiry. */
    private static Entry set(Call call, byte[] key, int valueAt) {
        Entry entry = call.keys().set(key, call.valueToStore(valueAt));
        call.events().publish(EventClass.STRING, "set", key);
        return entry;
    }

    private static void expireAt(Call call, Entry entry, long atMs) {
        call.keys().expireAt(entry, atMs);
        call.events().publish(EventClass.GENERIC, "expire", entry);
    }

    /** The new expiry replaces the old one. Removing that first would write counters that all event loops share. */
    private static void setExpiring(Call call, byte[] key, @Nullable Entry present, int valueAt, long atMs) {
        Entry entry = call.keys().overwrite(key, present, call.valueToStore(valueAt), /* keepExpiry= */ true);
        call.events().publish(EventClass.STRING, "set", key);
        expireAt(call, entry, atMs);
        propagateSet(call, key, call.argumentsWithGap()[valueAt], atMs, false);
    }

    private static void setWithOptions(Call call, StringOptions options) {
        byte[] key = call.argument(1);
        long expireAtMs = options.expireAtMs(call);
        Entry present = options.get() ? call.keys().read(key) : call.keys().write(key);
        boolean allowed = options.allow(present);
        if (options.get()) {
            replyWithValue(call.reply(), present);
            call.memory().requireWholeReply();
        }
        if (!allowed) {
            if (!options.get()) {
                call.reply().nullBulk();
            }
            return;
        }
        if (options.isAbsolute() && !call.mustObey() && call.isPast(expireAtMs)) {
            expireAtOnce(call, key);
        } else if (options.hasExpiry()) {
            setExpiring(call, key, present, 2, expireAtMs);
        } else {
            call.keys().overwrite(key, present, call.valueToStore(2), options.keepTtl());
            call.events().publish(EventClass.STRING, "set", key);
            propagateSet(call, key, call.argumentsWithGap()[2], Entry.NO_EXPIRY, options.keepTtl());
        }
        if (!options.get()) {
            call.reply().ok();
        }
    }

    /** Takes the place of storing a string with an expiry in the past. */
    static void expireAtOnce(Call call, byte[] key) {
        call.stats().expired++;
        if (call.keys().delete(key)) {
            call.effects().propagate(KeyExpiry.DEL, key);
        }
    }

    /**
     * Propagates a SET. {@code keepTtl} counts only if the expiry is {@link Entry#NO_EXPIRY}.
     *
     * @param value null if the call has borrowed it
     */
    static void propagateSet(Call call, byte[] key, byte[] value, long expireAtMs, boolean keepTtl) {
        if (expireAtMs != Entry.NO_EXPIRY) {
            call.effects().propagate(SET, key, value, PXAT, Ascii.decimal(expireAtMs));
        } else if (keepTtl) {
            call.effects().propagate(SET, key, value, KEEPTTL);
        } else {
            call.effects().propagate(SET, key, value);
        }
    }

    private static void setNx(Call call) {
        byte[] key = call.argument(1);
        if (call.keys().write(key) != null) {
            call.reply().integer(0);
            return;
        }
        call.memory().requireRoomToCopy(call.argumentLength(2));
        set(call, key, 2);
        call.effects().propagate(SET, key, call.argumentsWithGap()[2]);
        call.reply().integer(1);
    }

    private static void setEx(Call call, boolean seconds) {
        byte[] key = call.argument(1);
        long expireAtMs = KeyExpiry.toUnixMs(call, call.longArgument(2), seconds, false);
        call.memory().requireRoomToCopy(call.argumentLength(3));
        setExpiring(call, key, call.keys().write(key), 3, expireAtMs);
        call.reply().ok();
    }

    private static void getSet(Call call) {
        byte[] key = call.argument(1);
        byte[] value = call.argument(2);
        call.memory().requireRoomToCopy(value.length);
        Entry present = call.keys().read(key);
        replyWithValue(call.reply(), present);
        call.memory().requireWholeReply();
        call.keys().overwrite(key, present, StringValue.of(value), false);
        call.events().publish(EventClass.STRING, "set", key);
        call.effects().propagate(SET, key, value);
    }

    private static void getDel(Call call) {
        byte[] key = call.argument(1);
        replyWithValue(call.reply(), call.keys().read(key));
        call.memory().requireWholeReply();
        if (call.keys().delete(key)) {
            call.effects().propagate(KeyExpiry.DEL, key);
        }
    }

    private static void getEx(Call call) {
        byte[] key = call.argument(1);
        StringOptions options = StringOptions.ofGetEx(call.arguments());
        Entry entry = call.keys().read(key);
        if (entry == null) {
            call.reply().nullBulk();
            return;
        }
        StringBytes string = Entries.bytesOf(entry);
        long expireAtMs = options.expireAtMs(call);
        string.reply(call.reply(), 0, string.length());
        call.memory().requireWholeReply();
        if (options.isAbsolute() && call.isPast(expireAtMs)) {
            call.keys().delete(key);
            call.effects().propagate(KeyExpiry.DEL, key);
        } else if (options.hasExpiry()) {
            KeyExpiry.set(call, entry, expireAtMs);
        } else if (options.persist()) {
            KeyExpiry.remove(call, entry);
        }
    }

    private static void mGet(Call call) {
        ReplyWriter reply = call.reply();
        reply.array(call.count() - 1);
        for (int i = 1; i < call.count(); i++) {
            Entry entry = call.keys().read(call.argument(i));
            replyWithValue(reply, entry != null && entry.type() == StringType.STRING ? entry : null);
        }
    }

    private static void mSet(Call call) {
        requirePairs(call);
        setPairs(call);
        call.reply().ok();
    }

    private static void mSetNx(Call call) {
        requirePairs(call);
        for (int i = 1; i < call.count(); i += 2) {
            if (call.keys().write(call.argument(i)) != null) {
                call.reply().integer(0);
                return;
            }
        }
        setPairs(call);
        byte[][] effect = call.arguments().clone();
        effect[0] = MSET;
        call.effects().propagate(effect);
        call.reply().integer(1);
    }

    private static void mSetEx(Call call) {
        long pairs = Arguments.toLong(call.argument(1), 1, Integer.MAX_VALUE, "ERR invalid numkeys value");
        if (2 + 2 * pairs > call.count()) {
            throw new CommandException("ERR wrong number of key-value pairs");
        }
        int end = 2 + 2 * (int) pairs;
        StringOptions options = StringOptions.ofMSetEx(call.arguments(), end);
        long expireAtMs = options.expireAtMs(call);
        long bytes = 0;
        for (int i = 2; i < end; i += 2) {
            if (!options.allow(call.keys().peek(call.argument(i)))) {
                call.reply().integer(0);
                return;
            }
            bytes += call.argument(i + 1).length;
        }
        call.memory().requireRoomToCopy(bytes);
        call.effects().requireRoom(pairs, pairs * (SET.length + PXAT.length + Ascii.MAX_LONG_DIGITS));
        for (int i = 2; i < end; i += 2) {
            byte[] key = call.argument(i);
            byte[] value = call.argument(i + 1);
            Entry entry = call.keys().overwrite(key, call.keys().write(key), StringValue.of(value), options.keepTtl());
            if (options.hasExpiry()) {
                expireAt(call, entry, expireAtMs);
            }
            call.events().publish(EventClass.STRING, "set", key); // Redis has the other order in SET
            propagateSet(call, key, value, expireAtMs, options.keepTtl());
        }
        call.reply().integer(1);
    }

    /** Whether at most an expiry follows the pairs of MSETEX. NX and XX would make the keys depend on one another. */
    private static boolean hasOnlyExpiry(byte[][] arguments) {
        long options = arguments.length - 2 - 2 * Arguments.toLong(arguments[1]);
        int last = arguments.length - 1;
        return options == 0
                || options == 1 && Arguments.is(arguments[last], "keepttl")
                || options == 2 && ExpiryOption.named(arguments[last - 1]) != null && Ascii.isLong(arguments[last]);
    }

    private static void requirePairs(Call call) {
        if (call.count() % 2 == 0) {
            throw CommandException.wrongArity(call.spec().fullName());
        }
    }

    private static void setPairs(Call call) {
        long bytes = 0;
        for (int i = 2; i < call.count(); i += 2) {
            bytes += call.argument(i).length;
        }
        call.memory().requireRoomToCopy(bytes);
        for (int i = 1; i < call.count(); i += 2) {
            set(call, call.argument(i), i + 1);
        }
    }

    /** Replies with the value of an entry, which must be a string. */
    private static void replyWithValue(ReplyWriter reply, @Nullable Entry entry) {
        if (entry == null) {
            reply.nullBulk();
        } else if (entry.packing() == Packing.INTEGER) {
            reply.bulkLong((Long) entry.value());
        } else {
            StringBytes string = Entries.bytesOf(entry);
            string.reply(reply, 0, string.length());
        }
    }

    /** A SET for each key, with the options of the command. */
    private static void splitMSetEx(byte[][] arguments, byte[][] keys, CrossSlotWrite.Target target) {
        List<byte[]> all = List.of(arguments);
        int optionsAt = 2 + 2 * keys.length;
        for (int i = 2; i < optionsAt; i += 2) {
            List<byte[]> set = new ArrayList<>(all.subList(i, i + 2));
            set.addAll(all.subList(optionsAt, all.size()));
            target.write("SET", set.toArray(byte[][]::new));
        }
    }
}
