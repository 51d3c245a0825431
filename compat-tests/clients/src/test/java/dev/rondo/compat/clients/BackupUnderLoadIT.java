package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.server.LocalCluster;
import dev.rondo.server.RondoServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.UnifiedJedis;

/** Backups under bank transfers and renames restore to the right total and the right keys, on one node and on five. */
class BackupUnderLoadIT {
    private static LocalCluster one;
    private static LocalCluster five;

    @TempDir
    Path folder;

    @BeforeAll
    static void startTargets() throws Exception {
        one = LocalCluster.start(1, "commit-mode raft");
        five = LocalCluster.start(5);
    }

    @AfterAll
    static void stopTargets() {
        one.close();
        five.close();
    }

    private BackupTool backUp(int port, int number) throws InterruptedException {
        return BackupTool.run("backup", folder, "--name", number, "--from", "127.0.0.1:" + port);
    }

    private void assertRestores(BusyBank bank, int number) throws InterruptedException {
        for (LocalCluster target : List.of(one, five)) {
            try (UnifiedJedis copy = BusyBank.connect(target.nodes().get(0).port())) {
                copy.flushAll();
                BackupTool.run("restore", folder.resolve("" + number), "--to", target.address())
                        .succeeds();
                bank.assertIntact(copy);
            }
        }
    }

    private void assertExports(BusyBank bank, int port) throws InterruptedException {
        BackupTool.run("export", folder.resolve("dump.rdb"), "--from", "127.0.0.1:" + port)
                .succeeds();
        try (ServerProcess redis = RedisServers.plain("--dir", folder.toString());
                UnifiedJedis copy = BusyBank.connect(redis.port())) {
            bank.assertIntact(copy);
        }
    }

    @Test
    void aSingleServerIsSavedAtOneMoment() throws Exception {
        try (RondoServer server =
                        RondoServer.builder().set("cluster-enabled", "no").start();
                BusyBank bank = new BusyBank(List.of(server.port()), true)) {
            bank.awaitChanges();
            assertExports(bank, server.port());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "replica", "raft"})
    void exportsAndBackupsNeverHaveHalfOfATransaction(String mode) throws Exception {
        boolean isRaft = mode.equals("raft");
        BusyBank bank;
        try (LocalCluster cluster = LocalCluster.start(
                isRaft ? 3 : 2, "commit-mode " + mode, "cross-slot-transactions " + (isRaft ? "yes" : "no"))) {
            List<Integer> ports =
                    cluster.nodes().stream().map(RondoServer::port).toList();
            bank = new BusyBank(ports, isRaft);
            try (bank) {
                bank.awaitChanges();
                assertExports(bank, ports.get(0));
                cluster.kill(cluster.nodes().get(1));
                backUp(ports.get(0), 0).succeeds();
            }
        }
        assertRestores(bank, 0);
    }

    @Tag("soak")
    @Timeout(1200)
    @ParameterizedTest
    @ValueSource(strings = {"async", "replica", "raft"})
    void twentyBackupsWithKillsAndAJoinAllRestore(String mode) throws Exception {
        boolean isRaft = mode.equals("raft");
        List<Integer> succeeded = new ArrayList<>();
        BusyBank bank;
        // The delay makes a backup last for about a second, so that the faults hit it.
        try (RondoCluster cluster = RondoCluster.start(
                3,
                "--commit-mode",
                mode,
                "--cross-slot-transactions",
                isRaft ? "yes" : "no",
                "--rdb-key-save-delay",
                "300")) {
            List<Integer> ports = new CopyOnWriteArrayList<>(
                    cluster.nodes().stream().map(ServerProcess::port).toList());
            bank = new BusyBank(ports, isRaft);
            try (bank) {
                for (int number = 0; number < 20; number++) {
                    bank.awaitChanges();
                    if (number == 9) {
                        ports.add(cluster.addNode().port());
                    }
                    BackupTool backup =
                            number % 7 == 1 ? backUpDuringKill(cluster, number) : backUp(ports.get(0), number);
                    if (backup.exitCode() == 0) {
                        succeeded.add(number);
                    } else {
                        System.out.println(backup.output());
                    }
                }
            }
        }
        System.out.println(mode + ": " + succeeded.size() + " of 20 backups have succeeded");
        for (int number : succeeded) {
            assertRestores(bank, number);
        }
        assertTrue(succeeded.size() >= 17, succeeded::toString);
    }

    private BackupTool backUpDuringKill(RondoCluster cluster, int number) throws Exception {
        ServerProcess victim = cluster.awaitOk().primaryOf("0");
        FutureTask<BackupTool> backup = new FutureTask<>(() -> backUp(victim.port(), number));
        new Thread(backup).start();
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> backup.isDone() || Files.exists(folder.resolve("" + number)));
        cluster.kill(victim);
        BackupTool result = backup.get();
        cluster.restart(victim);
        return result;
    }
}
