package dev.rondo.compat.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.bootstrap.TestHooks;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulateTest {

    /** Replicas pretend to apply the writes to some slots. */
    private static final TestHooks DEAF_REPLICAS =
            TestHooks.NONE.withEffects(applier -> (slot, version, nowMs, command, value) ->
                    slot.index() % 8 == 0 ? null : applier.apply(slot, version, nowMs, command, value));

    private record Run(int exitCode, String output) {
        String find(String regex) {
            Matcher found = Pattern.compile(regex).matcher(output);
            assertTrue(found.find(), output);
            return found.group(1);
        }

        String trace() {
            return find("trace (\\w+)");
        }
    }

    private static Run simulate(TestHooks hooks, String arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int exitCode = Simulate.commandLine(hooks).setOut(writer).setErr(writer).execute(arguments.split(" "));
        return new Run(exitCode, output.toString());
    }

    @Test
    @Tag("slow")
    void aFailingSeedPrintsTheCommandThatRepeatsIt() {
        Run many = simulate(DEAF_REPLICAS, "--from 1 --seeds 1 --form sharded --mode replica --nodes 3");
        assertEquals(1, many.exitCode, many.output);
        assertTrue(many.output.contains("VIOLATION"), many.output);

        Run one = simulate(DEAF_REPLICAS, many.find("To repeat it: ./rondo simulate (.*)"));
        assertEquals(1, one.exitCode);
        assertEquals(many.trace(), one.trace());
        assertTrue(one.output.contains("node-2  Ready to serve"), one.output);
    }

    @Test
    void anotherSeedGivesAnotherTrace() {
        assertNotEquals(
                simulate(TestHooks.NONE, "--seed 1 --form single").trace(),
                simulate(TestHooks.NONE, "--seed 2 --form single").trace());
    }

    @Test
    void wrongOptionsAreExplained() {
        for (String arguments : List.of("--nodes 2", "--form ring", "--seed x", "--switches --form sharded")) {
            Run run = simulate(TestHooks.NONE, arguments);
            assertEquals(2, run.exitCode);
            assertFalse(run.output.contains("\tat "), run.output);
        }
    }

    /** This JVM has run other simulations before, and the other one has not. */
    @Test
    @Tag("slow")
    void aSeedGivesTheSameTraceInAnotherJvm() throws IOException, InterruptedException {
        for (String arguments : List.of("--seed 3 --form sharded --mode async", "--seed 3 --form replicated")) {
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            ProcessBuilder other =
                    new ProcessBuilder(java, "@jvm.options", "-cp", System.getProperty("java.class.path"));
            other.command().add(Simulate.class.getName());
            other.command().addAll(List.of(arguments.split(" ")));
            Process process = other.redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(simulate(TestHooks.NONE, arguments), new Run(process.waitFor(), output));
        }
    }
}
