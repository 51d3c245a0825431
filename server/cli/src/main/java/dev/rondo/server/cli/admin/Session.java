package dev.rondo.server.cli.admin;

import dev.rondo.membership.HostPort;
import dev.rondo.server.net.RespClient;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.net.tls.ClientTls;
import java.io.EOFException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** What an action works with: the output, the node that the user has named, and the way to others. For one thread. */
final class Session implements AutoCloseable {
    private static final int TIMEOUT_MS = 20_000;

    private final Output out;
    private final String address;
    private final String user;
    private final @Nullable String password;
    private final @Nullable ClientTls tls;
    private @Nullable RespClient client;

    Session(Output out, String address, String user, @Nullable String password, @Nullable ClientTls tls) {
        this.out = out;
        this.address = address;
        this.user = user;
        this.password = password;
        this.tls = tls;
    }

    Output out() {
        return out;
    }

    /**
     * Sends a command to the node that the user has named. After a lost connection, the next command opens a new one.
     */
    @Nullable Object command(String... words) throws IOException {
        if (client == null) {
            client = connect(address);
        }
        try {
            return client.command(words);
        } catch (RespClient.ReplyException e) {
            throw e;
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Opens a connection to HOST:PORT, which the caller must close. */
    RespClient connect(String node) throws IOException {
        return connect(node, true);
    }

    /** Opens a connection to the named node that a replica relays to its primary. The caller must close it. */
    RespClient connectAsClient() throws IOException {
        return connect(address, false);
    }

    /** Opens a connection to the address in a MOVED reply, whose host can be empty. The caller must close it. */
    RespClient connectRedirected(String node) throws IOException {
        return connect(node.startsWith(":") ? address.substring(0, address.lastIndexOf(':')) + node : node);
    }

    private RespClient connect(String node, boolean isLocal) throws IOException {
        HostPort to;
        try {
            to = HostPort.parse(node);
        } catch (IllegalArgumentException e) {
            throw new IOException("--node " + node + " is not HOST:PORT", e);
        }
        RespClient opened = RespClient.connect(Sockets.system(), to.host(), to.port(), TIMEOUT_MS, tls);
        try {
            if (isLocal) {
                stayLocal(opened);
            }
            if (password != null) {
                opened.command("AUTH", user, password);
            }
            return opened;
        } catch (IOException e) {
            opened.close();
            throw tls == null && e instanceof EOFException
                    ? new IOException(node + " has closed the connection. If this is a TLS port, add --tls.", e)
                    : e;
        }
    }

    /** Keeps a replica from relaying the connection. Nodes of the other forms don't know the command. */
    private static void stayLocal(RespClient client) throws IOException {
        try {
            client.command("RONDO", "LOCAL");
        } catch (RespClient.ReplyException e) {
            if (!String.valueOf(e.getMessage()).matches("(ERR unknown|NOAUTH|NOPERM) .*")) {
                throw e;
            }
        }
    }

    /** A field of INFO raft; empty if the node lacks it. */
    String raftField(String name) throws IOException {
        return String.valueOf(command("INFO", "raft"))
                .lines()
                .filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    /** The id of the node that the user has named. A replicated server has no CLUSTER MYID. */
    String nodeId() throws IOException {
        String id = raftField("raft_node_id");
        return id.isEmpty() ? String.valueOf(command("CLUSTER", "MYID")) : id;
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
