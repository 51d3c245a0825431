package dev.rondo.server.relay.sentinel;

import dev.rondo.server.acl.User;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.metrics.Version;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.OutputLimit;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.pubsub.Kind;
import dev.rondo.server.pubsub.Subscriber;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.MemoryBudget;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of the sentinel port. The port can be open to strangers while the server has a password. So it
 * shares no command with the server, and a client can make it keep only a few bytes. One instance serves one event
 * loop.
 */
final class SentinelHandler implements RequestHandler {
    private static final int MAX_SUBSCRIPTIONS = 64;
    private static final int MAX_CHANNEL_BYTES = 64;
    private static final int MAX_NAME_BYTES = 1024;
    private static final OutputLimit OUTPUT_LIMIT = new OutputLimit(256 * 1024, 0, 0);
    private static final Set<String> WITHOUT_LOGIN = Set.of("auth", "hello", "quit");
    private static final Set<String> WHILE_SUBSCRIBED =
            Set.of("subscribe", "psubscribe", "unsubscribe", "punsubscribe", "ping", "quit");

    private final Sentinel sentinel;
    private final SentinelCommand command;
    private final SentinelAccess access;
    private final MemoryBudget budget;

    SentinelHandler(Sentinel sentinel, SentinelCommand command, SentinelAccess access, MemoryBudget budget) {
        this.sentinel = sentinel;
        this.command = command;
        this.access = access;
        this.budget = budget;
    }

    @Override
    public MemoryBudget budget() {
        return budget;
    }

    @Override
    public Object opened(Connection connection) {
        connection.authenticated(access.isOpen());
        connection.outputLimit(OUTPUT_LIMIT);
        return sentinel.opened(connection);
    }

    @Override
    public void closed(Connection connection) {
        sentinel.closed((SentinelClient) connection.session());
    }

    @Override
    public boolean abandon(Connection connection) {
        return false;
    }

    @Override
    public void request(Connection connection, byte[][] arguments, ReplyWriter reply) {
        SentinelClient client = (SentinelClient) connection.session();
        SentinelRequest request = new SentinelRequest(client, Arrays.asList(arguments), reply);
        String name = request.word(0);
        Consumer<SentinelRequest> body = find(name);
        reply.resp3(client.isResp3());
        if (body == null) {
            reply.error(Errors.unknownCommand(arguments));
        } else if (!access.mayAsk(client) && !WITHOUT_LOGIN.contains(name)) {
            reply.error(SentinelAccess.NO_AUTH);
        } else if (client.isSubscribed() && !client.isResp3() && !WHILE_SUBSCRIBED.contains(name)) {
            reply.error(Errors.notWhileSubscribed(CommandSpec.command(name, -1)));
        } else {
            try {
                body.accept(request);
            } catch (CommandException e) {
                reply.error(e.getMessage());
            }
        }
    }

    private @Nullable Consumer<SentinelRequest> find(String name) {
        return switch (name) {
            case "sentinel" -> request -> command.run(request, sentinel.view(), access);
            case "auth" -> this::auth;
            case "hello" -> this::hello;
            case "client" -> SentinelHandler::client;
            case "ping" -> SentinelHandler::ping;
            case "quit" -> SentinelHandler::quit;
            case "info" -> this::info;
            case "role" -> this::role;
            case "subscribe" -> request -> subscribe(request, Kind.CHANNEL);
            case "psubscribe" -> request -> subscribe(request, Kind.PATTERN);
            case "unsubscribe" -> request -> unsubscribe(request, Kind.CHANNEL);
            case "punsubscribe" -> request -> unsubscribe(request, Kind.PATTERN);
            case "post", "host:" -> request -> request.client().disconnect("it has sent HTTP to the sentinel port");
            default -> null;
        };
    }

    private void auth(SentinelRequest request) {
        request.checkCount(2, 3);
        if (request.count() == 2 && access.isOpen()) {
            throw new CommandException("ERR AUTH <password> called without any password configured for the default"
                    + " user. Are you sure your configuration is correct?");
        }
        String user = request.count() == 2 ? User.DEFAULT_NAME : request.text(1);
        access.logIn(request.client(), user, request.arguments().get(request.count() - 1));
        request.reply().ok();
    }

    private void hello(SentinelRequest request) {
        SentinelClient client = request.client();
        long protocol = request.count() == 1
                ? client.protocol
                : Arguments.toLong(request.arguments().get(1), 2, 3, "NOPROTO unsupported protocol version");
        for (int i = 2; i < request.count(); i++) {
            if (request.word(i).equals("auth") && i + 2 < request.count()) {
                access.logIn(client, request.text(i + 1), request.arguments().get(i + 2));
                i += 2;
            } else if (request.word(i).equals("setname") && i + 1 < request.count()) {
                setName(request, ++i);
            } else {
                throw CommandException.syntax();
            }
        }
        if (!access.mayAsk(client)) {
            throw new CommandException(SentinelAccess.NO_AUTH);
        }
        ReplyWriter reply = request.reply();
        client.connection.takePushes(reply); // they are encoded for the old protocol
        client.protocol = (int) protocol;
        reply.resp3(client.isResp3());
        reply.map(6);
        reply.bulk("server");
        reply.bulk("redis");
        reply.bulk("version");
        reply.bulk(Version.REDIS);
        reply.bulk("proto");
        reply.integer(protocol);
        reply.bulk("id");
        reply.integer(client.id);
        reply.bulk("mode");
        reply.bulk("sentinel");
        reply.bulk("modules");
        reply.array(0);
    }

    /** The subcommands that libraries send when they connect. */
    private static void client(SentinelRequest request) {
        request.checkCount(2, Integer.MAX_VALUE);
        switch (request.word(1)) {
            case "id" -> {
                request.checkCountOfSubcommand(2);
                request.reply().integer(request.client().id);
            }
            case "getname" -> {
                request.checkCountOfSubcommand(2);
                request.reply().bulkOrNull(request.client().name);
            }
            case "setname" -> {
                request.checkCountOfSubcommand(3);
                setName(request, 2);
                request.reply().ok();
            }
            case "setinfo" -> { // no command of this port shows it
                request.checkCountOfSubcommand(4);
                request.reply().ok();
            }
            default -> throw request.unknownSubcommand();
        }
    }

    private static void setName(SentinelRequest request, int index) {
        byte[] name = request.arguments().get(index);
        if (name.length > MAX_NAME_BYTES) {
            throw new CommandException("ERR Client names can have up to " + MAX_NAME_BYTES + " bytes here");
        }
        request.client().name = name.length == 0 ? null : name;
    }

    private static void ping(SentinelRequest request) {
        request.checkCount(1, 2);
        ReplyWriter reply = request.reply();
        if (request.client().isSubscribed() && !reply.isResp3()) {
            reply.array(2);
            reply.bulk("pong");
            reply.bulk(request.count() == 2 ? request.arguments().get(1) : new byte[0]);
        } else if (request.count() == 2) {
            reply.bulk(request.arguments().get(1));
        } else {
            reply.simple("PONG");
        }
    }

    private static void quit(SentinelRequest request) {
        request.reply().ok();
        request.client().connection.closeAfterReply();
    }

    private void info(SentinelRequest request) {
        List<String> sections =
                IntStream.range(1, request.count()).mapToObj(request::word).toList();
        request.reply().verbatim("txt", Ascii.bytes(sentinel.info().text(sections)));
    }

    private void role(SentinelRequest request) {
        request.checkCount(1, 1);
        request.reply().array(2);
        request.reply().bulk("sentinel");
        request.reply().array(1);
        request.reply().bulk(sentinel.view().name());
    }

    private static void subscribe(SentinelRequest request, Kind kind) {
        request.checkCount(2, Integer.MAX_VALUE);
        Subscriber subscriber = request.client().subscriber;
        List<byte[]> names = request.arguments().subList(1, request.count());
        if (subscriber.count(kind) + names.size() > MAX_SUBSCRIPTIONS
                || names.stream().anyMatch(name -> name.length > MAX_CHANNEL_BYTES)) {
            throw new CommandException("ERR A client of a sentinel can have up to " + MAX_SUBSCRIPTIONS
                    + " subscriptions of " + MAX_CHANNEL_BYTES + " bytes");
        }
        for (byte[] name : names) {
            subscriber.subscribe(kind, name);
            confirm(request.reply(), kind.subscribed(), name, subscriber.count(kind));
        }
    }

    private static void unsubscribe(SentinelRequest request, Kind kind) {
        Subscriber subscriber = request.client().subscriber;
        List<byte[]> names =
                request.count() > 1 ? request.arguments().subList(1, request.count()) : subscriber.names(kind);
        request.client().connection.takePushes(request.reply());
        for (byte[] name : names) {
            subscriber.unsubscribe(kind, name);
            confirm(request.reply(), kind.unsubscribed(), name, subscriber.count(kind));
        }
        if (names.isEmpty()) {
            confirm(request.reply(), kind.unsubscribed(), null, subscriber.count(kind));
        }
    }

    private static void confirm(ReplyWriter reply, String what, byte @Nullable [] name, int count) {
        reply.push(3);
        reply.bulk(what);
        reply.bulkOrNull(name);
        reply.integer(count);
    }
}
