package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("soak")
class UnreadRepliesIT {
    @Test
    void readersThatKeepDeletedValuesEndNoReplica() {
        List<RespConnection> readers = new ArrayList<>();
        try (RondoGroup group = RondoGroup.startOf(RondoNodes.commandLineAsUsersDo("512m"), 3, port -> List.of())) {
            ServerProcess primary = group.primary();
            List<ServerProcess> replicas = group.replicas();
            for (int round = 0; round < 20; round++) {
                String key = "key" + round;
                assertEquals(
                        60_000_001,
                        primary.ask("SETRANGE", key, "60000000", "x").asLong());
                for (ServerProcess replica : replicas) {
                    RespConnection reader = RondoGroup.local(replica);
                    readers.add(reader);
                    await().until(() -> reader.command("EXISTS", key).asLong() == 1);
                    reader.queue(List.of("GET", key));
                    reader.flush();
                }
                primary.ask("DEL", key);
            }
            assertEquals(
                    300_000_001,
                    primary.ask("SETRANGE", "largest", "300000000", "x").asLong());
            for (ServerProcess replica : replicas) {
                assertTrue(replica.isAlive(), replica::tail);
                try (RespConnection client = RondoGroup.local(replica)) {
                    await().until(() -> client.command("EXISTS", "largest").asLong() == 1);
                    assertFalse(client.command("INFO", "stats").asText().contains("evicted_clients:0"));
                }
            }
        } finally {
            readers.forEach(RespConnection::close);
        }
    }
}
