package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.net.RespClient;
import dev.rondo.server.net.Sockets;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program that depends on the server does not get the libraries that its POM calls optional. */
@Tag("slow")
class OptionalLibrariesTest {
    @Test
    void anEmbeddedNodeNeedsNeitherLogbackNorPicocli(@TempDir Path folder) throws Exception {
        List<String> all = List.of(System.getProperty("java.class.path").split(File.pathSeparator));
        List<String> required = all.stream()
                .filter(entry -> Stream.of("logback-", "picocli-").noneMatch(entry::contains))
                .toList();
        assertTrue(required.size() < all.size(), "the class path names each library");

        SeparateJvm.assertSucceeds(Program.class, String.join(File.pathSeparator, required), folder);
    }

    static final class Program {
        private Program() {}

        public static void main(String[] args) throws Exception {
            try (LocalCluster cluster = LocalCluster.start(1);
                    RespClient client = RespClient.connect(
                            Sockets.system(),
                            "127.0.0.1",
                            cluster.nodes().get(0).port(),
                            30_000)) {
                client.command("CONFIG", "SET", "loglevel", "verbose");
                client.command("SET", "hello", "world");
            }
        }
    }
}
