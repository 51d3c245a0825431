package dev.rondo.server.relay.sentinel;

import dev.rondo.membership.Member;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Help;
import dev.rondo.server.net.Connection;
import dev.rondo.server.relay.RelayService;
import dev.rondo.server.relay.RemoteCommand;
import dev.rondo.server.relay.RoleCommands;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The command SENTINEL. Valkey's names of the subcommands work too. Thread-safe.
 *
 * @see <a href="https://redis.io/docs/latest/develop/reference/sentinel-clients/">what clients expect</a>
 */
final class SentinelCommand {
    private static final String NO_SUCH_NAME = "ERR No such master with that name";
    private static final String IN_PROGRESS = "INPROG Failover already in progress";
    private static final String NO_REPLICA = "NOGOODSLAVE No suitable replica to promote";
    private static final long FAILOVER_REPLY_MS = 10_000;

    private static final List<String> HELP = List.of(
            "CKQUORUM <name>",
            "Tell whether this node reaches enough voters to elect a primary.",
            "FAILOVER <name>",
            "Have the primary hand its role to a replica.",
            "GET-MASTER-ADDR-BY-NAME <name>",
            "Return the host and port of the primary, or nil while there is none.",
            "MASTER <name>",
            "Describe the primary.",
            "MASTERS",
            "The same, as a list.",
            "MYID",
            "Return the id of this node.",
            "REPLICAS <name>",
            "Describe the replicas.",
            "SENTINELS <name>",
            "Describe the other nodes that have a sentinel-port.");

    private final RelayService relay;
    private final RoleCommands role;

    SentinelCommand(RelayService relay, RoleCommands role) {
        this.relay = relay;
        this.role = role;
    }

    void run(SentinelRequest request, SentinelView view, SentinelAccess access) {
        request.checkCount(2, Integer.MAX_VALUE);
        ReplyWriter reply = request.reply();
        switch (request.word(1)) {
            case "get-master-addr-by-name", "get-primary-addr-by-name" -> address(request, view);
            case "masters", "primaries" -> {
                request.checkCountOfSubcommand(2);
                writeAll(view.describePrimaries(), reply);
            }
            case "master", "primary" -> {
                checkName(request, view);
                write(
                        view.describePrimaries().stream()
                                .findAny()
                                .orElseThrow(() -> new CommandException("LOADING No primary is known yet")),
                        reply);
            }
            case "replicas", "slaves" -> {
                checkName(request, view);
                writeAll(view.replicas().stream().map(view::describeReplica).toList(), reply);
            }
            case "sentinels" -> {
                checkName(request, view);
                writeAll(
                        view.otherSentinels().stream()
                                .map(SentinelView::describeSentinel)
                                .toList(),
                        reply);
            }
            case "ckquorum" -> checkQuorum(request, view);
            case "failover" -> failover(request, view, access);
            case "myid" -> {
                request.checkCountOfSubcommand(2);
                reply.bulk(view.self().hex());
            }
            case "help" -> Help.write(reply, "SENTINEL", HELP);
            case "monitor", "remove", "reset", "set", "config", "flushconfig", "is-master-down-by-addr" ->
                throw new CommandException(
                        "ERR The group elects its primary itself, so there is no sentinel to configure");
            default -> throw request.unknownSubcommand();
        }
    }

    private static void checkName(SentinelRequest request, SentinelView view) {
        request.checkCountOfSubcommand(3);
        if (!request.text(2).equals(view.name())) {
            throw new CommandException(NO_SUCH_NAME);
        }
    }

    /** A real Sentinel names a lost primary too. With nil, clients of a node that is cut off ask the next sentinel. */
    private static void address(SentinelRequest request, SentinelView view) {
        request.checkCountOfSubcommand(3);
        Member primary = view.primary();
        if (primary == null || !view.isPrimaryUp() || !request.text(2).equals(view.name())) {
            request.reply().nullArray();
        } else {
            request.reply().array(2);
            request.reply().bulk(primary.host());
            request.reply().bulkLong(primary.mainPort());
        }
    }

    private static void checkQuorum(SentinelRequest request, SentinelView view) {
        checkName(request, view);
        String usable = view.usableVoters() + " usable Sentinels. ";
        if (view.usableVoters() < view.quorum()) {
            throw new CommandException("NOQUORUM " + usable
                    + "Not enough available Sentinels to reach the majority and authorize a failover");
        }
        request.reply().simple("OK " + usable + "Quorum and failover authorization can be reached");
    }

    private void failover(SentinelRequest request, SentinelView view, SentinelAccess access) {
        checkName(request, view);
        access.checkFailover(request.client());
        Member primary = view.primary();
        if (primary == null || !view.isPrimaryUp()) {
            throw new CommandException(view.isCutOff() ? NO_REPLICA : IN_PROGRESS);
        }
        if (!primary.id().equals(view.self())) {
            askForFailover(primary, request.client().connection);
            return;
        }
        try {
            role.beginSwitch(request.client().connection);
            request.reply().ok();
        } catch (CommandException e) {
            request.reply().error(translate(e.getMessage()));
        }
    }

    private void askForFailover(Member primary, Connection client) {
        byte[][] request = {Ascii.bytes("FAILOVER")};
        client.runtime()
                .orTimeout(
                        RemoteCommand.send(client, relay.trustedBy(primary, client), request),
                        TimeUnit.MILLISECONDS.toNanos(FAILOVER_REPLY_MS))
                .whenComplete((bytes, failure) -> client.resume(reply -> {
                    if (bytes == null) {
                        reply.error("ERR The primary " + primary.address() + " has not answered");
                    } else if (bytes[0] == '-') {
                        reply.error(translate(Ascii.string(bytes).substring(1).strip()));
                    } else {
                        reply.ok();
                    }
                }));
    }

    /** Turns an error of FAILOVER into that of SENTINEL FAILOVER. */
    private static String translate(String error) {
        return switch (error) {
            case RoleCommands.FAILOVER_IN_PROGRESS, RoleCommands.NOT_PRIMARY -> IN_PROGRESS;
            case RoleCommands.NO_REPLICA -> NO_REPLICA;
            default -> error;
        };
    }

    private static void writeAll(List<Map<String, Object>> instances, ReplyWriter reply) {
        reply.array(instances.size());
        instances.forEach(each -> write(each, reply));
    }

    private static void write(Map<String, Object> fields, ReplyWriter reply) {
        reply.map(fields.size());
        fields.forEach((name, value) -> {
            reply.bulk(name);
            reply.bulk(value.toString());
        });
    }
}
