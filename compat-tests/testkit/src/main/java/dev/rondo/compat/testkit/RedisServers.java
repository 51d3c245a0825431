package dev.rondo.compat.testkit;

import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.net.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/** Starts redis-server processes, which are the model for every command. They do not save any data. */
public final class RedisServers {
    private RedisServers() {}

    /**
     * Directives that make the server look for blocked clients with an expired timeout 500 times a second instead of
     * 10.
     */
    public static String[] prompt() {
        return new String[] {"--hz", "500", "--dynamic-hz", "no"};
    }

    /** {@link Reference#REDIS} if it is installed, and otherwise the first redis-server on the PATH. */
    public static Path program() {
        return Reference.REDIS.isInstalled() ? Reference.REDIS.program() : Path.of("redis-server");
    }

    public static ServerProcess plain(String... directives) {
        return plainOf(program(), directives);
    }

    /** Like {@link #plain}, with another program, such as valkey-server. */
    public static ServerProcess plainOf(Path program, String... directives) {
        return launch(List.of(program.toString()), directives).awaitPong();
    }

    /** Starts a Redis Cluster of one node that owns all slots. It keeps serving if some slots are removed. */
    public static ServerProcess clusterOfOne(String... directives) {
        return clusterOfOne(program(), directives);
    }

    public static ServerProcess clusterOfOne(Path program, String... directives) {
        List<String> all =
                new ArrayList<>(List.of("--cluster-enabled", "yes", "--cluster-require-full-coverage", "no"));
        all.addAll(List.of(directives));
        ServerProcess server = plainOf(program, all.toArray(String[]::new));
        try (RespConnection connection = server.connect()) {
            connection.command("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
            Awaitility.await()
                    .atMost(Duration.ofSeconds(20))
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> connection.command("CLUSTER", "INFO").asText().startsWith("cluster_state:ok"));
        }
        return server;
    }

    /** Starts a server with a configuration file. */
    public static ServerProcess withFile(Path program, Path file) {
        return launch(List.of(program.toString(), file.toString())).awaitPong();
    }

    private static ServerProcess launch(List<String> program, String... directives) {
        int port = FreePorts.takeOne();
        Path folder = ServerProcess.newFolder("redis-" + port);
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("--port", Integer.toString(port)));
        command.addAll(List.of("--bind", "127.0.0.1", "--save", "", "--appendonly", "no", "--dir", folder.toString()));
        command.addAll(List.of(directives));
        return new ServerProcess("redis-server", port, folder, command).launch();
    }
}
