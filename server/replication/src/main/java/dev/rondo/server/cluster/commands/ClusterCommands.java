package dev.rondo.server.cluster.commands;

import static dev.rondo.server.command.CommandSpec.command;
import static dev.rondo.server.command.CommandSpec.subcommand;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.LinkStats;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.client.Client;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.cluster.status.SlotCoverage;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.metrics.SlotLoad;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** CLUSTER and its subcommands, READONLY, READWRITE, ASKING: the slot table in the forms that cluster clients read. */
public final class ClusterCommands {
    private static final String NO_HANDS =
            "ERR Rondo assigns slots and roles by itself: start a node with --join to add it, stop one to remove it";

    /** Null unless the cluster is sharded. */
    private final @Nullable ShardService shards;

    private final @Nullable SafetyCommands safety;
    private final SlotStatsCommand statistics;

    /**
     * Creates the commands. Only a sharded node has {@code shards}, and a single server has no {@code safety}.
     *
     * @param load returns the load of the slots; null while it is not measured
     */
    public ClusterCommands(
            @Nullable ShardService shards, @Nullable SafetyCommands safety, Supplier<@Nullable SlotLoad> load) {
        this.shards = shards;
        this.safety = safety;
        this.statistics = new SlotStatsCommand(load);
    }

    public List<CommandSpec> commands() {
        return List.of(
                command("cluster", -2)
                        .subcommands(reading().toArray(new CommandSpec[0]))
                        .subcommands(byHand().toArray(new CommandSpec[0]))
                        .subcommands(subcommand("cluster", "leave", -2)
                                .flags(Flag.STALE, Flag.LOADING, Flag.ADMIN, Flag.NOSCRIPT, Flag.NO_MULTI)
                                .routing(Routing.CLUSTER_ONLY)
                                .runs(this::leave))
                        .subcommands(subcommand("cluster", "flushslot", -3)
                                .flags(Flag.WRITE, Flag.ADMIN, Flag.NO_ASYNC_LOADING, Flag.ALL_DATABASES)
                                .acl(Category.KEYSPACE)
                                .wholeSlot(2)
                                .routing(Routing.CLUSTER_ONLY)
                                .runs(this::flushSlot))
                        .container(),
                command("clusterscan", -2)
                        .flags(Flag.READONLY)
                        .acl(Category.KEYSPACE)
                        .tips("nondeterministic_output", "request_policy:special", "response_policy:special")
                        .keys(1, 1, 1, "not_key")
                        .keyFinder(arguments -> new int[0]) // only clients take the cursor for a key
                        .wholeKeyspace()
                        .routing(Routing.CLUSTER_ONLY)
                        .runs(this::scan),
                command("readonly", 1)
                        .flags(Flag.LOADING, Flag.STALE, Flag.FAST, Flag.CONNECTION_STATE)
                        .acl(Category.CONNECTION)
                        .routing(Routing.CLUSTER_ONLY)
                        .runs(call -> readOnly(call, true)),
                command("readwrite", 1)
                        .flags(Flag.LOADING, Flag.STALE, Flag.FAST, Flag.CONNECTION_STATE)
                        .acl(Category.CONNECTION)
                        .routing(Routing.CLUSTER_ONLY)
                        .runs(call -> readOnly(call, false)),
                command("asking", 1)
                        .flags(Flag.FAST, Flag.CONNECTION_STATE)
                        .acl(Category.CONNECTION)
                        .routing(Routing.CLUSTER_ONLY)
                        .runs(this::asking));
    }

    private List<CommandSpec> reading() {
        return List.of(
                sub("slots", 2, call -> topology(call).slots(call.reply()), Flag.LOADING)
                        .tips("nondeterministic_output"),
                sub("shards", 2, call -> topology(call).shards(call.reply()), Flag.LOADING)
                        .tips("nondeterministic_output"),
                sub("nodes", 2, call -> topology(call).nodes(call.reply()), Flag.LOADING)
                        .tips("nondeterministic_output"),
                sub("slot-stats", -4, statistics::reply, Flag.LOADING)
                        .tips("nondeterministic_output", "request_policy:all_shards"),
                sub("info", 2, this::info, Flag.LOADING).tips("nondeterministic_output"),
                sub("myid", 2, this::myId, Flag.LOADING),
                sub(
                                "myshardid",
                                2,
                                call -> call.reply()
                                        .bulk(topology(call).myShard().hex()),
                                Flag.LOADING)
                        .tips("nondeterministic_output"),
                sub("keyslot", 3, call -> call.reply().integer(KeySlot.of(call.argument(2))), Flag.LOADING),
                sub("countkeysinslot", 3, this::countKeysInSlot, Flag.READS_DATABASE),
                sub("getkeysinslot", 4, this::getKeysInSlot, Flag.READS_DATABASE)
                        .tips("nondeterministic_output"),
                sub("links", 2, this::links, Flag.LOADING).tips("nondeterministic_output"),
                sub("replicas", 3, this::replicas, Flag.ADMIN, Flag.LOADING).tips("nondeterministic_output"),
                sub("slaves", 3, this::replicas, Flag.ADMIN, Flag.LOADING).tips("nondeterministic_output"),
                sub("count-failure-reports", 3, this::countFailureReports, Flag.ADMIN, Flag.LOADING)
                        .tips("nondeterministic_output"),
                sub("help", 2, ClusterCommands::help, Flag.LOADING));
    }

    /** The commands for manual administration in Redis Cluster. Rondo rejects them. */
    private List<CommandSpec> byHand() {
        Map<String, Integer> arities = new TreeMap<>(Map.ofEntries(
                Map.entry("meet", -4),
                Map.entry("addslots", -3),
                Map.entry("addslotsrange", -4),
                Map.entry("delslots", -3),
                Map.entry("delslotsrange", -4),
                Map.entry("setslot", -4),
                Map.entry("flushslots", 2),
                Map.entry("migration", -4),
                Map.entry("migrateslots", -4),
                Map.entry("getslotmigrations", 2),
                Map.entry("cancelslotmigrations", 2),
                Map.entry("forget", 3),
                Map.entry("replicate", 3),
                Map.entry("failover", -2),
                Map.entry("reset", -2),
                Map.entry("bumpepoch", 2),
                Map.entry("set-config-epoch", 3),
                Map.entry("saveconfig", 2)));
        List<CommandSpec> specs = new ArrayList<>();
        arities.forEach((name, arity) -> specs.add(subcommand("cluster", name, arity)
                .flags(Flag.ADMIN, Flag.STALE, name.equals("reset") ? Flag.NOSCRIPT : Flag.NO_ASYNC_LOADING)
                .tips(name.equals("bumpepoch") ? new String[] {"nondeterministic_output"} : new String[0])
                .routing(Routing.CLUSTER_ONLY)
                .runs(call -> {
                    service();
                    throw new CommandException(NO_HANDS);
                })));
        return specs;
    }

    private CommandSpec sub(String name, int arity, CommandSpec.Body body, Flag... more) {
        return subcommand("cluster", name, arity)
                .flags(Flag.STALE)
                .flags(more)
                .routing(Routing.CLUSTER_ONLY)
                .runs(call -> {
                    service();
                    body.run(call);
                });
    }

    private void leave(Call call) {
        if (safety == null) {
            throw new CommandException(Errors.CLUSTER_DISABLED);
        }
        safety.leave(call);
    }

    private ShardService service() {
        if (shards == null) {
            throw new CommandException(Errors.CLUSTER_DISABLED);
        }
        return shards;
    }

    private ClusterTopology topology(Call call) {
        return new ClusterTopology(service(), Client.of(call));
    }

    private void myId(Call call) {
        call.reply()
                .bulk(ClusterTopology.idOf(service().cluster().self(), Client.of(call))
                        .hex());
    }

    private void replicas(Call call) {
        topology(call).replicas(Ascii.string(call.argument(2)), call.reply());
    }

    // ---- clients' state ----

    private void readOnly(Call call, boolean yes) {
        service();
        if (!call.isInScript()) { // a script ends before it could matter
            Client.of(call).options().readOnly(yes);
        }
        call.reply().ok();
    }

    /** Does nothing. Slots move without ASK redirections, so a client that sends ASKING needs no special treatment. */
    private void asking(Call call) {
        service();
        call.reply().ok();
    }

    private void info(Call call) {
        SlotTable table = service().cluster().table();
        SlotCoverage coverage = SlotCoverage.of(table, service().cluster().reachable());
        Collection<LinkStats> links = service().cluster().links().values();
        String text = "cluster_state:" + (coverage.isWhole() ? "ok" : "fail")
                + "\r\ncluster_slots_assigned:" + coverage.assigned()
                + "\r\ncluster_slots_ok:" + (coverage.assigned() - coverage.failed())
                + "\r\ncluster_slots_pfail:0"
                + "\r\ncluster_slots_fail:" + coverage.failed()
                + "\r\ncluster_known_nodes:" + table.members().size()
                + "\r\ncluster_size:" + coverage.primaries()
                + "\r\ncluster_current_epoch:" + table.epoch()
                + "\r\ncluster_my_epoch:" + table.epoch()
                + "\r\ncluster_stats_messages_sent:"
                + links.stream().mapToLong(LinkStats::sentMessages).sum()
                + "\r\ncluster_stats_messages_received:"
                + links.stream().mapToLong(LinkStats::receivedMessages).sum()
                + "\r\ntotal_cluster_links_buffer_limit_exceeded:"
                + service().replication().brokenStreams()
                + "\r\n";
        call.reply().verbatim("txt", Ascii.bytes(text));
    }

    private void links(Call call) {
        Map<NodeId, LinkStats> links = service().cluster().links();
        ReplyWriter reply = call.reply();
        reply.array(2 * links.size());
        links.forEach((peer, stats) -> {
            link(reply, "to", peer, stats);
            link(reply, "from", peer, stats);
        });
    }

    private void link(ReplyWriter reply, String direction, NodeId peer, LinkStats stats) {
        long backlog = direction.equals("to") ? service().replication().backlog(peer) : 0;
        reply.map(6);
        reply.bulk("direction");
        reply.bulk(direction);
        reply.bulk("node");
        reply.bulk(peer.hex());
        reply.bulk("create-time");
        reply.integer(stats.createTimeMs());
        reply.bulk("events");
        reply.bulk(direction.equals("to") && backlog > 0 ? "rw" : "r");
        reply.bulk("send-buffer-allocated");
        reply.integer(backlog);
        reply.bulk("send-buffer-used");
        reply.integer(backlog);
    }

    private void countFailureReports(Call call) {
        String id = Ascii.string(call.argument(2));
        boolean known = service().cluster().table().members().stream()
                .anyMatch(member -> member.id().hex().equals(id));
        if (!known) {
            throw new CommandException("ERR Unknown node " + id);
        }
        call.reply().integer(0);
    }

    // ---- keys of a slot: replicas only at the replica port, because everywhere else this node is a primary ----

    private static Slot slotArgument(Call call) {
        long slot = call.longArgument(2);
        if (slot < 0 || slot >= KeySlot.SLOTS) {
            throw new CommandException("ERR Invalid slot");
        }
        return call.keyspace().slot((int) slot);
    }

    /** Whether the client sees the keys of a locked slot. A single command waits for the slot like any other read. */
    private static boolean isShown(Call call, Slot slot) {
        if (Client.of(call).isAtReplicaPort()) {
            return slot.role() == Slot.Role.REPLICA && slot.isInSync();
        }
        if (slot.isServed() && call.mayWait()) {
            call.servedSlots().checkVacant(slot);
            call.seenRange(slot.index(), slot.index());
        }
        return slot.isServed();
    }

    private void countKeysInSlot(Call call) {
        Slot slot = slotArgument(call);
        if (!call.mayWait()) { // a transaction has locks already, and must take no further one
            call.reply().integer(isShown(call, slot) ? call.database().size(slot) : 0);
            return;
        }
        slot.lock();
        try {
            call.reply().integer(isShown(call, slot) ? call.database().size(slot) : 0);
        } finally {
            slot.unlock();
        }
    }

    private void getKeysInSlot(Call call) {
        Slot slot = slotArgument(call);
        long most = call.longArgument(3);
        if (most < 0) {
            throw new CommandException("ERR Invalid number of keys");
        }
        List<byte[]> keys = new ArrayList<>();
        slot.lock();
        try {
            boolean over = !isShown(call, slot) || call.database().size(slot) == 0;
            for (long cursor = 0; !over && keys.size() < most; over = cursor == 0) {
                cursor = slot.scan(cursor, call.database().filter(entry -> keys.add(entry.name())));
            }
        } finally {
            slot.unlock();
        }
        List<byte[]> answer = keys.subList(0, (int) Math.min(most, keys.size()));
        call.reply().array(answer.size());
        answer.forEach(call.reply()::bulk);
    }

    static int slotNumber(Call call, int index) {
        return (int) Arguments.toLong(call.argument(index), 0, KeySlot.SLOTS - 1, "ERR Invalid or out of range slot");
    }

    private void scan(Call call) {
        ShardService service = service();
        new ClusterScanCommand(call).reply(service);
    }

    /** Empties a slot in all databases. Its effect is the one that FLUSHALL has on each slot. */
    private void flushSlot(Call call) {
        ShardService service = service();
        int index = slotNumber(call, 2);
        boolean hasMode = call.count() == 4
                && (Arguments.is(call.argument(3), "sync") || Arguments.is(call.argument(3), "async"));
        if (call.count() > 3 && !hasMode) {
            throw CommandException.syntax();
        }
        Slot flushed = call.servedSlots().in(call.keyspace().slot(index), slot -> {
            call.servedSlots().flush(slot, true);
            return slot;
        });
        if (flushed == null) {
            throw new CommandException(service.ownership().refusal(index, Client.of(call)));
        }
        call.servedSlots().flushed();
        call.reply().ok();
    }

    private static void help(Call call) {
        List<String> lines = List.of(
                "CLUSTER <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
                "COUNTKEYSINSLOT <slot>",
                "    Return the number of keys in <slot> on this node.",
                "FLUSHSLOT <slot> [ASYNC|SYNC]",
                "    Remove the keys of <slot> in all databases.",
                "GETKEYSINSLOT <slot> <count>",
                "    Return up to <count> key names of <slot> on this node.",
                "INFO",
                "    Return information about the cluster.",
                "KEYSLOT <key>",
                "    Return the hash slot of <key>.",
                "LEAVE [<node>] [FORCE]",
                "    Have this or another node hand over what it has, and stop for good, if that is safe.",
                "LINKS",
                "    Return the bus links of this node.",
                "MYID",
                "    Return this node's id.",
                "NODES",
                "    Return the nodes and the slots that they serve.",
                "REPLICAS <node-id>",
                "    Return the nodes that hold copies of slots which <node-id> serves.",
                "SHARDS",
                "    Return the nodes and their slot ranges.",
                "SLOT-STATS (SLOTSRANGE <first> <last> | ORDERBY <metric> [LIMIT <limit>] [ASC|DESC])",
                "    Return the load of the slots that this node serves.",
                "SLOTS",
                "    Return the slot ranges and their owners.",
                "HELP",
                "    Print this help.");
        call.reply().array(lines.size());
        lines.forEach(call.reply()::simple);
    }
}
