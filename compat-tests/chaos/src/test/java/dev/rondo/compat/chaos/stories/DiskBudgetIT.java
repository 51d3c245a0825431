package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.chaos.fault.LoopDisk;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each node has a small file system of its own. */
@Tag("soak")
@Tag("mount")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class DiskBudgetIT {
    private static final int MAXMEMORY_MB = 128;

    /** The formula of the sizing page, and a tenth for the file system. */
    private static final int DOCUMENTED_MB = (4 * MAXMEMORY_MB + 512) * 11 / 10;

    private static final int VALUES_PER_MB = 64;
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Reply OK = Reply.status("OK");

    private final List<LoopDisk> disks = new ArrayList<>();
    private final Random random = new Random(1);

    @AfterEach
    void unmount() {
        disks.forEach(LoopDisk::close);
    }

    private List<Path> mount(int count, long sizeMb) throws IOException {
        for (int i = 0; i < count; i++) {
            disks.add(LoopDisk.create(sizeMb << 20));
        }
        return disks.stream().map(LoopDisk::folder).toList();
    }

    private RondoGroup startCache(int diskMb, String mode) throws IOException {
        Iterator<Path> folders = mount(3, diskMb).iterator();
        return RondoGroup.startOf(
                RondoNodes.commandLineWithSlowElections(),
                3,
                port -> List.of(
                        "--dir",
                        folders.next().toString(),
                        "--commit-mode",
                        mode,
                        "--maxmemory",
                        MAXMEMORY_MB + "mb",
                        "--maxmemory-policy",
                        "allkeys-lru",
                        "--enable-debug-command",
                        "yes"));
    }

    @ParameterizedTest
    @ValueSource(ints = {DOCUMENTED_MB, 640})
    void aCacheTakesTwentyTimesItsMemoryWhileANodeIsAway(int diskMb) throws IOException {
        try (RondoGroup group = startCache(diskMb, "async")) {
            String check = group.primary().ask("RONDO", "CHECK").toString();
            assertEquals(diskMb < DOCUMENTED_MB, check.contains("is too small"), check);
            ServerProcess away = group.replicas().get(0);
            away.kill();

            assertEquals(OK, write(group.primary(), 20 * MAXMEMORY_MB, Integer.MAX_VALUE));

            System.out.println(group.primary().ask("INFO", "raft").asText());
            group.restart(away);
            awaitEqualCopies(group);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    void noNodeOfAReplicatedServerEndsWhenAnotherProgramFillsTheDisks(String mode) throws Exception {
        try (RondoGroup group = startCache(640, mode)) {
            ServerProcess first = group.primary();
            LoopDisk disk = disks.get(group.nodes().indexOf(first));
            disk.fill();
            await().atMost(PATIENCE).until(() -> !group.primary().equals(first));
            assertEquals(OK, write(group.primary(), 300, 1000));
            await().atMost(PATIENCE).until(() -> first.output().contains("the disk has no room for it"));
            disk.free();
            awaitEqualCopies(group);

            fillAllAndRestart(group.nodes(), group::primary);
            awaitEqualCopies(group);
        }
    }

    @Test
    void replicaOfKeepsTheKeysIfItsSourceDoesNotFitOnTheDisk() throws IOException {
        try (RondoGroup group = startCache(320, "async");
                ServerProcess source = RondoNodes.plain()) {
            ServerProcess primary = group.primary();
            assertEquals(OK, primary.ask("SET", "kept", "before"));
            assertEquals(OK, write(source, 80, Integer.MAX_VALUE));

            primary.ask("REPLICAOF", "127.0.0.1", Integer.toString(source.port()));

            await().atMost(PATIENCE).until(() -> primary.output().contains("does not fit on the disk"));
            assertEquals("before", primary.ask("GET", "kept").asText());
        }
    }

    @Test
    void noNodeInModeRaftEndsOnSmallOrFullDisks() throws Exception {
        try (RondoCluster cluster = RondoCluster.startIn(mount(3, 320), "--commit-mode", "raft")) {
            ServerProcess away = cluster.replicaOf("k");
            away.kill();
            assertEquals(OK, write(cluster.primaryOf("k"), 500, 500)); // idle groups keep the first segment
            cluster.restart(away);
            cluster.awaitOk();

            fillAllAndRestart(cluster.nodes(), () -> cluster.primaryOf("k"));
            cluster.awaitOk();
        }
    }

    @Test
    void aNodeWithATornAofStartsOnAFullDisk() throws Exception {
        try (RondoCluster cluster =
                RondoCluster.startIn(mount(1, 320), "--commit-mode", "async", "--appendonly", "yes")) {
            ServerProcess node = cluster.anyNode();
            assertEquals(OK, node.ask("SET", "{k}kept", "before"));
            node.stop();
            try (DirectoryStream<Path> files =
                    Files.newDirectoryStream(disks.get(0).folder().resolve("appendonlydir"), "*.incr.aof")) {
                Files.writeString(
                        files.iterator().next(), "*3\r\n$99999\r\n" + "x".repeat(90_000), StandardOpenOption.APPEND);
            }
            disks.get(0).fill();
            node.launch(); // as in Redis, PING gets MISCONF too

            awaitReply(() -> node, "before", "GET", "{k}kept");
            assertTrue(node.output().contains("no room for a copy"), node::tail);
            disks.get(0).free();
            awaitReply(() -> node, "OK", "SET", "{k}kept", "after");
        }
    }

    private void fillAllAndRestart(List<ServerProcess> nodes, Supplier<ServerProcess> primary) throws Exception {
        ServerProcess first = primary.get();
        assertEquals(OK, first.ask("SET", "{k}kept", "before"));
        assertEquals(OK, write(first, 20, 500));
        CompletableFuture<Reply> load = CompletableFuture.supplyAsync(() -> write(first, 1000, 500));
        disks.parallelStream().forEach(LoopDisk::fill);
        assertTrue(load.get().isError());
        awaitOnlyReads(primary);

        nodes.forEach(node -> assertTrue(node.isAlive(), node::tail));
        nodes.forEach(ServerProcess::kill);
        disks.forEach(LoopDisk::fill);
        nodes.forEach(ServerProcess::launch);
        awaitOnlyReads(primary);

        disks.forEach(LoopDisk::free);
        awaitReply(primary, "OK", "SET", "{k}kept", "after");
        nodes.forEach(node -> assertTrue(node.isAlive(), node::tail));
    }

    private static void awaitOnlyReads(Supplier<ServerProcess> primary) {
        awaitReply(primary, "MISCONF", "SET", "{k}other", "meanwhile");
        awaitReply(primary, "before", "GET", "{k}kept");
    }

    private static void awaitReply(Supplier<ServerProcess> node, String start, String... command) {
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
            String reply = node.get().ask(command).asText();
            assertTrue(reply.startsWith(start), reply);
        });
    }

    /** Writes values that can't be compressed to some keys. Returns the first error, or OK. */
    private Reply write(ServerProcess node, int megabytes, int keys) {
        byte[] bytes = new byte[(1 << 20) / VALUES_PER_MB / 4 * 3];
        random.nextBytes(bytes);
        String value = Base64.getEncoder().encodeToString(bytes);
        String prefix = keys == Integer.MAX_VALUE ? "key" : "{k}";
        try (RespConnection client = node.connect((int) PATIENCE.toMillis())) {
            for (int mb = 0; mb < megabytes; mb++) {
                for (int i = 0; i < VALUES_PER_MB; i++) {
                    client.queue(List.of("SET", prefix + random.nextInt(keys), value));
                }
                client.flush();
                for (int i = 0; i < VALUES_PER_MB; i++) {
                    Reply reply = client.read();
                    if (reply.isError()) {
                        return reply;
                    }
                }
            }
        }
        return OK;
    }

    private static void awaitEqualCopies(RondoGroup group) {
        group.awaitWhole();
        await().atMost(PATIENCE)
                .until(() -> group.nodes().stream()
                                .map(DiskBudgetIT::digest)
                                .distinct()
                                .count()
                        == 1);
    }

    private static Reply digest(ServerProcess node) {
        try (RespConnection connection = RondoGroup.local(node)) {
            Reply digest = connection.command("DEBUG", "DIGEST");
            assertFalse(digest.isError(), digest::toString);
            return digest;
        }
    }
}
