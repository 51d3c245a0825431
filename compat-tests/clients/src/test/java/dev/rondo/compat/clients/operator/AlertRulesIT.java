package dev.rondo.compat.clients.operator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.RepositoryRoot;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets the tool of Prometheus check {@code examples/monitoring}. */
@Tag("promtool")
class AlertRulesIT {
    @Test
    void theRulesPassTheirTests(@TempDir Path folder) throws IOException {
        Path examples = RepositoryRoot.find().resolve("examples/monitoring");
        ManualPage page = new ManualPage("operating/monitoring.md", folder);
        for (String check : new String[] {"check config prometheus.yml", "test rules alerts-test.yml"}) {
            String printed = page.runCommand("cd '" + examples + "' && promtool " + check);
            assertTrue(printed.contains("SUCCESS"), printed);
        }
    }
}
