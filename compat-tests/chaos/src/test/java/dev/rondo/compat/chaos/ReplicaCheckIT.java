package dev.rondo.compat.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A cluster whose copies differ can't be closed in silence. */
class ReplicaCheckIT {
    /** Of so many effects, replicas leave out at least one. */
    private static final int WRITES = 3000;

    @Test
    void anEffectThatAReplicaSkippedIsFoundWhenTheClusterIsClosed() {
        RondoCluster cluster = RondoCluster.startOf(
                RondoNodes.commandLine(BrokenNode.class, BrokenNode.Defect.SKIPPED_EFFECTS.name()), 2);
        try (RespConnection connection = cluster.primaryOf("{tag}").connect()) {
            for (int i = 0; i < WRITES; i++) {
                connection.queue(List.of("SET", "{tag}" + i, "value " + i));
            }
            connection.flush();
            for (int i = 0; i < WRITES; i++) {
                connection.read();
            }
            // Closing waits only briefly for a replica that is behind.
            assertEquals(1, connection.command("WAIT", "1", "20000").asLong());
        }

        String message = assertThrows(AssertionError.class, cluster::close).getMessage();

        assertTrue(message.startsWith("copies of 1 slots differ:"), message);
        assertTrue(
                message.matches("(?s).*\"\\{tag}(\\d+)\"\n    primary: \\$\"value \\1\", .*\n    replica: none.*"),
                message);
    }
}
