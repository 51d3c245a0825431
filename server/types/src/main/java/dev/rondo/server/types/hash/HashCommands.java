package dev.rondo.server.types.hash;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.FloatIncrement;
import dev.rondo.server.command.RandomPicks;
import dev.rondo.server.command.Scan;
import dev.rondo.server.command.ScanOptions;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Commands on the fields of hashes and their values. */
final class HashCommands {
    private static final byte[] ZERO = Ascii.bytes("0");

    private HashCommands() {}

    static List<CommandSpec> commands() {
        List<CommandSpec> all = new ArrayList<>(writes());
        all.addAll(reads());
        return all;
    }

    private static List<CommandSpec> writes() {
        return List.of(
                write("hset", -4).keys(1, 1, 1, "RW", "update").runs(call -> set(call, false)),
                write("hmset", -4).keys(1, 1, 1, "RW", "update").runs(call -> set(call, true)),
                write("hsetnx", 4).keys(1, 1, 1, "RW", "insert").runs(HashCommands::setNx),
                write("hincrby", 4).keys(1, 1, 1, "RW", "access", "update").runs(HashCommands::increment),
                write("hincrbyfloat", 4).keys(1, 1, 1, "RW", "access", "update").runs(HashCommands::incrementFloat),
                command("hdel", -3)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.HASH)
                        .keys(1, 1, 1, "RW", "delete")
                        .runs(HashCommands::delete));
    }

    private static List<CommandSpec> reads() {
        return List.of(
                fast("hget", 3).keys(1, 1, 1, "RO", "access").runs(HashCommands::get),
                fast("hmget", -3).keys(1, 1, 1, "RO", "access").runs(HashCommands::getSeveral),
                fast("hlen", 2).keys(1, 1, 1, "RO").runs(HashCommands::length),
                fast("hstrlen", 3).keys(1, 1, 1, "RO").runs(HashCommands::valueLength),
                fast("hexists", 3).keys(1, 1, 1, "RO").runs(HashCommands::exists),
                slow("hgetall", 2, "nondeterministic_output_order").runs(HashCommands::getAll),
                slow("hkeys", 2, "nondeterministic_output_order").runs(call -> list(call, true)),
                slow("hvals", 2, "nondeterministic_output_order").runs(call -> list(call, false)),
                slow("hrandfield", -2, "nondeterministic_output").runs(HashCommands::random),
                slow("hscan", -3, "nondeterministic_output").runs(HashCommands::scan));
    }

    private static CommandSpec write(String name, int arity) {
        return command(name, arity).flags(Flag.WRITE, Flag.DENYOOM, Flag.FAST).acl(Category.HASH);
    }

    private static CommandSpec fast(String name, int arity) {
        return command(name, arity).flags(Flag.READONLY, Flag.FAST).acl(Category.HASH);
    }

    private static CommandSpec slow(String name, int arity, String tip) {
        return command(name, arity)
                .flags(Flag.READONLY)
                .acl(Category.HASH)
                .keys(1, 1, 1, "RO", "access")
                .tips(tip);
    }

    private static @Nullable HashValue read(Call call) {
        return call.keys().read(call.argument(1), HashValue.class);
    }

    /** Finds the entry of the command's key, and removes the expired ones among these fields. */
    static @Nullable Entry find(Call call, List<byte[]> fields) {
        return ExpiredFields.removeNamed(call, call.keys().write(call.argument(1), HashValue.class), fields);
    }

    /** Returns the result of {@link #find}, or adds a new hash if there is none. */
    static Entry orNew(Call call, @Nullable Entry found) {
        return found == null ? call.keys().writeOrAdd(call.argument(1), HashValue.class, HashValue::new) : found;
    }

    // ---- writing ----

    private static void set(Call call, boolean answersOk) {
        if (call.count() % 2 != 0) {
            throw CommandException.wrongArity(call.spec().fullName());
        }
        NamedFields fields = new NamedFields(call, 2, call.count() / 2 - 1, 2);
        Entry entry = orNew(call, find(call, fields));
        HashValue hash = (HashValue) entry.value();
        hash.expect(fields.size(), call.limits());
        int added = 0;
        for (int i = 2; i < call.count(); i += 2) {
            if (hash.put(call.argument(i), call.argument(i + 1), call.limits())) {
                added++;
            }
        }
        call.keys().changedOrEmptied(entry, EventClass.HASH, "hset", fields);
        if (answersOk) {
            call.reply().ok();
        } else {
            call.reply().integer(added);
        }
    }

    private static void setNx(Call call) {
        Entry present = find(call, List.of(call.argument(2)));
        if (present != null && ((HashValue) present.value()).contains(call.argument(2))) {
            call.reply().integer(0);
            return;
        }
        change(call, call.argument(3), "hset");
        call.reply().integer(1);
    }

    /** Sets the value of the command's field. Keeps the expiry of the field. Returns the hash. */
    private static HashValue change(Call call, byte[] value, String event) {
        List<byte[]> field = List.of(call.argument(2));
        Entry entry = orNew(call, find(call, field));
        HashValue hash = (HashValue) entry.value();
        hash.change(call.argument(2), value, call.limits());
        call.keys().changedOrEmptied(entry, EventClass.HASH, event, field);
        return hash;
    }

    private static byte @Nullable [] present(Call call) {
        Entry entry = find(call, List.of(call.argument(2)));
        return entry == null ? null : ((HashValue) entry.value()).get(call.argument(2));
    }

    private static void increment(Call call) {
        long increment = call.longArgument(3);
        byte[] text = present(call);
        if (text != null && !Ascii.isLong(text)) {
            throw new CommandException("ERR hash value is not an integer");
        }
        long old = text == null ? 0 : Ascii.toLong(text);
        long sum = old + increment;
        if (((old ^ sum) & (increment ^ sum)) < 0) {
            throw new CommandException("ERR increment or decrement would overflow");
        }
        change(call, Ascii.decimal(sum), "hincrby");
        call.reply().integer(sum);
    }

    private static void incrementFloat(Call call) {
        FloatIncrement increment = new FloatIncrement(call.argument(3));
        if (increment.isInfinite()) {
            throw new CommandException("ERR value is NaN or Infinity");
        }
        byte[] text = present(call);
        byte[] result = increment.addTo(text == null ? ZERO : text, "ERR hash value is not a float");
        call.effects().requireRoom(call.argument(1), 1, (long) call.argument(2).length + result.length);
        FieldChanges.propagateValues(call, change(call, result, "hincrbyfloat"), List.of(call.argument(2), result));
        call.reply().bulk(result);
    }

    private static void delete(Call call) {
        NamedFields fields = new NamedFields(call, 2, call.count() - 2, 1);
        Entry entry = find(call, fields);
        call.reply().integer(entry == null ? 0 : delete(call, entry, fields));
    }

    /** Deletes fields, and returns how many of them existed. */
    static int delete(Call call, Entry entry, List<byte[]> fields) {
        List<byte[]> removed = changeEach(fields, ((HashValue) entry.value())::remove);
        FieldChanges.deleted(call, entry, removed);
        return removed.size();
    }

    /** Tries a change on each field, and returns the changed ones. */
    static List<byte[]> changeEach(List<byte[]> fields, Predicate<byte[]> change) {
        List<byte[]> changed = new ArrayList<>();
        for (byte[] field : fields) {
            if (change.test(field)) {
                changed.add(field);
            }
        }
        return changed;
    }

    // ---- reading ----

    /** Reads the hash. Returns null if the command's field has expired. */
    private static @Nullable HashValue readField(Call call) {
        HashValue hash = read(call);
        return hash == null || hash.isExpired(call.argument(2), call.fieldTimeMs()) ? null : hash;
    }

    /** Reads the hash without its expired fields. */
    private static @Nullable LiveFields readLive(Call call) {
        HashValue hash = read(call);
        return hash == null || hash.size() == 0 ? null : new LiveFields(hash, call.fieldTimeMs());
    }

    private static void get(Call call) {
        HashValue hash = readField(call);
        call.reply().bulkOrNull(hash == null ? null : hash.get(call.argument(2)));
    }

    private static void getSeveral(Call call) {
        HashValue hash = read(call);
        call.reply().array(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            byte[] field = call.argument(i);
            call.reply().bulkOrNull(hash == null || hash.isExpired(field, call.fieldTimeMs()) ? null : hash.get(field));
        }
    }

    private static void length(Call call) {
        HashValue hash = read(call);
        call.reply().integer(hash == null ? 0 : hash.liveSize(call.fieldTimeMs()));
    }

    private static void valueLength(Call call) {
        HashValue hash = readField(call);
        call.reply().integer(hash == null ? 0 : hash.valueLength(call.argument(2)));
    }

    private static void exists(Call call) {
        HashValue hash = readField(call);
        call.reply().integer(hash != null && hash.contains(call.argument(2)) ? 1 : 0);
    }

    private static void getAll(Call call) {
        LiveFields hash = readLive(call);
        ReplyWriter reply = call.reply();
        if (hash == null) {
            reply.map(0);
            return;
        }
        reply.map((int) hash.size());
        hash.forEach((field, value) -> {
            reply.bulk(field);
            reply.bulk(value);
        });
    }

    private static void list(Call call, boolean fields) {
        LiveFields hash = readLive(call);
        ReplyWriter reply = call.reply();
        reply.array(hash == null ? 0 : (int) hash.size());
        if (hash != null) {
            hash.forEach((field, value) -> reply.bulk(fields ? field : value));
        }
    }

    private static void scan(Call call) {
        long cursor = ScanOptions.cursor(call.argument(2));
        HashValue hash = read(call);
        if (hash == null) {
            Scan.answerNothing(call.reply());
            return;
        }
        Scan scan = new Scan(ScanOptions.ofCollection(call));
        HashValue.Visitor visitor = (field, value) -> {
            if (scan.meets(field) && !hash.isExpired(field, call.fieldTimeMs())) {
                scan.add(field, value);
            }
        };
        scan.answer(call.reply(), cursor, from -> hash.scan(from, visitor));
    }

    // ---- HRANDFIELD ----

    private static void random(Call call) {
        if (call.count() == 2) {
            LiveFields hash = readLive(call);
            HashValue.Pair pair = hash == null ? null : hash.random(call.random());
            call.reply().bulkOrNull(pair == null ? null : pair.field());
            return;
        }
        long count = Arguments.toNegatableLong(call.argument(2));
        boolean withValues = call.count() == 4 && Arguments.is(call.argument(3), "withvalues");
        if (call.count() > 3 && !withValues) {
            throw CommandException.syntax();
        }
        if (withValues && (count < -Long.MAX_VALUE / 2 || count > Long.MAX_VALUE / 2)) {
            throw new CommandException("ERR value is out of range");
        }
        LiveFields hash = readLive(call);
        if (hash == null || count == 0) {
            call.reply().array(0);
            return;
        }
        boolean flat = withValues && !call.reply().isResp3();
        BiConsumer<ReplyWriter, HashValue.Pair> writer = (reply, pair) -> write(reply, pair, withValues);
        if (count > 0) {
            RandomPicks.all(call.reply(), hash.sample(count, call.random()), flat ? 2 : 1, writer);
            return;
        }
        Supplier<HashValue.Pair> picker = hash.picker(call.random());
        if (picker == null) {
            call.reply().array(0);
        } else {
            RandomPicks.repeated(call.reply(), -count, flat ? 2 : 1, picker, writer);
        }
    }

    private static void write(ReplyWriter reply, HashValue.Pair pair, boolean withValue) {
        if (withValue && reply.isResp3()) {
            reply.array(2);
        }
        reply.bulk(pair.field());
        if (withValue) {
            reply.bulk(pair.value());
        }
    }
}
