package dev.rondo.compat.clients.operator;

import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.RondoNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new user follows the tutorial. */
class TutorialIT {
    private final List<Integer> ports = RondoNodes.freePorts(3);

    @TempDir
    private Path folder;

    @Test
    void eachCommandPrintsWhatThePageSays() throws IOException {
        ManualPage page = new ManualPage("start/tutorial.md", folder);
        for (int i = 0; i < ports.size(); i++) {
            page.replacing(" " + (7001 + i), " " + ports.get(i))
                    .replacing(":" + (7001 + i), ":" + ports.get(i))
                    .replacing(":" + (17_001 + i), ":" + RondoNodes.busPort(ports.get(i)));
        }
        Files.writeString(folder.resolve("tutorial.conf"), page.blocks("conf"));
        page.followSession();
    }

    @AfterEach
    void endTheNodes() throws IOException {
        for (int port : ports) {
            Path pid = folder.resolve(port + ".pid");
            if (Files.exists(pid)) {
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).ifPresent(node -> {
                    node.destroyForcibly();
                    node.onExit().join();
                });
            }
        }
    }
}
