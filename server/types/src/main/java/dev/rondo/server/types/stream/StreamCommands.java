package dev.rondo.server.types.stream;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Portability;
import dev.rondo.server.keyspace.Entry;
import java.util.List;

/** Commands that add entries to streams, trim them, and count them. */
final class StreamCommands {
    private static final String NOT_BEHIND_THE_LAST =
            "ERR The ID specified in XADD is equal or smaller than the target stream top item";

    private StreamCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                command("xadd", -5)
                        .flags(Flag.WRITE, Flag.DENYOOM, Flag.FAST)
                        .acl(Category.STREAM)
                        .keys(1, 1, 1, "RW", "update")
                        .tips("nondeterministic_output")
                        .portability(Portability.REDIS_8.when(StreamCommands::trimsReferences))
                        .runs(StreamCommands::add),
                command("xtrim", -4)
                        .flags(Flag.WRITE)
                        .acl(Category.STREAM)
                        .keys(1, 1, 1, "RW", "delete")
                        .tips("nondeterministic_output")
                        .portability(Portability.REDIS_8.when(StreamCommands::trimsReferences))
                        .runs(StreamCommands::trim),
                command("xlen", 2)
                        .flags(Flag.READONLY, Flag.FAST)
                        .acl(Category.STREAM)
                        .keys(1, 1, 1, "RO")
                        .runs(StreamCommands::length),
                command("xsetid", -3)
                        .flags(Flag.WRITE, Flag.DENYOOM, Flag.FAST)
                        .acl(Category.STREAM)
                        .keys(1, 1, 1, "RW", "update")
                        .runs(StreamCommands::setId));
    }

    static StreamValue valueOf(Entry entry) {
        return Entries.valueOf(entry, StreamValue.class);
    }

    /** Finds the stream of the first argument, for a change. */
    static Entry requireStream(Call call) {
        Entry entry = call.keys().write(call.argument(1), StreamValue.class);
        if (entry == null) {
            throw new CommandException("ERR no such key");
        }
        return entry;
    }

    // ---- XADD ----

    private static void add(Call call) {
        StreamTrimOptions options = StreamTrimOptions.ofAdd(call);
        int fieldsAt = options.idAt() + 1;
        int fieldArguments = call.count() - fieldsAt;
        if (fieldArguments < 2 || fieldArguments % 2 != 0) {
            throw CommandException.wrongArity(call.spec().fullName());
        }
        if (options.hasSequence() && StreamId.MIN.equals(options.id())) {
            throw new CommandException("ERR The ID specified in XADD must be greater than 0-0");
        }
        byte[] key = call.argument(1);
        Entry present = call.keys().write(key, StreamValue.class);
        if (present == null && !options.mayCreate()) {
            call.reply().nullBulk();
            return;
        }
        if (present != null && dropsDuplicate(call, valueOf(present), options)) {
            return;
        }
        StreamId id =
                newId(options, present == null ? StreamId.MIN : valueOf(present).lastId(), call.nowMs());
        if (StreamValue.bytes(call.arguments(), fieldsAt) > StreamValue.MAX_BYTES) {
            throw new CommandException("ERR Elements are too large to be stored");
        }
        call.effects().requireRoom(key, 3, 0); // for the settings, the producer and the trim
        Entry entry = present != null ? present : call.keys().writeOrAdd(key, StreamValue.class, StreamValue::new);
        append(call, entry, present == null, id, options);
        call.reply().bulk(id.toBytes());
    }

    /**
     * If the producer has sent the message before, replies with the id of its entry and returns true. An effect with an
     * id is never a duplicate. An effect without one always is, even if the message has expired since.
     */
    private static boolean dropsDuplicate(Call call, StreamValue stream, StreamTrimOptions options) {
        if (options.message() == null || options.id() != null) {
            return false;
        }
        StreamProducers producers = stream.producers();
        StreamId known = call.mustObey() ? stream.lastId() : producers.find(options.message(), call.expiryTimeMs());
        if (known == null) {
            return false;
        }
        stream.editProducers().duplicates(producers.duplicates() + 1);
        call.reply().bulk(known.toBytes());
        return true;
    }

    /** What only Redis 8 knows travels in effects of its own, so that any replica gets at least the entry. */
    private static void append(Call call, Entry entry, boolean isNew, StreamId id, StreamTrimOptions options) {
        byte[] key = call.argument(1);
        StreamValue stream = valueOf(entry);
        stream.add(id, call.arguments(), options.idAt() + 1, call.limits());
        stream.sweepProducers(call.expiryTimeMs());
        StreamTrim trimmed = options.trim() == null ? null : options.trim().repeating(stream.trim(options.trim()));
        call.effects()
                .propagate(StreamEffects.add(
                        call.arguments(), options.idAt(), id, options.needsRedis8() ? null : trimmed));
        if (isNew) {
            StreamProducerCommands.applyDirectives(call, entry);
        }
        if (options.message() != null) {
            stream.editProducers().record(options.message(), id);
            call.effects().propagate(StreamEffects.record(key, options.message(), id));
        }
        call.keys().changed(entry, EventClass.STREAM, "xadd");
        if (trimmed != null) {
            if (options.needsRedis8()) {
                call.effects().propagate(StreamEffects.trim(key, trimmed));
            }
            call.events().publish(EventClass.STREAM, "xtrim", key);
        }
    }

    /** The id of the next entry of a stream. */
    private static StreamId newId(StreamTrimOptions options, StreamId last, long nowMs) {
        if (last.equals(StreamId.MAX)) {
            throw new CommandException("ERR The stream has exhausted the last possible ID, unable to add more items");
        }
        StreamId wanted = options.id() == null ? new StreamId(nowMs, 0) : options.id();
        StreamId id = wanted;
        if (options.id() == null && Long.compareUnsigned(wanted.ms(), last.ms()) <= 0) {
            id = last.next();
        } else if (!options.hasSequence() && wanted.ms() == last.ms()) {
            id = last.sequence() == StreamId.LAST_SEQUENCE ? null : last.next();
        }
        if (id == null || !id.isAfter(last)) {
            throw new CommandException(NOT_BEHIND_THE_LAST);
        }
        return id;
    }

    // ---- XTRIM and XLEN ----

    private static void trim(Call call) {
        StreamTrimOptions options = StreamTrimOptions.ofTrim(call);
        Entry entry = call.keys().write(call.argument(1), StreamValue.class);
        if (entry == null || options.trim() == null) {
            call.reply().integer(0);
            return;
        }
        StreamTrim.Result result = valueOf(entry).trim(options.trim());
        StreamTrim trimmed = options.trim().repeating(result);
        if (trimmed != null) {
            call.keys().changed(entry, EventClass.STREAM, "xtrim");
            call.effects().propagate(StreamEffects.trim(call.argument(1), trimmed));
        }
        call.reply().integer(result.removed());
    }

    private static void length(Call call) {
        StreamValue stream = call.keys().read(call.argument(1), StreamValue.class);
        call.reply().integer(stream == null ? 0 : stream.size());
    }

    // ---- XSETID ----

    private static final long NOT_GIVEN = -1;

    private static void setId(Call call) {
        StreamId id = StreamIds.toId(call.argument(2));
        StreamId maxDeletedId = StreamId.MIN;
        long entriesAdded = NOT_GIVEN;
        for (int i = 3; i < call.count(); i += 2) {
            boolean more = i + 1 < call.count();
            if (more && Arguments.is(call.argument(i), "entriesadded")) {
                entriesAdded = call.longArgument(i + 1);
                check(entriesAdded >= 0, "ERR entries_added must be positive");
            } else if (more && Arguments.is(call.argument(i), "maxdeletedid")) {
                maxDeletedId = StreamIds.toId(call.argument(i + 1));
                check(
                        !id.isBefore(maxDeletedId),
                        "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
            } else {
                throw CommandException.syntax();
            }
        }
        Entry entry = requireStream(call);
        StreamValue stream = valueOf(entry);
        check(
                !id.isBefore(stream.maxDeletedId()),
                "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id");
        check(
                !id.isBefore(stream.topId()),
                "ERR The ID specified in XSETID is smaller than the target stream top item");
        check(
                entriesAdded == NOT_GIVEN || entriesAdded >= stream.size(),
                "ERR The entries_added specified in XSETID is smaller than the target stream length");
        stream.lastId(id);
        if (entriesAdded != NOT_GIVEN) {
            stream.entriesAdded(entriesAdded);
        }
        if (!maxDeletedId.equals(StreamId.MIN)) {
            stream.maxDeletedId(maxDeletedId);
        }
        call.keys().changedQuietly(entry);
        call.events().publish(EventClass.STREAM, "xsetid", entry);
        call.reply().ok();
    }

    static void check(boolean holds, String error) {
        if (!holds) {
            throw new CommandException(error);
        }
    }

    /** Whether an effect has a trim that looks at consumer groups. An effect has its options in a fixed order. */
    private static boolean trimsReferences(byte[][] effect) {
        return Arguments.isAt(effect, 2, "maxlen", "minid") && Arguments.isAt(effect, 4, "delref", "acked");
    }
}
