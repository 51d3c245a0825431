package dev.rondo.compat.smoke;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import dev.rondo.compat.testkit.RepositoryRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./rondo test} tells the truth about a run. A copy of its scripts runs with a script in place of Maven. */
class TestCommandTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> SCRIPTS = List.of(
            "rondo",
            "compat-tests/dev",
            "compat-tests/prerequisites.sh",
            "compat-tests/suite.sh",
            "compat-tests/summary.awk");
    private static final String CORE_PASSES = """
            [INFO] Building Rondo core 0.1.0-SNAPSHOT                                [4/11]
            [INFO] Tests run: 7, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 0.5 s -- in dev.rondo.server.SlotTest
            [INFO] Tests run: 7, Failures: 0, Errors: 0, Skipped: 0
            [INFO] Building Rondo node 0.1.0-SNAPSHOT                                [9/11]
            """;

    @TempDir
    private Path clone;

    private Path tools;

    @BeforeEach
    void copyTheScripts() throws IOException {
        tools = Files.createDirectory(clone.resolve("tools"));
        for (String script : SCRIPTS) {
            Files.createDirectories(clone.resolve(script).getParent());
            Files.copy(
                    RepositoryRoot.find().resolve(script), clone.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.createDirectory(clone.resolve("membership"));
        Path tests = Files.createDirectories(clone.resolve("server/core/src/test/java/dev/rondo/server"));
        Files.createFile(tests.resolve("SlotTest.java"));
    }

    @Test
    void aRunThatPassesSaysWhatRanAndWhatDidNot() throws Exception {
        mavenPrints(CORE_PASSES, 0);

        assertContains(run(0), "Ran:\n      7  Rondo core\nNot run:\n", "./rondo test all", "7 passed, 0 failed");
    }

    @Test
    void eachFailureHasItsMessageAndItsCommandAndNoSuccessIsShown() throws Exception {
        mavenPrints(CORE_PASSES + """
                        no line end[ERROR] dev.rondo.server.TlsTest.works(String)[2] -- Time elapsed: 1 s <<< FAILURE!
                        org.opentest4j.AssertionFailedError: expected: <1> but was: <2>
                        \tat dev.rondo.server.TlsTest.works(TlsTest.java:7)
                        [ERROR] dev.rondo.server.RelayTest -- Time elapsed: 0.1 s <<< ERROR!
                        java.lang.IllegalStateException: no start
                        [ERROR] Tests run: 5, Failures: 1, Errors: 1, Skipped: 0
                        [INFO] Rondo node ......................................... SUCCESS [ 25.977 s]
                        [INFO] BUILD SUCCESS
                        """, 0);

        String output = run(1, "-Dmode=raft", "-Dfolder=a b");

        assertContains(
                output,
                "repeat: ./rondo test TlsTest#works -Dmode=raft '-Dfolder=a b'\n",
                "expected: <1> but was: <2>\n  RelayTest\n",
                "repeat: ./rondo test RelayTest -Dmode=raft '-Dfolder=a b'\n",
                "10 passed, 2 failed");
        assertFalse((output + Files.readString(clone.resolve("target/test.log"))).contains("SUCCESS"), output);
    }

    @Test
    void aJvmThatDiesFailsTheRunAlthoughMavenGoesOn() throws Exception {
        mavenPrints(CORE_PASSES + """
                        [ERROR] ExecutionException The forked VM terminated without properly saying goodbye.
                        [ERROR] Crashed tests:
                        [ERROR] dev.rondo.server.RelayTest
                        """, 0);

        assertContains(run(1), "Rondo node: a JVM with tests has died", "./rondo test dev.rondo.server.RelayTest");
    }

    @Test
    void anErrorOfTheCompilerFailsTheRunAndNamesTheModulesThatWereLeft() throws Exception {
        mavenPrints(CORE_PASSES, 0);
        stepPrints("build", """
                [ERROR] /rondo/Relay.java:[6,1] reached end of file while parsing
                [INFO] Building Rondo examples 0.1.0-SNAPSHOT                            [10/11]
                [INFO] Rondo command line ................................. SKIPPED
                """, 1);

        assertContains(
                run(1), "Relay.java:[6,1] reached end", "Rondo command line, because Maven stopped before", "No test.");
    }

    /** The two runs of Maven take turns here: each waits for the other in the middle of its output. */
    @Test
    void theSimulatorRunsBesideTheOtherTestsAndEachResultCountsForItsOwnModule() throws Exception {
        mavenPrints("", 0);
        Files.writeString(clone.resolve("tests"), """
                echo '[INFO] Building Rondo core 0.1.0-SNAPSHOT [4/11]'
                touch core-has-begun
                until [ -f simulator-has-ended ]; do sleep 0.01; done
                echo '[INFO] Tests run: 7, Failures: 0, Errors: 0, Skipped: 0'
                """);
        Files.writeString(clone.resolve("simulator"), """
                until [ -f core-has-begun ]; do sleep 0.01; done
                echo '[INFO] Building Rondo in the simulator 0.1.0-SNAPSHOT [9/9]'
                echo '[ERROR] Tests run: 3, Failures: 1, Time elapsed: 2.5 s <<< FAILURE! -- in dev.rondo.LeaveTest'
                echo '[ERROR] dev.rondo.LeaveTest.works -- Time elapsed: 1 s <<< FAILURE!'
                echo '[ERROR] Tests run: 3, Failures: 1, Errors: 0, Skipped: 0'
                touch simulator-has-ended
                """);

        assertContains(
                run(1),
                "  FAILURE! LeaveTest, 2 s\n",
                "Ran:\n      7  Rondo core\n      3  Rondo in the simulator\n",
                "repeat: ./rondo test LeaveTest#works\n",
                "9 passed, 1 failed");
    }

    @Test
    void aMavenThatStopsBeforeTheSimulatorFailsTheRun() throws Exception {
        mavenPrints(CORE_PASSES, 0);
        stepPrints("simulator", "[ERROR] Failed to execute goal test\n", 1);

        assertContains(run(1), "Maven stopped\n    repeat: ./rondo test\n    Failed to execute goal test\n");
    }

    @Test
    void theWholeSuiteHasTheResultOfLintOrSaysWhyNot() throws Exception {
        Files.writeString(
                clone.resolve("compat-tests/prerequisites.sh"),
                "optional_tags=helm; prepare_redis() { :; }; prepare_helm() { missing='The chart. Install Helm.'; }");
        mavenPrints(CORE_PASSES, 0);
        install("java", "echo jdk.compiler@25.0.3");
        ChildProcessBuilder all = command("all");
        all.environment().remove("JAVA_HOME");

        Files.writeString(clone.resolve("lint"), "exit 0");
        assertContains(outputOf(all.start(), 0), "Ran:\n  the format check", "Not run:\n  The chart. Install Helm.");

        Files.writeString(clone.resolve("lint"), "echo '[WARNING] /rondo/Slot.java:[7,1] [NullAway] null'; exit 1");
        assertContains(outputOf(all.start(), 1), "repeat: ./rondo lint\n    /rondo/Slot.java:[7,1] [NullAway]");

        install("java", "echo jdk.compiler@26");
        assertContains(outputOf(all.start(), 0), "need Java 25");
    }

    @Test
    void aRunWithoutAnyTestFails() throws Exception {
        mavenPrints("", 0);

        assertContains(run(1, "SlotTest#misspelled"), "No test.");
    }

    @Test
    void oneClassBuildsOnlyItsModuleAndThoseBelow() throws Exception {
        mavenPrints(CORE_PASSES, 0);

        run(0, "SlotTest");

        assertContains(Files.readString(clone.resolve("arguments")), "-pl server/core -am ", "-Dtest=SlotTest ");
    }

    @Test
    void aModuleIsCompiledAgainIfAnEarlierRunHasCompiledOneThatItUses() throws Exception {
        mavenPrints(CORE_PASSES, 0);
        Path types = compiled("types", "core", 1000);
        Path lua = compiled("lua", "lua", 1000);
        Path core = compiled("core", "core", 2000);
        Path modules = compiled("modules", "core", 3000);

        run(0, "SlotTest");

        assertEquals(
                List.of(lua, core, modules),
                Stream.of(types, lua, core, modules).filter(Files::exists).toList());
    }

    /** Makes a module look as Maven leaves it. Returns the folder of its classes. */
    private Path compiled(String name, String used, long atSecond) throws IOException {
        Path module = clone.resolve("server").resolve(name);
        Path status = module.resolve("target/maven-status/maven-compiler-plugin/compile/default-compile");
        Path list = Files.createFile(Files.createDirectories(status).resolve("createdFiles.lst"));
        Files.setLastModifiedTime(list, FileTime.from(atSecond, TimeUnit.SECONDS));
        Files.writeString(module.resolve("pom.xml"), "<artifactId>rondo-" + used + "</artifactId>\n");
        return Files.createDirectory(module.resolve("target/classes"));
    }

    @Test
    void anUnknownClassIsNamed() throws Exception {
        mavenPrints(CORE_PASSES, 0);

        run(0, "SlotTest");
        String log = Files.readString(clone.resolve("target/test.log"));

        assertContains(run(1, "SlotsTest"), "rondo: there is no test class SlotsTest.");
        assertEquals(log, Files.readString(clone.resolve("target/test.log")));
    }

    @Test
    void aMethodCanBeNamedAsInTheManual() throws Exception {
        mavenPrints(CORE_PASSES, 0);

        run(0, "SlotTest.aFact");

        assertContains(Files.readString(clone.resolve("arguments")), "-Dtest=SlotTest*#aFact ");
    }

    @Test
    void aMissingMavenOrCompilerIsNamedWithWhatToInstall() throws Exception {
        for (String tool : List.of("dirname", "readlink", "sed")) {
            install(tool, "PATH=/usr/bin:/bin exec " + tool + " \"$@\"");
        }
        ChildProcessBuilder command = command();
        command.environment().put("PATH", tools.toString());
        assertContains(outputOf(command.start(), 1), "rondo: Maven is missing.", "3.10 or newer");

        command.environment().remove("JAVA_HOME");
        assertContains(outputOf(command.start(), 1), "rondo: Java is missing. Install a JDK");

        install("java", "echo java.base@25.0.3");
        assertContains(outputOf(command.start(), 1), "has no compiler. Install a JDK");
    }

    @Test
    void aSignalEndsAllProcessesAlsoAFrozenOneWithoutAParent() throws Exception {
        install("mvn", "(sleep 120 & kill -STOP $! && echo $! >pid) && mv pid frozen && exec sleep 120");
        Process run = command().start();
        await().atMost(PATIENCE).until(() -> Files.exists(clone.resolve("frozen")));
        List<ProcessHandle> started = new ArrayList<>(run.descendants().toList());
        long frozen = Long.parseLong(Files.readString(clone.resolve("frozen")).strip());
        started.add(ProcessHandle.of(frozen).orElseThrow());
        try {
            run.destroy();

            assertContains(outputOf(run, 130), "rondo: interrupted.");
            // A process that has ended has no command, even if nobody has collected its exit code yet.
            await().atMost(PATIENCE)
                    .until(() -> started.stream()
                            .allMatch(each -> each.info().command().isEmpty()));
        } finally {
            started.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void mavenEndsIfTheScriptIsKilled() throws Exception {
        install("mvn", "echo $$ >pid && mv pid maven && exec sleep 120");
        Process run = command().start();
        await().atMost(PATIENCE).until(() -> Files.exists(clone.resolve("maven")));
        long pid = Long.parseLong(Files.readString(clone.resolve("maven")).strip());
        ProcessHandle maven = ProcessHandle.of(pid).orElseThrow();
        try {
            run.destroyForcibly();

            await().atMost(PATIENCE).until(() -> maven.info().command().isEmpty());
        } finally {
            maven.destroyForcibly();
        }
    }

    private void mavenPrints(String output, int exitCode) throws IOException {
        install("mvn", """
                case $* in
                    *-Plint*) . ./lint ;;
                    *--threads*) . ./build ;;
                    *-Pcompiled,simulator*) . ./simulator ;;
                    *) echo "$@" >arguments && . ./tests ;;
                esac""");
        stepPrints("build", "", 0);
        stepPrints("simulator", "", 0);
        stepPrints("tests", output, exitCode);
    }

    private void stepPrints(String step, String output, int exitCode) throws IOException {
        Files.writeString(clone.resolve(step + ".txt"), output + "\033[0m");
        Files.writeString(clone.resolve(step), "cat " + step + ".txt; exit " + exitCode);
    }

    private void install(String tool, String script) throws IOException {
        Path file = Files.writeString(tools.resolve(tool), "#!/bin/sh\n" + script + "\n");
        assertTrue(file.toFile().setExecutable(true));
    }

    private String run(int exitCode, String... arguments) throws Exception {
        return outputOf(command(arguments).start(), exitCode);
    }

    private ChildProcessBuilder command(String... arguments) {
        ChildProcessBuilder command = new ChildProcessBuilder(
                        clone.resolve("rondo").toString(), "test")
                .redirectErrorStream(true)
                .redirectOutput(clone.resolve("output").toFile());
        command.command().addAll(List.of(arguments));
        command.environment().put("PATH", tools + ":" + System.getenv("PATH"));
        return command;
    }

    private String outputOf(Process run, int exitCode) throws Exception {
        try {
            assertTrue(run.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS), "it ends");
            String output = Files.readString(clone.resolve("output"));
            assertEquals(exitCode, run.exitValue(), output);
            return output;
        } finally {
            run.destroy();
        }
    }

    private static void assertContains(String output, String... parts) {
        for (String part : parts) {
            assertTrue(output.contains(part), () -> "no \"" + part + "\" in:\n" + output);
        }
    }
}
