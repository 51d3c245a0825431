package dev.rondo.server.bootstrap.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeIdFileTest {
    @Test
    void theFileKeepsTheIdAcrossStarts(@TempDir Path dir) throws IOException {
        NodeId first = NodeIdFile.loadOrCreate(dir);
        assertEquals(first, NodeIdFile.loadOrCreate(dir));
        assertEquals("#rondo-format node-id 1\n" + first.hex() + "\n", Files.readString(dir.resolve("node-id")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"garbage", "#rondo-format node-id 1\ngarbage"})
    void aDamagedFileIsRefusedByName(String content, @TempDir Path dir) throws IOException {
        Path file = dir.resolve("node-id");
        Files.writeString(file, content);
        IOException e = assertThrows(IOException.class, () -> NodeIdFile.loadOrCreate(dir));
        assertTrue(e.getMessage().contains(file.toString()), e.getMessage());
        assertEquals(content, Files.readString(file));
    }
}
