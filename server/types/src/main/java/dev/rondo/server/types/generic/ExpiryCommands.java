package dev.rondo.server.types.generic;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyExpiry;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Commands on the expiry of keys: EXPIRE and TTL in all variants, and PERSIST. */
final class ExpiryCommands {
    private static final long MS_PER_SECOND = 1000;
    private static final int LONGEST_CONDITION = 2;

    private ExpiryCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                setting("expire", -3).runs(call -> expire(call, true, call.agreedNowMs())),
                setting("pexpire", -3).runs(call -> expire(call, false, call.agreedNowMs())),
                setting("expireat", -3).runs(call -> expire(call, true, 0)),
                setting("pexpireat", -3).runs(call -> expire(call, false, 0)),
                setting("persist", 2).runs(ExpiryCommands::persist),
                asking("ttl").tips("nondeterministic_output").runs(call -> reply(call, true, call.agreedNowMs())),
                asking("pttl").tips("nondeterministic_output").runs(call -> reply(call, false, call.agreedNowMs())),
                asking("expiretime").runs(call -> reply(call, true, 0)),
                asking("pexpiretime").runs(call -> reply(call, false, 0)));
    }

    private static CommandSpec setting(String name, int arity) {
        return command(name, arity)
                .flags(Flag.WRITE, Flag.FAST)
                .acl(Category.KEYSPACE)
                .keys(1, 1, 1, "RW", "update");
    }

    private static CommandSpec asking(String name) {
        return command(name, 2)
                .flags(Flag.READONLY, Flag.FAST)
                .acl(Category.KEYSPACE)
                .keys(1, 1, 1, "RO", "access");
    }

    /** The options NX, XX, GT and LT of EXPIRE. */
    private record Conditions(boolean none, boolean some, boolean later, boolean earlier) {
        static Conditions parse(byte[][] arguments) {
            boolean none = false;
            boolean some = false;
            boolean later = false;
            boolean earlier = false;
            for (int i = 3; i < arguments.length; i++) {
                byte[] word = arguments[i];
                String option = word.length > LONGEST_CONDITION
                        ? ""
                        : Ascii.string(word).toLowerCase(Locale.ROOT);
                switch (option) {
                    case "nx" -> none = true;
                    case "xx" -> some = true;
                    case "gt" -> later = true;
                    case "lt" -> earlier = true;
                    default -> throw new CommandException("ERR Unsupported option " + Ascii.cString(word));
                }
            }
            if (none && (some || later || earlier)) {
                throw new CommandException("ERR NX and XX, GT or LT options at the same time are not compatible");
            }
            if (later && earlier) {
                throw new CommandException("ERR GT and LT options at the same time are not compatible");
            }
            return new Conditions(none, some, later, earlier);
        }

        /**
         * Whether the options allow the new expiry. A key without an expiry counts as one that expires infinitely late.
         */
        boolean allow(Entry entry, long atMs) {
            boolean present = entry.hasExpiry();
            return !(none && present)
                    && !(some && !present)
                    && !(later && (!present || atMs <= entry.expireAtMs()))
                    && !(earlier && present && atMs >= entry.expireAtMs());
        }
    }

    private static void expire(Call call, boolean seconds, long baseMs) {
        byte[] key = call.argument(1);
        Conditions conditions = call.count() == 3 ? null : Conditions.parse(call.arguments());
        long atMs = expiryTime(call, seconds, baseMs);
        Entry entry = call.keys().write(key);
        if (entry == null || conditions != null && !conditions.allow(entry, atMs)) {
            call.reply().integer(0);
            return;
        }
        if (call.isPast(atMs)) {
            call.keys().delete(key);
            call.effects().propagate(KeyExpiry.DEL, key);
        } else {
            KeyExpiry.set(call, entry, atMs);
        }
        call.reply().integer(1);
    }

    private static long expiryTime(Call call, boolean seconds, long baseMs) {
        long value = call.longArgument(2);
        if (seconds) {
            if (value > Long.MAX_VALUE / MS_PER_SECOND || value < Long.MIN_VALUE / MS_PER_SECOND) {
                throw KeyExpiry.invalidTime(call);
            }
            value *= MS_PER_SECOND;
        }
        if (value > Long.MAX_VALUE - baseMs) {
            throw KeyExpiry.invalidTime(call);
        }
        return value + baseMs;
    }

    private static void persist(Call call) {
        Entry entry = call.keys().write(call.argument(1));
        call.reply().integer(entry != null && KeyExpiry.remove(call, entry) ? 1 : 0);
    }

    private static void reply(Call call, boolean seconds, long baseMs) {
        call.reply().integer(remaining(call.keys().readUntouched(call.argument(1)), seconds, baseMs));
    }

    private static long remaining(@Nullable Entry entry, boolean seconds, long baseMs) {
        if (entry == null) {
            return -2;
        }
        if (!entry.hasExpiry()) {
            return -1;
        }
        long ms = Math.max(0, entry.expireAtMs() - baseMs);
        return seconds ? ms / MS_PER_SECOND + (ms % MS_PER_SECOND >= MS_PER_SECOND / 2 ? 1 : 0) : ms;
    }
}
