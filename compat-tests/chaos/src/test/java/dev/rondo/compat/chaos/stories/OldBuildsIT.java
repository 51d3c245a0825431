package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.UnifiedJedis;

/** Real nodes of the old builds write their folders, and this build starts on them. Needs the git history. */
@Tag("soak")
class OldBuildsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int WRITERS = 8;

    /** With {@link #PADDING}, all writers together make the logs long enough for checkpoints. */
    private static final int WRITES_BEFORE_THE_KILL = 600;

    private static final String PADDING = "x".repeat(20_000);

    @TempDir
    Path folder;

    private final List<Integer> ports = RondoNodes.freePorts(3);
    private final List<ServerProcess> nodes = new ArrayList<>();

    @AfterEach
    void killAll() {
        ServerProcess.closeAll(nodes);
        nodes.clear();
    }

    static Stream<Arguments> formsOfEachBuild() {
        return Stream.of(OldBuild.values())
                .flatMap(build -> Stream.of(
                        arguments(build, "--cluster-enabled no --appendonly yes"),
                        arguments(build, "--join --appendonly yes"),
                        arguments(build, "--join --appendonly yes --commit-mode replica"),
                        arguments(build, "--join --commit-mode raft"),
                        arguments(build, "--join --cluster-enabled no"),
                        arguments(build, "--join --cluster-enabled no --commit-mode replica"),
                        arguments(build, "--join --cluster-enabled no --commit-mode raft")));
    }

    /** Of the writes without a reply, Raft may keep other ones at each start. */
    @ParameterizedTest
    @MethodSource("formsOfEachBuild")
    void afterAKillUnderLoadThisBuildHasEachAcknowledgedWriteThatTheOldOneHas(OldBuild build, String options)
            throws IOException {
        start(build.commandLine(), "data", options);
        AtomicIntegerArray acknowledged = writeUntilKilled(options);
        copy(folder.resolve("data"), folder.resolve("copy"));

        start(build.commandLine(), "copy", options);
        List<Integer> ofOldBuild = lengthsOfLists(options);
        killAll();

        start(RondoNodes.commandLine(), "data", options);
        List<Integer> ofThisBuild = lengthsOfLists(options);
        String all = "acknowledged " + acknowledged + ", old build " + ofOldBuild + ", this build " + ofThisBuild;
        for (int writer = 0; writer < WRITERS; writer++) {
            int expected = Math.min(acknowledged.get(writer), ofOldBuild.get(writer));
            assertTrue(expected > 0 && ofThisBuild.get(writer) >= expected, all);
        }
    }

    /** The step of the changelog. */
    @ParameterizedTest
    @EnumSource
    void aShardedClusterWithDefaultSettingsKeepsItsKeysIfItsAofIsSwitchedOnFirst(OldBuild build) throws IOException {
        start(build.commandLine(), "data", "--join");
        try (UnifiedJedis redis = connect("--join")) {
            IntStream.range(0, 1000).forEach(i -> redis.set("key:" + i, "value:" + i));
        }
        for (ServerProcess node : nodes) {
            assertEquals(Reply.status("OK"), node.ask("CONFIG", "SET", "appendonly", "yes"));
        }
        for (ServerProcess node : nodes) {
            await().atMost(PATIENCE).until(() -> hasCompleteAof(node));
        }
        nodes.forEach(ServerProcess::terminate);
        nodes.forEach(node -> assertEquals(0, node.awaitExit(PATIENCE), node::tail));
        killAll();

        start(RondoNodes.commandLine(), "data", "--join");
        try (UnifiedJedis redis = connect("--join")) {
            IntStream.range(0, 1000).forEach(i -> assertEquals("value:" + i, redis.get("key:" + i)));
        }
    }

    private static boolean hasCompleteAof(ServerProcess node) {
        return node.ask("INFO", "persistence")
                .asText()
                .lines()
                .toList()
                .containsAll(List.of(
                        "aof_enabled:1",
                        "aof_rewrite_in_progress:0",
                        "aof_rewrite_scheduled:0",
                        "aof_last_bgrewrite_status:ok"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--join", "--join --commit-mode raft", "--join --cluster-enabled no"})
    void nodesOfTheSameClusterVersionUpgradeOneByOne(String options) throws IOException {
        start(OldBuild.VERSION_4.commandLine(), "data", options);
        for (int place = 0; place < ports.size(); place++) {
            try (UnifiedJedis redis = connect(options)) {
                IntStream.range(0, 100).forEach(i -> redis.incr("counter:" + i));
            }
            assertEquals(0, nodes.get(place).stop());
            launch(RondoNodes.commandLine(), "data", place, options).awaitPong();
            awaitCheck(RondoNodes.commandLine());
        }
        nodes.forEach(ServerProcess::terminate);
        nodes.forEach(node -> assertEquals(0, node.awaitExit(PATIENCE), node::tail));
        killAll();
        start(RondoNodes.commandLine(), "data", options);
        try (UnifiedJedis redis = connect(options)) {
            IntStream.range(0, 100).forEach(i -> assertEquals("3", redis.get("counter:" + i)));
        }
    }

    @Test
    void aNodeOfAnotherClusterVersionIsRefusedInASentence() throws IOException {
        ServerProcess old = launch(OldBuild.VERSION_3.commandLine(), "data", 0, "--replicas 0")
                .awaitPong();
        ServerProcess present = launch(RondoNodes.commandLine(), "data", 1, "--join");
        for (ServerProcess node : List.of(old, present)) {
            await().atMost(PATIENCE).until(() -> node.output().contains("need releases with a version in common"));
        }
        assertFalse(old.ask("CLUSTER", "NODES").asText().contains(":" + present.port()));
    }

    private ServerProcess launch(List<String> program, String data, int place, String options) {
        String seeds = ports.stream()
                .map(port -> "127.0.0.1:" + RondoNodes.busPort(port))
                .collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("--bind", "127.0.0.1", "--port", ports.get(place).toString()));
        command.addAll(
                List.of("--dir", folder.resolve(data).resolve("node" + place).toString()));
        command.addAll(List.of("--enable-admin-command", "local"));
        command.addAll(List.of(options.replace("--join", "--join " + seeds).split(" ")));
        nodes.add(new ServerProcess("rondo", "127.0.0.1", ports.get(place), RondoNodes.newFolder(), command).launch());
        return nodes.getLast();
    }

    private void start(List<String> program, String data, String options) {
        for (int place = 0; place < (options.contains("--join") ? ports.size() : 1); place++) {
            launch(program, data, place, options);
        }
        nodes.forEach(ServerProcess::awaitPong);
        if (options.contains("--join")) {
            awaitCheck(program);
        }
    }

    private void awaitCheck(List<String> program) {
        List<String> check = new ArrayList<>(program.subList(0, program.size() - 1));
        check.addAll(List.of("admin", "--node", "127.0.0.1:" + ports.getFirst(), "check"));
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> !Program.output(check, 60).isEmpty());
    }

    private UnifiedJedis connect(String options) {
        HostAndPort address = new HostAndPort("127.0.0.1", ports.getFirst());
        DefaultJedisClientConfig config = DefaultJedisClientConfig.builder()
                .timeoutMillis((int) PATIENCE.toMillis())
                .build();
        return options.contains("--cluster-enabled no")
                ? RedisClient.builder()
                        .hostAndPort(address)
                        .clientConfig(config)
                        .build()
                : RedisClusterClient.builder()
                        .nodes(Set.of(address))
                        .clientConfig(config)
                        .build();
    }

    /** Each writer appends 1, 2, 3 and so on to a list of its own. Returns the last number that has got a reply. */
    private AtomicIntegerArray writeUntilKilled(String options) {
        AtomicIntegerArray acknowledged = new AtomicIntegerArray(WRITERS);
        List<Future<?>> writers = new ArrayList<>();
        try (UnifiedJedis redis = connect(options);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                IntStream.range(0, WRITERS)
                        .forEach(writer -> writers.add(threads.submit(() -> {
                            for (int number = 1; ; number++) {
                                redis.set("{" + writer % 2 + "}padding", PADDING);
                                redis.rpush(listOf(writer), Integer.toString(number));
                                acknowledged.set(writer, number);
                            }
                        })));
                await().atMost(PATIENCE)
                        .failFast(() -> writers.stream().filter(Future::isDone).forEach(Future::resultNow))
                        .until(() -> IntStream.range(0, WRITERS)
                                .allMatch(writer -> acknowledged.get(writer) >= WRITES_BEFORE_THE_KILL));
            } finally {
                nodes.forEach(ServerProcess::pause); // so that no node takes over from another one
                killAll();
                threads.shutdownNow(); // the cluster client would try again for minutes
            }
        }
        return acknowledged;
    }

    /** Half of the lists share their slots with the padding, and so have checkpoints. */
    private static String listOf(int writer) {
        return "{" + writer % 4 + "}list:" + writer;
    }

    /** Checks that each list has its numbers once and in order. */
    private List<Integer> lengthsOfLists(String options) {
        List<Integer> lengths = new ArrayList<>();
        try (UnifiedJedis redis = connect(options)) {
            for (int writer = 0; writer < WRITERS; writer++) {
                List<String> numbers = redis.lrange(listOf(writer), 0, -1);
                assertEquals(
                        IntStream.rangeClosed(1, numbers.size())
                                .mapToObj(Integer::toString)
                                .toList(),
                        numbers);
                lengths.add(numbers.size());
            }
        }
        return lengths;
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }
}
