package dev.rondo.server.gateway;

import static dev.rondo.server.command.CommandSpec.subcommand;

import dev.rondo.server.acl.Account;
import dev.rondo.server.client.Client;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Kind;
import dev.rondo.server.pubsub.Subscriber;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.ScriptCache;
import java.util.List;
import java.util.stream.Stream;

/**
 * The subcommands of RONDO that the gateways of other nodes use. They need no permission, but work only on a
 * connection that the transport between nodes has authenticated.
 */
public final class LinkCommands {

    private static final String NO_GATEWAY = "ERR Only the gateway of a node may use this command";

    private final NodeParts parts;

    public LinkCommands(NodeParts parts) {
        this.parts = parts;
    }

    public List<CommandSpec> subcommands() {
        return List.of(
                sub("link", 3, this::link),
                sub("act", 4, this::act),
                sub("again", 3, this::again),
                sub("sources", -3, this::sources),
                sub("events", 2, this::events));
    }

    private static CommandSpec sub(String name, int arity, CommandSpec.Body body) {
        return subcommand("rondo", name, arity)
                .flags(Flag.NO_AUTH, Flag.NOSCRIPT, Flag.NO_MULTI, Flag.LOADING, Flag.STALE, Flag.FAST)
                .routing(Routing.CONNECTION)
                .runs(body);
    }

    /**
     * RONDO LINK SHARED|EXCLUSIVE|BACKUP: the connection carries the requests of many clients, of one at a time, or of
     * a scheduled backup.
     */
    private void link(Call call) {
        Client client = Client.of(call);
        if (!client.connection().isFromNode()) {
            throw new CommandException(NO_GATEWAY);
        }
        client.gateway().becomesLink(Arguments.is(call.argument(2), "shared"));
        client.login().authenticated(true);
        client.options().noEvict(true);
        if (Arguments.is(call.argument(2), "backup")) {
            client.login().account(Account.ofNode());
        }
        call.reply().ok();
    }

    private static Client gateway(Call call) {
        if (!Client.of(call).gateway().isLink()) {
            throw new CommandException(NO_GATEWAY);
        }
        return Client.of(call);
    }

    /** RONDO ACT user protocol: the next requests are those of this user, in this protocol. */
    private void act(Call call) {
        Client client = gateway(call);
        String name = Ascii.string(call.argument(2));
        Account account = parts.node().get().access().users().find(name);
        client.options().protocol(Arguments.is(call.argument(3), "3") ? 3 : 2);
        if (account == null) { // one of the two nodes lacks the newest change
            client.login().account(Account.ofNobody(name));
            throw new CommandException("ERR No such user. The next requests have no permissions.");
        }
        client.login().account(account);
        call.reply().ok();
    }

    /** RONDO AGAIN slot: the gateway knows that a request for the slot was sent back, so new ones may run. */
    private void again(Call call) {
        gateway(call).fence().lift((int) call.longArgument(2) & KeySlot.SLOTS - 1);
        call.reply().ok();
    }

    /** RONDO SOURCES digest...: the texts of those scripts that this node knows. */
    private void sources(Call call) {
        gateway(call);
        ScriptCache cache = parts.node().get().scripts().cache();
        call.reply()
                .bulks(Stream.of(call.arguments())
                        .skip(2)
                        .flatMap(digest -> Stream.ofNullable(cache.source(Ascii.string(digest))))
                        .toArray(byte[][]::new));
    }

    /** RONDO EVENTS: subscribes to the keyspace events of this node. */
    private void events(Call call) {
        Subscriber subscriber = gateway(call).subscriptions().subscriber(parts.broker());
        for (String pattern : Broker.EVENT_PATTERNS) {
            subscriber.subscribe(Kind.PATTERN, Ascii.bytes(pattern));
        }
        call.reply().ok();
    }
}
