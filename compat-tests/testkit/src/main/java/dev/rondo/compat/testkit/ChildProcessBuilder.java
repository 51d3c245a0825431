package dev.rondo.compat.testkit;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The way in which tests start a program. It is a {@link ProcessBuilder} with two more rules:
 *
 * <ul>
 *   <li>The program does not see how the user has set up the machine. It gets an empty home folder, a fixed locale, the
 *       JDK of this JVM, and only a few variables of the environment. So passwords, proxies, options of interpreters,
 *       and packages in the user's home folder can't change a result.
 *   <li>The program does not outlive this JVM: see {@link ChildProcesses}.
 * </ul>
 *
 * <p>For one thread at a time.
 */
public final class ChildProcessBuilder {
    /** The Python that has redis-py. {@code ./rondo test all} says which that is. */
    public static final String PYTHON = System.getenv().getOrDefault("RONDO_PYTHON", "/usr/bin/python3");

    /** Variables that say where programs are, and the options of benchmarks and of the launcher's builds. */
    private static final List<String> INHERITED = List.of(
            "PATH",
            "LD_LIBRARY_PATH",
            "TMPDIR",
            "RONDO_PYTHON",
            "RONDO_JAVA_OPTS",
            "RONDO_CLASS_ARCHIVE",
            "RONDO_MVN_OPTS",
            "MAVEN_OPTS",
            "MAVEN_ARGS");

    /** Its modules hide optional packages with which redis-py behaves differently. */
    private static final String PYTHON_PATH = "compat-tests/clients/src/test/python/hidden";

    private final ProcessBuilder builder;

    public ChildProcessBuilder(String... command) {
        this(List.of(command));
    }

    public ChildProcessBuilder(List<String> command) {
        builder = new ProcessBuilder(new ArrayList<>(command));
        Map<String, String> variables = builder.environment();
        variables.keySet().retainAll(INHERITED);
        variables.put("HOME", ChildProcesses.home().toString());
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        variables.put("LC_ALL", "C.UTF-8");
        variables.put("PYTHONPATH", RepositoryRoot.find().resolve(PYTHON_PATH).toString());
        variables.put("PYTHONDONTWRITEBYTECODE", "1");
    }

    /** The program and its arguments, which the caller may change. */
    public List<String> command() {
        return builder.command();
    }

    /** The variables of the program, which the caller may change. */
    public Map<String, String> environment() {
        return builder.environment();
    }

    public ChildProcessBuilder directory(File folder) {
        builder.directory(folder);
        return this;
    }

    public ChildProcessBuilder redirectErrorStream(boolean joinsOutput) {
        builder.redirectErrorStream(joinsOutput);
        return this;
    }

    public ChildProcessBuilder redirectOutput(File file) {
        return redirectOutput(Redirect.to(file));
    }

    public ChildProcessBuilder redirectOutput(Redirect target) {
        builder.redirectOutput(target);
        return this;
    }

    public ChildProcessBuilder redirectError(File file) {
        return redirectError(Redirect.to(file));
    }

    public ChildProcessBuilder redirectError(Redirect target) {
        builder.redirectError(target);
        return this;
    }

    /**
     * Starts the program.
     *
     * @throws IOException if the program can't be started, or if this JVM is ending
     */
    public Process start() throws IOException {
        return ChildProcesses.start(builder);
    }
}
