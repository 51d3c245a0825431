package dev.rondo.server.modules.array;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.datatype.PieceReader;
import dev.rondo.server.datatype.PieceWriter;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArrayValueTest {
    private static final DataTypes TYPES = new DataTypes(List.of(ArrayType.ARRAY));

    private static List<Map.Entry<Long, String>> content(Object array, Range range) {
        List<Map.Entry<Long, String>> all = new ArrayList<>();
        ((ArrayValue) array).in(range).forEach(each -> all.add(Map.entry(each.index(), Ascii.string(each.bytes()))));
        return all;
    }

    private static ArrayValue parse(String hex) throws RdbFormatException {
        byte[] bytes = HexFormat.of().parseHex(hex);
        return (ArrayValue) new RdbReader(bytes, 0, bytes.length).readValue(RdbReader.TYPE_ARRAY, TYPES);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, Long.MAX_VALUE - 100, Indexes.END - 200})
    void anArrayIsASortedMapAndGivesItsMemoryBack(long first) {
        Random random = new Random(1);
        TreeMap<Long, String> model = new TreeMap<>(Long::compareUnsigned);
        ArrayValue array = new ArrayValue();
        for (int step = 0; step < 1000; step++) {
            Range range = new Range(first + random.nextInt(200), first + random.nextInt(200));
            NavigableMap<Long, String> part = model.subMap(range.low(), true, range.high(), true);
            if (random.nextInt(50) == 0) {
                part.clear();
                array.remove(range);
            }
            model.put(range.end(), "x".repeat(step % 20));
            array.set(range.end(), Ascii.bytes(model.get(range.end())));
            assertEquals(
                    List.copyOf((range.descends() ? part.descendingMap() : part).entrySet()), content(array, range));
            assertEquals(model.size(), array.size());
            assertEquals(model.lastKey() + 1, array.length());
        }
        array.remove(Range.ALL);
        assertEquals(new ArrayValue().footprintBytes(), array.footprintBytes());
    }

    @Test
    void allFormsOfRedisAreRead() throws RdbFormatException {
        ArrayValue array = parse("0501040003016101000d6c6f6e67657220737472696e67"
                + "0201fbffffffffffffff0302000000000000f03f04020000000000000440");
        assertEquals(
                "[0=a, 1=longer string, 2=-5, 3=1.0, 4=2.5]",
                content(array, Range.ALL).toString());
        assertEquals(5, array.cursor());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0000", "0102010300", "0100010400", "010081ffffffffffffffff0300", "81ffffffffffffffff00"})
    void damagedValuesAreRefused(String hex) {
        assertThrows(RdbFormatException.class, () -> parse(hex));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 4})
    void anArrayThatChangesArrivesInPiecesAsItWas(int changeAt) throws RdbFormatException {
        ArrayValue array = new ArrayValue();
        LongStream.of(0, 1, Indexes.LAST).forEach(index -> array.set(index, Ascii.decimal(index)));
        List<?> before = content(array, Range.ALL);
        PieceWriter writer = new PieceWriter(array);
        PieceReader reader = new PieceReader(TYPES);
        boolean hasMore = true;
        for (int piece = 0; hasMore; piece++) {
            if (piece == changeAt) {
                writer.detach();
                array.remove(Range.ALL);
            }
            RdbWriter out = RdbWriter.uncompressed();
            hasMore = writer.writeNext(out, 1);
            reader.add(out.toByteArray());
        }
        assertEquals(before, content(reader.finish(), Range.ALL));
    }
}
