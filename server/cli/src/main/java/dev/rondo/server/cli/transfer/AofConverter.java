package dev.rondo.server.cli.transfer;

import dev.rondo.server.config.ConfigLine;
import dev.rondo.server.file.Folders;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.net.FreePorts;
import dev.rondo.server.net.RespClient;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.persistence.aof.file.AofDirectory;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Turns an AOF into a snapshot. To do so, it starts a server without a cluster on a copy of the AOF. Nobody
 * else can log in to this server, or read its files.
 */
public final class AofConverter implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final String MANIFEST = ".manifest";
    private static final int PASSWORD_BYTES = 32;
    private static final int TIMEOUT_MS = 1000;
    private static final int SAVE_TIMEOUT_MS = 3_600_000;
    private static final long POLL_MS = 100;
    private static final int TOLD_LINES = 5;

    private final Path folder;
    private final String password;
    private final int port;
    private final Process process;

    /**
     * Returns the {@code appendfilename} of the AOF in a folder. Ignores an unfinished manifest that a crash has left.
     *
     * @throws IOException if the folder has no AOF, or several
     */
    static String logName(Path log) throws IOException {
        List<String> manifests;
        try (Stream<Path> files = Files.list(log)) {
            manifests = files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(MANIFEST) && !name.startsWith(AofDirectory.TEMPORARY))
                    .sorted()
                    .toList();
        }
        if (manifests.isEmpty()) {
            throw new IOException("there is no " + MANIFEST + " file in " + log);
        }
        if (manifests.size() > 1) {
            throw new IOException(log + " has several logs (" + String.join(", ", manifests)
                    + "); copy the files of one of them to a folder of their own");
        }
        return manifests.get(0).substring(0, manifests.get(0).length() - MANIFEST.length());
    }

    /** Whether the path is the folder of an AOF, or the single file of Redis before 7.0. */
    static boolean isLog(Path path) {
        return Files.isDirectory(path) || path.toString().endsWith(".aof");
    }

    /**
     * Starts a server.
     *
     * @param log see {@link #isLog}
     */
    AofConverter(Path log, Selection selection) throws IOException {
        String logName = Files.isDirectory(log) ? logName(log) : "appendonly.aof";
        if (log.toString().matches(".*\\.\\d+\\.(base|incr)\\.aof")) {
            throw new IOException(log + " is only a part of a log; name its folder");
        }
        this.folder = Files.createTempDirectory("rondo-import-"); // only this user can read it
        byte[] secret = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(secret);
        this.password = HexFormat.of().formatHex(secret);
        try {
            if (Files.isDirectory(log)) {
                copyFolder(log, folder.resolve("log"), selection);
            } else {
                copyFile(log, folder.resolve(logName), selection);
            }
            this.port = FreePorts.takeOne();
            Path configuration = folder.resolve("rondo.conf");
            Files.write(
                    configuration,
                    List.of(
                            "cluster-enabled no",
                            "bind " + HOST,
                            "port " + port,
                            "dir " + ConfigLine.quoted(folder.toString()),
                            "requirepass " + password,
                            "save \"\"",
                            "databases " + StoredKey.MAX_DATABASES,
                            "appendonly yes",
                            "appenddirname log",
                            "appendfilename " + ConfigLine.quoted(logName)));
            this.process = server(List.of(configuration.toString()))
                    .redirectErrorStream(true)
                    .redirectOutput(output().toFile())
                    .start();
        } catch (IOException e) {
            Folders.delete(folder);
            throw e;
        }
    }

    /**
     * Prepares a server that runs with this program and this JVM. It gets no secrets from the environment. They are
     * meant for another node, and would override those of its configuration file.
     */
    public static ProcessBuilder server(List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "dev.rondo.server.cli.Rondo", "server"));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("RONDO_"));
        return builder;
    }

    private static void copyFolder(Path from, Path to, Selection selection) throws IOException {
        Files.createDirectory(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                copyFile(file, to.resolve(file.getFileName()), selection);
            }
        }
    }

    private static void copyFile(Path from, Path to, Selection selection) throws IOException {
        String name = from.getFileName().toString();
        boolean hasData = (name.endsWith(".aof") || name.endsWith(".rdb")) && !name.startsWith(AofDirectory.TEMPORARY);
        if (hasData && selection.skipsModules()) {
            AofFilter.copy(from, to, selection);
        } else {
            Files.copy(from, to);
        }
    }

    private Path output() {
        return folder.resolve("output");
    }

    /** Waits until the AOF is loaded, and returns a snapshot, which lasts until {@link #close}. */
    Path snapshot() throws IOException, InterruptedException {
        while (!isReady()) {
            if (!process.isAlive()) {
                List<String> lines = Files.readAllLines(output());
                throw new IOException("the log can't be loaded:\n"
                        + String.join("\n", lines.subList(Math.max(0, lines.size() - TOLD_LINES), lines.size())));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
        try (RespClient client = RespClient.connect(Sockets.system(), HOST, port, SAVE_TIMEOUT_MS)) {
            client.command("AUTH", password);
            client.command("SAVE");
        }
        return folder.resolve("dump.rdb");
    }

    private boolean isReady() {
        try (RespClient client = RespClient.connect(Sockets.system(), HOST, port, TIMEOUT_MS)) {
            client.command("AUTH", password);
            return "PONG".equals(client.command("PING"));
        } catch (IOException e) {
            return false; // not listening yet, or still loading
        }
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly();
        process.onExit().join();
        Folders.delete(folder);
    }
}
