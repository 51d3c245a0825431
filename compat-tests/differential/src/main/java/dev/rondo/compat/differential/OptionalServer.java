package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.ServerProcess;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Either a running server, known by its port, or a new server that {@link #close} stops. */
final class OptionalServer implements AutoCloseable {
    private final int port;
    private final @Nullable ServerProcess started;

    /** @param runningPort port of a running server, or 0 to start one */
    OptionalServer(int runningPort, Supplier<ServerProcess> start) {
        started = runningPort == 0 ? start.get() : null;
        port = started == null ? runningPort : started.port();
    }

    int port() {
        return port;
    }

    @Override
    public void close() {
        if (started != null) {
            started.close();
        }
    }
}
