package dev.rondo.server.gateway;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.modules.Modules;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.DataCommands;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MultiShardRequestTest {
    private static final CommandTable COMMANDS = new CommandTable(DataCommands.with(Modules.DEFINITIONS));

    private static MultiShardRequest split(byte[][] request) {
        return MultiShardRequest.of(NodeRuntime.system(), COMMANDS.named(request), request);
    }

    private static byte[][] words(String text) {
        return Stream.of(text.split(" ", -1)).map(Ascii::bytes).toArray(byte[][]::new);
    }

    private static List<String> commands(MultiShardRequest split) {
        return split.parts().stream()
                .map(part -> Arrays.stream(part.arguments()).map(Ascii::string).collect(Collectors.joining(" ")))
                .toList();
    }

    @Test
    void eachSlotHasOneCommand() {
        assertEquals(List.of("DEL {a}1 {a}2", "DEL b"), commands(split(words("DEL {a}1 b {a}2"))));
        assertEquals(List.of("MSET {a}1 x {a}2 z", "MSET b y"), commands(split(words("MSET {a}1 x b y {a}2 z"))));
        assertEquals(List.of("JSON.MGET a $", "JSON.MGET b $"), commands(split(words("JSON.MGET a b $"))));
    }

    @Test
    void valuesReturnToTheirPlaces() {
        MultiShardRequest split = split(words("MGET k0 k1 {k0}2 k3 k1"));
        List<byte[]> replies = new ArrayList<>();
        for (MultiShardRequest.Part part : split.parts()) {
            List<byte[]> values = new ArrayList<>();
            for (int i = 1; i < part.arguments().length; i++) {
                String key = Ascii.string(part.arguments()[i]);
                assertEquals(part.slot(), KeySlot.of(part.arguments()[i]));
                values.add(Ascii.bytes(key.equals("k3") ? "$-1\r\n" : "$" + key.length() + "\r\n" + key + "\r\n"));
            }
            replies.add(EncodedReplies.array(values));
        }
        assertEquals(
                "*5\r\n$2\r\nk0\r\n$2\r\nk1\r\n$5\r\n{k0}2\r\n$-1\r\n$2\r\nk1\r\n", Ascii.string(split.merge(replies)));
    }

    @Test
    void keysOfAllSlotsKeepTheirOrderWhateverTheirValuesLookLike() {
        String keys = IntStream.range(0, 40_000).mapToObj(Integer::toString).collect(Collectors.joining(" "));
        byte[][] command = words("MGET " + keys);
        MultiShardRequest split = split(command);
        assertEquals(
                split.parts().size(),
                split.parts().stream()
                        .map(MultiShardRequest.Part::slot)
                        .distinct()
                        .count());
        List<byte[]> replies =
                split.parts().stream().map(part -> replyTo(part.arguments())).toList();
        assertArrayEquals(replyTo(command), split.merge(replies));
    }

    private static byte[] replyTo(byte[][] mget) {
        List<String> values = List.of("_\r\n", "$-1\r\n", "$0\r\n\r\n", "$12\r\n\r\n$-1\r\n%05d\r\n");
        return EncodedReplies.array(Stream.of(mget)
                .skip(1)
                .map(key -> Integer.parseInt(Ascii.string(key)))
                .map(key -> Ascii.bytes(values.get(key % values.size()).formatted(key)))
                .toList());
    }

    @Test
    void numbersAddUpAndAnErrorCounts() {
        MultiShardRequest split = split(words("EXISTS a b"));
        assertEquals(":3\r\n", Ascii.string(split.merge(List.of(Ascii.bytes(":1\r\n"), Ascii.bytes(":2\r\n")))));
        assertEquals(
                "-OOM no\r\n", Ascii.string(split.merge(List.of(Ascii.bytes(":1\r\n"), Ascii.bytes("-OOM no\r\n")))));
    }

    @Test
    void eachPartOfMsetexHasItsOwnCountAndTheExpiry() {
        assertEquals(
                List.of("MSETEX 2 {a}1 x {a}2 z EX 9", "MSETEX 1 b y EX 9"),
                commands(split(words("MSETEX 3 {a}1 x b y {a}2 z EX 9"))));
    }

    @ParameterizedTest
    @CsvSource({"b nx, true", "b 2 KEEPTTL, true", "b 2 PX 5, true", "b 2 NX, false", "b 2 XX EX 5, false", "b, false"})
    void msetexWithAConditionIsNeverSplit(String end, boolean maySplit) {
        byte[][] request = words("MSETEX 2 a 1 " + end);
        assertEquals(maySplit, COMMANDS.named(request).maySplit(request));
    }
}
