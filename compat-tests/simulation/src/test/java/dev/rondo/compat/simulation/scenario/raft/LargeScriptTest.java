package dev.rondo.compat.simulation.scenario.raft;

import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The largest record that a script can cause goes through the Raft log, with the limit that users have. */
class LargeScriptTest {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void aScriptIsStoppedBeforeItsWritesAreTooLargeForTheLog() {
        Cluster group = scenario.replicated(Mode.RAFT, 3);
        Machine primary = group.primary();
        String script = "local v = string.rep('x', 2^20) for i = 1, 200 do redis.call('SET', 'a', v) end";

        assertError("ERR In this commit mode, a script can write up to", group.ask(primary, "EVAL", script, "0"));

        assertEquals(integer(1 << 20), group.ask(primary, "STRLEN", "a"));
        assertEquals(primary, group.primary());
        group.assertEqualCopies();
    }
}
