package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RedisCluster;
import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.File;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** An installed Valkey or Redis. */
record Peer(Path program, String product, Version version) implements Product {
    private static final Pattern VERSION = Pattern.compile(" v=([0-9.]+)");
    private static final Version FIRST_WITH_WAITAOF = Version.parse("7.2");
    private static final int TIMEOUT_S = 60;

    /** The one with the highest version number in the folders of a search path. */
    static Optional<Peer> newestIn(String searchPath) {
        return Stream.of(searchPath.split(File.pathSeparator))
                .flatMap(folder -> Stream.of(Path.of(folder, "valkey-server"), Path.of(folder, "redis-server")))
                .filter(Files::isExecutable)
                .map(Peer::of)
                .max(Comparator.comparing(Peer::version));
    }

    static Peer of(Path file) {
        Path program = file.toAbsolutePath();
        String line = Program.output(List.of(program.toString(), "--version"), TIMEOUT_S);
        Matcher version = VERSION.matcher(line);
        if (!version.find()) {
            throw new IllegalStateException(program + " is neither Valkey nor Redis: " + line.strip());
        }
        return new Peer(program, line.startsWith("Redis") ? "Redis" : "Valkey", Version.parse(version.group(1)));
    }

    @Override
    public String name() {
        return product + " " + version;
    }

    boolean hasWaitAof() {
        return version.compareTo(FIRST_WITH_WAITAOF) >= 0;
    }

    @Override
    public Target start(Form form, long memoryBytes) {
        return switch (form.layout()) {
            case SINGLE -> Target.of(name(), RedisServers.plainOf(program, directives(form, memoryBytes)));
            case SHARDED -> startCluster(form, directives(form, memoryBytes / Form.NODES));
            case REPLICATED -> startWithReplicas(form, directives(form, memoryBytes));
        };
    }

    private static String[] directives(Form form, long maxmemoryBytes) {
        return new String[] {
            "--maxmemory",
            Long.toString(maxmemoryBytes),
            "--appendonly",
            form.hasLog() ? "yes" : "no",
            "--appendfsync",
            form.mode() == Form.Mode.RAFT ? "always" : "everysec",
            "--repl-diskless-sync-delay",
            "0"
        };
    }

    /** Three primaries. A process has only one role, so each replica is a further process. */
    private Target startCluster(Form form, String[] directives) {
        RedisCluster cluster = RedisCluster.startOf(program, form.copies() - 1, directives);
        return target(form, cluster.nodes(), Target.Protocol.CLUSTER);
    }

    private Target startWithReplicas(Form form, String[] directives) {
        List<ServerProcess> servers = new ArrayList<>();
        try {
            for (int i = 0; i < form.copies(); i++) {
                servers.add(RedisServers.plainOf(program, directives));
            }
            servers.subList(1, servers.size()).forEach(replica -> follow(replica, servers.get(0)));
            return target(form, servers, Target.Protocol.PLAIN);
        } catch (RuntimeException e) {
            ServerProcess.closeAll(servers);
            throw e;
        }
    }

    private static void follow(ServerProcess replica, ServerProcess primary) {
        replica.ask("REPLICAOF", Target.HOST, Integer.toString(primary.port()));
        Awaitility.await()
                .atMost(Duration.ofSeconds(TIMEOUT_S))
                .until(() -> replica.ask("INFO", "replication").asText().contains("master_link_status:up"));
    }

    private Target target(Form form, List<ServerProcess> servers, Target.Protocol protocol) {
        return new Target(
                name(),
                servers,
                protocol,
                servers.get(0)::port,
                Confirmation.of(form.mode()),
                () -> ServerProcess.closeAll(servers));
    }
}
