package dev.rondo.compat.simulation;

import static dev.rondo.compat.checks.PlainClient.PAIR_PREFIX;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class BackupCheckTest {

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Machine backUpPair(String first, String second) {
        Cluster cluster = scenario.single("backup-target " + BackupCheck.FOLDER);
        cluster.route("MSET", PAIR_PREFIX + "1}:a", first, PAIR_PREFIX + "1}:b", second);
        cluster.eventually(() -> cluster.hasLogged(cluster.node(0), "Backed up 2 keys"));
        return cluster.node(0);
    }

    private static void assertFlaw(String words, Machine machine) {
        List<String> flaws = BackupCheck.flawsOn(machine, true);
        assertTrue(flaws.size() == 1 && flaws.get(0).contains(words), flaws::toString);
    }

    @Test
    void halfOfATransactionIsAFlaw() {
        assertFlaw("half of a transaction", backUpPair("1;2;", "1;"));
    }

    @Test
    void aPartThatHasLostItsContentIsAFlaw() throws IOException {
        Machine machine = backUpPair("1;", "1;");
        assertEquals(List.of(), BackupCheck.flawsOn(machine, true));

        try (Stream<Path> files = Files.walk(Cluster.folderOf(machine).resolve(BackupCheck.FOLDER))) {
            Files.write(
                    files.filter(file -> file.toString().endsWith(".rdb"))
                            .findFirst()
                            .orElseThrow(),
                    new byte[0]);
        }
        assertFlaw("can't be restored", machine);
    }
}
