package dev.rondo.compat.testkit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A JVM that runs the nodes of several tests, one after the other: see {@link NodeSeries}. Starting a JVM and compiling
 * the code of a node take more processor time than most tests. Used only with {@code -Drondo.reuse-jvms=true}.
 *
 * <p>The JVM writes its output to one open file. This file moves into the folder of each node. The JVM ends with the
 * test's JVM, which closes its input. For one thread at a time.
 */
final class ReusableJvm {
    private static final boolean IS_ENABLED = Boolean.getBoolean("rondo.reuse-jvms");
    private static final Duration VACATE_TIMEOUT = Duration.ofSeconds(5);
    private static final long POLL_NS = 10_000_000;
    private static final Deque<ReusableJvm> SPARE = new ConcurrentLinkedDeque<>();

    private final Process process;
    private Path log;
    private int nodes;
    private boolean isVacating;

    private ReusableJvm(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /**
     * Starts a node. Returns null if reuse is off, or if the command line is not the usual one of a node.
     *
     * @param log the file for its output; if it exists, the node gets a new JVM, so a restart takes its real time
     */
    static @Nullable ReusableJvm run(List<String> commandLine, Path log) throws IOException {
        List<String> usual = IS_ENABLED ? RondoNodes.commandLine() : List.of();
        if (!IS_ENABLED
                || commandLine.size() <= usual.size()
                || !commandLine.subList(0, usual.size()).equals(usual)) {
            return null;
        }
        ReusableJvm jvm = Files.exists(log) ? null : SPARE.pollLast();
        if (jvm == null) {
            jvm = start(log);
        } else {
            jvm.moveLog(log);
        }
        jvm.nodes++;
        jvm.tell(String.join(NodeSeries.SEPARATOR, commandLine.subList(usual.size(), commandLine.size())));
        return jvm;
    }

    private static ReusableJvm start(Path log) throws IOException {
        Process process = new ChildProcessBuilder(RondoNodes.commandLineOfSeries())
                .directory(Path.of(System.getProperty("java.io.tmpdir")).toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        return new ReusableJvm(process, log);
    }

    Process process() {
        return process;
    }

    /** Whether another node has run in this JVM before the present one. */
    boolean hasRunEarlierNode() {
        return nodes > 1;
    }

    /** Begins to end the node. */
    void vacate() {
        if (!isVacating) {
            isVacating = true;
            try {
                tell("");
            } catch (IOException e) {
                process.destroyForcibly(); // it is ending anyway
            }
        }
    }

    /** Ends the node, and keeps the JVM for another one. Returns false if the caller must kill the process instead. */
    boolean giveBack() throws IOException {
        vacate();
        long endNs = System.nanoTime() + VACATE_TIMEOUT.toNanos();
        while (!isVacant()) {
            if (!process.isAlive() || System.nanoTime() - endNs > 0) {
                return false;
            }
            LockSupport.parkNanos(POLL_NS);
        }
        Files.write(log, new byte[0]);
        moveLog(Files.createTempFile("rondo-spare-", ".log"));
        log.toFile().deleteOnExit();
        isVacating = false;
        SPARE.add(this);
        return true;
    }

    private boolean isVacant() throws IOException {
        return Files.readString(log, StandardCharsets.ISO_8859_1).endsWith(NodeSeries.VACANT + "\n");
    }

    private void moveLog(Path to) throws IOException {
        log = Files.move(log, to, StandardCopyOption.ATOMIC_MOVE);
    }

    private void tell(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }
}
