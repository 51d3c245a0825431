package dev.rondo.compat.testkit;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.net.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A real server process with its own folder, on loopback by default. It can be killed, frozen, and restarted on the
 * same port and folder. It never outlives this JVM, and {@link #close} removes its folder. Signals go only to the id of
 * this process. For one thread at a time.
 */
public final class ServerProcess implements AutoCloseable {
    private static final Pattern FAILED_REPLAY =
            Pattern.compile("needs a repair|of its primary fails here|of the append-only log fails");

    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);
    private static final int TAIL_LINES = 40;
    private static final int CONNECT_TIMEOUT_MS = 30_000;

    private final String name;
    private final String host;
    private final int port;
    private final Path folder;
    private final Path log;
    private final List<String> commandLine;

    private volatile @Nullable Process process;

    private boolean mayReuseJvm;
    private @Nullable ReusableJvm jvm; // null if the process runs the command line itself
    private boolean paused;
    private final Thread onJvmExit = new Thread(this::endWithJvm);

    ServerProcess(String name, int port, Path folder, List<String> commandLine) {
        this(name, "127.0.0.1", port, folder, commandLine);
    }

    /** Prepares a server that will listen on this address. {@link #launch} starts it. */
    public ServerProcess(String name, String host, int port, Path folder, List<String> commandLine) {
        this.name = name;
        this.host = host;
        this.port = port;
        this.folder = folder;
        this.log = folder.resolve("process.log");
        this.commandLine = commandLine;
        Runtime.getRuntime().addShutdownHook(onJvmExit);
    }

    /** Creates an empty folder for a server. Closing the server removes it. */
    public static Path newFolder(String name) {
        try {
            return Files.createTempDirectory("rondo-compat-" + name + "-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Lets the node run in a JVM that other nodes have used, or will use: see {@link ReusableJvm}. Its folder must come
     * from {@link #newFolder}, its directives must have no relative paths, and nobody may need its files after {@link
     * #close}.
     */
    public ServerProcess reusingJvm() {
        mayReuseJvm = true;
        return this;
    }

    /** Starts the process without waiting for it to serve. */
    public ServerProcess launch() {
        if (isAlive()) {
            throw new IllegalStateException(this + " runs already");
        }
        try {
            jvm = mayReuseJvm ? ReusableJvm.run(commandLine, log) : null;
            process = jvm != null ? jvm.process() : start();
            paused = false;
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + commandLine, e);
        }
    }

    private Process start() throws IOException {
        return new ChildProcessBuilder(commandLine)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    /** Like {@link #expectPong}, but closes a server that fails. Its caller may not have a reference yet. */
    public ServerProcess awaitPong() {
        try {
            expectPong();
            return this;
        } catch (IllegalStateException e) {
            close();
            throw e;
        }
    }

    /** Waits until the server answers PING. If it exits or does not answer in time, fails with its last output. */
    public void expectPong() {
        try {
            Awaitility.await()
                    .atMost(START_TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(25))
                    .until(() -> !isAlive() || answersPing());
        } catch (ConditionTimeoutException e) {
            throw new IllegalStateException(this + " does not answer PING" + tail(), e);
        }
        if (!isAlive()) {
            throw new IllegalStateException(this + " ended while it started" + tail());
        }
    }

    /** Waits until the process has ended by itself, and returns its exit code. */
    public int awaitExit(Duration timeout) {
        try {
            if (!running().waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException(this + " still runs after " + timeout + tail());
            }
            return running().exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    public int port() {
        return port;
    }

    public int busPort() {
        return port + FreePorts.BUS_OFFSET;
    }

    public Path folder() {
        return folder;
    }

    public long pid() {
        return running().pid();
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    public RespConnection connect() {
        return connect(CONNECT_TIMEOUT_MS);
    }

    /** Opens a connection with this timeout for replies. */
    public RespConnection connect(int timeoutMs) {
        return RespConnection.to(new InetSocketAddress(host, port), timeoutMs);
    }

    /** Sends one command on a new connection. */
    public Reply ask(String... command) {
        try (RespConnection connection = connect()) {
            return connection.command(command);
        }
    }

    /** Resident memory of the process, as the kernel counts it. */
    public long residentBytes() {
        return statusBytes("VmRSS:");
    }

    /** The most that {@link #residentBytes} has been. */
    public long peakResidentBytes() {
        return statusBytes("VmHWM:");
    }

    private long statusBytes(String field) {
        if (jvm != null && jvm.hasRunEarlierNode()) {
            throw new IllegalStateException("the memory of " + this + " depends on earlier nodes in its JVM");
        }
        try (Stream<String> lines = Files.lines(Path.of("/proc/" + pid() + "/status"))) {
            String line = lines.filter(l -> l.startsWith(field)).findFirst().orElseThrow();
            return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills the process with SIGKILL, so that it cannot report or save anything. */
    public void kill() {
        running().destroyForcibly();
        awaitExit(STOP_TIMEOUT);
    }

    /** Stops the process in an orderly way (SIGTERM), and returns its exit code. */
    public int stop() {
        resumeIfPaused();
        terminate();
        return awaitExit(STOP_TIMEOUT);
    }

    /** Sends SIGTERM, without waiting for the end of the process. */
    public void terminate() {
        running().toHandle().destroy(); // Process.destroy would also close its input
    }

    /** Freezes the process (SIGSTOP), and waits until it stands still. Its sockets stay open. */
    public void pause() {
        signal("STOP");
        paused = true;
        // The threads of a process go on until one of them gets a core and takes the signal.
        Path status = Path.of("/proc/" + pid() + "/status");
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(STOP_TIMEOUT)
                .until(() -> !Files.exists(status) || Files.readString(status).contains("State:\tT"));
    }

    /** Resumes the process after {@link #pause} (SIGCONT). */
    public void resume() {
        signal("CONT");
        paused = false;
    }

    /** Whether the process is frozen by {@link #pause}. */
    public boolean isPaused() {
        return paused;
    }

    /** Makes a JVM print its threads and the locks that they hold (SIGQUIT). */
    public void printThreads() {
        signal("QUIT");
    }

    /** Starts the process again on the same port and folder, after it has ended, and waits until it answers. */
    public ServerProcess restart() {
        return launch().awaitPong();
    }

    /** Everything the process has printed so far. */
    public String output() {
        try {
            return Files.exists(log) ? Files.readString(log) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The end of the output, for error messages. */
    public String tail() {
        List<String> lines = output().lines().toList();
        List<String> last = lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size());
        return "\n--- last output of " + name + " (" + commandLine + "):\n" + String.join("\n", last);
    }

    /** Closes servers side by side, so that they have no time to take over from each other. */
    public static void closeAll(List<ServerProcess> servers) {
        for (ServerProcess server : servers) {
            if (server.jvm != null && server.isResponsive()) {
                server.jvm.vacate();
            }
        }
        RuntimeException failure = null;
        for (ServerProcess server : servers) {
            try {
                server.close();
            } catch (RuntimeException e) {
                failure = failure == null ? e : failure;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(onJvmExit);
        giveBackJvm();
        if (isAlive()) {
            kill();
        }
        Optional<String> repair = firstRepair();
        removeFolder();
        if (repair.isPresent()) {
            throw new IllegalStateException(name + " has met a bug in a replay: " + repair.get());
        }
    }

    /** A replica heals such a bug by itself, so only its log shows it. */
    private Optional<String> firstRepair() {
        if (!Files.exists(log)) {
            return Optional.empty();
        }
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            return lines.filter(FAILED_REPLAY.asPredicate()).findFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isResponsive() {
        return isAlive() && !paused;
    }

    private void giveBackJvm() {
        try {
            if (jvm != null && isResponsive() && jvm.giveBack()) {
                jvm = null;
                process = null;
            }
        } catch (IOException e) {
            kill();
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return name + " on port " + port;
    }

    private void endWithJvm() {
        Process running = process;
        if (running != null) {
            ChildProcesses.killWithDescendants(running.toHandle());
            running.onExit().join();
        }
        removeFolder();
    }

    /** Waits for at most a second. */
    public boolean answersPing() {
        try (RespConnection connection = connect(1000)) {
            return connection.command("PING").equals(Reply.status("PONG"));
        } catch (UncheckedIOException notYet) {
            return false;
        }
    }

    private Process running() {
        if (process == null) {
            throw new IllegalStateException(this + " was never started");
        }
        return process;
    }

    private void resumeIfPaused() {
        if (paused) {
            resume();
        }
    }

    /** Sends a signal, such as "INT". */
    public void signal(String signal) {
        try {
            // Every shell has kill. The program of that name is optional.
            int exit = new ChildProcessBuilder("sh", "-c", "kill -" + signal + " " + pid())
                    .start()
                    .waitFor();
            if (exit != 0) {
                throw new IllegalStateException("kill -" + signal + " of " + this + " failed");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private void removeFolder() {
        removeFolder(folder);
    }

    /** Deletes a folder and everything in it. */
    public static void removeFolder(Path folder) {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
