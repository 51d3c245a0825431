package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerTest {
    private static void install(Path folder, String name, String line) throws IOException {
        Path program = Files.writeString(folder.resolve(name), "#!/bin/sh\necho " + line + "\n");
        assertTrue(program.toFile().setExecutable(true));
    }

    @Test
    void theHighestVersionWinsAnywhereOnThePath(@TempDir Path first, @TempDir Path second) throws IOException {
        install(first, "redis-server", "Redis server v=7.0.15 sha=0");
        install(second, "valkey-server", "Valkey server v=10.0.1 sha=0");

        assertEquals(
                "Redis 7.0.15", Peer.newestIn(first + ":/missing").orElseThrow().name());
        assertEquals(
                "Valkey 10.0.1",
                Peer.newestIn(first + ":" + second).orElseThrow().name());
    }
}
