package dev.rondo.server.toy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.datatype.PieceReader;
import dev.rondo.server.datatype.PieceWriter;
import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.ModuleReader;
import dev.rondo.server.rdb.ModuleWriter;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The encoding and the defaults that a type gets from {@link ModuleCodec}. */
class ModuleCodecTest {
    private static final DataTypes TYPES = new DataTypes(List.of(TapeType.TAPE));

    /** The type byte, and "tape-type" without the last byte of its version. */
    private static final String START = "0781b5aa5efadca978";

    private static Tape parse(String hex, DataTypes types) throws RdbFormatException {
        byte[] bytes = HexFormat.of().parseHex(hex);
        RdbReader in = new RdbReader(bytes, 0, bytes.length);
        return (Tape) in.readValue(in.readByte(), types);
    }

    private static String refusal(String hex, DataTypes types) {
        return assertThrows(RdbFormatException.class, () -> parse(hex, types)).getMessage();
    }

    @Test
    void eachFieldHasTheOpcodeOfRedis() throws RdbFormatException {
        RdbWriter bytes = new RdbWriter();
        bytes.writeByte(ModuleId.RDB_TYPE);
        ModuleWriter out = new ModuleWriter(new ModuleId("tape-type", 1), bytes);
        out.writeLong(-2);
        out.writeFloat(1);
        out.writeDouble(2);
        out.writeString(Ascii.bytes("a"));
        out.end();
        assertEquals(
                START + "01" + "0281fffffffffffffffe" + "030000803f" + "040000000000000040" + "050161" + "00",
                HexFormat.of().formatHex(bytes.toByteArray()));

        ModuleReader in = new ModuleReader(new RdbReader(bytes.array(), 1, bytes.size()));
        assertEquals(
                List.<Object>of(1, -2L, 1f, 2d, "a"),
                List.<Object>of(
                        in.version(), in.readLong(), in.readFloat(), in.readDouble(), Ascii.string(in.readString())));
        in.end();
    }

    @Test
    void anOlderVersionIsReadAndANewerOneIsRefused() throws RdbFormatException {
        assertEquals(List.of(5L), parse(START + "00" + "0201020500", TYPES).numbers);
        assertEquals("version 2 of the module type 'tape-type', which is too new", refusal(START + "02020000", TYPES));
    }

    @Test
    void aNodeWithoutTheTypeNamesIt() {
        assertEquals(
                "data of the module type 'tape-type', which Rondo does not have",
                refusal(START + "01020000", DataTypes.STRINGS_ONLY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "01", "010200", "010200020500", "01020105016100", "0102807fffffff00"})
    void missingSurplusAndWrongFieldsAreRefused(String rest) {
        assertThrows(RdbFormatException.class, () -> parse(START + rest, TYPES));
    }

    @Test
    void anIdMustBeValidAndUnique() {
        assertThrows(IllegalArgumentException.class, () -> new ModuleId("short", 0));
        assertThrows(IllegalArgumentException.class, () -> new ModuleId("tape-type", 1024));
        assertThrows(IllegalArgumentException.class, () -> new DataTypes(List.of(TapeType.TAPE, TapeType.TAPE)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void aValueThatChangesArrivesInSmallPiecesAsItWas(int changeAt) throws RdbFormatException {
        List<Long> before = LongStream.range(0, 1000).boxed().toList();
        Tape tape = new Tape();
        tape.numbers.addAll(before);
        PieceWriter writer = new PieceWriter(tape);
        PieceReader reader = new PieceReader(TYPES);
        boolean hasMore = true;
        for (int piece = 0; hasMore; piece++) {
            if (piece == changeAt) {
                writer.detach();
                tape.numbers.add(7L);
            }
            RdbWriter out = RdbWriter.uncompressed();
            hasMore = writer.writeNext(out, 100);
            assertTrue(out.size() < 120);
            reader.add(out.toByteArray());
        }
        assertEquals(before, ((Tape) reader.finish()).numbers);
    }
}
