package dev.rondo.server.types.stream;

import static dev.rondo.server.command.CommandSpec.command;
import static dev.rondo.server.types.stream.StreamCommands.check;
import static java.util.Objects.requireNonNull;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Portability;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Commands that transfer pending entries from one consumer of a group to another, or to none. */
final class StreamClaimCommands {
    private static final long NOT_GIVEN = -1;
    private static final long DEFAULT_COUNT = 100;
    /** Maximum COUNT, as in Redis. For more entries, the size of their ids in bytes would overflow there. */
    private static final long MAX_COUNT = Long.MAX_VALUE / 16;
    /** Maximum number of pending entries to check for each requested entry. */
    private static final long LOOKED_AT_PER_COUNT = 10;

    private StreamClaimCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                command("xclaim", -6)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.STREAM)
                        .keys(1, 1, 1, "RW", "update")
                        .tips("nondeterministic_output")
                        .runs(StreamClaimCommands::claim),
                command("xautoclaim", -6)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.STREAM)
                        .keys(1, 1, 1, "RW", "delete")
                        .tips("nondeterministic_output")
                        .runs(StreamClaimCommands::claimNext),
                command("xnack", -7)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.STREAM)
                        .keys(1, 1, 1, "RW", "update")
                        .portability(Portability.REDIS_8)
                        .runs(StreamClaimCommands::release));
    }

    private static long minIdleMs(Call call, String name) {
        return Math.max(0, longOption(call.argument(4), "Invalid min-idle-time argument for " + name));
    }

    private static long longOption(byte[] text, String error) {
        return Arguments.toLong(text, Long.MIN_VALUE, Long.MAX_VALUE, "ERR " + error);
    }

    // ---- XCLAIM ----

    /** The arguments of XCLAIM. Missing numbers are {@link #NOT_GIVEN}. */
    private record Claim(
            List<StreamId> ids, long deliveredAtMs, long deliveries, boolean force, boolean justId, StreamId lastId) {
        /** Parses the arguments. The ids precede the options, and the first argument that is not an id ends them. */
        static Claim parse(Call call) {
            List<StreamId> ids = new ArrayList<>();
            int at = 5;
            for (; at < call.count(); at++) {
                StreamId id = StreamIds.idOrNull(call.argument(at));
                if (id == null) {
                    break;
                }
                ids.add(id);
            }
            long deliveredAtMs = NOT_GIVEN;
            long deliveries = NOT_GIVEN;
            boolean force = false;
            boolean justId = false;
            StreamId lastId = StreamId.MIN;
            for (; at < call.count(); at++) {
                byte[] option = call.argument(at);
                boolean more = at + 1 < call.count();
                if (Arguments.is(option, "force")) {
                    force = true;
                } else if (Arguments.is(option, "justid")) {
                    justId = true;
                } else if (more && Arguments.is(option, "idle")) {
                    deliveredAtMs = call.nowMs() - number(call, ++at, "IDLE");
                } else if (more && Arguments.is(option, "time")) {
                    deliveredAtMs = number(call, ++at, "TIME");
                } else if (more && Arguments.is(option, "retrycount")) {
                    deliveries = number(call, ++at, "RETRYCOUNT");
                } else if (more && Arguments.is(option, "lastid")) {
                    lastId = StreamIds.toId(call.argument(++at));
                } else {
                    throw new CommandException("ERR Unrecognized XCLAIM option '" + Ascii.cString(option) + "'");
                }
            }
            return new Claim(ids, deliveredAtMs, deliveries, force, justId, lastId);
        }

        private static long number(Call call, int at, String option) {
            return longOption(call.argument(at), "Invalid " + option + " option argument for XCLAIM");
        }

        /**
         * The delivery time for claimed entries. A missing, negative or future time is replaced by the current time,
         * because the clocks of clients differ.
         */
        long deliveredAtMs(long nowMs) {
            return deliveredAtMs < 0 || deliveredAtMs > nowMs ? nowMs : deliveredAtMs;
        }

        ClaimSizes sizes(StreamGroup group) {
            ClaimSizes sizes = new ClaimSizes();
            Set<StreamId> named = new HashSet<>();
            for (StreamId id : ids) {
                if (named.add(id)) {
                    sizes.add(id, deliveries(group.pending().find(id)));
                } else { // it is delivered once more, which can split a run
                    sizes.addUnknown(1, 2);
                }
            }
            return sizes;
        }

        /**
         * The new number of deliveries of an entry.
         *
         * @param entry null if the entry is not pending
         */
        long deliveries(@Nullable PendingEntry entry) {
            if (deliveries >= 0) {
                return deliveries;
            }
            if (entry == null) {
                return justId ? 1 : 2;
            }
            return justId ? entry.deliveries() : entry.nextDeliveries();
        }
    }

    private static void claim(Call call) {
        Entry entry = call.keys().read(call.argument(1));
        if (entry == null) {
            throw StreamGroupCommands.noSuchKeyOrGroup(call.argument(1), call.argument(2));
        }
        StreamValue stream = StreamCommands.valueOf(entry);
        StreamGroup group = StreamGroupCommands.requireGroup(stream, call.argument(1), call.argument(2));
        long minIdleMs = minIdleMs(call, "XCLAIM");
        Claim claim = Claim.parse(call);
        if (!call.isApplying()) {
            claim.sizes(group).require(call, call.argument(1), group, call.argument(3));
        }
        Claims claims = new Claims(call, entry, group);
        setOn(call, stream, group, claim, claims);
        StreamConsumer consumer = claims.consumer(call.argument(3));
        StreamReply reply = new StreamReply(call.reply());
        int mark = call.reply().mark();
        int claimed = 0;
        int known = countConsecutive(stream, claim.ids);
        for (int i = 0; i < claim.ids.size(); i++) {
            StreamId id = claim.ids.get(i);
            PendingEntry pending = group.pending().find(id);
            boolean exists = i < known || stream.contains(id);
            if (!exists && pending != null) {
                group.acknowledge(id);
                claims.drop(id);
            } else if (exists && (pending == null ? claim.force : pending.isIdle(minIdleMs, call.nowMs()))) {
                long atMs = claim.deliveredAtMs(call.nowMs());
                long deliveries = claim.deliveries(pending);
                group.assign(id, consumer, atMs, deliveries);
                consumer.active(call.nowMs());
                claims.claim(id, atMs, deliveries);
                reply.claimed(stream, id, claim.justId);
                claimed++;
            }
        }
        call.reply().arrayAt(mark, claimed);
        claims.end();
    }

    /**
     * Counts the first ids that are neighbours in the stream, as in the effect of an XREADGROUP. A search for each one
     * would make the replay several times slower than the command.
     */
    private static int countConsecutive(StreamValue stream, List<StreamId> ids) {
        int[] count = {0};
        if (ids.size() > 1) {
            stream.forEach(
                    ids.get(0),
                    StreamId.MAX,
                    false,
                    entry -> entry.id().equals(ids.get(count[0])) && ++count[0] < ids.size());
        }
        return count[0];
    }

    /**
     * Advances the group to the id of the option LASTID. In a replay, the XCLAIM can be the effect of an XREADGROUP, so
     * the claimed entries up to this id count as received by the group.
     */
    private static void setOn(Call call, StreamValue stream, StreamGroup group, Claim claim, Claims claims) {
        if (call.mustObey()) {
            claim.ids.stream().filter(id -> !id.isAfter(claim.lastId)).forEach(id -> stream.replayDelivery(group, id));
        }
        if (claim.lastId.isAfter(group.lastId())) {
            group.lastId(claim.lastId);
            claims.setOn();
        }
    }

    // ---- XAUTOCLAIM ----

    private static void claimNext(Call call) {
        Entry entry = call.keys().read(call.argument(1));
        long minIdleMs = minIdleMs(call, "XAUTOCLAIM");
        StreamId start = StreamIds.toStart(call.argument(5));
        long count = DEFAULT_COUNT;
        boolean justId = false;
        for (int i = 6; i < call.count(); i++) {
            if (i + 1 < call.count() && Arguments.is(call.argument(i), "count")) {
                count = Arguments.toLong(call.argument(++i), 1, MAX_COUNT, "ERR COUNT must be > 0");
            } else if (Arguments.is(call.argument(i), "justid")) {
                justId = true;
            } else {
                throw CommandException.syntax();
            }
        }
        if (entry == null) {
            throw StreamGroupCommands.noSuchKeyOrGroup(call.argument(1), call.argument(2));
        }
        StreamValue stream = StreamCommands.valueOf(entry);
        StreamGroup group = StreamGroupCommands.requireGroup(stream, call.argument(1), call.argument(2));
        Sweep sweep = new Sweep(stream, minIdleMs, call.nowMs(), count);
        group.pending().forEach(start, sweep::visit);
        sweep.sizes.require(call, call.argument(1), group, call.argument(3));
        Claims claims = new Claims(call, entry, group);
        StreamConsumer consumer = claims.consumer(call.argument(3));
        for (StreamId id : sweep.claimed) {
            PendingEntry pending = requireNonNull(group.pending().find(id));
            long deliveries = justId ? pending.deliveries() : pending.nextDeliveries();
            group.assign(id, consumer, call.nowMs(), deliveries);
            consumer.active(call.nowMs());
            claims.claim(id, call.nowMs(), deliveries);
        }
        for (StreamId id : sweep.gone) {
            group.acknowledge(id);
            claims.drop(id);
        }
        claims.end();
        sweep.answer(call.reply(), justId);
    }

    /** Searches for pending entries that can be claimed, and for those that no longer exist in the stream. */
    private static final class Sweep {
        private final StreamValue stream;
        private final long minIdleMs;
        private final long nowMs;
        private final List<StreamId> claimed = new ArrayList<>();
        private final List<StreamId> gone = new ArrayList<>();
        private final ClaimSizes sizes = new ClaimSizes();
        private long left;
        private long leftToLookAt;
        private StreamId next = StreamId.MIN;

        Sweep(StreamValue stream, long minIdleMs, long nowMs, long count) {
            this.stream = stream;
            this.minIdleMs = minIdleMs;
            this.nowMs = nowMs;
            left = count;
            leftToLookAt = count * LOOKED_AT_PER_COUNT;
        }

        boolean visit(PendingEntry entry) {
            if (leftToLookAt == 0 || left == 0) {
                next = entry.id();
                return false;
            }
            leftToLookAt--;
            StreamId id = entry.id();
            if (!stream.contains(id)) {
                gone.add(id);
                sizes.add(id, entry.deliveries());
                left--;
            } else if (entry.isIdle(minIdleMs, nowMs)) {
                claimed.add(id);
                sizes.add(id, entry.deliveries());
                left--;
            }
            return true;
        }

        void answer(ReplyWriter writer, boolean justId) {
            StreamReply reply = new StreamReply(writer);
            writer.array(3);
            reply.id(next);
            writer.array(claimed.size());
            claimed.forEach(id -> reply.claimed(stream, id, justId));
            writer.array(gone.size());
            gone.forEach(reply::id);
        }
    }

    // ---- XNACK ----

    /** Why a consumer gives entries back. */
    private enum Reason {
        SILENT,
        FAIL,
        FATAL;

        static Reason named(byte[] word) {
            return Stream.of(values())
                    .filter(reason -> Arguments.is(word, reason.name().toLowerCase(Locale.ROOT)))
                    .findFirst()
                    .orElseThrow(() -> new CommandException("ERR mode must be SILENT, FAIL, or FATAL"));
        }
    }

    /** The arguments of XNACK. The last list of ids counts. */
    private record Release(Reason reason, List<StreamId> ids, long deliveries, boolean force) {
        static Release parse(Call call) {
            Reason reason = Reason.named(call.argument(3));
            int idsAt = 0;
            long count = 0;
            long deliveries = NOT_GIVEN;
            boolean force = false;
            for (int at = 4; at < call.count(); at++) {
                byte[] option = call.argument(at);
                boolean more = at + 1 < call.count();
                if (more && Arguments.is(option, "ids")) {
                    count = Arguments.toLong(
                            call.argument(++at), 1, Integer.MAX_VALUE, "ERR numids must be a positive integer");
                    idsAt = at + 1;
                    check(count <= call.count() - idsAt, "ERR number of IDs doesn't match numids");
                    at += (int) count;
                } else if (more && Arguments.is(option, "retrycount")) {
                    deliveries = call.longArgument(++at);
                    check(deliveries >= 0, "ERR Invalid RETRYCOUNT value, must be >= 0");
                } else if (Arguments.is(option, "force")) {
                    force = true;
                } else {
                    throw new CommandException("ERR Unrecognized XNACK option '" + Ascii.cString(option) + "'");
                }
            }
            check(count > 0, "ERR syntax error, expected IDS keyword");
            return new Release(
                    reason, List.of(StreamIds.toIds(call.arguments(), idsAt, idsAt + (int) count)), deliveries, force);
        }

        /** The new number of deliveries of an entry. */
        long deliveries(long before) {
            if (deliveries != NOT_GIVEN) {
                return deliveries;
            }
            return switch (reason) {
                case SILENT -> Math.max(0, before - 1);
                case FAIL -> before;
                case FATAL -> Long.MAX_VALUE;
            };
        }
    }

    private static void release(Call call) {
        Entry entry = call.keys().write(call.argument(1), StreamValue.class);
        if (entry == null) {
            throw StreamGroupCommands.noSuchKeyOrGroup(call.argument(1), call.argument(2));
        }
        StreamValue stream = StreamCommands.valueOf(entry);
        StreamGroup group = StreamGroupCommands.requireGroup(stream, call.argument(1), call.argument(2));
        Release release = Release.parse(call);
        int released = 0;
        for (StreamId id : release.ids) {
            PendingEntry pending = group.pending().find(id);
            if (pending != null || release.force && stream.contains(id)) {
                group.release(id, release.deliveries(pending == null ? 0 : pending.deliveries()));
                released++;
            }
        }
        if (released > 0) {
            Claims.changed(call, entry, group);
        }
        call.reply().integer(released);
    }
}
