package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.StartException;
import dev.rondo.server.net.FreePorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node says if its seed is not a bus port. Only a real bus shows this. */
@Tag("slow")
class WrongSeedTest {
    @TempDir
    Path folder;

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
}
