package dev.rondo.server.command.connection;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.acl.User;
import dev.rondo.server.client.Client;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandSpec.TransactionRole;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Redaction;
import dev.rondo.server.command.RedisModule;
import dev.rondo.server.command.Routing;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.AccessControl;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.OutputPolicy;
import dev.rondo.server.metrics.Version;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Connection commands: AUTH, ECHO, HELLO, PING, QUIT and RESET. */
public final class ConnectionCommands {
    private static final int OLDEST_PROTOCOL = 2;
    private static final int NEWEST_PROTOCOL = 3;

    private final NodeParts parts;
    private final OutputPolicy outputPolicy;

    public ConnectionCommands(NodeParts parts) {
        this.parts = parts;
        this.outputPolicy = new OutputPolicy(parts.config());
    }

    public List<CommandSpec> commands() {
        return List.of(
                command("auth", -2)
                        .flags(Flag.NOSCRIPT, Flag.LOADING, Flag.STALE, Flag.FAST, Flag.NO_AUTH, Flag.ALLOW_BUSY)
                        .acl(Category.CONNECTION)
                        .routing(Routing.CONNECTION)
                        .redacts(Redaction.from(1))
                        .runs(this::auth),
                command("echo", 2)
                        .flags(Flag.LOADING, Flag.STALE, Flag.FAST)
                        .acl(Category.CONNECTION)
                        .routing(Routing.ANY_NODE)
                        .runs(call -> call.reply().bulk(call.argument(1))),
                command("hello", -1)
                        .flags(Flag.NOSCRIPT, Flag.LOADING, Flag.STALE, Flag.FAST, Flag.NO_AUTH, Flag.ALLOW_BUSY)
                        .acl(Category.CONNECTION)
                        .routing(Routing.CONNECTION)
                        .redacts(Redaction.behindWords(word -> Arguments.is(word, "auth") ? 2 : 0))
                        .runs(this::hello),
                command("ping", -1)
                        .flags(Flag.FAST, Flag.ALLOW_SUBSCRIBED, Flag.HEALTH_CHECK)
                        .acl(Category.CONNECTION)
                        .tips("request_policy:all_shards", "response_policy:all_succeeded")
                        .routing(Routing.ANY_NODE)
                        .runs(ConnectionCommands::ping),
                command("quit", -1)
                        .flags(
                                Flag.NOSCRIPT,
                                Flag.LOADING,
                                Flag.STALE,
                                Flag.FAST,
                                Flag.NO_AUTH,
                                Flag.ALLOW_BUSY,
                                Flag.ALLOW_SUBSCRIBED)
                        .acl(Category.CONNECTION)
                        .notQueued()
                        .routing(Routing.CONNECTION)
                        .runs(ConnectionCommands::quit),
                command("reset", 1)
                        .flags(
                                Flag.NOSCRIPT,
                                Flag.LOADING,
                                Flag.STALE,
                                Flag.FAST,
                                Flag.NO_AUTH,
                                Flag.ALLOW_BUSY,
                                Flag.ALLOW_SUBSCRIBED)
                        .acl(Category.CONNECTION)
                        .notQueued()
                        .routing(Routing.CONNECTION)
                        .transactionRole(TransactionRole.RESET)
                        .runs(this::reset));
    }

    private AccessControl access() {
        return parts.node().get().access();
    }

    private void auth(Call call) {
        if (call.count() > 3) {
            throw CommandException.syntax();
        }
        if (call.count() == 2 && access().users().defaultAccount().user().needsNoPassword()) {
            throw new CommandException("ERR AUTH <password> called without any password configured for the default"
                    + " user. Are you sure your configuration is correct?");
        }
        byte[] user = call.count() == 2 ? Ascii.bytes(User.DEFAULT_NAME) : call.argument(1);
        access().logIn(call, user, call.argument(call.count() - 1));
        call.reply().ok();
    }

    private static void ping(Call call) {
        if (call.count() > 2) {
            throw CommandException.wrongArity("ping");
        }
        Client client = Client.of(call);
        ReplyWriter reply = call.reply();
        if (client.subscriptions().isSubscribed() && client.options().protocol() == 2) {
            reply.array(2);
            reply.bulk("pong");
            reply.bulk(call.count() == 2 ? call.argument(1) : new byte[0]);
        } else if (call.count() == 2) {
            reply.bulk(call.argument(1));
        } else {
            reply.simple("PONG");
        }
    }

    private void hello(Call call) {
        Client client = Client.of(call);
        long protocol = client.options().protocol();
        if (call.count() > 1) {
            protocol = Arguments.toLong(
                    call.argument(1),
                    Long.MIN_VALUE,
                    Long.MAX_VALUE,
                    "ERR Protocol version is not an integer or out of range");
            if (protocol < OLDEST_PROTOCOL || protocol > NEWEST_PROTOCOL) {
                throw new CommandException("NOPROTO unsupported protocol version");
            }
        }
        @Nullable String name = helloOptions(call);
        if (!client.login().isAuthenticated()) {
            throw new CommandException("NOAUTH HELLO must be called with the client already authenticated, otherwise"
                    + " the HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client and select"
                    + " the RESP protocol version at the same time");
        }
        if (name != null) {
            client.names().name(name);
        }
        if (client.options().protocol() != protocol && !client.isInTransaction()) {
            client.connection().takePushes(call.reply()); // they are encoded for the old protocol
        }
        client.options().protocol((int) protocol);
        call.reply().resp3(protocol == NEWEST_PROTOCOL);
        describe(call.reply(), client);
    }

    /** Parses all options, then logs in if AUTH is among them. Returns the name given by SETNAME. */
    private @Nullable String helloOptions(Call call) {
        @Nullable String name = null;
        int authAt = 0;
        for (int i = 2; i < call.count(); i++) {
            int left = call.count() - 1 - i;
            if (Arguments.is(call.argument(i), "auth") && left >= 2) {
                authAt = i;
                i += 2;
            } else if (Arguments.is(call.argument(i), "setname") && left >= 1) {
                name = ClientCommands.validName(call.argument(++i));
            } else {
                throw new CommandException("ERR Syntax error in HELLO option '" + Ascii.string(call.argument(i)) + "'");
            }
        }
        if (authAt > 0) {
            access().logIn(call, call.argument(authAt + 1), call.argument(authAt + 2));
        }
        return name;
    }

    private void describe(ReplyWriter reply, Client client) {
        String zone = parts.config().get(Config.ZONE);
        reply.map(zone.isEmpty() ? 7 : 8);
        reply.bulk("server");
        reply.bulk("redis");
        reply.bulk("version");
        reply.bulk(Version.REDIS);
        reply.bulk("proto");
        reply.integer(client.options().protocol());
        reply.bulk("id");
        reply.integer(client.id());
        reply.bulk("mode");
        boolean seesCluster =
                parts.node().get().ownership().isCluster() && !client.gateway().isClient();
        reply.bulk(seesCluster ? "cluster" : "standalone");
        reply.bulk("role");
        reply.bulk(client.isAtReplicaPort() ? "replica" : "master");
        reply.bulk("modules");
        RedisModule.reply(reply, parts.node().get().commands().modules());
        if (!zone.isEmpty()) { // as in Valkey
            reply.bulk("availability_zone");
            reply.bulk(Ascii.utf8(zone));
        }
    }

    private static void quit(Call call) {
        call.reply().ok();
        Client.of(call).connection().closeAfterReply();
    }

    /** Resets the client to the state of a new connection. Only its id stays. */
    private void reset(Call call) {
        Client client = Client.of(call);
        client.transaction().close();
        client.subscriptions().unsubscribeAll();
        client.tracking().stop();
        parts.node().get().clients().wantsMoveNotices(client, false);
        client.subscriptions().endMonitoring();
        outputPolicy.apply(client);
        client.options().reset();
        client.names().name("");
        client.replyMode().turnOn();
        access().logOut(client);
        call.reply().resp3(false);
        call.reply().simple("RESET");
    }
}
