package dev.rondo.compat.clients;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import dev.rondo.compat.testkit.RepositoryRoot;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/**
 * A script in a folder of src/test that tries a client: it prints a line for every check, and at some
 * points waits to be told what has happened. It is ended when it takes too long; what it printed by then is in the
 * message of the failure.
 */
final class ClientScript implements AutoCloseable {
    private static final int TIMEOUT_S = 240;
    private static final String ANSWER = "= ";

    private final Process process;
    private final BufferedReader output;
    private final List<String> lines = new ArrayList<>();
    private final Thread guard;

    private ClientScript(Process process) {
        this.process = process;
        this.output = process.inputReader();
        this.guard = new Thread(this::endWhenTooLong, "script-guard");
        guard.setDaemon(true);
        guard.start();
    }

    /** Starts a script in Node.js. */
    static ClientScript inNode(String script, String mode, List<ServerProcess> nodes) {
        return start("node", "node", script, mode, addresses(nodes));
    }

    /** Starts a script in Node.js that knows only the gateway of a node. */
    static ClientScript inNodeAtGateway(String script, ServerProcess node) {
        return start("node", "node", script, "gateway", "127.0.0.1:" + RondoCluster.gatewayOf(node));
    }

    /** Starts a script in Python. */
    static ClientScript inPython(String script, String mode, List<ServerProcess> nodes) {
        return start("python", ChildProcessBuilder.PYTHON, script, mode, addresses(nodes));
    }

    private static String addresses(List<ServerProcess> nodes) {
        return nodes.stream().map(node -> "127.0.0.1:" + node.port()).collect(Collectors.joining(","));
    }

    /** Prepares a program that runs in a folder of src/test. */
    static ChildProcessBuilder program(String folder, String program, String... arguments) {
        ChildProcessBuilder builder = new ChildProcessBuilder(program).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        Path scripts = RepositoryRoot.find().resolve("compat-tests/clients/src/test/" + folder);
        return builder.directory(scripts.toFile());
    }

    static ClientScript start(String folder, String program, String... arguments) {
        return start(program(folder, program, arguments));
    }

    static ClientScript start(ChildProcessBuilder program) {
        try {
            return new ClientScript(program.start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What scripts do in mode "failover": they write while a node is killed and another one joins. */
    void awaitFailover(RondoCluster cluster, int checks) {
        awaitPoint("writing");
        cluster.kill(cluster.node(0));
        tell("killed");
        awaitPoint("going on");
        awaitPrimaries(2, cluster);
        cluster.addNode();
        awaitPrimaries(3, cluster);
        tell("joined");
        awaitChecks(checks);
    }

    /**
     * Waits until so many nodes share the slots. With Raft, a dead node keeps its place for some minutes, so the shares
     * are not equal.
     */
    private static void awaitPrimaries(int count, RondoCluster cluster) {
        if (cluster.isRaft()) {
            cluster.awaitServed();
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> primaries(cluster) == count);
        } else {
            cluster.awaitOkWithoutAwayNodes();
        }
    }

    private static long primaries(RondoCluster cluster) {
        return cluster.owners().stream()
                .flatMap(owners -> owners.stream().limit(1))
                .distinct()
                .count();
    }

    /** Waits until the script has come to a point, which it says in a line of its own. */
    void awaitPoint(String point) {
        String line = nextLine();
        while (line != null) {
            if (line.equals(point)) {
                return;
            }
            line = nextLine();
        }
        throw failure("ended and did not say \"" + point + "\"");
    }

    /** The words after this prefix, in the first line that has it. */
    List<String> printed(String prefix) {
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> List.of(line.substring(prefix.length()).strip().split(" ", -1)))
                .findFirst()
                .orElseThrow(() -> failure("did not print \"" + prefix + "\""));
    }

    /** Sends a request, and returns the answer: the rest of the next line that begins with "= ". */
    String ask(String request) {
        tell(request);
        for (String line = nextLine(); line != null; line = nextLine()) {
            if (line.startsWith(ANSWER)) {
                return line.substring(ANSWER.length());
            }
        }
        throw failure("ended and did not answer \"" + request + "\"");
    }

    void tell(String word) {
        try {
            Writer input = process.outputWriter();
            input.write(word + "\n");
            input.flush();
        } catch (IOException e) {
            throw failure("does not listen: " + e.getMessage());
        }
    }

    /** Waits for the script to end with exit code 0, after exactly so many checks. */
    void awaitChecks(int expected) {
        while (nextLine() != null) {
            // All that it prints is kept.
        }
        try {
            int exitCode = process.waitFor();
            long checks = lines.stream().filter(line -> line.startsWith("ok ")).count();
            if (exitCode != 0 || checks != expected) {
                throw failure(
                        "ended with exit code " + exitCode + " after " + checks + " of " + expected + " good checks");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
        guard.interrupt();
    }

    private String nextLine() {
        try {
            String line = output.readLine();
            if (line != null) {
                lines.add(line);
            }
            return line;
        } catch (IOException e) {
            throw failure("cannot be read: " + e.getMessage());
        }
    }

    private void endWhenTooLong() {
        try {
            if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private IllegalStateException failure(String what) {
        return new IllegalStateException("the script " + what + "\n" + String.join("\n", lines));
    }
}
