package dev.rondo.compat.simulation.scenario.stored;

import static dev.rondo.compat.testkit.StoredData.checksumsOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.compat.simulation.disk.SimulatedDisk;
import dev.rondo.compat.testkit.StoredData;
import dev.rondo.raft.wal.WalContents;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StartException;
import dev.rondo.server.file.Folders;
import dev.rondo.server.migration.FolderMigration;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The power fails during a migration. The old files are whole, or the next start completes the new ones. */
@Tag("slow")
class InterruptedMigrationTest {
    /** The last syncs are those that replace files. Of the many before them, only some are tried. */
    private static final int LAST_SYNCS = 20;

    private static final int EARLIER_STEP = 31;

    @ParameterizedTest
    @CsvSource({"replicated-killed, replicated", "sharded-raft-killed, raft"})
    void aPowerCutLosesNothing(String fixture, String groups) throws Exception {
        SimulatedDisk undisturbed = diskWith(fixture, 0);
        Map<String, Long> oldFiles = checksumsOf(folderOn(undisturbed));
        long before = undisturbed.syncs();
        migrate(filesOf(undisturbed));
        long syncs = undisturbed.syncs() - before;
        List<Object> expected = contentOf(folderOn(undisturbed), groups);

        Set<String> labels = new TreeSet<>();
        for (long cut = 0; cut < syncs; cut++) {
            if (cut < syncs - LAST_SYNCS && cut % EARLIER_STEP != 0) {
                continue;
            }
            SimulatedDisk disk = diskWith(fixture, cut);
            migrateUntilSync(disk, cut);
            disk.powerCut();
            String label = Files.readAllLines(folderOn(disk).resolve("node-id")).getFirst();
            labels.add(label.substring(label.length() - 1));
            if (label.endsWith("3")) {
                Map<String, Long> files = checksumsOf(folderOn(disk));
                files.keySet().removeIf(name -> name.contains("/migration") || name.endsWith(".new"));
                assertEquals(oldFiles, files, "sync " + cut);
            }
            migrate(filesOf(disk));
            disk.loseAllUnsynced();
            assertEquals(expected, contentOf(folderOn(disk), groups), "sync " + cut);
        }
        labels.remove("4"); // the last sync may or may not have been needed
        assertEquals(Set.of("0", "3"), labels);
    }

    private static SimulatedDisk diskWith(String fixture, long seed) throws IOException {
        SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed));
        Path folder = StoredData.unpack(3, fixture, "node0", Folders.create(folderOn(disk)));
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.toList()) {
                try (FileChannel channel = FileChannel.open(path)) {
                    channel.force(true);
                }
            }
        }
        return disk;
    }

    /** From that sync on, nothing reaches the disk. */
    private static void migrateUntilSync(SimulatedDisk disk, long cut) {
        long[] syncs = {0};
        FileSystem files = disk.mount((operation, _, _) -> {
                    syncs[0] += operation == SimulatedDisk.Operation.SYNC ? 1 : 0;
                    if (syncs[0] > cut) {
                        throw new IOException("the power is off");
                    }
                })
                .files();
        assertThrows(StartException.class, () -> migrate(files));
    }

    private static void migrate(FileSystem files) throws ConfigException, StartException {
        FolderMigration.run(NodeRuntime.system(), new Config(files).set("dir", "/data"));
    }

    /** The bytes of a WAL have random salts, so its content counts. */
    private static List<Object> contentOf(Path folder, String groups) throws IOException {
        Map<String, Long> files = checksumsOf(folder);
        files.keySet().removeIf(name -> name.startsWith(groups + "/log/") || name.endsWith(".new"));
        return List.of(files, WalContents.read(folder.resolve(groups).resolve("log")));
    }

    private static FileSystem filesOf(SimulatedDisk disk) {
        return disk.mount((_, _, _) -> {}).files();
    }

    private static Path folderOn(SimulatedDisk disk) {
        return filesOf(disk).getPath("/data");
    }
}
