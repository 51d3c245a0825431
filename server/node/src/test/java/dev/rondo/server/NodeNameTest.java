package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.bootstrap.process.FreePorts;
import dev.rondo.server.config.StartException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node with a name stays the same member, although it loses its folder and its address. */
class NodeNameTest {
    private static Object ask(RondoServer node, String... command) {
        try (WireClient client = WireClient.to(node.port())) {
            client.call("READONLY");
            return client.call(command);
        }
    }

    private static RondoServer start(String name, int port, int seed) throws StartException {
        return RondoServer.builder()
                .lines(List.of("node-name " + name, "port " + port, "rebalance-slots 16384"))
                .set("join", "127.0.0.1:" + (seed + FreePorts.BUS_OFFSET))
                .start();
    }

    @Test
    void aNodeReturnsWithAnEmptyFolderAtAnotherAddress() throws StartException {
        List<Integer> ports = List.copyOf(FreePorts.take(3));
        try (RondoServer first = start("pod-0", ports.get(0), ports.get(0))) {
            assertEquals("OK", ask(first, "SET", "k", "kept"));
            Object id;
            try (RondoServer second = start("pod-1", ports.get(1), first.port())) {
                id = ask(second, "CLUSTER", "MYID");
                eventually(() ->
                        "kept".equals(ask(second, "GET", "k")) && !first.table().hasMoves());
            }
            eventually(() -> first.table().away().size() == 1);

            try (RondoServer second = start("pod-1", ports.get(2), first.port())) {
                assertEquals(id, ask(second, "CLUSTER", "MYID"));
                eventually(() -> "kept".equals(ask(second, "GET", "k"))
                        && first.table().away().isEmpty());
            }
        }
    }

    @Test
    void modeRaftRefusesAName() {
        RondoServerBuilder builder = RondoServer.builder().lines(List.of("commit-mode raft", "node-name a"));

        assertTrue(
                assertThrows(StartException.class, builder::start).getMessage().contains("needs a new id"));
    }
}
