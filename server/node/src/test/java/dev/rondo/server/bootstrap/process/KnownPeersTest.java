package dev.rondo.server.bootstrap.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.bus.BusConfig;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownPeersTest {
    @TempDir
    Path folder;

    private DataDirectory directory;

    @BeforeEach
    void open() throws Exception {
        directory = DataDirectory.open(new Config().set("dir", folder.toString()));
    }

    @AfterEach
    void close() throws IOException {
        directory.close();
    }

    private List<String> seeds(String... join) throws StartException {
        return KnownPeers.load(directory)
                .addTo(BusConfig.of("127.0.0.1", 17_001, List.of(join)))
                .seeds();
    }

    @Test
    void aRestartedNodeLooksForTheNodesThatItKnewBesidesThoseOfJoin() throws StartException {
        assertEquals(List.of("10.0.0.1:1"), seeds("10.0.0.1:1"));

        KnownPeers.load(directory).met(List.of("10.0.0.2:2", "10.0.0.3:3"), List.of());

        assertEquals(List.of("10.0.0.1:1", "10.0.0.2:2", "10.0.0.3:3"), seeds("10.0.0.1:1"));
        assertEquals(List.of("10.0.0.3:3", "10.0.0.2:2"), seeds("10.0.0.3:3"));
        assertEquals(List.of("10.0.0.2:2", "10.0.0.3:3"), seeds());
    }

    /** A node that is cut off sees a cluster without the others. It must still find them after a restart. */
    @Test
    void nodesThatAreGoneAreForgottenOnlyForNewerOnes() throws StartException {
        KnownPeers peers = KnownPeers.load(directory);
        peers.met(List.of("10.0.0.1:1", "10.0.0.2:2"), List.of());
        peers.met(List.of(), List.of());
        peers.met(List.of("10.0.0.2:2"), List.of());
        assertEquals(List.of("10.0.0.2:2", "10.0.0.1:1"), seeds());

        List<String> many = IntStream.range(0, KnownPeers.MAX_PEERS)
                .mapToObj(port -> "10.0.0.9:" + (port + 1))
                .toList();
        peers.met(many, List.of());
        assertEquals(many, seeds());
    }

    /** At its old address, it may be in another cluster. */
    @Test
    void aNodeThatLeavesIsForgotten() throws StartException {
        KnownPeers peers = KnownPeers.load(directory);
        peers.met(List.of("10.0.0.1:1", "10.0.0.2:2"), List.of());
        peers.met(List.of("10.0.0.1:1"), List.of("10.0.0.2:2"));
        assertEquals(List.of("10.0.0.1:1"), seeds());
    }

    /** The bus would not start with it. */
    @Test
    void aHostNameThatNoLongerExistsIsSkipped() throws StartException {
        KnownPeers.load(directory).met(List.of("gone.invalid:1", "127.0.0.1:2"), List.of());
        assertEquals(List.of("127.0.0.1:2"), seeds());
    }

    @Test
    void aNodeThatWasAlwaysAloneWritesNothing() throws StartException {
        KnownPeers.load(directory).met(List.of(), List.of());
        assertFalse(Files.exists(folder.resolve(KnownPeers.FILE_NAME)));
    }

    @Test
    void theCallerIsToldToTryAgainAfterADiskError() throws StartException, IOException {
        KnownPeers peers = KnownPeers.load(directory);
        Path obstacle = Files.createDirectory(folder.resolve(KnownPeers.FILE_NAME));
        assertFalse(peers.met(List.of("127.0.0.1:2"), List.of()));
        Files.delete(obstacle);
        assertTrue(peers.met(List.of("127.0.0.1:2"), List.of()));
        assertEquals(List.of("127.0.0.1:2"), seeds());
    }

    @Test
    void aDamagedFileIsNamed() throws IOException {
        Path file = folder.resolve(KnownPeers.FILE_NAME);
        Files.writeString(file, "#rondo-format peers 1\n10.0.0.1:1\n??\n");
        String reason = String.valueOf(
                assertThrows(StartException.class, () -> seeds("10.0.0.2:2")).getMessage());
        assertEquals(
                "the file " + file + " is damaged: not an address host:port of a node to join: ??;"
                        + " correct it, or delete it and name another node with --join",
                reason);
    }
}
