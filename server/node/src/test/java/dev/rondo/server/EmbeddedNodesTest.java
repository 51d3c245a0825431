package dev.rondo.server;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.config.StartException;
import dev.rondo.server.consensus.placement.SlotGroups;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that a program starts inside its own JVM. */
class EmbeddedNodesTest {
    @Test
    void nodesOfOneBuilderAreSeparateAndLeaveNoFiles() throws StartException {
        RondoServerBuilder builder = RondoServer.builder().set("cluster-enabled", "no");
        Path folder;
        try (RondoServer one = builder.start();
                RondoServer two = builder.start();
                WireClient ofOne = WireClient.to(one.port());
                WireClient ofTwo = WireClient.to(two.port())) {
            assertNotEquals(one.port(), two.port());
            assertEquals("OK", ofOne.call("SET", "a", "1"));
            assertNull(ofTwo.call("GET", "a"));
            folder = Path.of(String.valueOf(((List<?>) ofOne.call("CONFIG", "GET", "dir")).get(1)));
            assertTrue(Files.exists(folder));
        }
        assertFalse(Files.exists(folder));
    }

    @Test
    void theStartNamesEveryWrongDirective() {
        RondoServerBuilder builder = RondoServer.builder().set("port", "x").set("nonsense", "1");
        String message = assertThrows(StartException.class, builder::start).getMessage();
        assertTrue(message.contains("--port") && message.contains("--nonsense"), message);
    }

    @Test
    @Tag("slow")
    void aRaftClusterHasBalancedItsLeadersWhenItsStartReturns() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(3, "commit-mode raft")) {
            SlotTable table = requireNonNull(cluster.nodes().get(0).table());
            Map<Member, Long> groups = IntStream.range(0, SlotGroups.GROUPS)
                    .mapToObj(group -> table.primary(group * SlotTable.SLOTS / SlotGroups.GROUPS))
                    .collect(Collectors.groupingBy(Objects::requireNonNull, Collectors.counting()));

            assertEquals(
                    List.of(21L, 21L, 22L), groups.values().stream().sorted().toList());
        }
    }

    @Test
    void aClusterThatCannotStartSaysWhy() {
        String message = assertThrows(StartException.class, () -> LocalCluster.start(2, "aclfile missing.acl"))
                .getMessage();
        assertTrue(message.contains("missing.acl"), message);
    }
}
