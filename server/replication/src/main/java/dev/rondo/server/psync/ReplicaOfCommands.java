package dev.rondo.server.psync;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.backup.node.SnapshotSessions;
import dev.rondo.server.client.Client;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The commands that make one Redis server the replica of another, and those that such a replica sends: FAILOVER, PSYNC,
 * REPLCONF, REPLICAOF, SLAVEOF and SYNC. In a sharded cluster, only {@code redis-cli --rdb} works.
 */
public final class ReplicaOfCommands {
    private static final int MAX_PORT = 65_535;
    private static final Pattern HOST = Pattern.compile("[!-~]{1,255}");

    private final SnapshotSessions sessions;
    private final ReplicaOf replicaOf;
    private final ReplicaFeed feed;

    public ReplicaOfCommands(SnapshotSessions sessions, ReplicaOf replicaOf, ReplicaFeed feed) {
        this.replicaOf = replicaOf;
        this.feed = feed;
        this.sessions = sessions;
    }

    public List<CommandSpec> commands() {
        return List.of(
                manual("failover", -1).runs(this::failover),
                replicaOfCommand("replicaof"),
                replicaOfCommand("slaveof"),
                sync("psync", -3).runs(this::fullSync),
                sync("sync", 1).runs(this::sendSnapshot),
                command("replconf", -1)
                        .flags(Flag.ADMIN, Flag.NOSCRIPT, Flag.LOADING, Flag.STALE, Flag.ALLOW_BUSY)
                        .routing(Routing.ONE_NODE)
                        .runs(this::configure));
    }

    /** Runs like a function, so never in the middle of a script or of a transaction of the source. */
    private CommandSpec replicaOfCommand(String name) {
        return manual(name, 3)
                .flags(Flag.NO_ASYNC_LOADING)
                .on(CommandSpec.RunsOn.FUNCTIONS)
                .aofReplay(ReplicaOf::replay)
                .runs(this::replicaOf);
    }

    private static CommandSpec manual(String name, int arity) {
        return command(name, arity).flags(Flag.ADMIN, Flag.NOSCRIPT, Flag.STALE).routing(Routing.ONE_NODE);
    }

    private static CommandSpec sync(String name, int arity) {
        return command(name, arity)
                .flags(
                        Flag.ALL_DATABASES,
                        Flag.ADMIN,
                        Flag.NOSCRIPT,
                        Flag.NO_ASYNC_LOADING,
                        Flag.NO_MULTI,
                        Flag.ENDLESS_REPLY)
                .routing(Routing.ONE_NODE);
    }

    private void failover(Call call) {
        if (call.isCluster()) {
            throw new CommandException(
                    "ERR FAILOVER not allowed in cluster mode. Use CLUSTER FAILOVER command instead.");
        }
        boolean abort = call.count() == 2 && Arguments.is(call.argument(1), "abort");
        if (!abort && !feed.replicas().isEmpty()) {
            throw new CommandException("ERR FAILOVER can't promote a Redis replica; send it REPLICAOF NO ONE");
        }
        throw new CommandException(
                abort ? "ERR No failover in progress." : "ERR FAILOVER requires connected replicas.");
    }

    private void replicaOf(Call call) {
        if (call.isCluster()) {
            throw new CommandException("ERR REPLICAOF not allowed in cluster mode.");
        }
        if (call.databases().isReplica() || Client.of(call).isAtReplicaPort()) {
            throw new CommandException("ERR REPLICAOF must go to the primary of the group; see also FAILOVER");
        }
        if (call.databases().isInFullSync()) {
            throw new CommandException(Errors.LOADING);
        }
        if (Arguments.is(call.argument(1), "no") && Arguments.is(call.argument(2), "one")) {
            replicaOf.end(call);
            call.reply().ok();
            return;
        }
        int port = (int) Arguments.toLong(call.argument(2), 0, MAX_PORT, "ERR Invalid master port");
        String host = Ascii.string(call.argument(1));
        if (!HOST.matcher(host).matches()) {
            throw new CommandException("ERR Invalid master host");
        }
        call.reply().simple(replicaOf.follow(call, host, port) ? "OK" : "OK Already connected to specified master");
    }

    private void configure(Call call) {
        if (call.count() % 2 == 0) {
            throw CommandException.syntax();
        }
        Client client = Client.of(call);
        if (client.isReplica()) { // a reply would be a part of its stream
            if (call.count() > 1 && Arguments.is(call.argument(1), "ack") && Ascii.isLong(call.argument(2))) {
                feed.acknowledged(client, call.longArgument(2));
            }
            return;
        }
        for (int i = 1; i < call.count(); i += 2) {
            setOption(call, Ascii.cString(call.argument(i)), call.argument(i + 1));
        }
        call.reply().ok();
    }

    private void setOption(Call call, String name, byte[] value) {
        String option = name.toLowerCase(Locale.ROOT);
        switch (option) {
            case "rdb-only" -> {
                if (Arguments.is(value, "1")) {
                    sessions.open(call);
                }
            }
            case "capa", "version" -> feed.announces(Client.of(call), option, Ascii.string(value));
            case "listening-port" ->
                feed.listensOn(Client.of(call), (int) Arguments.toLong(value, 0, MAX_PORT, "ERR Invalid port"));
            default -> throw new CommandException("ERR Unrecognized REPLCONF option: " + name); // replicas go on
        }
    }

    private void fullSync(Call call) {
        if (call.isCluster()) {
            throw new CommandException(
                    "ERR A Redis server can't replicate from a sharded cluster; fetch its keys with rondo export");
        }
        feed.fullSync(call, sessions);
    }

    private void sendSnapshot(Call call) {
        if (!sessions.sendSnapshot(call)) {
            throw new CommandException("ERR SYNC only serves redis-cli --rdb; a replica must use PSYNC");
        }
    }
}
