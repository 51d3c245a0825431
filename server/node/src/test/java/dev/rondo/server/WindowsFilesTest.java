package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import dev.rondo.server.config.Config;
import dev.rondo.server.net.FreePorts;
import java.nio.file.FileSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file system with the rules of Windows: no permissions of POSIX, no sync of a folder, and fewer legal names. */
@Tag("slow")
class WindowsFilesTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({"single, no, async", "replicated, no, raft", "sharded, yes, async", "sharded raft, yes, raft"})
    void aNodeKeepsItsKeysAndUsers(String form, String isSharded, String mode) throws Exception {
        try (FileSystem files = Jimfs.newFileSystem(Configuration.windows())) {
            int port = PlainNode.freePort();
            for (long run = 1; run <= 2; run++) {
                Config config = new Config(files)
                        .set("dir", "C:\\data")
                        .set("port", Integer.toString(port))
                        .set("cluster-enabled", isSharded)
                        .set("commit-mode", mode)
                        .set("appendonly", mode.equals("raft") ? "no" : "yes");
                if (form.equals("replicated")) {
                    config.set("join", "127.0.0.1:" + (port + FreePorts.BUS_OFFSET));
                }
                try (RondoServer node = RondoServer.start(config);
                        WireClient client = WireClient.to(node.port())) {
                    await().until(() -> node.obstacle() == null);
                    assertEquals(run, client.call("INCR", "runs"));
                    assertEquals("OK", client.call("ACL", "SETUSER", "user" + run));
                }
            }
        }
    }
}
