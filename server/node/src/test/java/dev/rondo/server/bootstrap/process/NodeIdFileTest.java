package dev.rondo.server.bootstrap.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.security.ProtocolVersions;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeIdFileTest {
    private static final String LABEL = "#rondo-format node-id " + ClusterVersion.CURRENT + "\n";

    @TempDir
    Path dir;

    private NodeIdFile open() throws StartException {
        return NodeIdFile.open(NodeRuntime.system().secureRandom(), dir, "", ProtocolVersions.SUPPORTED);
    }

    @Test
    void theFileKeepsTheIdAcrossStarts() throws Exception {
        NodeId first = open().id();
        assertEquals(first, open().id());
        assertEquals(LABEL + first.hex() + "\n", Files.readString(dir.resolve("node-id")));
    }

    @Test
    void theLabelCountsOnlyAfterAClusterHasAcceptedTheNode() throws Exception {
        open();
        assertNull(open().versionAtStart());
        open().keep(ClusterVersion.CURRENT);
        assertEquals(ClusterVersion.CURRENT, open().versionAtStart());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedFileIsRefusedByName(boolean hasLabel) throws IOException {
        Path file = dir.resolve("node-id");
        String content = (hasLabel ? LABEL : "") + "garbage";
        Files.writeString(file, content);
        StartException e = assertThrows(StartException.class, this::open);
        assertTrue(e.getMessage().contains(file.toString()), e.getMessage());
        assertEquals(content, Files.readString(file));
    }
}
