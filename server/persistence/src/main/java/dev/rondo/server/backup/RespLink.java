package dev.rondo.server.backup;

import dev.rondo.server.net.RespClient;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@link SnapshotLink} to another process. */
public final class RespLink implements SnapshotLink {
    public static final int TIMEOUT_MS = 30_000;

    /** Makes the connection. */
    @FunctionalInterface
    public interface Dialer {
        RespClient dial() throws IOException;
    }

    /** The errors after which a later attempt can succeed. */
    private static final String PASSING_ERRORS =
            "(TRYAGAIN|LOADING|BUSY|CLUSTERDOWN) .*|ERR the node is starting or stopping|ERR max number of clients reached";

    private final String address;
    private final RespClient client;

    /** Connects, and sends the command {@code login} unless it is empty. */
    public RespLink(String address, Dialer dialer, List<String> login) throws IOException {
        this.address = address;
        try {
            this.client = dialer.dial();
        } catch (IOException e) {
            throw new UnavailableException(String.valueOf(e.getMessage()), e);
        }
        client.useBinaryReplies();
        try {
            if (!login.isEmpty()) {
                send(login.toArray(String[]::new));
            }
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    @Override
    public byte[] call(SnapshotStep step, String argument) throws IOException {
        if (send("RONDO", "SNAPSHOT", step.name(), argument) instanceof byte[] reply) {
            return reply;
        }
        throw new IOException(address + " does not answer as Rondo does");
    }

    private @Nullable Object send(String... words) throws IOException {
        try {
            return client.command(words);
        } catch (RespClient.ReplyException e) {
            String error = String.valueOf(e.getMessage());
            if (error.matches(PASSING_ERRORS)) {
                throw new UnavailableException(address + ": " + error, e);
            }
            if (error.startsWith("ERR unknown")) {
                throw new IOException(address + " can't send snapshots: it is not Rondo", e);
            }
            throw new IOException(address + ": " + error, e);
        } catch (IOException e) {
            throw new UnavailableException(address + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
