package dev.rondo.server.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AofConverterTest {
    @TempDir
    Path folder;

    private String refusal() {
        return assertThrows(IOException.class, () -> AofConverter.logName(folder))
                .getMessage();
    }

    @Test
    void anUnfinishedManifestIsNoLog() throws IOException {
        Files.createFile(folder.resolve("temp-shop.aof.manifest"));
        assertEquals("there is no .manifest file in " + folder, refusal());

        Files.createFile(folder.resolve("shop.aof.manifest"));
        assertEquals("shop.aof", AofConverter.logName(folder));
    }

    @Test
    void aFolderWithTheLogsOfTwoServersIsRefused() throws IOException {
        Files.createFile(folder.resolve("b.aof.manifest"));
        Files.createFile(folder.resolve("a.aof.manifest"));

        assertEquals(
                folder + " has several logs (a.aof.manifest, b.aof.manifest);"
                        + " copy the files of one of them to a folder of their own",
                refusal());
    }
}
