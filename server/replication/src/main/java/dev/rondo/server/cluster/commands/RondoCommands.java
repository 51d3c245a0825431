package dev.rondo.server.cluster.commands;

import static dev.rondo.server.command.CommandSpec.command;
import static dev.rondo.server.command.CommandSpec.subcommand;
import static java.util.Objects.requireNonNull;

import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.LinkCut;
import dev.rondo.membership.bus.LinkStats;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.client.Client;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.MemberLookup;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.config.Config;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * RONDO and its subcommands: administration beyond the commands of Redis. They can break links to other nodes, so the
 * directive enable-admin-command guards them. It is off by default.
 */
public final class RondoCommands {
    private static final String NOT_ALLOWED = "ERR RONDO command not allowed. If the enable-admin-command option is set"
            + " to \"local\", you can run it from a local connection, otherwise you need to set this option in the"
            + " configuration file, and then restart the server.";

    private final Supplier<ClusterService> cluster;
    private final @Nullable SafetyCommands safety;
    private final SlotAdmin slots;
    private final Config config;
    private final List<CommandSpec> further;

    /**
     * @param cluster throws a {@link CommandException} if the node has none. The commands then answer with that error
     * @param further the subcommands of gateways and backups, which enable-admin-command does not guard
     */
    public RondoCommands(
            Supplier<ClusterService> cluster,
            @Nullable SafetyCommands safety,
            SlotAdmin slots,
            Config config,
            List<CommandSpec> further) {
        this.cluster = cluster;
        this.safety = safety;
        this.slots = slots;
        this.config = config;
        this.further = further;
    }

    public List<CommandSpec> commands() {
        return List.of(command("rondo", -2)
                .subcommands(
                        sub("nodes", 2, this::nodes),
                        sub("slots", 2, this::slots),
                        sub("check", 2, call -> requireNonNull(safety).check(call)),
                        sub("restart", -2, call -> requireNonNull(safety).restart(call)),
                        sub("links", 2, this::links),
                        sub("break-link", -3, this::breakLink),
                        sub("heal-link", 3, this::healLink),
                        sub("heal-all", 2, this::healAll),
                        sub("rebalance", 2, slots::rebalance),
                        sub("upgrade", 3, call -> new UpgradeCommand(service()).run(call)),
                        sub("digest", -2, slots::digest),
                        local(),
                        sub("help", 2, RondoCommands::help))
                .subcommands(further.toArray(CommandSpec[]::new))
                .container());
    }

    /** In a sharded cluster, commands on all keys then leave out former slots. A relay acts on the command too. */
    private static CommandSpec local() {
        return subcommand("rondo", "local", 2)
                .flags(Flag.NO_AUTH, Flag.NOSCRIPT, Flag.NO_MULTI, Flag.LOADING, Flag.STALE, Flag.FAST)
                .routing(Routing.unsupported(
                        "ERR The gateway answers for the whole cluster; connect to the port of a node"))
                .runs(call -> {
                    if (call.isCluster()) {
                        Client.of(call).options().becomesLocal();
                    }
                    call.reply().ok();
                });
    }

    private CommandSpec sub(String name, int arity, CommandSpec.Body body) {
        return subcommand("rondo", name, arity)
                .flags(Flag.ADMIN, Flag.NOSCRIPT, Flag.LOADING, Flag.STALE)
                .routing(Routing.ONE_NODE)
                .runs(call -> {
                    if (!config.allows(
                            Config.ADMIN_COMMAND, Client.of(call).origin().isThisHost())) {
                        throw new CommandException(NOT_ALLOWED);
                    }
                    service();
                    body.run(call);
                });
    }

    private ClusterService service() {
        return cluster.get();
    }

    // ---- what there is ----

    private void nodes(Call call) {
        SlotTable table = service().table();
        Map<NodeId, Member> members = new MemberLookup(service()).all();
        ReplyWriter reply = call.reply();
        reply.array(members.size());
        for (Member member : members.values()) {
            Map<String, String> extra = slots.fieldsOf(member, table);
            reply.map(9 + extra.size());
            field(reply, "id", member.id().hex());
            field(reply, "address", member.address(Client.of(call).connection().usesTls()));
            field(reply, "bus-port", member.busPort());
            field(reply, "zone", Ascii.utf8(member.zone()));
            field(reply, "weight", member.weight());
            field(reply, "state", state(member));
            field(reply, "coordinator", member.id().equals(service().bus().coordinator()) ? 1 : 0);
            field(reply, "primary-slots", table.primarySlots(member.id()).cardinality());
            field(reply, "replica-slots", replicas(table, member));
            extra.forEach((name, value) -> field(reply, name, value));
        }
    }

    /** "myself", "reachable", "stopping", "leaving", "unfit", "away" or "unreachable". */
    private String state(Member member) {
        boolean reachable =
                service().reachable().stream().anyMatch(each -> each.id().equals(member.id()));
        boolean myself = member.id().equals(service().self().id());
        MemberState state = service().bus().table().state(member.id());
        if (!reachable) {
            return state == MemberState.AWAY ? "away" : "unreachable";
        }
        return switch (state) {
            case STOPPING, LEAVING, UNFIT -> state.name().toLowerCase(Locale.ROOT);
            case UP, AWAY, GONE -> myself ? "myself" : "reachable";
        };
    }

    private static int replicas(SlotTable table, Member member) {
        int replicas = 0;
        for (SlotTable.Range range : table.ranges()) {
            boolean holds =
                    range.owners().stream().skip(1).anyMatch(owner -> owner.id().equals(member.id()));
            replicas += holds ? range.last() - range.first() + 1 : 0;
        }
        return replicas;
    }

    /** Lists each range: first slot, last slot, owners (the primary first), planned owners. */
    private void slots(Call call) {
        SlotTable table = service().table();
        ReplyWriter reply = call.reply();
        int mark = reply.mark();
        int count = 0;
        for (SlotTable.Range range : slots.ranges(table)) {
            int first = range.first();
            while (first <= range.last()) {
                List<Member> target = table.target(first);
                int last = first;
                while (last < range.last() && table.target(last + 1).equals(target)) {
                    last = Math.min(range.last(), table.runEnd(last + 1) - 1);
                }
                reply.array(4);
                reply.integer(first);
                reply.integer(last);
                addresses(reply, range.owners());
                addresses(reply, target);
                count++;
                first = last + 1;
            }
        }
        reply.arrayAt(mark, count);
    }

    private static void addresses(ReplyWriter reply, List<Member> members) {
        reply.array(members.size());
        members.forEach(member -> reply.bulk(member.address()));
    }

    private void links(Call call) {
        Map<NodeId, LinkStats> traffic = service().links();
        Map<Member, LinkCut> cuts = service().bus().brokenLinks();
        List<Member> others = new ArrayList<>(new MemberLookup(service()).all().values());
        others.removeIf(member -> member.id().equals(service().self().id()));
        ReplyWriter reply = call.reply();
        reply.array(others.size());
        for (Member other : others) {
            LinkStats stats = traffic.getOrDefault(other.id(), LinkStats.NONE);
            reply.map(7);
            field(reply, "node", other.id().hex());
            field(reply, "address", other.address());
            field(reply, "state", traffic.containsKey(other.id()) ? "up" : "down");
            field(reply, "broken", broken(cuts, other));
            field(reply, "sent-bytes", stats.sentBytes());
            field(reply, "received-bytes", stats.receivedBytes());
            field(reply, "backlog-bytes", service().streams().endpoint().backlog(other.id()));
        }
    }

    private static String broken(Map<Member, LinkCut> cuts, Member other) {
        for (Map.Entry<Member, LinkCut> each : cuts.entrySet()) {
            if (each.getKey().id().equals(other.id())) {
                return switch (each.getValue()) {
                    case INCOMING -> "in";
                    case OUTGOING -> "out";
                    case BOTH -> "both";
                };
            }
        }
        return "no";
    }

    private static void field(ReplyWriter reply, String name, String value) {
        reply.bulk(name);
        reply.bulk(value);
    }

    private static void field(ReplyWriter reply, String name, long value) {
        reply.bulk(name);
        reply.integer(value);
    }

    // ---- what can be done ----

    /** RONDO BREAK-LINK node [ONEWAY IN|OUT]. */
    private void breakLink(Call call) {
        LinkCut cut = LinkCut.BOTH;
        if (call.count() == 5 && word(call, 3).equals("oneway")) {
            cut = switch (word(call, 4)) {
                case "in" -> LinkCut.INCOMING;
                case "out" -> LinkCut.OUTGOING;
                default -> throw CommandException.syntax();
            };
        } else if (call.count() != 3) {
            throw CommandException.syntax();
        }
        try {
            service().breakLink(named(call), cut);
        } catch (IllegalArgumentException e) {
            throw new CommandException("ERR " + e.getMessage());
        }
        call.reply().ok();
    }

    private static String word(Call call, int index) {
        return Ascii.string(call.argument(index)).toLowerCase(Locale.ROOT);
    }

    private Member named(Call call) {
        return new MemberLookup(service()).find(Ascii.string(call.argument(2)));
    }

    private void healLink(Call call) {
        Member other = named(call);
        if (!service().healLink(other.id())) {
            throw new CommandException("ERR This node has not broken its link to " + other.address());
        }
        call.reply().ok();
    }

    /** Replies with the number of links healed. */
    private void healAll(Call call) {
        long healed = service().bus().brokenLinks().keySet().stream()
                .filter(member -> service().healLink(member.id()))
                .count();
        call.reply().integer(healed);
    }

    private static void help(Call call) {
        List<String> lines = List.of(
                "RONDO <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
                "BREAK-LINK <node> [ONEWAY (IN|OUT)]",
                "    Drop all traffic of the cluster bus between this node and <node>, or one direction of it.",
                "CHECK",
                "    Return whether the cluster can lose a node or a zone, and which nodes may be stopped.",
                "DIGEST [<slot>]",
                "    Return digests of the slots that this node holds, or of the keys in one, to compare copies with.",
                "HEAL-ALL",
                "    Heal every link that this node has broken; return how many.",
                "HEAL-LINK <node>",
                "    Heal the link to <node>.",
                "LINKS",
                "    Return the links of this node to the others.",
                "LOCAL",
                "    Have this connection answered by the node that it was made to, and by no other one.",
                "NODES",
                "    Return the nodes that this one knows of.",
                "REBALANCE",
                "    Have the slots planned anew.",
                "RESTART [<node>] [FORCE]",
                "    Have this or another node stop and start again, if that is safe.",
                "SLOTS",
                "    Return the slot ranges, their owners and their owners to be.",
                "SNAPSHOT <step> [<arg>]",
                "    Take a step of a backup. For rondo backup, export and restore.",
                "UPGRADE (STATUS|FINISH)",
                "    Return the cluster version, or raise it to that of this release. It can't be lowered again.",
                "HELP",
                "    Print this help.",
                "<node> is a node's id, the beginning of it, or host:port.");
        call.reply().array(lines.size());
        lines.forEach(call.reply()::simple);
    }
}
