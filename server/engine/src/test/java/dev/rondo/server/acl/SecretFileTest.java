package dev.rondo.server.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who can read a file with passwords after it was written. */
class SecretFileTest {
    @TempDir
    private Path folder;

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void newFileIsForItsOwnerAlone() throws IOException {
        Path file = folder.resolve("users.acl");
        SecretFile.replace(file, Ascii.bytes("secret"));
        assertEquals("rw-------", permissions(file));
        assertEquals("secret", Files.readString(file));
    }

    @Test
    void replacedFileKeepsItsPermissionsAndItsGroup() throws IOException {
        Path file = Files.writeString(folder.resolve("users.acl"), "old");
        Object group = Files.getAttribute(file, "unix:gid");
        for (String mode : List.of("rw-------", "rw-r-----", "rw-rw-r--")) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
            SecretFile.replace(file, Ascii.bytes("secret"));
            assertEquals(mode, permissions(file));
            assertEquals(group, Files.getAttribute(file, "unix:gid"));
        }
    }

    @Test
    void failureLeavesTheOldFileAndNothingBeside() throws IOException {
        Path taken = Files.createDirectories(folder.resolve("users.acl"));
        Files.writeString(taken.resolve("inside"), "old");
        assertThrows(IOException.class, () -> SecretFile.replace(taken, Ascii.bytes("secret")));
        try (Stream<Path> files = Files.list(folder)) {
            assertEquals(List.of(taken), files.toList());
        }
    }
}
