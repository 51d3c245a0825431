package dev.rondo.server.command.connection;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.client.Client;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.ChannelUse;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Help;
import dev.rondo.server.command.Routing;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.OutputPolicy;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.pubsub.Kind;
import dev.rondo.server.pubsub.RemoteSubscribers;
import dev.rondo.server.pubsub.Subscriber;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Publishing, subscribing, and PUBSUB. */
public final class PubSubCommands {
    /** Maximum memory of the parsed patterns of one request. A pattern of three bytes can take 2 KB. */
    private static final long MAX_PATTERN_BYTES = 64L << 20;

    private static final String PUBSUB = "pubsub";
    private static final Routing NO_SHARD_CHANNELS =
            Routing.unsupported("ERR Shard channels do not work through the gateway; use SUBSCRIBE and PUBLISH");

    private final NodeParts parts;
    private final OutputPolicy outputPolicy;

    public PubSubCommands(NodeParts parts) {
        this.parts = parts;
        this.outputPolicy = new OutputPolicy(parts.config());
    }

    public List<CommandSpec> commands() {
        return List.of(
                subscribing("psubscribe", -2)
                        .channels(ChannelUse.SUBSCRIBE_PATTERN)
                        .flags(Flag.ENDLESS_REPLY)
                        .runs(call -> subscribe(call, Kind.PATTERN)),
                command("publish", 3)
                        .flags(Flag.PUBSUB, Flag.LOADING, Flag.STALE, Flag.FAST, Flag.MAY_REPLICATE)
                        .channels(ChannelUse.PUBLISH)
                        .routing(Routing.SUBSCRIBERS)
                        .runs(this::publish),
                introspection(),
                subscribing("punsubscribe", -1).runs(call -> unsubscribe(call, Kind.PATTERN)),
                command("spublish", 3)
                        .flags(Flag.PUBSUB, Flag.LOADING, Flag.STALE, Flag.FAST, Flag.MAY_REPLICATE)
                        .keys(1, 1, 1, "not_key")
                        .channels(ChannelUse.PUBLISH)
                        .routing(NO_SHARD_CHANNELS)
                        .runs(this::publishToShard),
                subscribing("ssubscribe", -2)
                        .keys(1, -1, 1, "not_key")
                        .channels(ChannelUse.SUBSCRIBE)
                        .flags(Flag.ENDLESS_REPLY)
                        .routing(NO_SHARD_CHANNELS)
                        .runs(call -> subscribe(call, Kind.SHARD_CHANNEL)),
                subscribing("subscribe", -2)
                        .channels(ChannelUse.SUBSCRIBE)
                        .flags(Flag.ENDLESS_REPLY)
                        .runs(call -> subscribe(call, Kind.CHANNEL)),
                subscribing("sunsubscribe", -1)
                        .keys(1, -1, 1, "not_key")
                        .routing(NO_SHARD_CHANNELS)
                        .runs(call -> unsubscribe(call, Kind.SHARD_CHANNEL)),
                subscribing("unsubscribe", -1).runs(call -> unsubscribe(call, Kind.CHANNEL)));
    }

    private static CommandSpec subscribing(String name, int arity) {
        return command(name, arity)
                .flags(Flag.PUBSUB, Flag.NOSCRIPT, Flag.LOADING, Flag.STALE, Flag.ALLOW_SUBSCRIBED)
                .routing(Routing.CONNECTION);
    }

    private CommandSpec introspection() {
        return command(PUBSUB, -2)
                .subcommands(
                        sub("channels", -2).runs(call -> names(call, Kind.CHANNEL)),
                        Help.of(
                                PUBSUB,
                                new Category[0],
                                "CHANNELS [<pattern>]",
                                "List the channels that somebody listens to here.",
                                "NUMPAT",
                                "Tell how many patterns somebody listens to here.",
                                "NUMSUB [<channel> ...]",
                                "Tell how many clients listen to each channel here; patterns do not count.",
                                "SHARDCHANNELS [<pattern>]",
                                "List the shard channels that somebody listens to here.",
                                "SHARDNUMSUB [<shardchannel> ...]",
                                "Tell how many clients listen to each shard channel here."),
                        sub("numpat", 2).runs(this::countPatterns),
                        sub("numsub", -2).runs(call -> counts(call, Kind.CHANNEL)),
                        sub("shardchannels", -2)
                                .routing(NO_SHARD_CHANNELS)
                                .runs(call -> names(call, Kind.SHARD_CHANNEL)),
                        sub("shardnumsub", -2)
                                .routing(NO_SHARD_CHANNELS)
                                .runs(call -> counts(call, Kind.SHARD_CHANNEL)))
                .container();
    }

    private static CommandSpec sub(String name, int arity) {
        return CommandSpec.subcommand(PUBSUB, name, arity)
                .flags(Flag.PUBSUB, Flag.LOADING, Flag.STALE)
                .routing(Routing.SUBSCRIBERS);
    }

    /** As in Redis Cluster, a client sees only the subscribers of its node. The client of a gateway sees all. */
    private RemoteSubscribers remote(Call call) {
        Client client = Client.orNull(call);
        return client != null && client.gateway().isInUse() ? parts.broker().remote() : RemoteSubscribers.NONE;
    }

    // ---- publishing ----

    private void publish(Call call) {
        long elsewhere = remote(call).receivers(call.argument(1)); // before the message can make them unsubscribe
        call.reply().integer(elsewhere + parts.broker().publish(call.argument(1), call.argument(2)));
    }

    private void publishToShard(Call call) {
        call.reply().integer(parts.broker().publishShard(call.argument(1), call.argument(2)));
    }

    // ---- subscribing ----

    private void subscribe(Call call, Kind kind) {
        if (kind == Kind.PATTERN) {
            checkPatterns(call);
        }
        Subscriber subscriber = Client.of(call).subscriptions().subscriber(parts.broker());
        ReplyWriter confirmations = confirmations(call);
        for (int i = 1; i < call.count(); i++) {
            subscriber.subscribe(kind, call.argument(i));
            confirm(confirmations, kind.subscribed(), call.argument(i), subscriber.count(kind));
        }
        outputPolicy.apply(Client.of(call));
        send(call, confirmations);
    }

    /** Refuses the request before it has subscribed to anything. */
    private static void checkPatterns(Call call) {
        long sizeBytes = 0;
        for (int i = 1; i < call.count(); i++) {
            sizeBytes += Arguments.toGlob(call.argument(i)).sizeBytes();
            if (sizeBytes > MAX_PATTERN_BYTES) {
                throw new CommandException("ERR too many patterns for one request");
            }
        }
    }

    private void unsubscribe(Call call, Kind kind) {
        Client client = Client.of(call);
        Subscriber subscriber = client.subscriptions().subscriber(parts.broker());
        ReplyWriter confirmations = confirmations(call);
        if (!client.isInTransaction()) {
            // Messages published earlier come before the confirmation. No message may follow it.
            client.connection().takePushes(confirmations);
        }
        List<byte[]> names =
                call.count() > 1 ? Arrays.asList(call.arguments()).subList(1, call.count()) : subscriber.names(kind);
        for (byte[] name : names) {
            subscriber.unsubscribe(kind, name);
            confirm(confirmations, kind.unsubscribed(), name, subscriber.count(kind));
        }
        if (names.isEmpty()) {
            confirm(confirmations, kind.unsubscribed(), null, subscriber.count(kind));
        }
        outputPolicy.apply(client);
        send(call, confirmations);
    }

    /** Confirmations are pushes: CLIENT REPLY OFF and SKIP do not suppress them. */
    private static ReplyWriter confirmations(Call call) {
        if (Client.of(call).replyMode().isOn()) {
            return call.reply();
        }
        ReplyWriter apart = new ReplyWriter(256);
        apart.resp3(call.reply().isResp3());
        return apart;
    }

    /** At a gateway, the confirmations wait until all nodes count the change. */
    private void send(Call call, ReplyWriter confirmations) {
        CompletableFuture<?> announced = remote(call).whenAnnounced();
        if (!announced.isDone()) {
            Client.of(call).request().awaitConfirmation(announced.thenApply(done -> ""));
        }
        if (confirmations != call.reply()) {
            Client.of(call).connection().push(confirmations.toByteArray(), () -> true);
        }
    }

    private static void confirm(ReplyWriter reply, String what, byte @Nullable [] name, int count) {
        reply.push(3);
        reply.bulk(what);
        reply.bulkOrNull(name);
        reply.integer(count);
    }

    // ---- PUBSUB ----

    private RemoteSubscribers completeRemote(Call call) {
        String problem = remote(call).problem();
        if (problem != null) {
            throw new CommandException("ERR The subscribers of the cluster can't be counted: " + problem);
        }
        return remote(call);
    }

    private List<byte[]> visibleNames(Call call, Kind kind) {
        List<byte[]> own = parts.broker().names(kind);
        if (!Client.of(call).gateway().isInUse()) {
            return own;
        }
        Stream<byte[]> ofClients = own.stream().filter(name -> parts.broker().subscribers(kind, name) > 0);
        return Stream.concat(ofClients, completeRemote(call).names(kind))
                .map(Key::new)
                .distinct()
                .map(Key::bytes)
                .toList();
    }

    private void countPatterns(Call call) {
        call.reply()
                .integer(
                        Client.of(call).gateway().isInUse()
                                ? visibleNames(call, Kind.PATTERN).size()
                                : parts.broker().count(Kind.PATTERN));
    }

    private void names(Call call, Kind kind) {
        if (call.count() > 3) {
            throw new CommandException("ERR unknown subcommand or wrong number of arguments for '"
                    + Ascii.string(call.argument(1)) + "'. Try PUBSUB HELP.");
        }
        List<byte[]> names = visibleNames(call, kind);
        if (call.count() == 3) {
            names = names.stream()
                    .filter(Arguments.toGlob(call.argument(2))::matches)
                    .toList();
        }
        call.reply().array(names.size());
        names.forEach(call.reply()::bulk);
    }

    private void counts(Call call, Kind kind) {
        RemoteSubscribers remote = completeRemote(call);
        call.reply().array(2 * (call.count() - 2));
        for (int i = 2; i < call.count(); i++) {
            call.reply().bulk(call.argument(i));
            call.reply()
                    .integer(parts.broker().subscribers(kind, call.argument(i)) + remote.subscribers(call.argument(i)));
        }
    }
}
