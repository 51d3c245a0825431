package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** Three members of etcd on loopback, with the settings that etcd has by default. For one thread. */
final class EtcdCluster implements AutoCloseable {
    private static final int MEMBERS = 3;
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final int HTTP_TIMEOUT_MS = 2000;
    /** etcd keeps all versions of a key until they are compacted. By default, it refuses writes above 2 GB. */
    private static final long MAX_DATABASE_BYTES = 8L << 30;

    private final List<ServerProcess> members = new ArrayList<>();

    private EtcdCluster() {}

    /** Returns the version of this program, or nothing if it can't be run. */
    static Optional<String> version(String program) {
        try {
            Process process = new ProcessBuilder(program, "--version")
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return output.lines().findFirst().map(line -> line.replace("etcd Version: ", ""));
        } catch (IOException missing) {
            return Optional.empty();
        }
    }

    static EtcdCluster start(String program) {
        EtcdCluster cluster = new EtcdCluster();
        try {
            List<Integer> ports = RondoNodes.freePorts(MEMBERS);
            ports.forEach(port -> {
                Path folder = ServerProcess.newFolder("etcd-" + port);
                cluster.members.add(
                        new ServerProcess("etcd", "127.0.0.1", port, folder, command(program, port, folder, ports)));
            });
            cluster.members.forEach(ServerProcess::launch);
            Awaitility.await().atMost(START_TIMEOUT).until(() -> cluster.members.stream()
                    .allMatch(member -> get(member, "/health").contains("\"true\"")));
            return cluster;
        } catch (RuntimeException e) {
            String tails = cluster.members.stream().map(ServerProcess::tail).collect(Collectors.joining());
            cluster.close();
            throw new IllegalStateException("etcd does not start" + tails, e);
        }
    }

    private static List<String> command(String program, int port, Path folder, List<Integer> ports) {
        List<String> command = new ArrayList<>(List.of(program, "--name", name(port)));
        command.addAll(List.of("--data-dir", folder.resolve("data").toString(), "--log-level", "error"));
        command.addAll(List.of("--listen-client-urls", url(port), "--advertise-client-urls", url(port)));
        command.addAll(List.of("--listen-peer-urls", peerUrl(port), "--initial-advertise-peer-urls", peerUrl(port)));
        command.addAll(List.of(
                "--initial-cluster",
                ports.stream().map(each -> name(each) + "=" + peerUrl(each)).collect(Collectors.joining(","))));
        command.addAll(List.of("--quota-backend-bytes", Long.toString(MAX_DATABASE_BYTES)));
        return command;
    }

    private static String name(int port) {
        return "etcd" + port;
    }

    static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private static String peerUrl(int port) {
        return url(RondoNodes.busPort(port));
    }

    List<ServerProcess> members() {
        return List.copyOf(members);
    }

    ServerProcess leader() {
        return members.stream()
                .filter(member -> get(member, "/metrics").contains("\netcd_server_is_leader 1\n"))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("etcd has no leader"));
    }

    /** Returns the answer, or nothing if there is none. */
    private static String get(ServerProcess member, String path) {
        try {
            URLConnection connection =
                    URI.create(url(member.port()) + path).toURL().openConnection();
            connection.setConnectTimeout(HTTP_TIMEOUT_MS);
            connection.setReadTimeout(HTTP_TIMEOUT_MS);
            try (InputStream answer = connection.getInputStream()) {
                return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException notYet) {
            return "";
        }
    }

    @Override
    public void close() {
        members.forEach(ServerProcess::close);
    }
}
