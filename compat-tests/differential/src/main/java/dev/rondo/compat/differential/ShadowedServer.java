package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.server.bootstrap.NodeLifecycle;
import dev.rondo.server.bootstrap.Platform;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StartException;
import dev.rondo.server.consensus.data.RecordReplay;
import dev.rondo.server.replay.ShadowKeyspace;
import java.nio.file.Path;
import java.util.Optional;

/** A single server in this JVM, which a {@link ShadowKeyspace} follows. */
final class ShadowedServer implements AutoCloseable {
    private final ShadowKeyspace shadow = new ShadowKeyspace(new RecordReplay());
    private final Path folder = RondoNodes.newFolder();
    private final NodeLifecycle server;

    ShadowedServer(Config config, TestHooks hooks) throws ConfigException, StartException {
        this.server = NodeLifecycle.start(
                Platform.system(),
                config.set("cluster-enabled", "no")
                        .set("bind", "127.0.0.1")
                        .set("port", Integer.toString(RondoNodes.freePort()))
                        .set("dir", folder.toString())
                        .set("enable-debug-command", "yes")
                        .set("save", ""),
                hooks.withObserver(shadow::follow));
    }

    int port() {
        return server.port();
    }

    /** See {@link ShadowKeyspace#takeDifference}. */
    Optional<String> takeDifference() {
        return shadow.takeDifference().map(Throwable::getMessage);
    }

    @Override
    public void close() {
        server.close();
        ServerProcess.removeFolder(folder);
    }
}
