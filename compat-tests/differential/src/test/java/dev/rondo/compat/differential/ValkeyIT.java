package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.Reference;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A small run of {@code ./rondo fuzz --reference valkey --events}. */
@Tag("valkey")
class ValkeyIT {
    private static final int COMMANDS = 10_000;

    @Test
    void aPlainServerAnswersAsValkey() {
        long seed = Long.getLong("rondo.seed", 1); // fixed, because new seeds find rare faults of Valkey itself
        try (ServerProcess valkey = Reference.VALKEY.start(RedisServers.prompt());
                ServerProcess rondo = RondoNodes.plain()) {
            EpisodeRunner runner = new EpisodeRunner(valkey.port(), rondo.port(), Differences.of(Model.VALKEY));
            EpisodeGenerator generator = new EpisodeGenerator(Families.of(Model.VALKEY), KeyNames.ANY_SLOT);
            DifferentialTester tester = new DifferentialTester(runner.comparingEvents(), generator);

            assertEquals(List.of(), tester.run(seed, COMMANDS, 1).differences());
        }
    }
}
