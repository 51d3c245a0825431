package dev.rondo.compat.testkit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Kills the programs that tests have started when this JVM ends, also after SIGINT or SIGTERM. It uses SIGKILL, which
 * ends a frozen process too. The state is static, since the children belong to the whole process. Thread-safe.
 */
public final class ChildProcesses {
    private static final Path HOME = ServerProcess.newFolder("home");
    private static final List<ProcessHandle> CHILDREN = new ArrayList<>();
    private static boolean isEnding;

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(ChildProcesses::killAll, "kill-children"));
    }

    private ChildProcesses() {}

    /** The home folder of all children. It is empty at first. */
    static Path home() {
        return HOME;
    }

    /** A test goes on while its JVM ends. It must start nothing then. */
    static synchronized Process start(ProcessBuilder builder) throws IOException {
        if (isEnding) {
            throw new IOException("the JVM is ending");
        }
        Process process = builder.start();
        adopt(process.toHandle());
        return process;
    }

    /** Adds a process that a library has started, or that runs in the background. */
    public static synchronized void adopt(ProcessHandle process) {
        CHILDREN.removeIf(child -> !child.isAlive());
        CHILDREN.add(process);
        if (isEnding) {
            killWithDescendants(process);
        }
    }

    /** Kills a process and those that it has started. Does not wait. */
    public static void killWithDescendants(ProcessHandle process) {
        List<ProcessHandle> descendants = process.descendants().toList(); // later, they have another parent
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }

    private static synchronized void killAll() {
        isEnding = true;
        CHILDREN.stream().filter(ProcessHandle::isAlive).forEach(ChildProcesses::killWithDescendants);
        ServerProcess.removeFolder(HOME);
    }
}
