package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.rondo.compat.chaos.fault.LoopDisk;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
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

    private RondoGroup startCache(int diskMb) throws IOException {
        Iterator<Path> folders = mount(3, diskMb).iterator();
        return RondoGroup.startOf(
                RondoNodes.commandLine(),
                3,
                port -> List.of(
                        "--dir",
                        folders.next().toString(),
                        "--commit-mode",
                        "async",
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
        try (RondoGroup group = startCache(diskMb)) {
            String check = group.primary().ask("RONDO", "CHECK").toString();
            assertEquals(diskMb < DOCUMENTED_MB, check.contains("is too small"), check);
            ServerProcess away = group.replicas().get(0);
            away.kill();

            assertEquals(OK, write(group.primary(), 20 * MAXMEMORY_MB));

            System.out.println(group.primary().ask("INFO", "raft").asText());
            group.restart(away);
            awaitEqualCopies(group);
        }
    }

    @Test
    void replicaOfKeepsTheKeysIfItsSourceDoesNotFitOnTheDisk() throws IOException {
        try (RondoGroup group = startCache(320);
                ServerProcess source = RondoNodes.plain()) {
            ServerProcess primary = group.primary();
            assertEquals(OK, primary.ask("SET", "kept", "before"));
            assertEquals(OK, write(source, 80));

            primary.ask("REPLICAOF", "127.0.0.1", Integer.toString(source.port()));

            await().atMost(PATIENCE).until(() -> primary.output().contains("does not fit on the disk"));
            assertEquals("before", primary.ask("GET", "kept").asText());
        }
    }

    /** Writes values that can't be compressed to new keys. Returns the first error, or OK. */
    private Reply write(ServerProcess node, int megabytes) {
        byte[] bytes = new byte[(1 << 20) / VALUES_PER_MB / 4 * 3];
        random.nextBytes(bytes);
        String value = Base64.getEncoder().encodeToString(bytes);
        try (RespConnection client = node.connect((int) PATIENCE.toMillis())) {
            for (int mb = 0; mb < megabytes; mb++) {
                for (int i = 0; i < VALUES_PER_MB; i++) {
                    client.queue(List.of("SET", "key" + random.nextInt(), value));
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
