package dev.rondo.server.types.stream;

import static dev.rondo.server.types.stream.StreamCommands.check;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.BlockTimeout;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.KeyWait;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A request of XREAD or XREADGROUP. For each stream, it asks for the entries after an id, or for the entries that a
 * group has not received yet.
 *
 * <ul>
 *   <li>If one of the streams has such entries, the client is served at once.
 *   <li>Otherwise the client waits until a command or transaction adds entries to one of the streams. It is then served
 *       from every stream that this command or transaction has written to.
 *   <li>XREAD removes nothing from a stream, so all waiting clients receive all entries.
 *   <li>A group continues after the last entry that it has received. If the key or the group is deleted, clients that
 *       wait for new entries of the group receive an error. Otherwise they might wait forever.
 *   <li>With CLAIM, a consumer first gets pending entries that have been idle long enough. It also waits for these.
 * </ul>
 */
final class StreamRead implements KeyWait.Taker {
    static final long NO_WAIT = -1;
    private static final long ALL = 0;
    private static final long NO_CLAIM = -1;

    /** For so few new entries, an estimate of their effects is good enough. */
    private static final int MAX_UNCOUNTED = 1000;
    /** Stands for the entries that no consumer of the group has received. */
    private static final StreamId NEW = StreamId.MAX;

    private final byte[][] keys;
    private final StreamId[] behind;
    private final boolean[] wantsLast; // for the id "+"
    private final Options options;

    /**
     * The options before the streams.
     *
     * @param streamsAt the index of the first key
     * @param most maximum number of entries of each stream; {@link #ALL} for all
     * @param timeoutMs maximum wait in milliseconds; 0 for no timeout, {@link #NO_WAIT} for no wait
     * @param minIdleMs the value of CLAIM, or {@link #NO_CLAIM}
     * @param group the consumer group; null for XREAD
     */
    private record Options(
            int streamsAt,
            long most,
            long timeoutMs,
            long minIdleMs,
            boolean noAck,
            byte @Nullable [] group,
            byte @Nullable [] consumer) {}

    private StreamRead(byte[][] keys, StreamId[] behind, boolean[] wantsLast, Options options) {
        this.keys = keys;
        this.behind = behind;
        this.wantsLast = wantsLast;
        this.options = options;
    }

    /** The keys among the arguments of XREAD or XREADGROUP; null if the arguments are malformed. */
    static int @Nullable [] keyPositions(byte[][] arguments) {
        for (int i = 1; i + 1 < arguments.length; i++) {
            if (Arguments.is(arguments[i], "streams")) {
                int rest = arguments.length - i - 1;
                return rest % 2 == 0 ? IntStream.range(i + 1, i + 1 + rest / 2).toArray() : null;
            } else if (Arguments.is(arguments[i], "block")
                    || Arguments.is(arguments[i], "count")
                    || Arguments.is(arguments[i], "claim")) {
                i++;
            } else if (Arguments.is(arguments[i], "group")) {
                i += 2;
            } else if (!Arguments.is(arguments[i], "noack")) {
                return null;
            }
        }
        return null;
    }

    /** The index of the value of BLOCK, or {@link BlockTimeout#ABSENT}. */
    static int timeoutPosition(byte[][] arguments) {
        int found = BlockTimeout.ABSENT;
        for (int i = 1; i + 1 < arguments.length && !Arguments.is(arguments[i], "streams"); i++) {
            if (Arguments.is(arguments[i], "group")) {
                i += 2;
            } else if (Arguments.is(arguments[i], "block")) {
                found = ++i;
            }
        }
        return found;
    }

    // ---- request ----

    /** Parses the request. The slots of its keys must be locked. */
    static StreamRead of(Call call, boolean byGroup) {
        Options options = options(call, byGroup);
        int streams = (call.count() - options.streamsAt) / 2;
        byte[][] keys = Arrays.copyOfRange(call.arguments(), options.streamsAt, options.streamsAt + streams);
        StreamId[] behind = new StreamId[streams];
        boolean[] wantsLast = new boolean[streams];
        for (int i = 0; i < streams; i++) {
            StreamValue stream = call.keys().read(keys[i], StreamValue.class);
            if (options.group != null) {
                requireGroup(stream, keys[i], options.group);
            }
            byte[] id = call.argument(options.streamsAt + streams + i);
            behind[i] = behind(stream, id, byGroup);
            wantsLast[i] = Ascii.cString(id).equals("+");
        }
        return new StreamRead(keys, behind, wantsLast, options);
    }

    private static Options options(Call call, boolean byGroup) {
        long most = ALL;
        long timeoutMs = NO_WAIT;
        long minIdleMs = NO_CLAIM;
        boolean noAck = false;
        byte[] group = null;
        byte[] consumer = null;
        int streamsAt = 0;
        for (int i = 1; i < call.count() && streamsAt == 0; i++) {
            byte[] option = call.argument(i);
            int more = call.count() - i - 1;
            if (more > 0 && Arguments.is(option, "block")) {
                timeoutMs = timeoutMs(call.argument(++i), call.nowMs());
            } else if (more > 0 && Arguments.is(option, "count")) {
                most = Math.max(ALL, call.longArgument(++i));
            } else if (more > 0 && Arguments.is(option, "claim")) {
                requireGroupCommand("CLAIM", byGroup);
                minIdleMs = minIdleMs(call.argument(++i));
            } else if (more > 0 && Arguments.is(option, "streams")) {
                requireBalance(call, more, byGroup);
                streamsAt = i + 1;
            } else if (more > 1 && Arguments.is(option, "group")) {
                requireGroupCommand("GROUP", byGroup);
                group = call.argument(++i);
                consumer = call.argument(++i);
            } else if (Arguments.is(option, "noack")) {
                requireGroupCommand("NOACK", byGroup);
                noAck = true;
            } else {
                throw CommandException.syntax();
            }
        }
        if (streamsAt == 0) {
            throw CommandException.syntax();
        }
        if (byGroup && group == null) {
            throw new CommandException("ERR Missing GROUP option for XREADGROUP");
        }
        return new Options(streamsAt, most, timeoutMs, minIdleMs, noAck, group, consumer);
    }

    private static long minIdleMs(byte[] text) {
        long minIdleMs = Arguments.toLong(
                text, Long.MIN_VALUE, Long.MAX_VALUE, "ERR min-idle-time is not an integer or out of range");
        check(minIdleMs >= 0, "ERR min-idle-time must be a positive integer");
        return minIdleMs;
    }

    private static long timeoutMs(byte[] text, long nowMs) {
        long timeoutMs =
                Arguments.toLong(text, Long.MIN_VALUE, Long.MAX_VALUE, "ERR timeout is not an integer or out of range");
        if (timeoutMs < 0) {
            throw new CommandException("ERR timeout is negative");
        }
        if (timeoutMs > Long.MAX_VALUE - nowMs) {
            throw new CommandException("ERR timeout is out of range");
        }
        return timeoutMs;
    }

    private static void requireBalance(Call call, int keysAndIds, boolean byGroup) {
        if (keysAndIds % 2 != 0) {
            throw new CommandException("ERR Unbalanced '" + call.spec().fullName()
                    + "' list of streams: for each stream key an " + (byGroup ? "ID or '>'" : "ID, '+', or '$'")
                    + " must be specified.");
        }
    }

    private static void requireGroupCommand(String option, boolean byGroup) {
        if (!byGroup) {
            throw new CommandException(
                    "ERR The " + option + " option is only supported by XREADGROUP. You called XREAD instead.");
        }
    }

    private static StreamGroup requireGroup(@Nullable StreamValue stream, byte[] key, byte[] name) {
        StreamGroup group = stream == null ? null : stream.group(name);
        if (group == null) {
            throw new CommandException("NOGROUP No such key '" + Ascii.cString(key) + "' or consumer group '"
                    + Ascii.cString(name) + "' in XREADGROUP with GROUP option");
        }
        return group;
    }

    /** The id after which a stream is read. */
    private static StreamId behind(@Nullable StreamValue stream, byte[] text, boolean byGroup) {
        String word = Ascii.cString(text);
        if (word.equals("$") || word.equals("+")) {
            if (byGroup) {
                throw new CommandException("ERR The " + word + " ID is meaningless in the context of XREADGROUP: you"
                        + " want to read the history of this consumer by specifying a proper ID, or use the > ID to"
                        + " get new messages. The " + word + " ID would just return an empty result set.");
            }
            return stream == null || word.equals("+") ? StreamId.MIN : stream.lastId();
        }
        if (word.equals(">")) {
            if (!byGroup) {
                throw new CommandException("ERR The > ID can be specified only when calling XREADGROUP using the GROUP"
                        + " <group> <consumer> option.");
            }
            return NEW;
        }
        return StreamIds.toId(text);
    }

    // ---- serving ----

    void serveOrWait(Call call) {
        if (serve(call)) {
            return;
        }
        if (options.timeoutMs == NO_WAIT) {
            call.reply().nullArray();
        } else {
            call.await(KeyWait.on(keys, options.timeoutMs, this));
        }
    }

    /** Replies with the requested entries of the streams in locked slots. Returns false if there are none. */
    private boolean serve(Call call) {
        if (options.group != null && options.consumer != null) {
            requireEffectRoom(call, options.group, options.consumer);
        }
        ReplyWriter reply = call.reply();
        int mark = reply.mark();
        int served = 0;
        for (int i = 0; i < keys.length; i++) {
            Entry entry = reach(call, keys[i]);
            if (entry != null && serve(call, entry, behind[i], wantsLast[i])) {
                served++;
            }
        }
        if (served > 0 && reply.isResp3()) {
            reply.mapAt(mark, served);
        } else if (served > 0) {
            reply.arrayAt(mark, served);
        }
        return served > 0;
    }

    /** Asks for all streams before the first one changes. */
    private void requireEffectRoom(Call call, byte[] groupName, byte[] consumerName) {
        Set<StreamGroup> seen = new HashSet<>();
        for (int i = 0; i < keys.length; i++) {
            Entry entry =
                    call.keys().slotOf(keys[i]).isLockedByMe() ? call.keys().peek(keys[i]) : null;
            if (entry == null) {
                continue;
            }
            StreamValue stream = StreamCommands.valueOf(entry);
            StreamGroup group = requireGroup(stream, keys[i], groupName);
            StreamId start = behind[i].next();
            ClaimSizes sizes = new ClaimSizes();
            if (!seen.add(group)) { // the first read of this stream decides what this one finds
                long count = Math.min(most(), 2 * stream.size()); // an entry can be both idle and new
                sizes.addUnknown(count, count);
            } else if (start != null) {
                addPending(sizes, group.consumer(consumerName), start);
            } else {
                idleEntries(stream, group, call.nowMs()).forEach(idle -> sizes.add(idle.id(), idle.nextDeliveries()));
                addNew(sizes, stream, group);
            }
            sizes.require(call, keys[i], group, consumerName);
        }
    }

    private void addPending(ClaimSizes sizes, @Nullable StreamConsumer consumer, StreamId start) {
        if (consumer != null) {
            consumer.pending().forEach(start, pending -> {
                sizes.add(pending.id(), pending.nextDeliveries());
                return sizes.entries() < most();
            });
        }
    }

    private void addNew(ClaimSizes sizes, StreamValue stream, StreamGroup group) {
        if (options.noAck || !stream.hasNewFor(group)) {
            return;
        }
        long count = Math.min(most(), stream.size());
        if (count <= MAX_UNCOUNTED) {
            sizes.addUnknown(count, 1);
            return;
        }
        stream.forEach(Objects.requireNonNull(group.lastId().next()), StreamId.MAX, false, entry -> {
            sizes.add(entry.id(), 1);
            return sizes.entries() < most();
        });
    }

    private static @Nullable Entry reach(Call call, byte[] key) {
        return call.keys().slotOf(key).isLockedByMe() ? call.keys().read(key) : null;
    }

    private boolean serve(Call call, Entry entry, StreamId id, boolean onlyLast) {
        StreamValue stream = StreamCommands.valueOf(entry);
        if (options.group != null && options.consumer != null) {
            return serve(call, entry, stream, requireGroup(stream, entry.name(), options.group), id, options.consumer);
        }
        StreamId start = onlyLast ? stream.topId() : id.next();
        if (start == null || stream.size() == 0 || !stream.topId().isAfter(id)) {
            return false;
        }
        header(call.reply(), entry.name());
        new StreamReply(call.reply()).range(stream, start, StreamId.MAX, false, most());
        return true;
    }

    private boolean serve(
            Call call, Entry entry, StreamValue stream, StreamGroup group, StreamId id, byte[] consumerName) {
        Claims claims = new Claims(call, entry, group);
        StreamConsumer consumer = claims.consumer(consumerName);
        StreamId start = id.next(); // null for NEW, which is the greatest id
        List<PendingEntry> idle = start == null ? idleEntries(stream, group, call.nowMs()) : List.of();
        boolean serves = start != null || !idle.isEmpty() || stream.hasNewFor(group);
        if (serves) {
            header(call.reply(), entry.name());
            int mark = call.reply().mark();
            Delivery delivery = new Delivery(call, stream, group, consumer, claims);
            if (start != null) {
                delivery.repeatFrom(start);
            } else {
                idle.forEach(delivery::claim);
                delivery.deliverNew();
            }
            call.reply().arrayAt(mark, delivery.count);
        }
        claims.end();
        return serves;
    }

    /** The pending entries that CLAIM takes. */
    private List<PendingEntry> idleEntries(StreamValue stream, StreamGroup group, long nowMs) {
        if (options.minIdleMs == NO_CLAIM) {
            return List.of();
        }
        List<PendingEntry> idle = new ArrayList<>();
        group.forEachClaimable(stream, pending -> {
            if (pending.idleAtMs(options.minIdleMs) > nowMs) {
                return false;
            }
            idle.add(pending);
            return idle.size() < most();
        });
        return idle;
    }

    /** Gives entries of one stream to a consumer, and writes them to the reply. */
    private final class Delivery {
        private final Call call;
        private final StreamReply reply;
        private final StreamValue stream;
        private final StreamGroup group;
        private final StreamConsumer consumer;
        private final Claims claims;
        private int count;

        Delivery(Call call, StreamValue stream, StreamGroup group, StreamConsumer consumer, Claims claims) {
            this.call = call;
            this.reply = new StreamReply(call.reply());
            this.stream = stream;
            this.group = group;
            this.consumer = consumer;
            this.claims = claims;
        }

        /** Repeats the pending entries of the consumer. For a deleted entry, replies with its id alone. */
        void repeatFrom(StreamId start) {
            consumer.pending().forEach(start, pending -> {
                StreamId id = pending.id();
                if (reply.entry(stream, id)) {
                    assign(id, pending.nextDeliveries());
                } else {
                    call.reply().array(2);
                    reply.id(id);
                    call.reply().nullArray();
                }
                return ++count < most();
            });
        }

        /** Takes over a pending entry. It stays pending even with NOACK. */
        void claim(PendingEntry pending) {
            StreamId id = pending.id();
            stream.forEach(id, id, false, entry -> {
                reply.entry(entry, Math.max(0, call.nowMs() - pending.deliveredAtMs()), pending.deliveries());
                return false;
            });
            assign(id, pending.nextDeliveries());
            consumer.active(call.nowMs());
            count++;
        }

        /** Delivers entries that the group has not received yet. They become pending, except with NOACK. */
        void deliverNew() {
            if (count == most() || !stream.hasNewFor(group)) {
                return;
            }
            stream.forEach(Objects.requireNonNull(group.lastId().next()), StreamId.MAX, false, entry -> {
                StreamId id = entry.id();
                if (options.minIdleMs == NO_CLAIM) {
                    reply.entry(entry);
                } else {
                    reply.entry(entry, 0, 0);
                }
                if (!options.noAck) {
                    assign(id, 1);
                    consumer.active(call.nowMs());
                }
                stream.deliver(group, id);
                return ++count < most();
            });
            claims.setOn();
        }

        private void assign(StreamId id, long deliveries) {
            group.assign(id, consumer, call.nowMs(), deliveries);
            claims.claim(id, call.nowMs(), deliveries);
        }
    }

    private long most() {
        return options.most == ALL ? Long.MAX_VALUE : options.most;
    }

    private static void header(ReplyWriter reply, byte[] key) {
        if (!reply.isResp3()) {
            reply.array(2);
        }
        reply.bulk(key);
    }

    // ---- waiting ----

    /** Replaces "$" with the id that it stood for. */
    @Override
    public byte[][] repeatable(byte[][] request) {
        byte[][] withIds = request.clone();
        for (int i = 0; i < keys.length && options.group == null; i++) {
            int at = options.streamsAt + keys.length + i;
            withIds[at] = wantsLast[i] ? request[at] : behind[i].toBytes();
        }
        return withIds;
    }

    @Override
    public boolean waitsForDeletion() {
        return options.group != null;
    }

    @Override
    public boolean isReady(@Nullable Entry entry) {
        StreamValue stream = entry != null && entry.value() instanceof StreamValue value ? value : null;
        if (options.group != null) {
            StreamGroup group = stream == null ? null : stream.group(options.group);
            return stream == null || group == null || stream.hasNewFor(group);
        }
        return entry != null && stream != null && stream.size() > 0 && isBehindAny(stream.topId(), entry.name());
    }

    @Override
    public boolean dependsOnTime() {
        return options.minIdleMs != NO_CLAIM;
    }

    @Override
    public long readyAtMs(Entry entry) {
        long[] atMs = {KeyWait.NEVER};
        if (options.group != null && entry.value() instanceof StreamValue stream) {
            StreamGroup group = stream.group(options.group);
            if (group != null) {
                group.forEachClaimable(stream, oldest -> {
                    atMs[0] = oldest.idleAtMs(options.minIdleMs);
                    return false;
                });
            }
        }
        return atMs[0];
    }

    private boolean isBehindAny(StreamId id, byte[] key) {
        for (int i = 0; i < keys.length; i++) {
            if (id.isAfter(behind[i]) && Arrays.equals(keys[i], key)) {
                return true;
            }
        }
        return false;
    }

    /** Checks the streams again, as Redis does. If one of them is no longer valid, the client receives the error. */
    @Override
    public void take(Call call, byte[] key) {
        for (byte[] each : keys) {
            if (call.keys().slotOf(each).isLockedByMe()) {
                StreamValue stream = call.keys().read(each, StreamValue.class);
                if (options.group != null) {
                    requireGroup(stream, each, options.group);
                }
            }
        }
        serve(call);
    }
}
