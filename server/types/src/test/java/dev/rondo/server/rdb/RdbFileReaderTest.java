package dev.rondo.server.rdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.set.SetValue;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RdbFileReaderTest {
    /** Writes down what it is told. */
    private static final class Notes implements RdbFileReader.Visitor {
        final List<String> notes = new ArrayList<>();

        @Override
        public void aux(String name, byte[] value) {
            notes.add(name + "=" + Ascii.string(value));
        }

        @Override
        public void function(byte[] code) {
            notes.add("function " + Ascii.string(code));
        }

        @Override
        public void database(int number) {
            notes.add("database " + number);
        }

        @Override
        public void key(byte[] key, Object value, long expireAtMs) {
            String text = value instanceof Value collection
                    ? collection.type().redisName() + " of " + collection.size()
                    : value instanceof Long ? value.toString() : Ascii.string(StringValue.bytes(value));
            notes.add(Ascii.string(key) + "=" + (text.length() > 100 ? text.length() : text) + " until " + expireAtMs);
        }
    }

    private static byte[] file(String header, Consumer<RdbWriter> content) {
        RdbWriter out = new RdbWriter();
        byte[] head = Ascii.bytes(header);
        out.writeBytes(head, 0, head.length);
        content.accept(out);
        out.writeByte(RdbOpcode.END);
        out.writeLittleEndian(Crc64.update(0, out.array(), 0, out.size()), Long.BYTES);
        return out.toByteArray();
    }

    private static void key(RdbWriter out, String key, Object value) {
        out.writeByte(RdbWriter.typeOf(value, Dialect.RONDO));
        out.writeString(Ascii.bytes(key));
        out.writeValue(value);
    }

    private static void everything(RdbWriter out) {
        out.writeByte(RdbOpcode.AUX);
        out.writeString(Ascii.bytes("redis-ver"));
        out.writeString(Ascii.bytes("7.2.0"));
        out.writeByte(RdbOpcode.FUNCTION);
        out.writeString(Ascii.bytes("code"));
        out.writeByte(RdbOpcode.DATABASE);
        out.writeLength(3);
        out.writeByte(RdbOpcode.SIZES);
        out.writeLength(5);
        out.writeLength(2);
        out.writeByte(RdbOpcode.SLOT_INFO);
        out.writeLength(16383);
        out.writeLength(5);
        out.writeLength(2);
        out.writeByte(RdbOpcode.EXPIRY_MS);
        out.writeLittleEndian(4_000_000_000_123L, Long.BYTES);
        out.writeByte(RdbOpcode.IDLE);
        out.writeLength(70_000);
        key(out, "a", 42L);
        out.writeByte(RdbOpcode.EXPIRY_SECONDS);
        out.writeLittleEndian(2_000_000_000, Integer.BYTES);
        out.writeByte(RdbOpcode.FREQUENCY);
        out.writeByte(7);
        key(out, "b", StringValue.of(Ascii.bytes("text")));
        SetValue set = new SetValue();
        set.add(Ascii.bytes("member"), Limits.DEFAULT);
        key(out, "c", set);
    }

    private static List<String> read(byte[] file) throws RdbFormatException {
        Notes notes = new Notes();
        RdbFileReader.read(new ByteArrayInputStream(file), file.length, BuiltIns.TYPES, notes);
        return notes.notes;
    }

    private static String refusal(byte[] file) {
        return String.valueOf(
                assertThrows(RdbFormatException.class, () -> read(file)).getMessage());
    }

    @Test
    void everyKindOfRecordIsRead() throws RdbFormatException {
        assertEquals(
                List.of(
                        "redis-ver=7.2.0",
                        "function code",
                        "database 3",
                        "a=42 until 4000000000123",
                        "b=text until 2000000000000",
                        "c=set of 1 until -1"),
                read(file("REDIS0012", RdbFileReaderTest::everything)));
    }

    /** The reader has only a part of the file in memory. */
    @Test
    void valuesLargerThanTheWindowAreRead() throws RdbFormatException {
        byte[] noise = new byte[3_000_000];
        for (int i = 0; i < noise.length; i++) {
            noise[i] = (byte) (i * 31 ^ i >>> 7);
        }
        List<String> expected = new ArrayList<>();
        byte[] file = file("REDIS0010", out -> {
            for (int i = 0; i < 50; i++) {
                int length = i * 60_000;
                key(out, "noise " + i, Arrays.copyOf(noise, length));
                key(out, "zeros " + i, new byte[length + 1000]);
                expected.add("noise " + i + "=" + (length == 0 ? "" : length) + " until -1");
                expected.add("zeros " + i + "=" + (length + 1000) + " until -1");
            }
        });
        assertEquals(expected, read(file));
    }

    @Test
    void everyMissingEndAndEveryFlippedBitIsNoticed() {
        byte[] good = file("REDIS0010", RdbFileReaderTest::everything);
        for (int length = 0; length < good.length; length++) {
            refusal(Arrays.copyOf(good, length));
        }
        for (int bit = 0; bit < good.length * 8; bit++) {
            byte[] damaged = good.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            refusal(damaged);
        }
        refusal(Arrays.copyOf(good, good.length + 1));
    }

    @Test
    void emptyCollectionsOfOldFilesAreSkipped() throws RdbFormatException {
        assertEquals(List.of("a=1 until -1"), read(file("REDIS0009", out -> {
            out.writeByte(2); // a set
            out.writeString(Ascii.bytes("empty"));
            out.writeLength(0);
            key(out, "a", 1L);
        })));
    }

    @Test
    void filesOfValkeyAreRead() throws RdbFormatException {
        assertEquals(List.of("a=1 until -1", "h=hash of 1 until -1"), read(file("VALKEY080", out -> {
            key(out, "a", 1L);
            out.writeByte(22); // a hash with expiring fields
            out.writeString(Ascii.bytes("h"));
            out.writeLength(1);
            out.writeString(Ascii.bytes("field"));
            out.writeString(Ascii.bytes("value"));
            out.writeLittleEndian(4_000_000_000_000L, Long.BYTES);
        })));
        assertEquals("RDB version 80, which is not supported (before offset 9)", refusal(file("REDIS0080", out -> {})));
        assertEquals(
                "Valkey's RDB version 12, which is not supported (before offset 9)",
                refusal(file("VALKEY012", out -> {})));
        assertEquals("an import of the slots 0 to 16384 (before offset 18)", refusal(file("VALKEY080", out -> {
            out.writeByte(RdbOpcode.SLOT_IMPORT);
            out.writeString(new byte[0]);
            out.writeLength(1);
            out.writeLength(0);
            out.writeLength(16_384);
        })));
    }

    /** The metadata "BCDE" of a module, with a value of each kind. */
    private static void metadata(RdbWriter out, int flags) {
        out.writeByte(RdbOpcode.KEY_METADATA);
        out.writeLength(1);
        out.writeLittleEndian((1 << 18 | 2 << 12 | 3 << 6 | 4) << 8 | flags, Integer.BYTES);
        out.writeLength(1);
        out.writeLength(1000);
        out.writeLength(2);
        out.writeLength(5);
        out.writeLength(3);
        out.writeLittleEndian(0, Float.BYTES);
        out.writeLength(4);
        out.writeDouble(0.5);
        out.writeLength(5);
        out.writeString(Ascii.bytes("text"));
        out.writeLength(0);
    }

    private static byte[] withModuleAux(String module) {
        return file("REDIS0012", out -> {
            out.writeByte(RdbOpcode.MODULE_AUX);
            ModuleWriter fields = new ModuleWriter(new ModuleId(module, 1), out);
            fields.writeLong(2);
            fields.end();
            key(out, "a", 1L);
        });
    }

    @Test
    void searchIndexesAreSkippedButNotTheDataOfOtherModules() throws RdbFormatException {
        assertEquals(List.of("a=1 until -1"), read(withModuleAux("ft_index0")));
        assertTrue(refusal(withModuleAux("graphdata")).contains("'graphdata'"));
    }

    @Test
    void aPayloadMayBeginWithOptionalMetadata() throws RdbFormatException {
        RdbWriter out = new RdbWriter();
        metadata(out, 1);
        out.writeByte(RdbReader.TYPE_STRING);
        out.writeValue(5L);
        assertEquals(5L, DumpPayload.parse(DumpPayload.sealed(out, 14), BuiltIns.TYPES));
    }

    @Test
    void metadataOfModulesIsSkippedIfTheyAllowIt() throws RdbFormatException {
        assertEquals(List.of("a=1 until 7"), read(file("REDIS0014", out -> {
            out.writeByte(RdbOpcode.EXPIRY_MS);
            out.writeLittleEndian(7, Long.BYTES);
            metadata(out, 1);
            key(out, "a", 1L);
        })));
        assertEquals(
                "metadata 'BCDE' of a module, which Rondo does not have (before offset 15)",
                refusal(file("REDIS0014", out -> metadata(out, 0))));
    }

    @Test
    void whatRondoCantRepresentIsNamed() {
        assertEquals("unknown type 28 (before offset 12)", refusal(file("REDIS0014", out -> {
            out.writeByte(28);
            out.writeString(Ascii.bytes("a"));
        })));
        assertEquals("not an RDB file (before offset 0)", refusal(Ascii.bytes("hello")));
        assertEquals("RDB version 99, which is not supported (before offset 9)", refusal(file("REDIS0099", out -> {})));
        // "ReJSON-RL", version 3
        long json = 0;
        for (char letter : "ReJSON-RL".toCharArray()) {
            json = json << 6 | "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_".indexOf(letter);
        }
        long id = json << 10 | 3;
        assertEquals(
                "data of the module type 'ReJSON-RL', which Rondo does not have (before offset 22)",
                refusal(file("REDIS0011", out -> {
                    out.writeByte(7);
                    out.writeString(Ascii.bytes("ab"));
                    out.writeLength(id);
                })));
    }
}
