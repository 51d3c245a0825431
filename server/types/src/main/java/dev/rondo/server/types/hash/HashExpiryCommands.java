package dev.rondo.server.types.hash;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.ExpiryOption;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Portability;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.types.hash.FieldOptions.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Commands on the expiry of hash fields: HEXPIRE, HTTL, HPERSIST and their variants. */
final class HashExpiryCommands {
    private static final long MS_PER_SECOND = 1000;

    private static final int NO_FIELD = -2;
    private static final int NO_TIME = -1;
    private static final int NOT_ALLOWED = 0;
    private static final int DONE = 1;
    private static final int DELETED = 2;

    private HashExpiryCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                expiring("hexpire").runs(call -> expire(call, ExpiryOption.EX)),
                expiring("hpexpire").runs(call -> expire(call, ExpiryOption.PX)),
                expiring("hexpireat").runs(call -> expire(call, ExpiryOption.EXAT)),
                expiring("hpexpireat")
                        .portability(Portability.REDIS_7_4_OR_VALKEY_9)
                        .runs(call -> expire(call, ExpiryOption.PXAT)),
                telling("httl")
                        .tips("nondeterministic_output")
                        .runs(call -> tell(call, timeLeft(call).andThen(HashExpiryCommands::seconds))),
                telling("hpttl").tips("nondeterministic_output").runs(call -> tell(call, timeLeft(call))),
                telling("hexpiretime").runs(call -> tell(call, HashExpiryCommands::seconds)),
                telling("hpexpiretime").runs(call -> tell(call, atMs -> atMs)),
                command("hpersist", -5)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.HASH)
                        .keys(1, 1, 1, "RW", "update")
                        .portability(Portability.REDIS_7_4_OR_VALKEY_9)
                        .runs(HashExpiryCommands::persist));
    }

    private static CommandSpec expiring(String name) {
        return command(name, -6).flags(Flag.WRITE, Flag.FAST).acl(Category.HASH).keys(1, 1, 1, "RW", "update");
    }

    private static CommandSpec telling(String name) {
        return command(name, -5)
                .flags(Flag.READONLY, Flag.FAST)
                .acl(Category.HASH)
                .keys(1, 1, 1, "RO", "access");
    }

    private static LongUnaryOperator timeLeft(Call call) {
        long nowMs = call.agreedNowMs();
        return atMs -> Math.max(0, atMs - nowMs);
    }

    private static long seconds(long ms) {
        return (ms + MS_PER_SECOND - 1) / MS_PER_SECOND;
    }

    // ---- setting ----

    private static void expire(Call call, ExpiryOption form) {
        Entry found = call.keys().write(call.argument(1), HashValue.class);
        FieldOptions options = FieldOptions.ofExpire(call, form);
        Entry entry = ExpiredFields.removeNamed(call, found, options.fields());
        HashValue hash = entry == null ? null : (HashValue) entry.value();
        List<byte[]> changed = new ArrayList<>();
        call.reply().array(options.fields().size());
        for (byte[] field : options.fields()) {
            int result = hash == null ? NO_FIELD : expire(hash, field, options);
            if (result == DONE || result == DELETED) {
                changed.add(field);
            }
            call.reply().integer(result);
        }
        if (entry != null && options.isPast()) {
            FieldChanges.deleted(call, entry, changed);
        } else if (entry != null) {
            FieldChanges.expiring(call, entry, changed, options.expireAtMs());
        }
    }

    private static int expire(HashValue hash, byte[] field, FieldOptions options) {
        if (!hash.contains(field)) {
            return NO_FIELD;
        }
        if (isForbidden(hash.expiryOf(field), options)) {
            return NOT_ALLOWED;
        }
        if (options.isPast()) {
            hash.remove(field);
            return DELETED;
        }
        hash.expireAt(field, options.expireAtMs());
        return DONE;
    }

    /** A field without an expiry counts as one that expires infinitely late. */
    private static boolean isForbidden(long presentMs, FieldOptions options) {
        if (presentMs == HashValue.NO_EXPIRY) {
            return options.has(Option.XX) || options.has(Option.GT);
        }
        return options.has(Option.NX)
                || options.has(Option.GT) && options.expireAtMs() <= presentMs
                || options.has(Option.LT) && options.expireAtMs() >= presentMs;
    }

    private static void persist(Call call) {
        Entry found = call.keys().write(call.argument(1), HashValue.class);
        NamedFields fields = NamedFields.afterKey(call);
        Entry entry = ExpiredFields.removeNamed(call, found, fields);
        HashValue hash = entry == null ? null : (HashValue) entry.value();
        List<byte[]> persisted = new ArrayList<>();
        call.reply().array(fields.size());
        for (byte[] field : fields) {
            if (hash == null || !hash.contains(field)) {
                call.reply().integer(NO_FIELD);
            } else if (hash.persist(field)) {
                persisted.add(field);
                call.reply().integer(DONE);
            } else {
                call.reply().integer(NO_TIME);
            }
        }
        if (entry != null) {
            FieldChanges.persisted(call, entry, persisted);
        }
    }

    // ---- reading ----

    private static void tell(Call call, LongUnaryOperator form) {
        HashValue hash = call.keys().read(call.argument(1), HashValue.class);
        NamedFields fields = NamedFields.afterKey(call);
        call.reply().array(fields.size());
        for (byte[] field : fields) {
            call.reply().integer(tell(hash, field, call.fieldTimeMs(), form));
        }
    }

    private static long tell(@Nullable HashValue hash, byte[] field, long nowMs, LongUnaryOperator form) {
        if (hash == null || !hash.contains(field) || hash.isExpired(field, nowMs)) {
            return NO_FIELD;
        }
        long atMs = hash.expiryOf(field);
        return atMs == HashValue.NO_EXPIRY ? NO_TIME : form.applyAsLong(atMs);
    }
}
