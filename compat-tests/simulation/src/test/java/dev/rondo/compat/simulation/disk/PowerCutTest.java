package dev.rondo.compat.simulation.disk;

import static dev.rondo.compat.simulation.disk.Machine.sectors;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.DSYNC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.simulation.disk.SimulatedDisk.Operation;
import java.io.IOException;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PowerCutTest {
    private static final int SEEDS = 100;

    /** What the disk holds after a story and a power cut, for each seed. */
    private static List<String> outcomes(Machine.Story story) throws IOException {
        List<String> outcomes = new ArrayList<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            Machine machine = new Machine(seed);
            story.run(machine);
            machine.powerCut();
            outcomes.add(machine.tree());
        }
        return outcomes;
    }

    private static void assertOutcomes(Machine.Story story, String... expected) throws IOException {
        assertEquals(new TreeSet<>(List.of(expected)), new TreeSet<>(outcomes(story)));
    }

    private static void overwriteThreeSectors(Machine machine) throws IOException {
        machine.store("f", sectors("ooo"));
        machine.write("f", 0, sectors("nnn"));
    }

    @Test
    void eachOverwrittenSectorIsOldOrNew() throws IOException {
        assertOutcomes(
                machine -> {
                    machine.store("f", sectors("ooo"));
                    machine.write("f", 512, sectors("nn"));
                },
                "f=" + sectors("ooo"),
                "f=" + sectors("ono"),
                "f=" + sectors("oon"),
                "f=" + sectors("onn"));
    }

    @Test
    void losingAllNothingAndASuffixAreAllCommon() throws IOException {
        List<String> outcomes = outcomes(PowerCutTest::overwriteThreeSectors);
        assertTrue(Collections.frequency(outcomes, "f=" + sectors("ooo")) > SEEDS / 10);
        assertTrue(Collections.frequency(outcomes, "f=" + sectors("nnn")) > SEEDS / 10);
        List<String> prefixes = List.of("f=" + sectors("noo"), "f=" + sectors("nno"));
        assertTrue(outcomes.stream().filter(prefixes::contains).count() > SEEDS / 20);
    }

    @Test
    void theSameSeedLosesTheSame() throws IOException {
        assertEquals(outcomes(PowerCutTest::overwriteThreeSectors), outcomes(PowerCutTest::overwriteThreeSectors));
    }

    @Test
    void anAppendIsLostCutShortOrFilledWithZeros() throws IOException {
        Set<String> shapes = new TreeSet<>();
        for (String outcome : outcomes(machine -> {
            machine.store("f", "synced");
            machine.write("f", 6, "n".repeat(2042));
        })) {
            assertTrue(outcome.startsWith("f=synced") && outcome.length() <= 2050);
            String length = outcome.length() == 8 ? "old" : outcome.length() == 2050 ? "new" : "between";
            shapes.add(length + (outcome.contains("\0n") ? " hole" : outcome.endsWith("\0") ? " zeros" : ""));
        }
        assertTrue(
                shapes.containsAll(List.of("old", "new", "between", "new zeros", "new hole", "between zeros")),
                shapes.toString());
    }

    @Test
    void anUnsyncedTruncationMayNotHaveHappened() throws IOException {
        assertOutcomes(
                machine -> {
                    machine.store("f", "abcdef");
                    machine.truncate("f", 2);
                },
                "f=abcdef",
                "f=ab");
    }

    @Test
    void syncedBytesThatWereNotTouchedNeverChange() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        Machine machine = new Machine(1);
        machine.store("f", "");
        String promised = ""; // '?' stands for a byte without a promise
        for (int step = 0; step < 1500; step++) {
            int at = random.nextInt(9000);
            int count = 1 + random.nextInt(1500);
            switch (random.nextInt(6)) {
                case 0 -> {
                    machine.force("f");
                    promised = machine.read("f");
                }
                case 1 -> {
                    machine.truncate("f", at);
                    promised = promised.substring(0, Math.min(at, promised.length()));
                }
                case 2 -> {
                    machine.powerCut();
                    promised = assertKept(promised, machine.read("f"));
                    assertEquals(promised.length(), machine.disk.usedBytes());
                }
                default -> {
                    machine.write("f", at, Character.toString(random.nextInt(4)).repeat(count));
                    char[] marked = promised.toCharArray();
                    Arrays.fill(marked, Math.min(at, marked.length), Math.min(at + count, marked.length), '?');
                    promised = new String(marked);
                }
            }
        }
    }

    private static String assertKept(String promised, String found) {
        assertTrue(found.length() >= promised.length());
        for (int i = 0; i < promised.length(); i++) {
            if (promised.charAt(i) != '?' && promised.charAt(i) != found.charAt(i)) {
                throw new AssertionError("byte " + i + " has changed");
            }
        }
        return found;
    }

    @Test
    void aPrefixOfTheUnsyncedNamesSurvives() throws IOException {
        assertOutcomes(
                machine -> {
                    machine.store("old", "x");
                    machine.createDirectories("a");
                    machine.rename("old", "a/new");
                    Files.delete(machine.path("a/new"));
                },
                "old=x",
                "a/ old=x",
                "a/ a/new=x",
                "a/");
    }

    @Test
    void forcingAFileDoesNotMakeItsNameDurable() throws IOException {
        assertOutcomes(
                machine -> {
                    machine.write("f", 0, "x");
                    machine.force("f");
                },
                "",
                "f=x");
    }

    @Test
    void forcingADirectoryDoesNotMakeItsOwnNameDurable() throws IOException {
        assertOutcomes(
                machine -> {
                    machine.createDirectories("a");
                    machine.store("a/f", "x");
                },
                "",
                "a/ a/f=x");
    }

    @Test
    void aRenameBeforeTheSyncCanLeaveAnEmptyFile() throws IOException {
        List<String> outcomes = outcomes(machine -> {
            machine.store("f", "old");
            machine.write("next", 0, "new");
            machine.rename("next", "f");
            machine.force("/");
        });
        assertTrue(outcomes.containsAll(List.of("f=", "f=new")));
        assertFalse(outcomes.contains("f=old"));
    }

    @Test
    void onlyAnAtomicMoveAlwaysLeavesATarget() throws IOException {
        assertOutcomes(machine -> replace(machine, ATOMIC_MOVE), "f=old next=new", "f=new");
        assertOutcomes(machine -> replace(machine, REPLACE_EXISTING), "f=old next=new", "next=new", "f=new");
    }

    private static void replace(Machine machine, CopyOption option) throws IOException {
        machine.store("f", "old");
        machine.store("next", "new");
        Files.move(machine.path("next"), machine.path("f"), option);
    }

    @Test
    void aFileThatMovesIntoANewDirectoryKeepsAName() throws IOException {
        assertOutcomes(
                machine -> {
                    machine.createDirectories("a");
                    machine.force("/");
                    machine.store("a/f", "x");
                    machine.createDirectories("b");
                    machine.rename("a/f", "b/f");
                    machine.force("a");
                },
                "a/ b/ b/f=x");
    }

    @Test
    void aFileThatMovesOutOfADeletedDirectoryKeepsAName() throws IOException {
        assertOutcomes(
                machine -> {
                    machine.createDirectories("a", "b");
                    machine.force("/");
                    machine.store("a/f", "x");
                    machine.rename("a/f", "b/f");
                    Files.delete(machine.path("a"));
                    machine.force("/");
                },
                "b/ b/f=x");
    }

    @Test
    void aSyncDoesNotCoverWhatIsWrittenWhileItIsSuspended() throws IOException {
        assertOutcomes(
                machine -> {
                    machine.store("f", "oo");
                    machine.write("f", 0, "1");
                    machine.duringNext(Operation.SYNC, same -> same.write("f", 1, "2"));
                    machine.force("f");
                },
                "f=1o",
                "f=12");
        assertOutcomes(
                machine -> {
                    machine.createDirectories("a");
                    machine.duringNext(Operation.SYNC, same -> same.createDirectories("b"));
                    machine.force("/");
                },
                "a/",
                "a/ b/");
    }

    @Test
    void aSyncHasNoEffectIfItsProcessDiesMeanwhile() throws IOException {
        assertOutcomes(
                machine -> {
                    machine.store("f", "o");
                    machine.write("f", 0, "n");
                    machine.duringNext(Operation.SYNC, same -> same.mount.close());
                    assertThrows(IOException.class, () -> machine.force("f"));
                },
                "f=o",
                "f=n");
    }

    @Test
    void aChannelWithDsyncLosesNothing() throws IOException {
        assertOutcomes(
                machine -> {
                    machine.store("f", "o");
                    Files.writeString(machine.path("f"), "n", APPEND, DSYNC);
                },
                "f=on");
    }

    @Test
    void theSectorsOfAFailedSyncAreLostUnlessTheyAreWrittenAgain() throws IOException {
        assertOutcomes(
                machine -> {
                    machine.store("f", sectors("oo"));
                    machine.disk.failNextSync();
                    machine.force("f"); // nothing is dirty, so the fault waits
                    machine.write("f", 0, sectors("nnn"));
                    machine.force("/");
                    IOException failure = assertThrows(IOException.class, () -> machine.force("f"));
                    assertEquals("Input/output error", failure.getMessage());
                    machine.write("f", 600, "n");
                    machine.force("f");
                    assertEquals(sectors("nnn"), machine.read("f"));
                },
                "f=" + sectors("on\0"));
    }

    @Test
    void whatSurvivesIsDurableAndTornFilesAreCounted() throws IOException {
        for (int seed = 0; seed < 30; seed++) {
            Machine machine = new Machine(seed);
            overwriteThreeSectors(machine);
            machine.createDirectories("a", "b");
            machine.powerCut();
            String survived = machine.tree();
            machine.powerCut();
            assertEquals(survived, machine.tree());
            assertEquals(machine.read("f").equals(sectors("nnn")) ? 0 : 1, machine.disk.tornFiles());
            assertEquals(2, machine.disk.syncs());
        }
    }
}
