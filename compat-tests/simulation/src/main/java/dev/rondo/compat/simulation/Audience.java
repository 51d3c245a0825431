package dev.rondo.compat.simulation;

import dev.rondo.compat.simulation.MessageHistory.Message;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.cluster.Simulation;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.runtime.Waits;
import dev.rondo.runtime.Worker;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A publisher and a subscriber at each node of a replicated server. So each kind of move happens in every switch. No
 * client connects twice, or repeats a request.
 */
public final class Audience {

    /** The commands of the clients. */
    public enum Kind {
        CHANNEL("SUBSCRIBE", "PUBLISH"),
        PATTERN("PSUBSCRIBE", "PUBLISH"),
        SHARD_CHANNEL("SSUBSCRIBE", "SPUBLISH");

        private final String subscribe;
        private final String publish;

        Kind(String subscribe, String publish) {
            this.subscribe = subscribe;
            this.publish = publish;
        }
    }

    private static final int TIMEOUT_MS = 60_000;
    private static final Duration PAUSE = Duration.ofMillis(40);

    private final Simulation simulation;
    private final Kind kind;
    private final boolean writes;
    private final String channel;
    private final int earlierLines; // of the timeline
    private final MessageHistory history;
    private final List<Worker> publishers = new ArrayList<>();
    private final List<Worker> listeners = new ArrayList<>();
    private final List<RespConnection> subscribers = new ArrayList<>();
    private boolean isOver;

    /**
     * Connects the clients, and lets them begin.
     *
     * @param writes whether a write precedes each message. Then a slow replica falls behind, and seldom takes over
     */
    public Audience(Simulation simulation, List<Machine> nodes, Kind kind, boolean writes) {
        this.simulation = simulation;
        this.kind = kind;
        this.writes = writes;
        this.channel = "news-" + simulation.now().toMillis();
        this.earlierLines = simulation.timeline().lines().size();
        this.history = new MessageHistory(nodes.stream().map(Machine::toString).toList(), simulation.now());
        nodes.forEach(this::subscribeAt);
        nodes.forEach(this::publishAt);
    }

    private void subscribeAt(Machine node) {
        RespConnection client = connect(node, kind.subscribe, channel);
        subscribers.add(client);
        Runnable listen = () -> {
            List<Reply> push = client.read().asList();
            while (!push.getFirst().asText().equals("pong")) {
                history.heard(node.toString(), Message.parse(push.getLast().asText()));
                push = client.read().asList();
            }
        };
        listeners.add(spawn("subscriber at " + node, client, listen, () -> history.subscriberClosed(node.toString())));
    }

    private void publishAt(Machine node) {
        RespConnection client = connect(node, "PING");
        Runnable whenClosed = () -> history.publisherClosed(node.toString(), simulation.now());
        Runnable publish = () -> {
            for (int number = 0; !isOver; number++) {
                Message message = new Message(node.toString(), number);
                Reply reply = writes ? client.command("INCR", "count") : Reply.integer(0);
                reply = reply.isError() ? reply : client.command(kind.publish, channel, message.toString());
                if (reply.isError()) {
                    simulation.timeline().note("the publisher at " + node + " gets " + reply);
                    whenClosed.run();
                    return;
                }
                history.published(message, reply.asLong(), simulation.now());
                simulation.sleep(PAUSE);
            }
        };
        publishers.add(spawn("publisher at " + node, client, publish, whenClosed));
    }

    private RespConnection connect(Machine node, String... firstCommand) {
        RespConnection client = simulation.connect(node, Machine.PORT, TIMEOUT_MS);
        Reply reply = client.command(firstCommand);
        if (reply.isError()) {
            throw new AssertionError(firstCommand[0] + " at " + node + ": " + reply);
        }
        return client;
    }

    private Worker spawn(String name, RespConnection client, Runnable work, Runnable whenClosed) {
        return simulation.runtime().spawn(name, () -> {
            try (client) {
                work.run();
            } catch (UncheckedIOException e) {
                if (e.getCause() instanceof SocketTimeoutException) {
                    throw new AssertionError("the " + name + " hangs", e);
                }
                simulation.timeline().note("the " + name + " is closed");
                whenClosed.run();
            }
        });
    }

    /** Ends the clients, and returns the promises that were broken. The nodes must be well again. */
    public List<String> end() {
        isOver = true;
        publishers.forEach(each -> each.awaitEnd(Waits.FOREVER));
        for (int i = 0; i < subscribers.size(); i++) {
            if (!listeners.get(i).awaitEnd(0)) {
                sendLastRequest(subscribers.get(i));
            }
        }
        listeners.forEach(each -> each.awaitEnd(Waits.FOREVER));
        if (simulation.timeline().lines().stream()
                .skip(earlierLines)
                .anyMatch(RarePath.LEADER_WITHOUT_MAJORITY::isInLog)) {
            history.primaryLostMajority();
        }
        return history.violations();
    }

    /** Its reply follows all messages. */
    private void sendLastRequest(RespConnection subscriber) {
        try {
            subscriber.sendRaw("PING\r\n");
        } catch (UncheckedIOException e) {
            simulation.timeline().note("a subscriber can't send: " + e.getCause()); // its listener notes the end
        }
    }

    /** Whether a node has closed one of the connections. */
    public boolean hasClosedClients() {
        return history.hasClosedClients();
    }
}
