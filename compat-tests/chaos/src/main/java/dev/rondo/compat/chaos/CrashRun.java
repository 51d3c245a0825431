package dev.rondo.compat.chaos;

import dev.rondo.compat.chaos.fault.LoopDisk;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A server with an append-only log that crashes again and again under load. After each crash, all keys are compared
 * with the acknowledged writes. For one thread.
 */
final class CrashRun implements AutoCloseable {
    /** What a server promises, by its directive appendfsync. */
    enum Fsync {
        ALWAYS(Duration.ZERO),
        EVERYSEC(Duration.ofSeconds(2)),
        NO(Duration.ofDays(1));

        /** Writes that were acknowledged in this time before a crash may be lost. */
        private final Duration tolerated;

        Fsync(Duration tolerated) {
            this.tolerated = tolerated;
        }

        String directive() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The moment of a crash.
     *
     * @param isDiskFirst whether the server still ran when the disk lost its power. Replies after that do not count: a
     *     real power cut stops the server too, and Linux may then report success for an fdatasync that has failed
     */
    record Moment(Fsync fsync, long atNs, boolean isDiskFirst) {
        /** Whether a write was acknowledged before the crash. */
        boolean follows(CrashWrite write) {
            return write.isAcknowledged() && (!isDiskFirst || write.acknowledgedNs() - atNs < 0);
        }

        /** Whether the server may lose a write that was acknowledged before the crash. */
        boolean mayLose(CrashWrite write) {
            return fsync != Fsync.ALWAYS && atNs - write.acknowledgedNs() <= fsync.tolerated.toNanos();
        }
    }

    /**
     * The outcome of a crash.
     *
     * @param isPowerCut whether the disk lost what was not forced to it
     * @param lostMs age of the oldest acknowledged write that is lost
     */
    record Crash(
            boolean isPowerCut,
            long afterMs,
            int acknowledged,
            int rewrites,
            int lost,
            double lostMs,
            List<String> violations) {}

    private static final int CLIENTS = 4;
    private static final int MAX_REST_MS = 300;

    private final Fsync fsync;
    private final SplittableRandom random;
    private final List<CrashClient> clients;
    private final @Nullable LoopDisk disk;
    private final ServerProcess server;
    private int crashes;
    private long lastOrder;

    /**
     * Starts the server.
     *
     * @param disk a disk whose power can be cut; null to kill only the process
     */
    CrashRun(Fsync fsync, long seed, @Nullable LoopDisk disk) {
        this.fsync = fsync;
        this.random = new SplittableRandom(seed);
        this.disk = disk;
        this.clients = IntStream.range(0, CLIENTS)
                .mapToObj(number -> new CrashClient(number, random.split()))
                .toList();
        int port = RondoNodes.freePort();
        Path folder = RondoNodes.newFolder();
        List<String> arguments = new ArrayList<>(List.of("--port", Integer.toString(port), "--bind", "127.0.0.1"));
        Path data = (disk == null ? folder : disk.folder()).resolve("data");
        arguments.addAll(List.of("--dir", data.toString(), "--cluster-enabled", "no", "--save", ""));
        arguments.addAll(List.of("--appendonly", "yes", "--appendfsync", fsync.directive()));
        arguments.addAll(List.of("--auto-aof-rewrite-min-size", "1mb"));
        server = RondoNodes.launchWith(port, folder, arguments.toArray(String[]::new))
                .awaitPong();
    }

    /** Lets the clients write for some time, crashes and restarts the server, and compares all keys. */
    Crash crash(long afterMs) throws IOException, InterruptedException {
        LoopDisk failing = disk != null && random.nextInt(4) > 0 ? disk : null;
        boolean isPowerCut = failing != null;
        AtomicInteger rewrites = new AtomicInteger();
        Thread rewriter = rewriter(rewrites);
        clients.forEach(client -> client.start(server));
        rewriter.start();
        for (CrashClient client : clients) {
            client.awaitFirstWrites();
        }
        LockSupport.parkNanos(Duration.ofMillis(afterMs).toNanos());
        clients.forEach(CrashClient::expectCrash);
        Moment moment = new Moment(fsync, System.nanoTime(), isPowerCut && random.nextBoolean());
        if (!moment.isDiskFirst) {
            server.kill();
        }
        if (failing != null) {
            failing.cutPower();
        }
        if (moment.isDiskFirst) {
            server.kill(); // it may have seen errors of its disk
        }
        rewriter.join();
        for (CrashClient client : clients) {
            client.join();
        }
        if (failing != null) {
            failing.restorePower();
        }
        server.restart();
        int acknowledged = clients.stream().mapToInt(CrashClient::acknowledged).sum();
        return compare(new Crash(isPowerCut, afterMs, acknowledged, rewrites.get(), 0, 0, List.of()), moment);
    }

    /** Rewrites the log again and again, except before every third crash: a rewrite forces everything to disk. */
    private Thread rewriter(AtomicInteger rewrites) {
        boolean isRewriting = ++crashes % 3 > 0;
        SplittableRandom own = random.split();
        RespConnection connection = server.connect();
        return new Thread(
                () -> {
                    try (connection) {
                        if (!isRewriting) {
                            return;
                        }
                        while (true) {
                            if (!connection.command("BGREWRITEAOF").isError()) {
                                rewrites.incrementAndGet();
                            }
                            LockSupport.parkNanos(
                                    Duration.ofMillis(own.nextInt(MAX_REST_MS)).toNanos());
                        }
                    } catch (UncheckedIOException _) {
                        // the crash
                    }
                },
                "rewrites");
    }

    private Crash compare(Crash crash, Moment moment) {
        List<String> violations = new ArrayList<>();
        int lost = 0;
        double lostMs = 0;
        try (RespConnection connection = server.connect()) {
            connection.command("SELECT", Integer.toString(CrashKeys.ORDER_DATABASE));
            Reply reply = connection.command("GET", CrashKeys.ORDER);
            long order = reply.isNil() ? 0 : reply.asLong();
            for (CrashClient client : clients) {
                CrashClient.Finding finding = client.check(connection, moment, order);
                lastOrder += finding.transactions();
                lost += finding.lost();
                lostMs = Math.max(lostMs, finding.lostMs());
                if (!finding.violation().isEmpty()) {
                    violations.add(finding.violation());
                }
            }
            if (order != lastOrder && violations.isEmpty()) {
                violations.add("the transactions that are there have counted to " + order + " instead of " + lastOrder);
            }
            lastOrder = order;
        }
        return new Crash(crash.isPowerCut, crash.afterMs, crash.acknowledged, crash.rewrites, lost, lostMs, violations);
    }

    /** The end of the server's output. */
    String tail() {
        return server.tail();
    }

    @Override
    public void close() {
        server.close();
    }
}
