package dev.rondo.server.command.admin;

import static dev.rondo.server.command.CommandSpec.command;
import static dev.rondo.server.command.CommandSpec.subcommand;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Help;
import dev.rondo.server.command.Routing;
import dev.rondo.server.dispatch.AllocatorStats;
import dev.rondo.server.dispatch.MemoryStats;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.slab.Slabs;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Locale;

/** MEMORY: the memory use of keys, of the slabs that hold them, and of the JVM. */
public final class MemoryCommands {
    private static final String MEMORY = "memory";
    private static final String[] ON_ALL_SHARDS = {
        "nondeterministic_output", "request_policy:all_shards", "response_policy:special"
    };
    /** Gaps are worth a word if they exceed both this and a tenth of the memory in use. */
    private static final long NOTABLE_GAP_BYTES = 16 << 20;

    private final NodeRuntime runtime;
    private final NodeParts parts;

    public MemoryCommands(NodeParts parts) {
        this.runtime = parts.runtime();
        this.parts = parts;
    }

    public List<CommandSpec> commands() {
        return List.of(command(MEMORY, -2)
                .subcommands(
                        subcommand(MEMORY, "doctor", 2)
                                .tips(ON_ALL_SHARDS)
                                .routing(Routing.ONE_NODE)
                                .runs(this::doctor),
                        help(),
                        subcommand(MEMORY, "malloc-stats", 2)
                                .tips(ON_ALL_SHARDS)
                                .routing(Routing.ONE_NODE)
                                .runs(call -> call.reply().verbatim("txt", Ascii.bytes(pools(call)))),
                        subcommand(MEMORY, "purge", 2)
                                .tips("request_policy:all_shards", "response_policy:all_succeeded")
                                .routing(Routing.ONE_NODE)
                                .runs(this::purge),
                        subcommand(MEMORY, "stats", 2)
                                .tips(ON_ALL_SHARDS)
                                .routing(Routing.ONE_NODE)
                                .runs(this::stats),
                        subcommand(MEMORY, "usage", -3)
                                .flags(Flag.READONLY)
                                .keys(2, 2, 1, "RO")
                                .runs(MemoryCommands::usage))
                .container());
    }

    private static CommandSpec help() {
        return Help.of(
                MEMORY,
                new Category[0],
                "DOCTOR",
                "Say what is wrong with memory, if anything.",
                "MALLOC-STATS",
                "Show the slabs, and the JVM's memory pools and collectors.",
                "PURGE",
                "Compact memory in the background, and give what is free back to the system.",
                "STATS",
                "Show what memory is used for.",
                "USAGE <key> [SAMPLES <count>]",
                "Estimate the bytes that a key and its value take in memory.");
    }

    private void purge(Call call) {
        call.databases().memory().allocator().slabs().compactor().request();
        call.reply().ok();
    }

    private static void usage(Call call) {
        for (int i = 3; i < call.count(); i += 2) {
            if (!Arguments.is(call.argument(i), "samples") || i + 1 == call.count()) {
                throw CommandException.syntax();
            }
            if (call.longArgument(i + 1) < 0) {
                throw CommandException.syntax();
            }
        }
        Entry entry = call.keys().peek(call.argument(2));
        if (entry == null) {
            call.reply().nullBulk();
        } else {
            call.reply().integer(Footprint.of(entry));
        }
    }

    private long keys() {
        return parts.node().get().databases().existing().stream()
                .mapToLong(Keyspace::primaryKeys)
                .sum();
    }

    private void doctor(Call call) {
        NodeMemory memory = call.databases().memory();
        AllocatorStats allocator = AllocatorStats.of(MemoryStats.of(parts.node().get()), memory);
        String finding = "Nothing is wrong with the memory of this node.\n";
        if (keys() == 0) {
            finding = "This node holds no keys, so there is nothing to look into.\n";
        } else if (memory.policy().isFull()) {
            finding = "The data has reached the limit of " + (memory.policy().limitBytes() >> 20)
                    + " MB, and maxmemory-policy finds nothing to evict. Delete keys, or give the node more memory.\n";
        } else if (memory.policy().isOverTolerance()) {
            finding = "The data exceeds the limit, and eviction has not caught up yet.\n";
        } else if (allocator.gapBytes() > Math.max(NOTABLE_GAP_BYTES, allocator.allocated() / 10)) {
            finding = "Removed keys have left gaps of " + (allocator.gapBytes() >> 20)
                    + " MB. The node closes them in the background. A snapshot or a backup can delay that.\n";
        }
        call.reply().verbatim("txt", Ascii.bytes(finding));
    }

    private static String pools(Call call) {
        Slabs slabs = call.databases().memory().allocator().slabs();
        StringBuilder text = new StringBuilder("Slabs. Bytes of records, of the slabs in use, and of all slabs:\n");
        text.append(slabs.liveBytes() + ", " + slabs.activeBytes() + ", " + slabs.residentBytes() + "\n");
        text.append("The pools of the JVM. Bytes used, committed and at most:\n");
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            MemoryUsage usage = pool.getUsage();
            text.append(String.format(
                    Locale.ROOT,
                    "%s: %d, %d, %d%n",
                    pool.getName(),
                    usage.getUsed(),
                    usage.getCommitted(),
                    usage.getMax()));
        }
        text.append("Collections and the milliseconds they took:\n");
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            text.append(String.format(
                    Locale.ROOT,
                    "%s: %d, %d%n",
                    collector.getName(),
                    collector.getCollectionCount(),
                    collector.getCollectionTime()));
        }
        return text.toString();
    }

    // ---- STATS ----

    private static final class Fields {
        private final ReplyWriter reply;
        private int count;

        Fields(ReplyWriter reply) {
            this.reply = reply;
        }

        Fields number(String name, long value) {
            reply.bulk(name);
            reply.integer(value);
            count++;
            return this;
        }

        Fields ratio(String name, long part, long whole) {
            return quotient(name, (double) part, whole);
        }

        Fields percentage(String name, long part, long whole) {
            return quotient(name, 100.0 * part, whole);
        }

        private Fields quotient(String name, double dividend, long divisor) {
            reply.bulk(name);
            reply.doubleText(ScoreText.text(divisor == 0 ? 0 : dividend / divisor));
            count++;
            return this;
        }
    }

    private void stats(Call call) {
        MemoryStats stats = MemoryStats.of(parts.node().get());
        AllocatorStats allocator = AllocatorStats.of(stats, call.databases().memory());
        long processBytes = runtime.process().residentBytes();
        long used = stats.used();
        long keys = keys();
        long peak = Math.max(used, call.databases().memory().usage().peakBytes());
        ReplyWriter reply = call.reply();
        int mark = reply.mark();
        Fields fields = new Fields(reply);
        fields.number("peak.allocated", peak)
                .number("total.allocated", used)
                .number("startup.allocated", 0)
                .number("replication.backlog", 0)
                .number("clients.slaves", 0)
                .number("clients.normal", stats.clients())
                .number("cluster.links", 0)
                .number("aof.buffer", 0)
                .number("lua.caches", 0)
                .number("functions.caches", 0);
        for (Database each : call.databases().used()) {
            database(each, fields);
        }
        fields.number("overhead.total", stats.overhead())
                .number("keys.count", keys)
                .number("keys.bytes-per-key", keys == 0 ? 0 : used / keys)
                .number("dataset.bytes", stats.dataset())
                .percentage("dataset.percentage", stats.dataset(), used)
                .percentage("peak.percentage", used, peak)
                .number("allocator.allocated", allocator.allocated())
                .number("allocator.active", allocator.active())
                .number("allocator.resident", allocator.resident())
                .ratio("allocator-fragmentation.ratio", allocator.active(), allocator.allocated())
                .number("allocator-fragmentation.bytes", allocator.gapBytes())
                .ratio("allocator-rss.ratio", allocator.resident(), allocator.active())
                .number("allocator-rss.bytes", allocator.idleBytes())
                .ratio("rss-overhead.ratio", processBytes, allocator.resident())
                .number("rss-overhead.bytes", processBytes - allocator.resident())
                .ratio("fragmentation", processBytes, used)
                .number("fragmentation.bytes", processBytes - used);
        reply.mapAt(mark, fields.count);
    }

    /** Expiries take no memory of their own, since they are stored in the entries. */
    private static void database(Database database, Fields fields) {
        long keys = database.primaryKeys();
        if (keys > 0) {
            fields.reply.bulk("db." + database.number());
            fields.reply.map(2);
            new Fields(fields.reply)
                    .number("overhead.hashtable.main", Footprint.ofEntries(keys))
                    .number("overhead.hashtable.expires", 0);
            fields.count++;
        }
    }
}
