package dev.rondo.server.types.hash;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.types.hash.FieldOptions.Option;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** HGETDEL, HGETEX and HSETEX. They read or set fields, and delete them or change their expiry in the same step. */
final class CombinedHashCommands {
    private CombinedHashCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                write("hgetdel", -5).keys(1, 1, 1, "RW", "access", "delete").runs(CombinedHashCommands::getDel),
                write("hgetex", -5).keys(1, 1, 1, "RW", "access", "update").runs(CombinedHashCommands::getEx),
                write("hsetex", -6)
                        .flags(Flag.DENYOOM)
                        .keys(1, 1, 1, "RW", "update")
                        .runs(CombinedHashCommands::setEx));
    }

    private static CommandSpec write(String name, int arity) {
        return command(name, arity).flags(Flag.WRITE, Flag.FAST).acl(Category.HASH);
    }

    private static void getDel(Call call) {
        Entry found = call.keys().write(call.argument(1), HashValue.class);
        NamedFields fields = NamedFields.afterKey(call);
        Entry entry = ExpiredFields.removeNamed(call, found, fields);
        List<byte[]> present = replyWithValues(call, entry, fields, true);
        if (entry != null) {
            HashCommands.delete(call, entry, present);
        }
    }

    private static void getEx(Call call) {
        Entry found = call.keys().write(call.argument(1), HashValue.class);
        FieldOptions options = FieldOptions.ofGetEx(call);
        Entry entry = ExpiredFields.removeNamed(call, found, options.fields());
        List<byte[]> present = replyWithValues(call, entry, options.fields(), options.isPast());
        if (entry != null) {
            changeExpiry(call, entry, present, options);
        }
    }

    /**
     * Returns the fields that had a value.
     *
     * @param deletes whether a field is gone when the request names it again
     */
    private static List<byte[]> replyWithValues(
            Call call, @Nullable Entry entry, List<byte[]> fields, boolean deletes) {
        HashValue hash = entry == null ? null : (HashValue) entry.value();
        List<byte[]> present = new ArrayList<>();
        Set<Key> gone = new HashSet<>();
        call.reply().array(fields.size());
        for (byte[] field : fields) {
            byte[] value = hash == null ? null : hash.get(field);
            if (value == null || deletes && !gone.add(new Key(field))) {
                call.reply().nullBulk();
            } else {
                call.reply().bulk(value);
                present.add(field);
            }
        }
        call.memory().requireWholeReply();
        return present;
    }

    private static void setEx(Call call) {
        FieldOptions options = FieldOptions.ofSetEx(call);
        NamedFields fields = options.fields();
        Entry found = HashCommands.find(call, fields);
        if (isForbidden(found, options)) {
            call.reply().integer(0);
            return;
        }
        call.effects().requireRoom(call.argument(1), deadlines(found, options), Effects.sizeBytes(fields));
        Entry entry = HashCommands.orNew(call, found);
        HashValue hash = (HashValue) entry.value();
        hash.expect(fields.size(), call.limits());
        for (int i = 0; i < fields.size(); i++) {
            if (options.has(Option.KEEPTTL)) {
                hash.change(fields.get(i), fields.value(i), call.limits());
            } else {
                hash.put(fields.get(i), fields.value(i), call.limits());
            }
        }
        FieldChanges.propagateValues(call, hash, fields.arguments());
        call.keys().changedOrEmptied(entry, EventClass.HASH, "hset", fields);
        changeExpiry(call, entry, fields, options);
        call.reply().integer(1);
    }

    /** The number of different deadlines that HSETEX leaves its fields with. Each one needs an effect. */
    private static long deadlines(@Nullable Entry found, FieldOptions options) {
        if (found == null || !options.has(Option.KEEPTTL)) {
            return 1;
        }
        return options.fields().stream()
                .mapToLong(((HashValue) found.value())::expiryOf)
                .distinct()
                .count();
    }

    private static boolean isForbidden(@Nullable Entry found, FieldOptions options) {
        if (found == null) {
            return options.has(Option.XX) || options.has(Option.FXX);
        }
        HashValue hash = (HashValue) found.value();
        return options.has(Option.NX)
                || options.has(Option.FNX) && options.fields().stream().anyMatch(hash::contains)
                || options.has(Option.FXX) && !options.fields().stream().allMatch(hash::contains);
    }

    private static void changeExpiry(Call call, Entry entry, List<byte[]> present, FieldOptions options) {
        HashValue hash = (HashValue) entry.value();
        if (options.isPast()) {
            present.forEach(hash::remove);
            FieldChanges.deleted(call, entry, present);
        } else if (options.hasExpiry()) {
            present.forEach(field -> hash.expireAt(field, options.expireAtMs()));
            FieldChanges.expiring(call, entry, present, options.expireAtMs());
        } else if (options.has(Option.PERSIST)) {
            FieldChanges.persisted(call, entry, HashCommands.changeEach(present, hash::persist));
        }
    }
}
