package dev.rondo.server.cli;

import dev.rondo.server.bootstrap.NodeLifecycle;
import dev.rondo.server.bootstrap.Platform;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.bootstrap.process.Background;
import dev.rondo.server.bootstrap.process.HeapWatch;
import dev.rondo.server.bootstrap.process.LogFile;
import dev.rondo.server.bootstrap.process.LogSetup;
import dev.rondo.server.bootstrap.process.PidFile;
import dev.rondo.server.cli.support.ProcessInput;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.ConfigReader;
import dev.rondo.server.config.Secrets;
import dev.rondo.server.config.SignalOptions;
import dev.rondo.server.config.StartException;
import dev.rondo.server.net.Systemd;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The command line: {@code rondo server --port 7001 ...}. */
public final class Rondo {
    private static final Logger log = LoggerFactory.getLogger(Rondo.class);

    /** Arguments of "server" that ask for help or for the version. */
    private static final Set<String> HELP = Set.of("-h", "--help", "-V", "--version");

    private static final byte[] OUT_OF_HEAP = Ascii.bytes("rondo: " + HeapWatch.SENTENCE + "\n");

    /** The exit code that asks for a new start: EX_TEMPFAIL of sysexits.h. */
    private static final int RESTART = 75;

    private Rondo() {}

    /** Runs a subcommand; the process ends with its exit code. */
    public static void main(String[] args) throws InterruptedException {
        LogSetup.install();
        System.exit(run(args));
    }

    private static int run(String[] args) throws InterruptedException {
        try {
            ProcessInput.checkWorkingDirectory();
            List<String> words = Background.isHere() ? Background.arguments(args) : ProcessInput.arguments(args);
            boolean isServer = args.length > 0
                    && args[0].equals("server")
                    && Stream.of(args).noneMatch(HELP::contains);
            return isServer ? server(words) : Subcommands.run(words);
        } catch (ConfigException | StartException | IOException e) {
            System.err.println("rondo: " + e.getMessage());
        } catch (InvalidPathException e) {
            System.err.println("rondo: a path can't be used in this locale; set LC_ALL=C.UTF-8");
        }
        return 1;
    }

    /** Stops the node in order, after a signal or after the main thread's exit. */
    private static void stop(NodeLifecycle server, Config config, PidFile pidFile) {
        server.closeAfterSignal(signalOptions(config));
        pidFile.close();
        haltAfter(server);
    }

    /** Java has no public API for signals. But the thread that waits for the shutdown hooks is named after one. */
    private static SignalOptions signalOptions(Config config) {
        List<String> threads = Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .toList();
        if (threads.contains("SIGINT handler")) {
            return config.get(Config.SHUTDOWN_ON_SIGINT);
        }
        return config.get(Config.SHUTDOWN_ON_SIGTERM);
    }

    /**
     * Ends the JVM with the exit code of a node. Otherwise the exit code would report the signal, although an orderly
     * stop is not a failure.
     */
    public static void haltAfter(NodeLifecycle server) {
        try {
            Runtime.getRuntime().halt(server.awaitStop());
        } catch (InterruptedException e) {
            Runtime.getRuntime().halt(1);
        }
    }

    private static void tellThatItServes(@Nullable Systemd systemd) {
        if (Background.isHere()) {
            Background.detach();
        } else if (systemd != null) {
            try {
                systemd.tell("READY=1");
            } catch (IOException e) {
                log.warn("systemd can't be told that the node serves", e);
            }
        }
    }

    /** Creates a node that has the process for itself. {@code startNs} is when its start began. */
    public static NodeLifecycle prepare(Config config, long startNs) throws StartException {
        NodeLifecycle.checkFolderVersion(config, TestHooks.NONE); // the log file can be in the folder
        LogFile.open(config);
        // Both apply to the whole process: no client with TLS may keep a core busy with further handshakes, and a
        // thread of a library must not end without a log entry.
        System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
        Thread.setDefaultUncaughtExceptionHandler(Rondo::threadEnded);
        // Removes nothing, but loads the JVM's classes for its end. Runtime.halt could not load them into a full heap.
        Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
        NodeLifecycle server = NodeLifecycle.prepare(Platform.system(), config, TestHooks.NONE, startNs);
        server.ownJvm(Rondo::haltOutOfHeap);
        return server;
    }

    private static void threadEnded(Thread thread, Throwable cause) {
        try {
            log.error("The thread {} has ended by itself", thread.getName(), cause);
        } finally {
            if (cause instanceof OutOfMemoryError) {
                haltOutOfHeap();
            }
        }
    }

    /** Ends the process as a crash would. An orderly stop needs memory, and could wait for threads that are gone. */
    private static void haltOutOfHeap() {
        try {
            System.err.write(OUT_OF_HEAP, 0, OUT_OF_HEAP.length); // unlike the log, this needs no memory
            log.error(HeapWatch.SENTENCE);
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }

    /**
     * Runs the node. After {@code rondo admin restart}, systemd starts a new process. No other supervisor is known to
     * do so, and there may be none. So without systemd, the node starts again in this process.
     */
    private static int server(List<String> arguments)
            throws ConfigException, StartException, IOException, InterruptedException {
        Config config = read(arguments);
        Systemd systemd = Systemd.of(config.get(Config.SUPERVISED));
        if (systemd != null) {
            systemd.checkReachable();
        } else if (config.get(Config.DAEMONIZE) && !Background.isHere()) {
            return Background.start(Rondo.class, arguments);
        }
        long upMs = ManagementFactory.getRuntimeMXBean().getUptime();
        int exitCode = serve(arguments, systemd, System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(upMs));
        while (exitCode == RESTART && systemd == null) {
            System.gc(); // the new node must not count the old one's data as used heap
            exitCode = serve(arguments, null, System.nanoTime());
        }
        return exitCode;
    }

    private static Config read(List<String> arguments) throws ConfigException {
        return ConfigReader.read(arguments.subList(1, arguments.size()), ProcessInput.variables(Secrets.variables()));
    }

    /** Runs one incarnation of the node. Returns its exit code. */
    private static int serve(List<String> arguments, @Nullable Systemd systemd, long startNs)
            throws ConfigException, StartException, InterruptedException {
        Config config = read(arguments);
        NodeLifecycle server = prepare(config, startNs);
        server.allowRestart(() -> configurationFault(server, arguments));
        PidFile pidFile = PidFile.write(config);
        Thread hook = new Thread(() -> stop(server, config, pidFile), "shutdown");
        Runtime.getRuntime().addShutdownHook(hook);
        server.open();
        tellThatItServes(systemd);
        int exitCode = server.awaitStop();
        if (exitCode != 0 || !server.wantsRestart()) {
            return exitCode;
        }
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return 0; // a signal has come meanwhile
        }
        return RESTART;
    }

    private static @Nullable String configurationFault(NodeLifecycle server, List<String> arguments) {
        try {
            server.check(read(arguments));
            return null;
        } catch (ConfigException | StartException e) {
            return "Its configuration is wrong: " + e.getMessage();
        }
    }
}
