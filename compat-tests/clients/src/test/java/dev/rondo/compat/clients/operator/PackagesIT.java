package dev.rondo.compat.clients.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.RepositoryRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the files of the packages without systemd, dpkg or a container runtime. */
class PackagesIT {
    private static String read(String file) throws IOException {
        return Files.readString(RepositoryRoot.find().resolve(file));
    }

    /** What the first group of a pattern matches in a file, word by word. */
    private static List<String> words(String file, String pattern) throws IOException {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(read(file))
                .results()
                .flatMap(match -> Stream.of(match.group(1).split(" ")))
                .toList();
    }

    @Test
    void theServiceMayWriteToTheFoldersOfItsConfigurationAndOfTheManual() throws IOException {
        String unit = "server/packaging/rondo.service";
        List<String> writable = Stream.concat(
                        words(unit, "^ReadWritePaths=(.*)").stream().map(path -> path.replaceFirst("^-", "")),
                        words(unit, "^StateDirectory=(.*)").stream().map(name -> "/var/lib/" + name))
                .toList();
        for (String folder : List.of(
                words("server/packaging/rondo.conf", "^dir (.*)").getFirst(),
                words("server/docs/operating/backup.md", "^backup-target (.*)").getFirst())) {
            assertTrue(writable.stream().anyMatch(Path.of(folder)::startsWith), folder + " is not in " + writable);
        }
    }

    @Test
    void anUpgradeHidesTheEnvironmentFileAndItsCopies(@TempDir Path root) throws IOException {
        Path defaults = Files.createDirectories(root.resolve("etc/default"));
        List<Path> files = List.of(defaults.resolve("rondo"), defaults.resolve("rondo.dpkg-old"));
        for (Path file : files) {
            Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString("rw-r--r--"));
        }
        // The script sees only the temporary folder, and its other programs do nothing.
        Files.writeString(
                root.resolve("postinst"),
                "adduser() { :; }; install() { :; }; rondo() { :; }\n"
                        + read("server/packaging/debian/postinst").replaceAll(" /(etc|run|usr|var)/", " ./$1/"));

        new ManualPage("start/installing.md", root).runCommand("sh postinst configure 0.0.1");

        for (Path file : files) {
            assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
    }

    /** Arguments of the user replace {@code --dir /data}, and the default of {@code dir} is the working folder. */
    @Test
    void bothImagesWorkInTheirVolume() throws IOException {
        assertEquals(List.of("/data", "/data"), words("examples/docker/Dockerfile", "^(?:VOLUME|WORKDIR) (.*)"));
        assertEquals(
                List.of("/data", "/data"),
                words("server/packaging/image.sh", "\"(?:Volumes|WorkingDir)\": \\{?\"([^\"]*)\""));
    }
}
