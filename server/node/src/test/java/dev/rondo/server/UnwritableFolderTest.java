package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only a single server that keeps nothing on disk starts in a folder that it can't write. */
class UnwritableFolderTest {
    @TempDir
    Path folder;

    /** Permissions would not stop root. */
    @BeforeEach
    void obstructTheFirstFile() throws IOException {
        Files.createDirectory(folder.resolve("rondo.lock"));
    }

    @Test
    void aServerWithoutADiskStarts() throws Exception {
        try (RondoServer server = PlainNode.on(folder, "save", "");
                WireClient client = new WireClient(server.port())) {
            assertEquals("OK", client.call("SET", "key", "value"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "save            | 3600 1 | --save \"\"",
                "appendonly      | yes    | --save \"\" --appendonly no",
                "cluster-enabled | yes    | --cluster-enabled no --save \"\""
            })
    void anyOtherNodeSaysHowToRunWithoutADisk(String directive, String value, String options) {
        String refusal = assertThrows(StartException.class, () -> PlainNode.on(folder, directive, value))
                .getMessage();

        assertTrue(refusal.startsWith("the data folder " + folder + " can't be written: "), refusal);
        assertTrue(refusal.endsWith("or run a single server without a disk: " + options), refusal);
    }
}
