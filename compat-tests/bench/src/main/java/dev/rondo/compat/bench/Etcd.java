package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** An installed etcd. It stands for mode {@code raft}, as three members with their default settings. */
record Etcd(Path program, String version) implements Product {
    private static final int TIMEOUT_S = 60;

    /** The first one in the folders of a search path. */
    static Optional<Etcd> firstIn(String searchPath) {
        return Stream.of(searchPath.split(File.pathSeparator))
                .map(folder -> Path.of(folder, "etcd").toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst()
                .map(Etcd::of);
    }

    private static Etcd of(Path program) {
        String output = Program.output(List.of(program.toString(), "--version"), TIMEOUT_S);
        return new Etcd(program, output.replaceFirst("(?s).*etcd Version: (\\S+).*", "$1"));
    }

    @Override
    public String name() {
        return "etcd " + version;
    }

    /**
     * Its clients need a library, which costs processor time. So the other servers must get their load from one too.
     */
    @Override
    public boolean takes(Trial trial) {
        return trial.clients() == Clients.LIBRARY;
    }

    @Override
    public Target start(Form form, long memoryBytes) {
        List<Integer> ports = RondoNodes.freePorts(Form.NODES);
        List<ServerProcess> members = new ArrayList<>();
        try {
            ports.forEach(port -> members.add(launch(port, ports)));
            awaitLeader(members);
        } catch (RuntimeException e) {
            ServerProcess.closeAll(members);
            throw e;
        }
        return new Target(
                name(),
                members,
                Target.Protocol.ETCD,
                () -> awaitLeader(members).port(),
                Confirmation.NONE,
                () -> ServerProcess.closeAll(members));
    }

    private ServerProcess launch(int port, List<Integer> ports) {
        String all = ports.stream().map(each -> each + "=" + peerUrl(each)).collect(Collectors.joining(","));
        List<String> command = List.of(
                program.toString(),
                "--name=" + port,
                "--listen-client-urls=" + url(port),
                "--advertise-client-urls=" + url(port),
                "--listen-peer-urls=" + peerUrl(port),
                "--initial-advertise-peer-urls=" + peerUrl(port),
                "--initial-cluster=" + all);
        return new ServerProcess("etcd", Target.HOST, port, ServerProcess.newFolder("etcd-" + port), command).launch();
    }

    private static String url(int port) {
        return "http://" + Target.HOST + ":" + port;
    }

    private static String peerUrl(int port) {
        return url(RondoNodes.busPort(port));
    }

    /** A member answers only when it has joined the others. */
    private static ServerProcess awaitLeader(List<ServerProcess> members) {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(TIMEOUT_S))
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(() -> members.stream().filter(Etcd::isLeader).toList(), leaders -> leaders.size() == 1)
                .get(0);
    }

    private static boolean isLeader(ServerProcess member) {
        try (InputStream metrics =
                URI.create(url(member.port()) + "/metrics").toURL().openStream()) {
            return new String(metrics.readAllBytes(), StandardCharsets.UTF_8).contains("\netcd_server_is_leader 1");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
