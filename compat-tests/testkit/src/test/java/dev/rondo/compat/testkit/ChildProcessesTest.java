package dev.rondo.compat.testkit;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A program that a test starts does not depend on the user's environment, and ends with the test's JVM. */
@Timeout(90)
class ChildProcessesTest {
    /** The builder itself, and classes that start programs to clean up while the JVM ends. */
    private static final Set<String> MAY_USE_THE_JDK =
            Set.of("ChildProcessBuilder.java", "Chaos.java", "LoopDisk.java", "Namespaces.java");

    /** Stands for the JVM of a test. It runs a script, prints the first line of that, and waits. */
    public static final class Parent {
        private Parent() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            Process child = new ChildProcessBuilder("sh", "-c", arguments[0]).start();
            System.out.println(child.inputReader().readLine());
            child.waitFor();
        }
    }

    private static ChildProcessBuilder parentOf(String script) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return new ChildProcessBuilder(
                java, "-cp", System.getProperty("java.class.path"), Parent.class.getName(), script);
    }

    @Test
    void aChildGetsNoSettingsOfTheUser() throws IOException {
        ChildProcessBuilder parent = parentOf("echo $(env)");
        for (String name : List.of("RONDO_REQUIREPASS", "REDISCLI_AUTH", "PYTHONPATH", "RUBYOPT", "HOME", "LC_ALL")) {
            parent.environment().put(name, "of-the-user");
        }
        String variables = parent.start().inputReader().readLine();
        assertTrue(variables.contains("JAVA_HOME="), variables);
        assertFalse(variables.contains("of-the-user"), variables);
    }

    @Test
    void aFrozenChildAndItsOwnChildEndWithTheJvm() throws IOException {
        Process parent = parentOf("sleep 600 & echo ready; kill -STOP $$").start();
        assertEquals("ready", parent.inputReader().readLine());
        List<ProcessHandle> children = parent.descendants().toList();
        children.forEach(ChildProcesses::adopt); // in case this test fails
        assertEquals(2, children.size());

        parent.destroy();

        // A dead process has no command. It counts as alive until its new parent has asked for its exit code.
        await().atMost(Duration.ofSeconds(30))
                .until(() -> children.stream()
                        .allMatch(child -> child.info().command().isEmpty()));
    }

    @Test
    void noTestStartsAProgramInAnotherWay() throws IOException {
        List<Path> others = new ArrayList<>();
        for (String module : List.of("testkit", "smoke", "clients", "differential", "chaos", "bench")) {
            for (String part : List.of("src/main/java", "src/test/java")) {
                Path folder = RepositoryRoot.find().resolve("compat-tests/" + module + "/" + part);
                try (Stream<Path> files = Files.exists(folder) ? Files.walk(folder) : Stream.empty()) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        if (!MAY_USE_THE_JDK.contains(file.getFileName().toString())
                                && Files.readString(file)
                                        .matches("(?s).*(new ProcessBuilder|getRuntime\\(\\)\\.exec)\\(.*")) {
                            others.add(file);
                        }
                    }
                }
            }
        }
        assertEquals(List.of(), others, "these must use ChildProcessBuilder");
    }
}
