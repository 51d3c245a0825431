package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/**
 * Times what takes longer with more data: filling, saving, a failover, a restart, a refill and a backup. A
 * {@link PacedWriter} shows what a client feels meanwhile. The products run one after the other, since each needs much
 * memory.
 */
final class ScaleBench {
    private static final int VALUE_BYTES = 1000;
    private static final int MEMORY_BYTES_PER_KEY = 1400;
    private static final long MIN_MEMORY_BYTES = 64 << 20;
    private static final int DEPTH = 100;
    private static final int TIMEOUT_S = 900;

    /** No compression makes this text shorter. */
    private static final String TEXT = new Random(1)
            .ints(1 << 20, '!', '~')
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();

    private final Product product;
    private final Target target;
    private final int keys;
    private final Map<String, String> results = new LinkedHashMap<>();

    private ScaleBench(Product product, Target target, int keys) {
        this.product = product;
        this.target = target;
        this.keys = keys;
    }

    /** @param form a single server or a replicated one */
    static void run(Form form, int keys, Peer peer, RondoBuild rondo, Report report) {
        Map<String, String> ofPeer = measure(form, keys, peer);
        Map<String, String> ofRondo = measure(form, keys, rondo);
        report.table(List.of(
                String.format(Locale.ROOT, "%s, %,d keys of 1 KB", form.title(), keys), rondo.name(), peer.name()));
        ofRondo.forEach((step, result) -> report.row(List.of(step, result, ofPeer.getOrDefault(step, ""))));
    }

    private static Map<String, String> measure(Form form, int keys, Product product) {
        try (Target target = product.start(form, Math.max(MIN_MEMORY_BYTES, (long) keys * MEMORY_BYTES_PER_KEY))) {
            ScaleBench bench = new ScaleBench(product, target, keys);
            bench.time("filling, s", bench::writeAll);
            bench.results.put(
                    "peak size of a process, MB", Report.number(target.peakMegabytes() / (double) form.copies(), 0));
            if (form == Form.SINGLE) {
                bench.measureSingle();
            } else {
                bench.measureReplicated();
            }
            return bench.results;
        }
    }

    private void measureSingle() {
        ServerProcess server = target.server();
        try (PacedWriter writer = newWriter()) {
            time("BGSAVE", writer, () -> {
                server.ask("BGSAVE");
                await(() -> field(server, "rdb_bgsave_in_progress") == 0);
            });
        }
        server.kill();
        time("restart, s", () -> awaitKeys(server.launch()));
    }

    private void measureReplicated() {
        try (PacedWriter writer = newWriter()) {
            writer.takeLongestMs();
            writeUntilCheckpoint();
            results.put(
                    "checkpoint or rewrite under full load: slowest write, ms",
                    Report.number(writer.takeLongestMs(), 0));
            ServerProcess victim = product instanceof Peer ? target.processes().get(1) : primary();
            victim.kill();
            if (!(product instanceof Peer)) { // it has no sentinels
                results.put("failover after kill -9, ms", Report.number(writer.takeLongestMs(), 0));
            }
            time("restart of a replica", writer, () -> awaitKeys(victim.launch()));
            victim.kill();
            ServerProcess.removeFolder(victim.folder());
            time("refill of an empty node", writer, () -> refill(victim));
            Path folder = ServerProcess.newFolder("backup");
            try {
                time("backup", writer, () -> Program.output(backupCommand(folder), TIMEOUT_S));
            } finally {
                ServerProcess.removeFolder(folder);
            }
        }
    }

    // ---- steps ----

    private List<String> write(int number) {
        int from = (int) ((long) number * VALUE_BYTES % (TEXT.length() - VALUE_BYTES));
        return List.of("SET", "key:" + number % keys, TEXT.substring(from, from + VALUE_BYTES));
    }

    private void writeAll() {
        Pipelines.fill(primary(), keys, DEPTH, this::write);
    }

    private void writeUntilCheckpoint() {
        ServerProcess primary = primary();
        LongSupplier finished = () -> product instanceof Peer
                ? field(primary, "aof_rewrites") - field(primary, "aof_rewrite_in_progress")
                : field(primary, "raft_checkpoints_written");
        long before = finished.getAsLong();
        await(() -> {
            writeAll();
            return finished.getAsLong() != before;
        });
    }

    private void refill(ServerProcess node) {
        try {
            Files.createDirectories(node.folder());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        node.launch();
        if (product instanceof Peer) {
            node.awaitPong()
                    .ask("REPLICAOF", Target.HOST, Integer.toString(primary().port()));
        }
        awaitKeys(node);
    }

    private List<String> backupCommand(Path folder) {
        String port = Integer.toString(primary().port());
        if (product instanceof Peer peer) {
            String cli = peer.program().toString().replaceAll("-server$", "-cli");
            return List.of(cli, "-p", port, "--rdb", folder.resolve("dump.rdb").toString());
        }
        return List.of(
                ((RondoBuild) product).launcher().toString(),
                "backup",
                "--from",
                Target.HOST + ":" + port,
                folder.toString());
    }

    // ---- asking the servers ----

    private ServerProcess primary() {
        int port = target.port().getAsInt();
        return target.processes().stream()
                .filter(each -> each.port() == port)
                .findAny()
                .orElseThrow();
    }

    private PacedWriter newWriter() {
        return new PacedWriter(target.port(), this::write);
    }

    private static long field(ServerProcess server, String name) {
        Matcher value = Pattern.compile("(?m)^" + name + ":(\\d+)")
                .matcher(server.ask("INFO", "everything").asText());
        if (!value.find()) {
            throw new IllegalStateException("INFO has no field " + name);
        }
        return Long.parseLong(value.group(1));
    }

    /** Waits until a node serves all keys itself. The peer ignores RONDO LOCAL. */
    private void awaitKeys(ServerProcess node) {
        await(() -> {
            try (RespConnection connection = RondoGroup.local(node)) {
                return connection.command("DBSIZE").equals(Reply.integer(keys));
            } catch (UncheckedIOException notYet) {
                return false;
            }
        });
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(TIMEOUT_S))
                .pollInterval(Duration.ofMillis(200))
                .until(condition);
    }

    private void time(String name, Runnable step) {
        long beginNs = System.nanoTime();
        step.run();
        results.put(name, Report.number((System.nanoTime() - beginNs) / 1e9, 1));
    }

    private void time(String name, PacedWriter writer, Runnable step) {
        writer.takeLongestMs();
        time(name + ", s", step);
        results.put(name + ": slowest write, ms", Report.number(writer.takeLongestMs(), 0));
    }
}
