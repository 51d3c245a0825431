package dev.rondo.server.modules.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.ModuleWriter;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Values as other servers write them, built by hand. */
class JsonRdbTest {
    private static final DataTypes TYPES = new DataTypes(List.of(JsonType.JSON));

    private static String load(int version, Object... fields) throws RdbFormatException {
        RdbWriter file = new RdbWriter();
        ModuleWriter out = new ModuleWriter(new ModuleId("ReJSON-RL", version), file);
        for (Object field : fields) {
            if (field instanceof Integer number) {
                out.writeLong(number);
            } else if (field instanceof Double number) {
                out.writeDouble(number);
            } else {
                out.writeString(Ascii.bytes((String) field));
            }
        }
        out.end();
        Object value = new RdbReader(file.array(), 0, file.size()).readValue(ModuleId.RDB_TYPE, TYPES);
        return new String(JsonWriter.text(((JsonDocument) value).root()).toByteArray(), UTF_8);
    }

    private static String cbor(String hex) throws RdbFormatException {
        return load(4, Ascii.string(HexFormat.of().parseHex(hex.replace(" ", ""))));
    }

    @Test
    void rondoWritesTheTextAsVersion3() {
        byte[] payload = DumpPayload.of(new JsonDocument(JsonArray.of(List.of(1L))));
        assertEquals(
                "07" + "8145e25238df912c03" + "05035b315d" + "00",
                HexFormat.of().formatHex(payload, 0, payload.length - 10));
    }

    @Test
    void textLoads() throws RdbFormatException {
        assertEquals("{\"a\":[1.5,100.0]}", load(3, "{\"a\":[1.50,1E+2]}")); // Valkey keeps the client's digits
        assertEquals("12", load(3, "12"));
        assertEquals("[]", load(2, "[]", 0));
        assertEquals("[]", load(2, "[]", 1, "key", "index"));
        String deep = "[".repeat(512) + "]".repeat(512);
        assertEquals(deep, load(3, deep));
    }

    @Test
    void taggedValuesLoad() throws RdbFormatException {
        assertEquals(
                "{\"a\":[null,\"\\n\",1.5,-2,true,false]}",
                load(0, 0x20, 1, 0x80, "a", 0x40, 6, 1, 2, "\n", 4, 1.5, 8, -2, 0x10, "1", 0x10, "0"));
    }

    @Test
    void cborLoads() throws RdbFormatException {
        assertEquals("{\"ä\":[false,true,null,\"\\\"\"]}", cbor("a1 62c3a4 84 f4 f5 f6 6122"));
        assertEquals("[1,1000,-100,18446744073709551615]", cbor("84 01 1903e8 3863 1bffffffffffffffff"));
        assertEquals("[1.5,65504.0,100000.0,-4.1]", cbor("84 f93e00 f97bff fa47c35000 fbc010666666666666"));
        assertEquals("[[255],[-1],[258],[-2]]", cbor("84 d840 41ff d848 41ff d845 420201 d84e 44feffffff"));
        assertEquals("[[0.1],[0.3],[-2.0]]", cbor("83 d854 42662e d855 449a99993e da00010000 4200c0"));
        assertEquals("[[8192.0,65504.0],[1024.0]]", cbor("82 d854 440070ff7b da00010000 428044"));
        assertEquals("[[1.0],[-1]]", cbor("82 d856 48000000000000f03f d84f 48ffffffffffffffff"));
    }

    @Test
    void damagedValuesAreRefused() {
        for (String hex : List.of(
                "", "0101", "9a7fffffff", "a10101", "61ff", "f97e00", "d8554100", "c140", "9f", "81".repeat(9999))) {
            assertThrows(RdbFormatException.class, () -> cbor(hex), hex);
        }
        assertThrows(RdbFormatException.class, () -> load(3, "{"));
        assertThrows(RdbFormatException.class, () -> load(3, "[".repeat(513) + "]".repeat(513)));
        assertThrows(RdbFormatException.class, () -> load(0, 4, Double.NaN));
        assertThrows(RdbFormatException.class, () -> load(0, 0x40, Integer.MAX_VALUE));
        assertThrows(RdbFormatException.class, () -> load(1, "1"));
        assertThrows(RdbFormatException.class, () -> load(5, "1"));
    }
}
