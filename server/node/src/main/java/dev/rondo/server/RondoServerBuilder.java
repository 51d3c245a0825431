package dev.rondo.server;

import dev.rondo.server.bootstrap.NodeLifecycle;
import dev.rondo.server.bootstrap.Platform;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.ConfigReader;
import dev.rondo.server.config.SavePoints;
import dev.rondo.server.config.StartException;
import dev.rondo.server.file.Folders;
import dev.rondo.server.net.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Configures and starts a node inside this JVM. Directives have the same names, values and defaults as on the command
 * line, with two exceptions:
 *
 * <ul>
 *   <li>Without {@code port}, the node takes a free one.
 *   <li>Without {@code dir}, the node uses a temporary folder, which it deletes when it stops.
 * </ul>
 *
 * <p>For one thread at a time. A builder can start several nodes.
 */
public final class RondoServerBuilder {
    /** How many times a node may find that another process has just taken its port. */
    private static final int ATTEMPTS = 5;

    private final List<Consumer<ConfigReader>> directives = new ArrayList<>();
    private TestHooks hooks = TestHooks.NONE;

    RondoServerBuilder() {}

    /** Sets a directive, for instance {@code set("maxmemory", "100mb")}. {@link #start} reports errors. */
    public RondoServerBuilder set(String directive, String value) {
        directives.add(reader -> reader.option(directive, value));
        return this;
    }

    /** Reads directives from a file in the form of redis.conf. {@link #start} reports errors. */
    public RondoServerBuilder file(Path file) {
        directives.add(reader -> reader.file(file));
        return this;
    }

    /** Sets directives in the form of redis.conf, for instance {@code "maxmemory 100mb"}. */
    RondoServerBuilder lines(List<String> lines) {
        directives.add(reader -> reader.lines("directives", lines));
        return this;
    }

    RondoServerBuilder with(TestHooks other) {
        hooks = other;
        return this;
    }

    /**
     * Starts the node. Returns when it serves clients.
     *
     * @throws StartException with a sentence that says why the node can't start
     */
    public RondoServer start() throws StartException {
        for (int attempt = 1; ; attempt++) {
            Config config = configure();
            boolean choosesPort = !config.isGiven(Config.PORT);
            int port = choosesPort ? FreePorts.takeOne() : 0;
            if (choosesPort) {
                config.correct(Config.PORT, port);
            }
            try {
                return start(config, () -> FreePorts.giveBack(port));
            } catch (StartException e) {
                if (!choosesPort || attempt == ATTEMPTS || !FreePorts.wereTaken(e)) {
                    throw e;
                }
            }
        }
    }

    private Config configure() throws StartException {
        ConfigReader reader = new ConfigReader(new Config());
        directives.forEach(each -> each.accept(reader));
        try {
            return reader.finish();
        } catch (ConfigException e) {
            throw new StartException(e);
        }
    }

    private RondoServer start(Config config, Runnable giveBackPort) throws StartException {
        Runnable cleanUp = giveBackPort;
        NodeLifecycle node;
        try {
            if (!config.isGiven(Config.DIR)) {
                Path folder = useNewFolder(config);
                cleanUp = () -> {
                    giveBackPort.run();
                    delete(folder);
                };
            }
            node = NodeLifecycle.prepare(Platform.system(), config, hooks, System.nanoTime());
        } catch (StartException | RuntimeException | Error e) {
            cleanUp.run();
            throw e;
        }
        node.whenStopped(cleanUp);
        node.open(); // stops the node if it fails
        return new RondoServer(node);
    }

    private static Path useNewFolder(Config config) throws StartException {
        Path folder = newFolder();
        config.correct(Config.DIR, folder.toString());
        if (!config.isGiven(Config.SAVE)) {
            config.correct(Config.SAVE, SavePoints.NONE); // nobody could read the snapshot
        }
        return folder;
    }

    private static Path newFolder() throws StartException {
        try {
            return Files.createTempDirectory("rondo-");
        } catch (IOException e) {
            throw new StartException("no temporary folder can be made for the node: " + e.getMessage(), e);
        }
    }

    private static void delete(Path folder) {
        try {
            Folders.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
