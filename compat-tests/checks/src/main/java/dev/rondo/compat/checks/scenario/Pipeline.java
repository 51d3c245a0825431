package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.Connections;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands that were sent to a node in one write. Pipelines of one connection must be read in the order in which they
 * were sent. For one thread.
 */
final class Pipeline {
    private static final Reply NOT_SENT = Reply.error("NOTSENT There is no connection");
    private static final int MAX_REDIRECTIONS = 3;

    private final Connections connections;
    private final String key;
    private final int place;
    private final @Nullable RespConnection connection;
    private final List<String> commands;
    private final long sentNs;
    private final List<Exchange> exchanges = new ArrayList<>();

    private Pipeline(
            Connections connections,
            String key,
            int place,
            @Nullable RespConnection connection,
            List<String> commands) {
        this.connections = connections;
        this.key = key;
        this.place = place;
        this.connection = connection;
        this.commands = commands;
        this.sentNs = connections.nanoTime();
    }

    /** Sends commands to the node of a key, and does not wait for their replies. */
    static Pipeline send(Connections connections, String key, List<String> commands) {
        return sendTo(connections.placeOf(key), connections, key, commands);
    }

    /** Like {@link #send}, to a certain node. */
    static Pipeline sendTo(int place, Connections connections, String key, List<String> commands) {
        return new Pipeline(connections, key, place, connections.to(place), commands).write();
    }

    /** Sends one command, follows MOVED, and waits for the reply. */
    static Exchange ask(Connections connections, String key, String command) {
        return send(connections, key, List.of(command)).redirected().last();
    }

    /** Sends further commands on the same connection. They get no reply if it has ended. */
    Pipeline then(String... next) {
        return new Pipeline(connections, key, place, connection, List.of(next)).write();
    }

    /**
     * Repeats all commands while the reply is MOVED, and returns the last attempt with its replies. Only for a single
     * command, a transaction, or commands that may run twice.
     */
    Pipeline redirected() {
        Pipeline attempt = this;
        for (int i = 0; attempt.isMoved() && i < MAX_REDIRECTIONS; i++) {
            attempt = send(connections, key, commands);
        }
        return attempt;
    }

    private boolean isMoved() {
        return last().isRefused() && exchanges().stream().anyMatch(each -> each.failedWith("MOVED"));
    }

    /** Waits for the replies. */
    List<Exchange> exchanges() {
        while (exchanges.size() < commands.size()) {
            Reply reply = read();
            String command = commands.get(exchanges.size());
            exchanges.add(new Exchange(command, reply, place, connections.port(), sentNs, connections.nanoTime()));
        }
        return exchanges;
    }

    /** Waits for the replies, and returns the last one. */
    Exchange last() {
        return exchanges().get(commands.size() - 1);
    }

    private Pipeline write() {
        connections.countSent(commands.size());
        if (connection != null) {
            try {
                commands.forEach(command -> connection.queue(List.of(command.split(" "))));
                connection.flush();
            } catch (UncheckedIOException e) {
                connections.drop(connection); // so the commands get no reply
            }
        }
        return this;
    }

    private @Nullable Reply read() {
        if (connection == null) {
            connections.forget(key);
            return NOT_SENT;
        }
        try {
            Reply reply = connection.read();
            connections.follow(reply);
            return reply;
        } catch (UncheckedIOException e) {
            connections.drop(connection);
            connections.forget(key);
            return null;
        }
    }
}
