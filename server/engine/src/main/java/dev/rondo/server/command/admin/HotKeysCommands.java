package dev.rondo.server.command.admin;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Help;
import dev.rondo.server.command.Routing;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.observer.HotKeys;
import dev.rondo.server.dispatch.observer.LoadMeter;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.metrics.HeavyHitters.Hitter;
import dev.rondo.server.resp.ReplyWriter;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** HOTKEYS, as in Redis 8.6: finds the keys that cost the most processor time and network traffic. */
final class HotKeysCommands {
    private static final Category[] NONE = {};
    private static final String HOTKEYS = "hotkeys";
    private static final String SPECIAL_REQUEST = "request_policy:special";
    private static final int DEFAULT_COUNT = 10;
    private static final long MAX_SECONDS = 1_000_000;

    private final NodeParts parts;

    HotKeysCommands(NodeParts parts) {
        this.parts = parts;
    }

    CommandSpec command() {
        return CommandSpec.command(HOTKEYS, -2)
                .subcommands(
                        sub("start", -2).tips(SPECIAL_REQUEST).runs(this::start),
                        sub("stop", 2).tips(SPECIAL_REQUEST).runs(this::stop),
                        sub("get", 2)
                                .tips("nondeterministic_output", SPECIAL_REQUEST, "response_policy:special")
                                .runs(this::get),
                        sub("reset", 2).tips(SPECIAL_REQUEST).runs(this::reset),
                        Help.of(
                                HOTKEYS,
                                NONE,
                                "START METRICS <count> [CPU] [NET] [COUNT <k>] [DURATION <seconds>] [SAMPLE <ratio>]"
                                        + " [SLOTS <count> <slot> [<slot> ...]]",
                                "Search for the <k> keys (10 unless told) that cost the most processor time or network"
                                        + " traffic. SAMPLE measures one command in <ratio>.",
                                "STOP",
                                "End the search and keep its result.",
                                "GET",
                                "Show the result so far.",
                                "RESET",
                                "Forget the result."))
                .container();
    }

    private static CommandSpec sub(String name, int arity) {
        return CommandSpec.subcommand(HOTKEYS, name, arity)
                .flags(Flag.ADMIN, Flag.NOSCRIPT)
                .routing(Routing.ONE_NODE);
    }

    private LoadMeter load() {
        return parts.node().get().observers().load();
    }

    private boolean isCluster() {
        return parts.node().get().ownership().isCluster();
    }

    // ---- START ----

    private void start(Call call) {
        HotKeys.Options options = new Parser(call).parse();
        if (!load().start(options, parts.timer())) {
            throw new CommandException("ERR hotkey tracking session already in progress");
        }
        call.reply().ok();
    }

    /** Reads the options of START. */
    private final class Parser {
        private final Call call;
        private int next = 2;
        private boolean cpu;
        private boolean net;
        private int count = DEFAULT_COUNT;
        private long seconds;
        private int sample = 1;
        private @Nullable BitSet slots;

        Parser(Call call) {
            this.call = call;
        }

        HotKeys.Options parse() {
            metrics();
            while (next < call.count()) {
                byte[] word = call.argument(next++);
                if (next == call.count()) {
                    throw CommandException.syntax();
                } else if (Arguments.is(word, "count")) {
                    count = (int) number(1, HotKeys.MAX_COUNT, "COUNT must be between 1 and " + HotKeys.MAX_COUNT);
                } else if (Arguments.is(word, "duration")) {
                    seconds = number(1, MAX_SECONDS, "DURATION must be between 1 and " + MAX_SECONDS);
                } else if (Arguments.is(word, "sample")) {
                    sample = (int) number(1, Integer.MAX_VALUE, "SAMPLE ratio must be positive");
                } else if (Arguments.is(word, "slots")) {
                    slots();
                } else {
                    throw CommandException.syntax();
                }
            }
            return new HotKeys.Options(cpu, net, count, seconds * 1000, sample, slots);
        }

        private long number(long least, long most, String error) {
            return Arguments.toLong(call.argument(next++), least, most, "ERR " + error);
        }

        /** Unknown metrics are ignored, as in Redis, so that clients may also name those of later versions. */
        private void metrics() {
            if (call.count() < 4 || !Arguments.is(call.argument(next++), "metrics")) {
                throw new CommandException("ERR METRICS parameter is required");
            }
            int number = (int) number(1, 2, "METRICS count must be > 0 and <= 2");
            int end = next + number;
            if (end > call.count()) {
                throw new CommandException("ERR METRICS count does not match number of metric types provided");
            }
            while (next < end) {
                byte[] metric = call.argument(next++);
                if (cpu && Arguments.is(metric, "cpu") || net && Arguments.is(metric, "net")) {
                    throw new CommandException("ERR METRICS " + (cpu ? "CPU" : "NET") + " defined more than once!");
                }
                cpu |= Arguments.is(metric, "cpu");
                net |= Arguments.is(metric, "net");
            }
            if (!cpu && !net) {
                throw new CommandException("ERR METRICS no valid metrics passed. Supported: CPU|NET");
            }
        }

        private void slots() {
            if (!isCluster()) {
                throw new CommandException("ERR SLOTS parameter cannot be used in non-cluster mode");
            }
            if (slots != null) {
                throw new CommandException("ERR SLOTS parameter already specified");
            }
            long number = number(1, KeySlot.SLOTS, "SLOTS count must be between 1 and " + KeySlot.SLOTS);
            if (number > call.count() - next) {
                throw new CommandException("ERR not enough slot numbers provided");
            }
            BitSet chosen = new BitSet();
            for (int i = 0; i < number; i++) {
                int slot = (int) number(0, KeySlot.SLOTS - 1, "Invalid or out of range slot");
                if (!call.keyspace().slot(slot).isServed()) {
                    throw new CommandException("ERR slot " + slot + " not handled by this node");
                }
                if (chosen.get(slot)) {
                    throw new CommandException("ERR duplicate slot number");
                }
                chosen.set(slot);
            }
            slots = chosen;
        }
    }

    // ---- STOP, GET, RESET ----

    private void stop(Call call) {
        if (load().stop()) {
            call.reply().ok();
        } else {
            call.reply().nullBulk();
        }
    }

    private void reset(Call call) {
        if (!load().forget()) {
            throw new CommandException("ERR hotkey tracking session in progress, stop tracking first");
        }
        call.reply().ok();
    }

    /** Replies with a list of one map, so that clients can join the lists of several nodes. */
    private void get(Call call) {
        HotKeys search = load().hotKeys();
        ReplyWriter reply = call.reply();
        if (search == null) {
            reply.nullBulk();
            return;
        }
        HotKeys.Options options = search.options();
        reply.array(1);
        int mark = reply.mark();
        int fields = 3;
        field(reply, "tracking-active", search.isRunning() ? 1 : 0);
        field(reply, "sample-ratio", options.sample());
        reply.bulk("selected-slots");
        ranges(reply, options.slots() == null ? servedSlots(call.keyspace()) : options.slots());
        fields += totals(reply, search);
        if (options.cpu()) {
            field(reply, "total-cpu-time-user-ms", search.userCpuMs());
            field(reply, "total-cpu-time-sys-ms", search.systemCpuMs());
            fields += 2;
        }
        if (options.net()) {
            field(reply, "total-net-bytes", search.sampled().bytes() * options.sample());
            fields++;
        }
        if (options.cpu()) {
            fields += keys(reply, "by-cpu-time-us", search.byMicroseconds());
        }
        if (options.net()) {
            fields += keys(reply, "by-net-bytes", search.byBytes());
        }
        reply.mapAt(mark, fields);
    }

    private static void field(ReplyWriter reply, String name, long value) {
        reply.bulk(name);
        reply.integer(value);
    }

    /** Writes the sums over all commands with keys. Returns the number of fields. */
    private static int totals(ReplyWriter reply, HotKeys search) {
        boolean hasSlots = search.options().slots() != null;
        boolean isSampled = hasSlots && search.options().sample() > 1;
        if (isSampled) {
            field(reply, "sampled-commands-selected-slots-us", search.sampled().microseconds());
            field(
                    reply,
                    "net-bytes-sampled-commands-selected-slots",
                    search.sampled().bytes());
        }
        if (hasSlots) {
            field(reply, "all-commands-selected-slots-us", search.selected().microseconds());
            field(
                    reply,
                    "net-bytes-all-commands-selected-slots",
                    search.selected().bytes());
        }
        field(reply, "all-commands-all-slots-us", search.all().microseconds());
        field(reply, "net-bytes-all-commands-all-slots", search.all().bytes());
        field(reply, "collection-start-time-unix-ms", search.startedAtMs());
        field(reply, "collection-duration-ms", search.durationMs());
        return 4 + (hasSlots ? 2 : 0) + (isSampled ? 2 : 0);
    }

    /** Keys and values alternate in one list. */
    private static int keys(ReplyWriter reply, String name, List<Hitter<byte[]>> keys) {
        reply.bulk(name);
        reply.array(2 * keys.size());
        for (Hitter<byte[]> each : keys) {
            reply.bulk(each.item());
            reply.integer(each.weight());
        }
        return 1;
    }

    private static BitSet servedSlots(Keyspace keyspace) {
        BitSet served = new BitSet(KeySlot.SLOTS);
        for (int i = 0; i < KeySlot.SLOTS; i++) {
            served.set(i, keyspace.slot(i).isServed());
        }
        return served;
    }

    /** A range has its first and last slot, or only one number. */
    private static void ranges(ReplyWriter reply, BitSet slots) {
        int mark = reply.mark();
        int count = 0;
        for (int first = slots.nextSetBit(0); first >= 0; count++) {
            int end = slots.nextClearBit(first);
            reply.array(end - first > 1 ? 2 : 1);
            reply.integer(first);
            if (end - first > 1) {
                reply.integer(end - 1);
            }
            first = slots.nextSetBit(end);
        }
        reply.arrayAt(mark, count);
    }
}
