package dev.rondo.server.types.generic;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyExpiry;
import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.LruLfuClock;
import dev.rondo.server.memory.EvictionRules;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import java.util.List;

/** Serialized values: DUMP and RESTORE. The nodes of a Redis Cluster use RESTORE-ASKING among themselves. */
final class DumpCommands {
    private static final byte[] RESTORE = Ascii.bytes("RESTORE");
    private static final byte[] REPLACE = Ascii.bytes("REPLACE");
    private static final byte[] ABSTTL = Ascii.bytes("ABSTTL");
    private static final long NOT_GIVEN = -1;
    private static final long MAX_FREQUENCY = 255;

    private DumpCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                command("dump", 2)
                        .flags(Flag.READONLY)
                        .acl(Category.KEYSPACE)
                        .keys(1, 1, 1, "RO", "access")
                        .tips("nondeterministic_output")
                        .runs(DumpCommands::dump),
                restoring("restore").runs(DumpCommands::restore),
                restoring("restore-asking").flags(Flag.ASKING).runs(DumpCommands::restore));
    }

    private static CommandSpec restoring(String name) {
        return command(name, -4)
                .flags(Flag.WRITE, Flag.DENYOOM)
                .acl(Category.KEYSPACE, Category.DANGEROUS)
                .keys(1, 1, 1, "OW", "update");
    }

    private static void dump(Call call) {
        Entry entry = call.keys().read(call.argument(1));
        if (entry != null && entry.unpacked() instanceof ChunkedString string && string.isLarge()) {
            ChunkedString payload = DumpPayload.inChunks(string, call.memory()::requireWorkingRoom);
            payload.reply(call.reply(), 0, payload.length());
        } else {
            call.reply().bulkOrNull(entry == null ? null : call.memory().dump(entry));
        }
    }

    /** The options of RESTORE. The eviction policy decides whether IDLETIME or FREQ is used. */
    private record Options(boolean replace, boolean absolute, long idleSeconds, long frequency) {
        static Options parse(Call call) {
            boolean replace = false;
            boolean absolute = false;
            long idleSeconds = NOT_GIVEN;
            long frequency = NOT_GIVEN;
            for (int i = 4; i < call.count(); i++) {
                byte[] option = call.argument(i);
                boolean more = i + 1 < call.count();
                if (Arguments.is(option, "replace")) {
                    replace = true;
                } else if (Arguments.is(option, "absttl")) {
                    absolute = true;
                } else if (Arguments.is(option, "idletime") && more && frequency == NOT_GIVEN) {
                    idleSeconds = call.longArgument(++i);
                    if (idleSeconds < 0) {
                        throw new CommandException("ERR Invalid IDLETIME value, must be >= 0");
                    }
                } else if (Arguments.is(option, "freq") && more && idleSeconds == NOT_GIVEN) {
                    frequency = call.longArgument(++i);
                    if (frequency < 0 || frequency > MAX_FREQUENCY) {
                        throw new CommandException("ERR Invalid FREQ value, must be >= 0 and <= 255");
                    }
                } else {
                    throw CommandException.syntax();
                }
            }
            return new Options(replace, absolute, idleSeconds, frequency);
        }
    }

    private static void restore(Call call) {
        byte[] key = call.argument(1);
        byte[] payload = call.argument(3);
        Options options = Options.parse(call);
        if (!options.replace && call.keys().write(key) != null) {
            throw new CommandException("BUSYKEY Target key name already exists.");
        }
        long ttl = call.longArgument(2);
        if (ttl < 0) {
            throw new CommandException("ERR Invalid TTL value, must be >= 0");
        }
        Object value = parse(call, payload);
        requireRightTo(call, value);
        if (value instanceof Value collection) {
            collection.fit(call.limits());
        }
        if (DumpPayload.lacksChecksum(payload)) { // Valkey and Redis 7 would refuse the effect
            call.memory().requireWorkingRoom(2L * payload.length);
            payload = DumpPayload.of(value);
        }
        long expireAtMs = ttl == 0 || options.absolute ? ttl : ttl + call.agreedNowMs();
        DataType<?> former = call.keys().typeOf(call.keys().slotOf(key), key);
        boolean deleted = options.replace && call.keys().remove(call.keys().slotOf(key), key);
        if (ttl != 0 && call.isPast(expireAtMs)) {
            call.stats().expired++;
            if (deleted) {
                call.events().publish(EventClass.GENERIC, "del", key);
                call.effects().propagate(KeyExpiry.DEL, key);
            }
        } else {
            Entry entry = call.keys().put(call.keys().slotOf(key), key, value, ttl == 0 ? Entry.NO_EXPIRY : expireAtMs);
            mark(call, entry, options);
            call.events().publish(EventClass.GENERIC, "restore", key);
            call.events().overwritten(call.keys().slotOf(key), entry, former);
            call.effects().propagate(RESTORE, key, Ascii.decimal(expireAtMs), payload, REPLACE, ABSTTL);
        }
        call.reply().ok();
    }

    /** A quarantined key raises an alert, and keeps Redis from loading any snapshot. So not every user may make one. */
    static void requireRightTo(Call call, Object value) {
        if (value instanceof QuarantinedValue && !call.mayReadAnyKey()) {
            throw new CommandException("NOPERM Only a user with access to all keys can restore a quarantined key");
        }
    }

    private static void mark(Call call, Entry entry, Options options) {
        EvictionRules rules = call.databases().memory().rules();
        boolean countsUses = rules.policy().countsUses();
        if (countsUses && options.frequency >= 0) {
            call.databases().memory().eviction().setFrequency(entry, (int) options.frequency, call.nowMs());
        } else if (!countsUses && options.idleSeconds > 0) {
            entry.lruField(LruLfuClock.ofTime(call.nowMs()) - (int) Math.min(options.idleSeconds, Integer.MAX_VALUE));
        }
    }

    private static Object parse(Call call, byte[] payload) {
        if (!DumpPayload.lacksChecksum(payload) && !DumpPayload.isIntact(payload)) {
            throw new CommandException("ERR DUMP payload version or checksum are wrong");
        }
        try {
            call.memory().requireRoom(payload.length);
            return DumpPayload.parse(payload, call.keyspace().types(), call.memory()::requireRoom);
        } catch (RdbFormatException e) {
            throw new CommandException("ERR Bad data format");
        }
    }
}
