package dev.rondo.compat.testkit;

import dev.rondo.server.bootstrap.NodeLifecycle;
import dev.rondo.server.bootstrap.Platform;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.command.Clock;
import dev.rondo.server.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A node with an adjustable wall clock: {@code ClockedNode --port ... --dir ...}. It takes the arguments of
 * {@code rondo server}. The file {@link #FILE} beside the data folder contains the offset in milliseconds, and may
 * change at any time.
 */
public final class ClockedNode {
    /** The name of the file with the offset, in the parent of the data folder. */
    public static final String FILE = "clock-offset-ms";

    private static final int LOOK_MS = 20;

    private final Path file;
    private volatile long offsetMs;

    private ClockedNode(Path file) {
        this.file = file;
    }

    public static void main(String[] args) throws Exception {
        Config config = new Config();
        // The launcher puts "-jar FILE server" before the directives.
        for (int i = List.of(args).indexOf("server") + 1; i + 1 < args.length; i += 2) {
            config.set(args[i].substring(2), args[i + 1]);
        }
        ClockedNode clocked = new ClockedNode(Path.of(config.get(Config.DIR)).resolveSibling(FILE));
        clocked.look();
        ScheduledExecutorService looking = Executors.newSingleThreadScheduledExecutor();
        looking.scheduleWithFixedDelay(clocked::look, LOOK_MS, LOOK_MS, TimeUnit.MILLISECONDS);
        Clock wrong = () -> System.currentTimeMillis() + clocked.offsetMs;
        NodeLifecycle server = NodeLifecycle.start(Platform.system(), config, TestHooks.NONE.withClock(wrong));
        server.ownJvm(() -> Runtime.getRuntime().halt(1));
        Runtime.getRuntime().addShutdownHook(new Thread(server::close, "shutdown"));
        System.exit(server.awaitStop());
    }

    private void look() {
        try {
            offsetMs =
                    Files.exists(file) ? Long.parseLong(Files.readString(file).strip()) : 0;
        } catch (IOException | NumberFormatException e) {
            throw new IllegalStateException(file + " cannot be read", e);
        }
    }
}
