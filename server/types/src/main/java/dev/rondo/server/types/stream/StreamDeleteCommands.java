package dev.rondo.server.types.stream;

import static dev.rondo.server.command.CommandSpec.command;
import static dev.rondo.server.types.stream.StreamCommands.check;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.keyspace.Entry;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Commands that delete entries by their ids. Their effects are XACK and XDEL, which every replica knows. */
final class StreamDeleteCommands {
    // The replies for one id.
    private static final int NOT_FOUND = -1;
    private static final int DELETED = 1;
    private static final int STILL_NEEDED = 2;

    /** Maximum of the ids times the groups, with DELREF or ACKED. */
    private static final long MAX_LOOKUPS = 1L << 27;

    private StreamDeleteCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                command("xdel", -3)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.STREAM)
                        .keys(1, 1, 1, "RW", "delete")
                        .runs(StreamDeleteCommands::delete),
                command("xdelex", -5)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.STREAM)
                        .keys(1, 1, 1, "RW", "delete")
                        .runs(StreamDeleteCommands::deleteByPolicy),
                command("xackdel", -6)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.STREAM)
                        .keys(1, 1, 1, "RW", "update", "delete")
                        .runs(StreamDeleteCommands::acknowledgeAndDelete));
    }

    private static void delete(Call call) {
        Entry entry = call.keys().write(call.argument(1), StreamValue.class);
        int deleted = 0;
        if (entry != null) {
            StreamValue stream = StreamCommands.valueOf(entry);
            for (StreamId id : StreamIds.toIds(call.arguments(), 2, call.count())) {
                deleted += stream.delete(id) ? 1 : 0;
            }
            if (deleted > 0) {
                call.keys().changed(entry, EventClass.STREAM, "xdel");
            }
        }
        call.reply().integer(deleted);
    }

    private static void deleteByPolicy(Call call) {
        Entry entry = call.keys().write(call.argument(1), StreamValue.class);
        Options options = Options.parse(call, 2);
        if (entry == null) {
            replyNotFound(call, options.count);
            return;
        }
        StreamId[] ids = options.ids(call);
        Deletion deletion = new Deletion(call, entry, options, ids, null);
        call.reply().array(ids.length);
        for (StreamId id : ids) {
            call.reply().integer(deletion.delete(id));
        }
        deletion.end(entry);
    }

    /** As in Redis, a pending entry counts as deleted even if it was gone before. */
    private static void acknowledgeAndDelete(Call call) {
        Entry entry = call.keys().read(call.argument(1));
        StreamGroup group = entry == null ? null : StreamCommands.valueOf(entry).group(call.argument(2));
        Options options = Options.parse(call, 3);
        if (entry == null || group == null) {
            replyNotFound(call, options.count);
            return;
        }
        StreamId[] ids = options.ids(call);
        Deletion deletion = new Deletion(call, entry, options, ids, group);
        call.reply().array(ids.length);
        for (StreamId id : ids) {
            if (deletion.acknowledge(group, id)) {
                call.reply().integer(deletion.delete(id) == STILL_NEEDED ? STILL_NEEDED : DELETED);
            } else {
                call.reply().integer(NOT_FOUND);
            }
        }
        deletion.end(entry);
    }

    private static void replyNotFound(Call call, int ids) {
        call.reply().array(ids);
        for (int i = 0; i < ids; i++) {
            call.reply().integer(NOT_FOUND);
        }
    }

    /** The options of XDELEX and XACKDEL. The last list of ids counts. */
    private record Options(DeletePolicy policy, int idsAt, int count) {
        static Options parse(Call call, int from) {
            DeletePolicy policy = null;
            int idsAt = 0;
            long count = 0;
            for (int at = from; at < call.count(); at++) {
                DeletePolicy named = DeletePolicy.named(call.argument(at));
                if (policy == null && named != null) {
                    policy = named;
                } else if (at + 1 < call.count() && Arguments.is(call.argument(at), "ids")) {
                    count = Arguments.toLong(
                            call.argument(++at), 1, Long.MAX_VALUE, "ERR Number of IDs must be a positive integer");
                    idsAt = at + 1;
                    check(
                            count <= call.count() - idsAt,
                            "ERR The `numids` parameter must match the number of arguments");
                    at += (int) count;
                } else {
                    throw CommandException.syntax();
                }
            }
            return new Options(policy == null ? DeletePolicy.KEEPREF : policy, idsAt, (int) count);
        }

        StreamId[] ids(Call call) {
            return StreamIds.toIds(call.arguments(), idsAt, idsAt + count);
        }
    }

    /** Makes and collects the changes of one command. */
    private static final class Deletion {
        private final Call call;
        private final StreamValue stream;
        private final DeletePolicy policy;
        private final Map<StreamGroup, List<StreamId>> acknowledged = new LinkedHashMap<>();
        private final List<StreamId> deleted = new ArrayList<>();

        Deletion(Call call, Entry entry, Options options, StreamId[] ids, @Nullable StreamGroup named) {
            this.call = call;
            this.stream = StreamCommands.valueOf(entry);
            this.policy = options.policy;
            long lookups = policy == DeletePolicy.KEEPREF
                    ? 0
                    : (long) options.count * stream.groups().size();
            check(lookups <= MAX_LOOKUPS || call.mustObey(), "ERR too much work: too many ids for so many groups");
            requireEffectRoom(Stream.of(ids), 0);
            if (policy == DeletePolicy.DELREF) {
                stream.groups().forEach(group -> requireRoomToAcknowledge(group, ids));
            } else if (named != null) {
                requireRoomToAcknowledge(named, ids);
            }
            call.keys().slotOf(entry).changing(entry);
        }

        private void requireRoomToAcknowledge(StreamGroup group, StreamId[] ids) {
            requireEffectRoom(Stream.of(ids).filter(id -> group.pending().find(id) != null), group.name().length);
        }

        private void requireEffectRoom(Stream<StreamId> ids, int groupBytes) {
            IntSummaryStatistics sizes = ids.mapToInt(id -> id.toBytes().length).summaryStatistics();
            long effects = StreamEffects.countFor(sizes.getCount());
            call.effects().requireRoom(call.argument(1), effects, effects * groupBytes + sizes.getSum());
        }

        /** Returns false if the entry was not pending. */
        boolean acknowledge(StreamGroup group, StreamId id) {
            boolean wasPending = group.acknowledge(id);
            if (wasPending) {
                acknowledged.computeIfAbsent(group, absent -> new ArrayList<>()).add(id);
            }
            return wasPending;
        }

        /** Returns the reply for this id. */
        int delete(StreamId id) {
            if (policy == DeletePolicy.ACKED && stream.isNeeded(id)) {
                return STILL_NEEDED;
            }
            if (policy == DeletePolicy.DELREF) {
                stream.groups().forEach(group -> acknowledge(group, id));
            }
            if (!stream.delete(id)) {
                return NOT_FOUND;
            }
            deleted.add(id);
            return DELETED;
        }

        void end(Entry entry) {
            byte[] key = call.argument(1);
            acknowledged.forEach(
                    (group, ids) -> StreamEffects.acknowledge(key, group, ids).forEach(call.effects()::propagate));
            StreamEffects.delete(key, deleted).forEach(call.effects()::propagate);
            if (!deleted.isEmpty()) {
                call.keys().changed(entry, EventClass.STREAM, "xdel");
            } else if (!acknowledged.isEmpty()) {
                call.keys().changedQuietly(entry);
            }
        }
    }
}
