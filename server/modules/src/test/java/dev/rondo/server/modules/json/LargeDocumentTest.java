package dev.rondo.server.modules.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.datatype.ItemReader;
import dev.rondo.server.datatype.PieceReader;
import dev.rondo.server.datatype.PieceWriter;
import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Documents whose text is never in memory as a whole. */
class LargeDocumentTest {
    private static final DataTypes TYPES = new DataTypes(List.of(JsonType.JSON));

    static Stream<Named<String>> texts() {
        String members = IntStream.range(0, 10_000)
                .mapToObj(i -> "\"€\\n" + i + "\":[" + i + ",-0.0,1e300,null,true,{},[]]")
                .collect(Collectors.joining(",", "{", "}"));
        int levels = JsonDocument.MAX_LOADED_DEPTH - 3;
        return Stream.of(
                Named.of("wide", "[1," + members + ",{\"a\":" + members + "},2]"),
                Named.of("deep", "[".repeat(levels) + members + "]".repeat(levels)),
                Named.of("scalar", "7"));
    }

    private static JsonDocument parse(String text) throws MalformedJsonException {
        return new JsonDocument(new JsonReader(Budget.ofMemory(bytes -> {}), null)
                .read(text.getBytes(UTF_8), JsonDocument.MAX_LOADED_DEPTH));
    }

    private static void assertText(String text, Object document) {
        assertArrayEquals(
                text.getBytes(UTF_8),
                JsonWriter.text(((JsonDocument) document).root()).toByteArray());
    }

    @ParameterizedTest
    @MethodSource("texts")
    void aDocumentIsSavedThroughASmallArray(String text) throws Exception {
        JsonDocument document = parse(text);
        for (RdbWriter out : List.of(new RdbWriter(), RdbWriter.uncompressed())) {
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            RdbWriter.Drain drain = () -> {
                file.write(out.array(), 0, out.size());
                out.reset();
            };
            out.writeThrough(drain, () -> out.writeValue(document));
            drain.run();
            assertTrue(out.array().length <= 128 << 10);
            assertText(text, new RdbReader(file.toByteArray(), 0, file.size()).readValue(document.rdbType(), TYPES));
            assertThrows(
                    RdbFormatException.class,
                    () -> new RdbReader(file.toByteArray(), 0, file.size() - 2).readValue(document.rdbType(), TYPES));
        }
    }

    @ParameterizedTest
    @MethodSource("texts")
    void aDocumentArrivesInSmallPieces(String text) throws Exception {
        PieceWriter writer = new PieceWriter(parse(text));
        PieceReader reader = new PieceReader(TYPES);
        for (boolean hasMore = true; hasMore; ) {
            RdbWriter piece = RdbWriter.uncompressed();
            hasMore = writer.writeNext(piece, 1000);
            assertTrue(piece.size() < 10_000);
            reader.add(piece.toByteArray());
        }
        assertText(text, reader.finish());
    }

    static Stream<String> damagedItems() {
        int tooDeep = JsonDocument.MAX_LOADED_DEPTH + 1;
        return Stream.of(
                "",
                "\1",
                "\3",
                "\4",
                "\0\2{}",
                "\0\5[1,2]",
                "\2\0\5[1,2]\3",
                "\2\0\4[\"\"]\3",
                "\1".repeat(tooDeep) + "\3".repeat(tooDeep));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("damagedItems")
    void itemsThatAreNoDocumentAreRefused(String items) {
        ItemReader reader = JsonType.JSON.codec().itemReader(ModuleId.RDB_TYPE);
        RdbReader in = new RdbReader(items.getBytes(UTF_8), 0, items.length());
        assertThrows(RdbFormatException.class, () -> {
            while (in.remaining() > 0) {
                reader.readNext(in);
            }
            reader.finish();
        });
    }
}
