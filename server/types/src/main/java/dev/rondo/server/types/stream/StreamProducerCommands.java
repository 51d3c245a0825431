package dev.rondo.server.types.stream;

import static dev.rondo.server.command.CommandSpec.command;
import static dev.rondo.server.types.stream.StreamCommands.check;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Portability;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.keyspace.Entry;
import java.util.List;

/** Commands on the idempotent producers of a stream. */
final class StreamProducerCommands {
    private static final int NOT_GIVEN = 0;

    private StreamProducerCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                command("xcfgset", -2)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.STREAM)
                        .keys(1, 1, 1, "RW", "update")
                        .portability(Portability.REDIS_8)
                        .runs(StreamProducerCommands::configure),
                command("xidmprecord", 5)
                        .flags(Flag.WRITE, Flag.DENYOOM, Flag.FAST)
                        .acl(Category.STREAM)
                        .keys(1, 1, 1, "RW", "update")
                        .portability(Portability.REDIS_8)
                        .runs(StreamProducerCommands::record));
    }

    /**
     * Gives a new stream the settings of this node's directives. Replicas get them as an effect, because their
     * directives may differ. The command must already have propagated the creation.
     */
    static void applyDirectives(Call call, Entry entry) {
        StreamValue stream = StreamCommands.valueOf(entry);
        int seconds = call.limits().streamIdmpSeconds();
        int messages = call.limits().streamIdmpMessages();
        if (!call.isApplying() && !stream.producers().hasSettings(seconds, messages)) {
            stream.editProducers().configure(seconds, messages);
            call.effects().propagate(StreamEffects.configure(entry.name(), seconds, messages));
        }
    }

    private static void configure(Call call) {
        Entry entry = StreamCommands.requireStream(call);
        check(call.count() > 2, "ERR At least one parameter must be specified");
        int seconds = NOT_GIVEN;
        int messages = NOT_GIVEN;
        for (int i = 2; i < call.count(); i += 2) {
            boolean more = i + 1 < call.count();
            if (more && Arguments.is(call.argument(i), "idmp-duration")) {
                check(seconds == NOT_GIVEN, "ERR IDMP-DURATION specified multiple times");
                seconds = setting("IDMP-DURATION", call.longArgument(i + 1), Limits.MAX_IDMP_SECONDS, "seconds");
            } else if (more && Arguments.is(call.argument(i), "idmp-maxsize")) {
                check(messages == NOT_GIVEN, "ERR IDMP-MAXSIZE specified multiple times");
                messages = setting("IDMP-MAXSIZE", call.longArgument(i + 1), Limits.MAX_IDMP_MESSAGES, "entries");
            } else {
                throw CommandException.syntax();
            }
        }
        StreamValue stream = StreamCommands.valueOf(entry);
        StreamProducers present = stream.producers();
        seconds = seconds == NOT_GIVEN ? present.durationSeconds() : seconds;
        messages = messages == NOT_GIVEN ? present.maxMessages() : messages;
        if (!present.hasSettings(seconds, messages)) {
            stream.editProducers().configure(seconds, messages);
            call.keys().changedQuietly(entry);
        }
        call.reply().ok();
    }

    private static int setting(String name, long value, int most, String unit) {
        check(value >= 1 && value <= most, "ERR " + name + " must be between 1 and " + most + " " + unit);
        return (int) value;
    }

    /** A replay replaces a known message, because the primary decides what has expired. */
    private static void record(Call call) {
        StreamId id = StreamIds.toId(call.argument(4));
        check(call.argument(2).length > 0, "ERR producer ID must be non-empty");
        check(call.argument(3).length > 0, "ERR idempotent ID must be non-empty");
        Entry entry = StreamCommands.requireStream(call);
        StreamValue stream = StreamCommands.valueOf(entry);
        check(call.mustObey() || stream.contains(id), "ERR No such message in stream");
        IdempotentId message = IdempotentId.of(call.argument(2), call.argument(3));
        StreamId known = call.mustObey() ? null : stream.producers().find(message, call.expiryTimeMs());
        if (known == null) {
            stream.editProducers().record(message, id);
            call.keys().changedQuietly(entry);
        } else {
            check(known.equals(id), "ERR IID already exists for this producer with a different stream ID");
        }
        call.reply().ok();
    }
}
