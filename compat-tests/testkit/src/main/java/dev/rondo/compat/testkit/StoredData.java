package dev.rondo.compat.testkit;

import dev.rondo.compat.testkit.resp.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The folders and backups that older builds have written, and what they must contain. The script {@code write.sh}
 * beside them has made them.
 */
public final class StoredData {
    /** The cluster versions that have fixtures. */
    public static final List<Integer> VERSIONS = List.of(3, 4);

    private static final Path FOLDER =
            RepositoryRoot.find().resolve("compat-tests/testkit/src/test/resources/stored-data");

    /** Sends a command to the node that has its key. */
    @FunctionalInterface
    public interface Client {
        Reply ask(int database, String... command);
    }

    private StoredData() {}

    /**
     * Unpacks one folder of a fixture.
     *
     * @param fixture such as "sharded-killed"
     * @param folder such as "node0"
     */
    public static Path unpack(int version, String fixture, String folder, Path target) {
        Path file = FOLDER.resolve("version-" + version).resolve(fixture + ".zip");
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.getName().startsWith(folder + "/")) {
                    Path path = target.resolve(entry.getName().substring(folder.length() + 1));
                    if (entry.isDirectory()) {
                        Files.createDirectories(path);
                    } else {
                        Files.write(path, zip.readAllBytes());
                    }
                }
            }
            return target;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The checksum of each file below a folder, by its relative name. Folders have 0. */
    public static Map<String, Long> checksumsOf(Path folder) {
        Map<String, Long> checksums = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.toList()) {
                CRC32 checksum = new CRC32();
                if (Files.isRegularFile(path)) {
                    checksum.update(Files.readAllBytes(path));
                }
                checksums.put(folder.relativize(path).toString(), checksum.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return checksums;
    }

    /** Reads all keys and calls the function of a fixture. Returns a line for each wrong reply. */
    public static List<String> wrongReplies(Client client) {
        List<String> wrong = new ArrayList<>();
        for (String prefix : List.of("{a}old:", "{a}new:")) {
            reads().forEach(line -> check(client, 0, line.replace("@", prefix), wrong));
            check(client, 3, "GET " + prefix + "moved => value", wrong);
        }
        check(client, 0, "MGET {a}old:counter {a}new:counter => 42 40", wrong);
        check(client, 5, "GET flushed => nil", wrong);
        for (int i = 1; i <= 100; i++) {
            check(client, 0, "GET key:" + i + " => " + i, wrong);
        }
        check(client, 0, "FCALL answer 1 key:1 => 42", wrong);
        return wrong;
    }

    /** The same for the user and the setting, which only the nodes of a cluster keep. */
    public static List<String> wrongUsersAndSettings(Client client) {
        List<String> wrong = new ArrayList<>();
        check(client, 0, "CONFIG GET slowlog-max-len => slowlog-max-len 77", wrong);
        check(client, 0, "ACL DRYRUN reader GET key:1 => OK", wrong);
        check(client, 0, "AUTH reader secret => OK", wrong);
        return wrong;
    }

    private static List<String> reads() {
        try (Stream<String> lines = Files.lines(FOLDER.resolve("reads.txt"))) {
            return lines.filter(line -> !line.startsWith("#")).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void check(Client client, int database, String line, List<String> wrong) {
        String[] commandAndReply = line.split(" => ");
        String reply = wordsOf(client.ask(database, commandAndReply[0].split(" ")));
        if (!reply.equals(commandAndReply[1])) {
            wrong.add(line + ", but got " + reply);
        }
    }

    private static String wordsOf(Reply reply) {
        if (reply.isNil()) {
            return "nil";
        }
        return reply.type() == Reply.Type.ARRAY
                ? reply.asList().stream().map(StoredData::wordsOf).collect(Collectors.joining(" "))
                : reply.asText();
    }
}
