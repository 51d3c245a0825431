package dev.rondo.server.modules.array;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.CommandTester;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The replies are those of Redis 8.8. */
class ArrayCommandsTest {
    private static final CommandTester tester = new CommandTester(ArrayType.ARRAY);

    private static void assertReplies(String lines) {
        lines.lines()
                .map(line -> line.split(" => "))
                .forEach(step -> assertEquals(step[1], tester.run(step[0]), step[0]));
    }

    @Test
    void anArrayHasHolesAndEndsWithItsLastElement() {
        assertReplies("""
                ARSET a 62 x y z => 3
                ARMSET a 63 Y 1000 far => 1
                ARLEN a => 1001
                ARCOUNT a => 4
                ARGET a 63 => 'Y'
                ARMGET a 0 1000 => [nil, 'far']
                ARGETRANGE a 65 62 => [nil, 'z', 'Y', 'x']
                ARSCAN a 5000 63 LIMIT 2 => [[1000, 'far'], [64, 'z']]
                ARGETRANGE a 0 1000000 => -ERR range exceeds maximum of 1000000 items
                ARMSET a 1 x -1 y => -ERR invalid array index
                ARDEL a 1 1000 => 1
                ARLEN a => 65
                ARDELRANGE a 63 0 64 99 => 3
                ARINFO a => -ERR no such key
                ARGET string 0 => -WRONGTYPE Operation against a key holding the wrong kind of value
                """);
    }

    @Test
    void indexesHaveSixtyFourBits() {
        assertReplies("""
                ARSET b 18446744073709551614 x y => -ERR array index overflow
                ARSET b 18446744073709551614 x => 1
                ARLEN b => '18446744073709551615'
                ARSEEK b 18446744073709551614 => 1
                ARINSERT b y => '18446744073709551614'
                ARNEXT b => nil
                ARINSERT b z => -ERR insert index overflow
                AROP b 0 18446744073709551614 USED => 1
                ARRING b 3 z => 1
                ARSCAN b 0 18446744073709551614 => [[0, 'y'], [1, 'z']]
                """);
    }

    @Test
    void aRingKeepsItsNewestElementsWhenItsSizeChanges() {
        assertReplies("""
                ARRING c 3 a b c d => 0
                ARGETRANGE c 0 2 => ['d', 'b', 'c']
                ARLASTITEMS c 9 => ['b', 'c', 'd']
                ARRING c 5 e => 3
                ARGETRANGE c 0 4 => ['b', 'c', 'd', 'e', nil]
                ARRING c 2 f => 0
                ARLASTITEMS c 9 REV => ['f', 'e']
                ARSEEK c 0 => 1
                ARRING c 9 g => 0
                ARRING c 0 h => -ERR size must be positive
                """);
    }

    @Test
    void aggregatesSkipWhatIsNoNumber() {
        assertReplies("""
                ARINSERT d 0.1 0.2 word -7.9 nan 1e30 inf -inf => 7
                AROP d 0 2 SUM => '0.3'
                AROP d 0 5 MIN => '-7.9'
                AROP d 0 5 MAX => '1e+30'
                AROP d 0 9 SUM => 'nan'
                AROP d 0 9 XOR => -7
                AROP d 2 2 AND => nil
                AROP d 0 9 MATCH word => 1
                """);
    }

    @Test
    void aSearchCombinesConditions() {
        assertReplies("""
                ARINSERT e Error aaab error-42 (x) => 3
                ARGREP e - + EXACT error NOCASE => [0]
                ARGREP e + - MATCH aab GLOB *2 WITHVALUES => [[2, 'error-42'], [1, 'aaab']]
                ARGREP e - + RE ^e[[:alpha:]]+ RE [0-9]{2}$ AND NOCASE => [2]
                ARGREP e - + RE x) => [3]
                ARGREP e - + RE . LIMIT 1 => [0]
                ARGREP e - + RE (x => -ERR invalid regular expression: Missing ')'
                ARGREP e - + RE [b-a] => -ERR invalid regular expression: Invalid character range
                """);
    }

    @Test
    void theExampleOfTheManualWorks() throws IOException {
        String example =
                Files.readString(Path.of("../docs/reference/arrays.md")).split("```\n")[1];
        assertReplies(example.replaceAll("(?m)^> (.*)\n", "$1 => "));
    }

    @Test
    void aSearchThatExplodesIsRefused() {
        tester.call("ARSET", "f", "0", "a".repeat(300_000));
        assertTrue(tester.run("ARGREP f - + RE ((a{255}){255}){255}").endsWith("too complex"));
        assertTrue(tester.run("ARGREP f - + RE (a{99}){5}b").contains("would take too long"));
    }

    @Test
    void onlyAChangeHasEventsAndEffects() {
        tester.run("ARSET g 0 x");
        tester.run("ARDEL g 1");
        assertEquals(List.of(), tester.effects());
        tester.run("ARDEL g 0");
        assertEquals(List.of("ARDEL g 0"), tester.effects());
        assertEquals(List.of("ardel", "del"), tester.events());
    }

    @Test
    void aSumOfManyExtremeNumbersIsRefused() {
        CommandTester arrays = new CommandTester(ArrayType.ARRAY);
        arrays.run("ARSET k 0" + " 0e4900".repeat(4097));
        assertEquals("'0'", arrays.run("AROP k 1 4096 SUM"));
        assertEquals(
                "-ERR too much work: too many numbers have an exponent of four digits",
                arrays.run("AROP k 0 4096 SUM"));
    }
}
