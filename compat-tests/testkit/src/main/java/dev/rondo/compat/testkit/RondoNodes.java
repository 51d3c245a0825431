package dev.rondo.compat.testkit;

import dev.rondo.server.net.FreePorts;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts Rondo nodes from the packaged jar, each in its own process on loopback. The heap is small and the JVM's
 * optimizing compiler (C2) is off, so that many nodes fit on a small machine and start fast. Methods with
 * "AsUsersDo" in their names run the launcher instead, which chooses the flags.
 */
public final class RondoNodes {
    private static final String WITHOUT_C2 = "-XX:TieredStopAtLevel=1";

    private static final String HEAP = "384m";
    private static final List<String> JVM_FLAGS = List.of(
            "-Xmx" + HEAP,
            "-XX:+UseSerialGC",
            "-XX:TLABSize=128k",
            WITHOUT_C2,
            "-ea:dev.rondo...",
            "-Drondo.move-records=" + Boolean.getBoolean("rondo.move-records"),
            "-XX:+PrintConcurrentLocks"); // in thread dumps

    private RondoNodes() {}

    private static String javaProgram() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /** Starts a single server without cluster mode, as redis-server is by default. */
    public static ServerProcess plain(String... directives) {
        return launchPlain(JVM_FLAGS, directives).awaitPong();
    }

    /** Like {@link #plain}, with a heap of this size, such as "64m". */
    public static ServerProcess plainWithHeap(String heap, String... directives) {
        return launchPlain(flagsWithHeap(heap), directives).awaitPong();
    }

    private static List<String> flagsWithHeap(String heap) {
        List<String> flags = new ArrayList<>(JVM_FLAGS);
        flags.add("-Xmx" + heap); // the last flag counts
        return flags;
    }

    /** Like {@link #plain}, but started by the launcher, which chooses the JVM flags. For benchmarks. */
    public static ServerProcess plainAsUsersDo(String... directives) {
        List<String> all = new ArrayList<>(List.of("--cluster-enabled", "no"));
        all.addAll(List.of(directives));
        return launchAsUsersDo(FreePorts.takeOne(), List.of(), all.toArray(String[]::new))
                .awaitPong();
    }

    /** Like {@link #plain}, with this start of the command line. */
    public static ServerProcess plainOf(List<String> commandLine, String... directives) {
        List<String> plain = new ArrayList<>(commandLine);
        plain.addAll(List.of("--cluster-enabled", "no"));
        return prepare(plain, FreePorts.takeOne(), List.of(), directives)
                .launch()
                .awaitPong();
    }

    /** Starts a cluster of one with the launcher and a heap of this size, such as "64m". */
    public static ServerProcess asUsersDoWithHeap(String heap) {
        return launch(commandLineAsUsersDo(heap), FreePorts.takeOne(), List.of())
                .awaitPong();
    }

    /** Starts a cluster of one node that serves all slots. */
    public static ServerProcess clusterOfOne(String... directives) {
        return launch(FreePorts.takeOne(), List.of(), TestedCommitMode.addTo(List.of(directives)))
                .awaitPong();
    }

    /** Starts a node of a cluster. The node may not serve yet when this method returns. */
    static ServerProcess launch(int port, List<Integer> otherBusPorts, String... directives) {
        return launch(java(JVM_FLAGS), port, otherBusPorts, directives);
    }

    /** Like {@link #launch}, in a JVM that ends with the node. Closing it leaves the files as a kill does. */
    static ServerProcess launchInOwnJvm(int port, List<Integer> otherBusPorts, String... directives) {
        return prepare(commandLine(), port, otherBusPorts, directives).launch();
    }

    /** Like {@link #launchInOwnJvm}, with a heap of this size.  */
    static ServerProcess launchWithHeap(String heap, int port, List<Integer> otherBusPorts, String... directives) {
        return prepare(java(flagsWithHeap(heap)), port, otherBusPorts, directives)
                .launch();
    }

    /** Like {@link #commandLineAsUsersDo(String)}, without C2. */
    public static List<String> commandLineWithoutC2(String heap) {
        return List.of("env", javaOptions(String.join(" ", "-Xmx" + heap, WITHOUT_C2)), launcher(), "server");
    }

    /** Starts a node that runs any program. The arguments of the node follow {@code commandLine}. */
    static ServerProcess launch(List<String> commandLine, int port, List<Integer> otherBusPorts, String... directives) {
        return prepare(commandLine, port, otherBusPorts, directives)
                .reusingJvm()
                .launch();
    }

    static ServerProcess prepare(
            List<String> commandLine, int port, List<Integer> otherBusPorts, String... directives) {
        Path folder = ServerProcess.newFolder("rondo-" + port);
        List<String> command = new ArrayList<>(commandLine);
        command.addAll(arguments(port, folder, otherBusPorts));
        command.addAll(List.of(directives));
        return new ServerProcess("rondo", port, folder, command);
    }

    /**
     * Starts a node of a cluster with the launcher, as users do. The launcher chooses the JVM flags. For benchmarks.
     */
    static ServerProcess launchAsUsersDo(int port, List<Integer> otherBusPorts, String... directives) {
        return launch(List.of(launcher(), "server"), port, otherBusPorts, directives);
    }

    /** Starts a node with exactly these arguments after "server", without waiting for it. For starts that must fail. */
    public static ServerProcess launchWith(int port, Path folder, String... arguments) {
        List<String> command = java(JVM_FLAGS);
        command.addAll(List.of(arguments));
        return new ServerProcess("rondo", port, folder, command).launch();
    }

    /** Returns a client port that is free together with its bus ports. */
    public static int freePort() {
        return FreePorts.takeOne();
    }

    /** Returns {@code count} client ports that are free together with their bus ports. None of these ports overlap. */
    public static List<Integer> freePorts(int count) {
        return List.copyOf(FreePorts.take(count));
    }

    /** Returns the bus port that belongs to a client port. */
    public static int busPort(int port) {
        return port + FreePorts.BUS_OFFSET;
    }

    /** Returns the gateway port that belongs to a client port. */
    public static int gatewayPort(int port) {
        return port + FreePorts.GATEWAY_OFFSET;
    }

    /** The start of a command line that runs a node. The directives follow. */
    public static List<String> commandLine() {
        return java(JVM_FLAGS);
    }

    /**
     * Like {@link #commandLine()}, with the JVM flags that the launcher chooses, those of {@code RONDO_JAVA_OPTS}, and
     * this heap.
     */
    public static List<String> commandLineAsUsersDo(String heap) {
        return List.of("env", javaOptions("-Xmx" + heap), launcher(), "server");
    }

    /** Like {@link #commandLineAsUsersDo(String)}, with a small heap. */
    public static List<String> commandLineAsUsersDo() {
        return commandLineAsUsersDo(HEAP);
    }

    /** Like {@link #commandLineAsUsersDo()}, without C2. In a node's first minute, C2 costs more than it saves. */
    public static List<String> commandLineOfLauncherWithoutC2() {
        return List.of("env", javaOptions("-Xmx" + HEAP + " " + WITHOUT_C2), launcher(), "server");
    }

    /**
     * Like {@link #commandLineAsUsersDo()}, for a {@link ClockedNode}. Its class is the last of the JVM's options, so
     * the JVM runs it in place of the jar.
     */
    public static List<String> clockedCommandLineAsUsersDo() {
        String classPath = "CLASSPATH=" + jar() + File.pathSeparator + System.getProperty("java.class.path");
        return List.of(
                "env", classPath, javaOptions("-Xmx" + HEAP + " " + ClockedNode.class.getName()), launcher(), "server");
    }

    private static String javaOptions(String added) {
        return "RONDO_JAVA_OPTS=" + System.getenv().getOrDefault("RONDO_JAVA_OPTS", "") + " " + added;
    }

    /** The start of a command line that runs another program with these arguments. The directives of a node follow. */
    public static List<String> commandLine(Class<?> program, String... arguments) {
        List<String> command = java(program, System.getProperty("java.class.path"));
        command.addAll(List.of(arguments));
        return command;
    }

    /** The command line of a {@link NodeSeries}. It sees only the libraries of a node. */
    static List<String> commandLineOfSeries() {
        return java(
                NodeSeries.class,
                RepositoryRoot.find()
                        .resolve("compat-tests/testkit/target/classes")
                        .toString());
    }

    private static List<String> java(Class<?> program, String classPath) {
        List<String> command = new ArrayList<>();
        command.add(javaProgram());
        command.addAll(JVM_FLAGS);
        command.addAll(StartArchive.flags());
        // The archive is for class paths that begin with this jar.
        command.addAll(List.of("-cp", jar() + File.pathSeparator + classPath, program.getName()));
        return command;
    }

    /** Creates an empty folder for {@link #launchWith}. Closing the process removes it. */
    public static Path newFolder() {
        return ServerProcess.newFolder("rondo");
    }

    private static ServerProcess launchPlain(List<String> flags, String... directives) {
        List<String> all = new ArrayList<>(List.of("--cluster-enabled", "no"));
        all.addAll(List.of(directives));
        return launch(java(flags), FreePorts.takeOne(), List.of(), all.toArray(String[]::new));
    }

    private static List<String> arguments(int port, Path folder, List<Integer> otherBusPorts) {
        List<String> arguments = new ArrayList<>(List.of("--port", Integer.toString(port), "--bind", "127.0.0.1"));
        arguments.addAll(List.of("--dir", folder.resolve("data").toString()));
        arguments.addAll(List.of("--save", "")); // whoever wants the keys on disk says so
        if (!otherBusPorts.isEmpty()) {
            List<String> seeds =
                    otherBusPorts.stream().map(bus -> "127.0.0.1:" + bus).toList();
            arguments.addAll(List.of("--join", String.join(",", seeds)));
        }
        return arguments;
    }

    private static List<String> java(List<String> flags) {
        List<String> command = program(flags);
        command.add("server");
        return command;
    }

    /** The start of a command line that runs the jar. A subcommand such as {@code admin} follows. */
    public static List<String> program() {
        return program(JVM_FLAGS);
    }

    private static List<String> program(List<String> flags) {
        List<String> command = new ArrayList<>();
        command.add(javaProgram());
        command.addAll(flags);
        command.addAll(StartArchive.flags());
        command.addAll(List.of("-jar", jar().toString()));
        return command;
    }

    /** The path of the launcher. Its class archive is ready. */
    public static String launcher() {
        StartArchive.ensureExists();
        return RepositoryRoot.find().resolve("rondo").toString();
    }

    private static Path jar() {
        Path jar = RepositoryRoot.find().resolve("server/cli/target/rondo-server.jar");
        if (!Files.exists(jar)) {
            throw new IllegalStateException(jar + " is missing: run ./rondo build");
        }
        return jar;
    }
}
