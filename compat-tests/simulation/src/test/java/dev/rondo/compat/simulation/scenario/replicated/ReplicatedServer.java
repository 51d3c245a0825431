package dev.rondo.compat.simulation.scenario.replicated;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.EOFException;
import java.io.UncheckedIOException;

/** Steps and checks that the stories of a replicated server share. */
final class ReplicatedServer {
    private static final int END_TIMEOUT_MS = 15_000;

    private ReplicatedServer() {}

    /** Connects to a node itself. */
    static RespConnection local(Cluster group, Machine node) {
        RespConnection client = group.connect(node);
        assertEquals(OK, client.command("RONDO", "LOCAL"));
        return client;
    }

    /** Sends commands that must not fail. Returns the client. */
    static RespConnection run(RespConnection client, String... commands) {
        for (String command : commands) {
            Reply reply = client.command(words(command));
            assertFalse(reply.isError(), () -> command + ": " + reply);
        }
        return client;
    }

    /** Sends FAILOVER, waits for its end, and returns the new primary. */
    static Machine failOver(Cluster group) {
        Machine old = group.primary();
        assertEquals(OK, group.ask(old, "FAILOVER"));
        group.eventually(() -> group.info(old, "role").equals("slave"));
        group.awaitWhole();
        return group.primary();
    }

    static void assertHas(String part, Reply reply) {
        String text = reply.items() == null ? reply.asText() : reply.toString();
        assertTrue(text.contains(part), () -> "no " + part + " in " + reply);
    }

    static void assertEndsWithoutReply(RespConnection client) {
        client.timeoutMs(END_TIMEOUT_MS);
        assertInstanceOf(
                EOFException.class,
                assertThrows(UncheckedIOException.class, client::read).getCause());
    }
}
