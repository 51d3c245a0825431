package dev.rondo.compat.chaos;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RepositoryRoot;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code ./rondo chaos}. In an earlier module, this command would start a second build inside the running one. */
@Tag("alone") // the checks of a chaos run have time limits
class ChaosCommandIT {
    /** In network namespaces where they can be made, on loopback elsewhere. The other tests stay on loopback. */
    @Test
    void chaosRunsInANetworkOfItsOwn() {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "RONDO_JAVA_OPTS=-XX:TieredStopAtLevel=1", // the run is too short for more compiling
                RepositoryRoot.find().resolve("rondo").toString()));
        command.addAll(List.of("chaos --minutes 0.1 --seed 7 --nodes 3 --faults ONE_WAY --ops 300".split(" ")));

        String output = Program.output(command, 300);

        assertNotEquals(
                output.contains("links are cut by the network"),
                output.contains("No private network can be made"),
                output);
    }
}
