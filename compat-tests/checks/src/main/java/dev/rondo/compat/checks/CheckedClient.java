package dev.rondo.compat.checks;

import dev.rondo.compat.checks.cluster.ClusterView;
import dev.rondo.compat.checks.cluster.Connections;
import dev.rondo.compat.checks.cluster.Outcome;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * A cluster client that never repeats a request that may have been executed. So the outcome of every request is known
 * exactly: acknowledged, refused or unknown. The client follows MOVED, because a node that answers MOVED has not
 * executed anything. For one thread.
 */
final class CheckedClient implements AutoCloseable {
    private static final int MAX_REDIRECTIONS = 5;

    private final ClusterView cluster;
    private final int timeoutMs;
    private final SplittableRandom random;
    private final Connections connections;
    private final Map<Integer, RespConnection> replicaConnections = new HashMap<>();

    CheckedClient(ClusterView cluster, Port port, int timeoutMs, SplittableRandom random) {
        this.cluster = cluster;
        this.timeoutMs = timeoutMs;
        this.random = random;
        this.connections = new Connections(cluster, port, 0, timeoutMs, random);
    }

    /** Sends one command about one key. */
    Answer ask(String key, String... command) {
        return send(key, List.of(List.of(command)));
    }

    /** Sends a transaction to the node of a key. The reply is that of EXEC. */
    Answer transaction(String key, List<List<String>> commands) {
        List<List<String>> all = new ArrayList<>();
        all.add(List.of("MULTI"));
        all.addAll(commands);
        all.add(List.of("EXEC"));
        return send(key, all);
    }

    /** Reads the copy of a random node, primary or replica, and does not follow redirections. */
    Answer readAnyCopy(String... command) {
        List<Integer> members = cluster.members();
        if (members.isEmpty()) {
            return new Answer(Op.Status.REFUSED, null, Request.UNKNOWN_NODE, "no node");
        }
        int place = members.get(random.nextInt(members.size()));
        RespConnection connection = replicaConnections.get(place);
        try {
            if (connection == null) {
                connection = cluster.connect(place, Port.REPLICA, timeoutMs);
                replicaConnections.put(place, connection);
            }
            return judge(connection.command(command), place);
        } catch (UncheckedIOException e) {
            if (connection != null) {
                replicaConnections.remove(place);
                connection.close();
            }
            return new Answer(Op.Status.UNKNOWN, null, place, "no answer");
        }
    }

    private Answer send(String key, List<List<String>> commands) {
        for (int i = 0; i < MAX_REDIRECTIONS; i++) {
            int place = connections.placeOf(key);
            int node = cluster.form().isDirect(connections.port()) ? place : Request.UNKNOWN_NODE;
            RespConnection connection = connections.to(place);
            if (connection == null) {
                connections.forget(key);
                return new Answer(Op.Status.REFUSED, null, node, "no connection");
            }
            try {
                List<Reply> replies = exchange(connection, commands);
                Reply last = replies.getLast();
                if (!last.isError() || replies.stream().noneMatch(connections::follow)) {
                    return judge(last, node);
                }
            } catch (UncheckedIOException e) {
                connections.drop(connection);
                connections.forget(key);
                String trouble = e.toString().contains("SocketTimeout") ? "timeout" : "connection lost";
                return new Answer(Op.Status.UNKNOWN, null, node, trouble);
            }
        }
        return new Answer(Op.Status.REFUSED, null, Request.UNKNOWN_NODE, "MOVED in a circle");
    }

    private static List<Reply> exchange(RespConnection connection, List<List<String>> commands) {
        commands.forEach(connection::queue);
        connection.flush();
        List<Reply> replies = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            replies.add(connection.read());
        }
        return replies;
    }

    private static Answer judge(Reply reply, int place) {
        if (!reply.isError()) {
            return new Answer(Op.Status.ACKNOWLEDGED, reply, place, "");
        }
        String word = reply.asText().split(" ", 2)[0];
        Op.Status status = Outcome.of(reply) == Outcome.UNKNOWN ? Op.Status.UNKNOWN : Op.Status.REFUSED;
        return new Answer(status, null, place, word.equals("ERR") ? reply.asText() : word);
    }

    @Override
    public void close() {
        connections.close();
        replicaConnections.values().forEach(RespConnection::close);
    }
}
