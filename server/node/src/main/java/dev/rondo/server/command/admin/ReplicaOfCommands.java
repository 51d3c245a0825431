package dev.rondo.server.command.admin;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.backup.node.SnapshotSessions;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import java.util.List;
import java.util.Locale;

/**
 * The commands that make one Redis server the replica of another, and those that such a replica sends: FAILOVER, PSYNC,
 * REPLCONF, REPLICAOF, SLAVEOF and SYNC. Nodes of a cluster copy slots in a format of their own. So these commands are
 * refused with an error that says what to do instead. Only {@code redis-cli --rdb} gets a snapshot.
 */
public final class ReplicaOfCommands {
    private final SnapshotSessions sessions;

    public ReplicaOfCommands(SnapshotSessions sessions) {
        this.sessions = sessions;
    }

    public List<CommandSpec> commands() {
        return List.of(
                manual("failover", -1).runs(ReplicaOfCommands::failover),
                manual("replicaof", 3).flags(Flag.NO_ASYNC_LOADING).runs(ReplicaOfCommands::replicaOf),
                manual("slaveof", 3).flags(Flag.NO_ASYNC_LOADING).runs(ReplicaOfCommands::replicaOf),
                sync("psync", -3).runs(ReplicaOfCommands::refuseSync),
                sync("sync", 1).runs(this::sendSnapshot),
                command("replconf", -1)
                        .flags(Flag.ADMIN, Flag.NOSCRIPT, Flag.LOADING, Flag.STALE, Flag.ALLOW_BUSY)
                        .routing(Routing.ONE_NODE)
                        .runs(this::configure));
    }

    private static CommandSpec manual(String name, int arity) {
        return command(name, arity).flags(Flag.ADMIN, Flag.NOSCRIPT, Flag.STALE).routing(Routing.ONE_NODE);
    }

    private static CommandSpec sync(String name, int arity) {
        return command(name, arity)
                .flags(Flag.ADMIN, Flag.NOSCRIPT, Flag.NO_ASYNC_LOADING, Flag.NO_MULTI, Flag.ENDLESS_REPLY)
                .routing(Routing.ONE_NODE);
    }

    private static void failover(Call call) {
        if (call.isCluster()) {
            throw new CommandException(
                    "ERR FAILOVER not allowed in cluster mode. Use CLUSTER FAILOVER command instead.");
        }
        boolean abort = call.count() == 2 && Arguments.is(call.argument(1), "abort");
        throw new CommandException(
                abort ? "ERR No failover in progress." : "ERR FAILOVER requires connected replicas.");
    }

    /** REPLICAOF NO ONE succeeds, since a plain server is never a replica. */
    private static void replicaOf(Call call) {
        if (call.isCluster()) {
            throw new CommandException("ERR REPLICAOF not allowed in cluster mode.");
        }
        if (!Arguments.is(call.argument(1), "no") || !Arguments.is(call.argument(2), "one")) {
            throw new CommandException(
                    "ERR A plain server has no replicas and can't be one: start it with --join to have"
                            + " it keep copies for a cluster, or fetch keys from elsewhere by MIGRATE");
        }
        call.reply().ok();
    }

    /** Accepts what {@code redis-cli --rdb} sends before SYNC. */
    private void configure(Call call) {
        if (hasOption(call, "rdb-only", "1")) {
            sessions.open(call);
        } else if (!hasOption(call, "capa", "eof")) {
            refuseSync(call);
        }
        call.reply().ok();
    }

    private static boolean hasOption(Call call, String name, String value) {
        return call.count() == 3 && Arguments.is(call.argument(1), name) && Arguments.is(call.argument(2), value);
    }

    private void sendSnapshot(Call call) {
        if (!sessions.sendSnapshot(call)) {
            refuseSync(call);
        }
    }

    private static void refuseSync(Call call) {
        throw new CommandException(
                "ERR " + call.spec().name().toUpperCase(Locale.ROOT) + " is refused: a Redis server can't"
                        + " replicate from this one; fetch its keys with rondo export or redis-cli --rdb");
    }
}
