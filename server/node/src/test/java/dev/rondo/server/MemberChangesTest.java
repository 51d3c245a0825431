package dev.rondo.server;

import static dev.rondo.membership.placement.table.SlotTable.SLOTS;
import static dev.rondo.server.RestartingNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.server.bootstrap.process.FreePorts;
import dev.rondo.server.config.StartException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator can change about the members of a running cluster. */
@Tag("slow")
class MemberChangesTest {
    @TempDir
    Path folder;

    @Test
    void zoneAndWeightChangeWithoutARestart() {
        try (RestartingNodes nodes = new RestartingNodes(folder)) {
            nodes.start(0, 1, 2);
            NodeId id = idOf(nodes, 0);
            nodes.ask(0, "CONFIG", "SET", "zone", "east");
            eventually(() ->
                    !nodes.node(1).table().anyRun(slot -> !nodes.node(1).table().isOwner(id, slot)));
            nodes.ask(0, "CONFIG", "SET", "weight", "200");
            eventually(() -> nodes.node(1).table().primarySlots(id).cardinality() == SLOTS / 2);
            nodes.awaitWhole(0, 1, 2);
            assertTrue(nodes.ask(0, "CLUSTER", "INFO").toString().contains("cluster_state:ok"));
        }
    }

    @Test
    void aNodeThatIsAwayCanBeToldToLeave() {
        try (RestartingNodes nodes = new RestartingNodes(folder, "enable-admin-command yes")) {
            nodes.start(0, 1, 2);
            nodes.awaitWhole(0, 1, 2);
            NodeId id = idOf(nodes, 0);
            nodes.node(0).crash(0);
            eventually(() -> nodes.node(2).table().state(id) == MemberState.AWAY);
            nodes.ask(2, "CLUSTER", "LEAVE", id.hex());
            eventually(() -> nodes.node(1).table().state(id) == MemberState.GONE);
            nodes.awaitWhole(1, 2);
            assertTrue(nodes.node(1).table().ranges().stream()
                    .allMatch(range -> range.owners().size() == 2));
        }
    }

    @Test
    void joiningAClientPortNamesTheMistake() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(1)) {
            RondoServerBuilder second = RondoServer.builder()
                    .set("dir", folder.toString())
                    .set("port", FreePorts.take(1).iterator().next().toString())
                    .set("join", cluster.address());
            String message = String.valueOf(
                    assertThrows(StartException.class, second::start).getMessage());
            assertTrue(message.contains(cluster.address() + " serves clients on that port; --join needs"), message);
        }
    }

    private static NodeId idOf(RestartingNodes nodes, int number) {
        return new NodeId(nodes.ask(number, "CLUSTER", "MYID").toString());
    }
}
