package dev.rondo.server.modules.filters;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.server.command.CommandTester;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replies and limits. The tester also compares the value with its replica and its copies after each command. */
class FilterCommandsTest {
    static final List<TypeDefinition<?>> TYPES = List.of(
            FilterType.BLOOM,
            FilterType.VALKEY_BLOOM,
            FilterType.CUCKOO,
            FilterType.COUNT_MIN,
            FilterType.TOP_K,
            FilterType.T_DIGEST);

    private static final String OOM = "-" + Errors.OUT_OF_MEMORY;

    private final CommandTester server = newTester();

    static CommandTester newTester() {
        return new CommandTester(TYPES.toArray(TypeDefinition<?>[]::new));
    }

    /**
     * A case is "command => reply in RESP2 | reply in RESP3", or just "command => reply in RESP3". In the short form,
     * RESP2 must give the same reply with arrays for maps, and strings for doubles. Three dots stand for the rest of a
     * reply. No command may create the key x.
     */
    @ParameterizedTest
    @ValueSource(strings = {"bloom", "cuckoo", "count-min", "top-k", "t-digest"})
    void eachFormHasItsReplyInBothProtocols(String family) throws IOException {
        CommandTester resp3 = newTester();
        resp3.resp3(true);
        resp3.checked(false);
        Path cases = Path.of("src/test/resources/dev/rondo/server/modules/filters", family + ".cases");
        for (String line : Files.readAllLines(cases)) {
            if (!line.startsWith("#")) {
                String[] parts = line.split(" => | \\| ", -1);
                check(server, parts[0], inResp2(parts[1]));
                check(resp3, parts[0], parts[parts.length - 1]);
            }
        }
        assertNull(server.value("x"));
    }

    private static String inResp2(String reply) {
        String flat = reply.startsWith("{")
                ? reply.replace('{', '[').replace('}', ']').replace(':', ',')
                : reply;
        return flat.replaceAll("\\B,([-+.\\w]+)", "'$1'");
    }

    private static void check(CommandTester tester, String command, String reply) {
        String expected = switch (reply) {
            case "WRONGTYPE" -> "-WRONGTYPE ...";
            case "ARITY" -> "-ERR wrong number of arguments ...";
            default -> reply;
        };
        String actual = tester.run(command);
        if (!expected.endsWith("...") || !actual.startsWith(expected.replace("...", ""))) {
            assertEquals(expected, actual, command);
        }
        assertEquals(List.of(), tester.events(), command);
    }

    @Test
    void theExamplesOfTheReferencePageWork() throws IOException {
        List<String> examples = Files.readAllLines(Path.of("../docs/reference/filters.md")).stream()
                .filter(line -> line.contains("  # "))
                .toList();
        assertFalse(examples.isEmpty());
        for (String example : examples) {
            String[] parts = example.split(" +# ", -1);
            assertEquals(parts[1], server.run(parts[0]).replaceAll("[\\[\\]'+]", ""), example);
        }
    }

    @Test
    void effectsNameAllDimensionsAndOnlyTheAddedItems() {
        server.run("BF.MADD b ant ant bee");
        assertEquals(List.of("BF.RESERVE b 0.01 100 EXPANSION 2", "BF.MADD b ant bee"), server.effects());
        server.run("BF.ADD b ant");
        assertEquals(List.of(), server.effects());
        server.run("CF.INSERTNX c ITEMS ant ant");
        assertEquals(
                List.of("CF.RESERVE c 1024 BUCKETSIZE 2 MAXITERATIONS 20 EXPANSION 1", "CF.INSERT c ITEMS ant"),
                server.effects());
    }

    @Test
    void aValueThatHasNoRoomIsNotCreated() {
        server.memory().limits().heapBytes(1 << 20);
        for (String command : List.of(
                "BF.RESERVE k 0.01 1000000000",
                "CF.RESERVE k 1000000000",
                "CF.RESERVE k 1073741824 BUCKETSIZE 255",
                "CMS.INITBYDIM k 100000000 5",
                "TOPK.RESERVE k 1000000",
                "TOPK.RESERVE k 1 10000000 9 0.9")) {
            assertEquals(OOM, server.run(command), command);
        }
        assertNull(server.value("k"));
    }

    @Test
    void aFilterWithoutRoomToGrowKeepsAndReplicatesTheOtherItems() {
        server.memory().limits().heapBytes(1 << 20);
        assertEquals(
                "[1, " + OOM + ", 0]",
                server.run("BF.INSERT b CAPACITY 1 ERROR 1e-300 EXPANSION 32768 ITEMS ant bee ant"));
        server.run("CF.RESERVE c 1000 BUCKETSIZE 1 EXPANSION 32768");
        assertEquals("[1, 1, -1, 1]", server.run("CF.INSERT c ITEMS ant ant ant bee"));
        assertEquals(OOM, server.run("CF.ADD c ant"));
    }

    @Test
    void aCuckooFilterWithTooManyLayersTakesNoMoreItems() {
        server.run("CF.INSERT c ITEMS" + " ant".repeat(4 * 31 + 1));
        assertEquals("-Maximum expansions reached", server.run("CF.ADD c bee"));
        assertEquals("1", server.run("CF.DEL c ant"));
        server.run("CF.COMPACT c"); // one deletion is too few to start a compaction
        assertEquals("1", server.run("CF.ADD c bee"));
    }

    @Test
    void aDigestThatDoublesAgainAndAgainReportsTheOverflow() {
        server.run("TDIGEST.CREATE d COMPRESSION 1");
        server.run("TDIGEST.ADD d -1.7e308 1.7e308");
        for (int i = 0; i < 52; i++) {
            assertEquals("+OK", server.run("TDIGEST.MERGE d 1 d"));
        }
        assertEquals("-ERR T-Digest: overflow detected", server.run("TDIGEST.MERGE d 1 d"));
        assertEquals("-ERR T-Digest: overflow detected", server.run("TDIGEST.ADD d 1"));
    }

    /**
     * Only the original is read, and only its twin passes through DUMP. The values are small, so they overflow often.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "BF.RESERVE k 0.1 2|BF.MADD k # #|BF.EXISTS k #",
                "BF.INSERT k CAPACITY 2 TIGHTENING 0.7|BF.MADD k # #|BF.EXISTS k #",
                "CF.RESERVE k 8 EXPANSION 2|CF.INSERT k ITEMS # #|CF.DEL k #|CF.COUNT k #",
                "CMS.INITBYDIM k 5 2|CMS.INCRBY k # #|CMS.QUERY k #",
                "TOPK.RESERVE k 4 3 2 0.97|TOPK.ADD k # #|TOPK.INCRBY k # #|TOPK.LIST k",
                "TDIGEST.CREATE k COMPRESSION 3|TDIGEST.ADD k # #.# -#|TDIGEST.QUANTILE k 0.#"
            })
    void aRestoredValueGoesOnLikeItsOriginal(String script) throws RdbFormatException {
        String[] commands = script.split("\\|", -1);
        Random random = new Random(1);
        server.checked(false);
        server.run(commands[0]);
        server.put("twin", DataType.copy(server.value("k")));
        for (int round = 0; round < 60; round++) {
            server.put("twin", DumpPayload.parse(DumpPayload.of(server.value("twin")), new DataTypes(TYPES)));
            for (int i = 1; i < commands.length; i++) {
                String command = Pattern.compile("#").matcher(commands[i]).replaceAll(any -> "" + random.nextInt(40));
                String reply = server.run(command);
                if (i < commands.length - 1) {
                    assertEquals(reply, server.run(command.replace(" k", " twin")), command);
                }
            }
        }
        assertArrayEquals(DumpPayload.uncompressed(server.value("k")), DumpPayload.uncompressed(server.value("twin")));
    }

    @Test
    void noValueOutgrowsTheLimitOfItsNode() {
        server.checked(false);
        server.memory().limits().defaultLimitBytes(1 << 20);
        for (String command : List.of(
                "BF.RESERVE k 0.01 1000000",
                "CF.RESERVE k 2000000",
                "CMS.INITBYDIM k 100000 5",
                "TOPK.RESERVE k 50000")) {
            assertEquals(OOM, server.run(command), command);
        }
        server.run("CF.RESERVE k 500000 BUCKETSIZE 1");
        assertEquals("[1, 1, -1]", server.run("CF.INSERT k ITEMS ant ant ant"));
    }

    @Test
    void aSketchRefusesARequestThatWouldTakeTooLong() {
        server.checked(false);
        server.run("CMS.INITBYDIM c 1 4096");
        server.run("TOPK.RESERVE t 100000 1 4096 0.9");
        for (String command :
                List.of("CMS.INCRBY c", "CMS.QUERY c", "TOPK.ADD t", "TOPK.INCRBY t", "TOPK.QUERY t", "TOPK.COUNT t")) {
            assertEquals("-" + StepBudget.TOO_MUCH, server.run(command + " 1".repeat(10_000)), command);
            assertEquals(List.of(), server.effects());
        }
    }

    @Test
    void aBloomFilterWithManyHashesRefusesAVeryLongLookup() {
        server.checked(false);
        server.run("BF.RESERVE b 1e-300 10");
        assertEquals("-" + StepBudget.TOO_MUCH, server.run("BF.MEXISTS b" + " 1".repeat(600_000)));
    }

    @Test
    void aFilterKeepsAndReplicatesTheItemsThatItHadTimeFor() {
        server.run("CF.RESERVE k 1000 BUCKETSIZE 255 MAXITERATIONS 65535");
        assertEquals(
                "[" + "1, ".repeat(31) + "-" + StepBudget.TOO_MUCH + "]",
                server.run("CF.INSERT k ITEMS" + " ant".repeat(32)));
        assertEquals(List.of("CF.INSERT k ITEMS" + " ant".repeat(31)), server.effects());
    }
}
