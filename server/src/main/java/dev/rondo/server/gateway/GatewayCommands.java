package dev.rondo.server.gateway;

import static dev.rondo.server.command.CommandSpec.subcommand;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Client;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Redaction;
import dev.rondo.server.command.Routing;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.net.Connection;
import dev.rondo.server.pubsub.Kind;
import dev.rondo.server.pubsub.Subscriber;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.security.Account;
import java.util.List;
import java.util.function.Consumer;

/**
 * The subcommands of RONDO that the gateways of other nodes use. They need no permission, but a pass, which only a node
 * of this cluster can have.
 */
final class GatewayCommands {
    private static final String UNKNOWN_PASS = "ERR unknown pass";
    /** How long a gateway waits for the announcement of its pass. */
    private static final long PATIENCE_MS = 500;

    private static final String NO_GATEWAY = "ERR Only the gateway of a node may use this command";

    private final Passes passes;
    private final NodeParts parts;

    GatewayCommands(Passes passes, NodeParts parts) {
        this.passes = passes;
        this.parts = parts;
    }

    List<CommandSpec> subcommands() {
        return List.of(
                sub("pass", 4, this::pass).redacts(Redaction.from(2)),
                sub("act", 4, this::act),
                sub("again", 3, this::again),
                sub("events", 2, this::events));
    }

    private static CommandSpec sub(String name, int arity, CommandSpec.Body body) {
        return subcommand("rondo", name, arity)
                .flags(Flag.NO_AUTH, Flag.NOSCRIPT, Flag.NO_MULTI, Flag.LOADING, Flag.STALE, Flag.FAST)
                .routing(Routing.LOCAL)
                .runs(body);
    }

    /** RONDO PASS pass COMMON|OWN: logs in the gateway of a node, for requests of many clients or of one at a time. */
    private void pass(Call call) {
        byte[] pass = call.argument(2);
        Client client = Client.of(call);
        boolean isCommon = Arguments.is(call.argument(3), "common");
        Consumer<ReplyWriter> letIn = reply -> {
            client.becomesGateway(isCommon);
            reply.ok();
        };
        if (passes.take(pass)) {
            letIn.accept(call.reply());
            return;
        }
        Connection connection = client.connection();
        connection.suspend(() -> passes.forget(pass));
        // The announcement can come at any moment, so it must find a suspended connection.
        if (!passes.await(pass, () -> connection.resume(letIn))) {
            connection.resume(reply -> reply.error(UNKNOWN_PASS));
            return;
        }
        parts.timer().after(PATIENCE_MS, () -> {
            if (passes.forget(pass)) {
                connection.resume(reply -> reply.error(UNKNOWN_PASS));
            }
        });
    }

    private static Client gateway(Call call) {
        if (!Client.of(call).isGateway()) {
            throw new CommandException(NO_GATEWAY);
        }
        return Client.of(call);
    }

    /** RONDO ACT user protocol: the next requests are those of this user, in this protocol. */
    private void act(Call call) {
        Client client = gateway(call);
        String name = Ascii.string(call.argument(2));
        Account account = parts.node().get().access().users().find(name);
        client.protocol(Arguments.is(call.argument(3), "3") ? 3 : 2);
        if (account == null) { // users belong to one node, and can be missing on another
            client.account(Account.ofNobody(name));
            throw new CommandException("ERR No such user. The next requests have no permissions.");
        }
        client.account(account);
        call.reply().ok();
    }

    /** RONDO AGAIN slot: the gateway knows that a request for the slot was sent back, so new ones may run. */
    private void again(Call call) {
        gateway(call).fence().lift((int) call.longArgument(2) & KeySlot.SLOTS - 1);
        call.reply().ok();
    }

    /** RONDO EVENTS: subscribes to the keyspace events of this node. */
    private void events(Call call) {
        Subscriber subscriber = gateway(call).subscriber(parts.broker());
        for (String pattern : EventFeed.PATTERNS) {
            subscriber.subscribe(Kind.PATTERN, Ascii.bytes(pattern));
        }
        call.reply().ok();
    }
}
