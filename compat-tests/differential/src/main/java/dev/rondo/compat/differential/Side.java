package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One of the two servers during an episode. It has the client connections of the steps, one more connection to inspect
 * the keyspace, and optionally one that listens to keyspace events.
 */
final class Side implements AutoCloseable {
    private final List<RespConnection> clients = new ArrayList<>();
    private final RespConnection inspector;
    private final @Nullable KeyspaceEventLog events;

    private Side(RespConnection inspector, @Nullable KeyspaceEventLog events) {
        this.inspector = inspector;
        this.events = events;
    }

    /** Connects to a server and empties it: removes all keys, scripts and functions, and all users except "default". */
    static Side emptied(int port, boolean withEvents) {
        RespConnection inspector = RespConnection.to(port);
        Side bare = new Side(inspector, null);
        List<String> users = bare.inspect(List.of(
                        List.of("ACL", "USERS"),
                        List.of("ACL", "LOG", "RESET"),
                        List.of("FLUSHALL"),
                        List.of("SCRIPT", "FLUSH"),
                        List.of("FUNCTION", "FLUSH")))
                .get(0)
                .asTexts();
        users.stream().filter(name -> !name.equals("default")).forEach(name -> bare.inspect("ACL", "DELUSER", name));
        Side side = withEvents ? new Side(inspector, new KeyspaceEventLog(port, inspector)) : bare;
        for (int i = 0; i < Step.CONNECTIONS; i++) {
            side.clients.add(RespConnection.to(port));
        }
        return side;
    }

    /** Connects to a server to inspect it, without any changes. */
    static Side asItIs(int port) {
        return new Side(RespConnection.to(port), null);
    }

    /** Rondo counts as Redis. */
    Model kind() {
        return Model.of(inspector);
    }

    RespConnection client(int index) {
        return clients.get(index);
    }

    /** Sends all commands in one write and returns their replies. The commands are not part of the steps. */
    List<Reply> inspect(List<List<String>> commands) {
        commands.forEach(inspector::queue);
        inspector.flush();
        List<Reply> replies = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            replies.add(inspector.read());
        }
        return replies;
    }

    Reply inspect(String... command) {
        return inspect(List.of(List.of(command))).get(0);
    }

    /** The keyspace events since the last call. Empty if this side does not listen to them. */
    List<String> takeEvents() {
        return events == null ? new ArrayList<>() : events.take();
    }

    @Override
    public void close() {
        if (events != null) {
            events.close();
        }
        clients.forEach(RespConnection::close);
        inspector.close();
    }
}
