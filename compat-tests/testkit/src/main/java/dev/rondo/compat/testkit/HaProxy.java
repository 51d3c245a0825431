package dev.rondo.compat.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Starts HAProxy on loopback, with the configuration that the manual gives for a replicated server. */
public final class HaProxy {
    private static final String PAGE = "server/docs/operating/connecting.md";
    private static final Pattern CONFIGURATION = Pattern.compile("(?s)```haproxy\n(.*?)```");

    private HaProxy() {}

    /** Returns the {@code metrics-port} that the nodes must have. A group has no gateway, so that port is free. */
    public static int metricsPort(int port) {
        return RondoNodes.gatewayPort(port);
    }

    /** Balances over up to three nodes, and waits until it answers. Closing the result stops it. */
    public static ServerProcess start(List<ServerProcess> nodes) throws IOException {
        int port = RondoNodes.freePort();
        String text = CONFIGURATION
                .matcher(Files.readString(RepositoryRoot.find().resolve(PAGE)))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1)
                .replace("bind :6379", "bind 127.0.0.1:" + port);
        for (int i = 0; i < nodes.size(); i++) {
            int own = nodes.get(i).port();
            text = text.replace(
                    "10.0.0." + (i + 1) + ":6379 check port 9121",
                    "127.0.0.1:" + own + " check port " + metricsPort(own));
        }
        Path folder = ServerProcess.newFolder("haproxy");
        Path file = Files.writeString(folder.resolve("haproxy.cfg"), text.replaceAll(".*10\\.0\\.0\\..*", ""));
        return new ServerProcess("haproxy", port, folder, List.of("haproxy", "-db", "-f", file.toString()))
                .launch()
                .awaitPong();
    }
}
