package dev.rondo.server.modules.filters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.CommandTester;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.MurmurHash;
import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.ModuleWriter;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The forms in which values move between Rondo, Redis and Valkey. */
class FilterFormatsTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final DataTypes TYPES = new DataTypes(FilterCommandsTest.TYPES);

    // What Redis replies to SCANDUMP for filters with the item "item1", according to its documentation.
    private static final byte[] BLOOM_HEADER =
            HEX.parseHex("0100000000000000010000000500000002000000" + "080000000000000040000000000000000100000000000000"
                    + "9a9999999999a93f4af7d49edef01840050000000a0000000000000000");
    private static final byte[] BLOOM_BITS = HEX.parseHex("0108008000042000");
    private static final byte[] CUCKOO_HEADER =
            HEX.parseHex("0100000000000000040000000000000000000000000000000100000000000000020014000100");
    private static final byte[] CUCKOO_CELLS = HEX.parseHex("0000000007000000");

    /** Computed with the SipHash of Rust's standard library, and a seed of zeros. */
    private static final byte[] VALKEY_TABLE = HEX.parseHex(
            "01180000000000000007000000" + "00".repeat(32) + "040400000000122110100000404000000000111100088000");

    private static final String VALKEY_ITEMS = "ant a-longer-item-of-25-bytes cat";

    private static final Form BLOOM =
            Form.of("MBbloom--", 4, 1, 1, 5, 2, 10, 0.05, 5, 6.2352242295726885, 64, 0, BLOOM_BITS, 1);
    private static final Form VALKEY = Form.of("bloomfltr", 1, 1, 2, 0.01, 0.5, 1, VALKEY_TABLE, 20, 3);
    private static final Form CUCKOO = Form.of("MBbloomCF", 4, 1, 4, 1, 0, 2, 20, 1, 4, CUCKOO_CELLS);
    private static final Form COUNT_MIN = Form.of("CMSk-TYPE", 0, 1, 2, 300, ints(300, 300));
    private static final int ANT = (int) MurmurHash.hash32(Ascii.bytes("ant"), 1919);
    private static final Form TOP_K = Form.of(
            "TopK-TYPE",
            0,
            2,
            1,
            1,
            0.9,
            ints(ANT, 5),
            ints(0, 0, 0, 0, 0, 0, ANT, 3, 0, 0, 5, 0),
            new byte[1],
            Ascii.bytes("ant\0"));
    private static final Form T_DIGEST =
            Form.of("TDIS-TYPE", 0, 100.0, 3.0, 8.0, 610, 2, 0, 0, 2.0, 0.0, 3.0, 8.0, 1.0, 1.0);

    private final CommandTester server = FilterCommandsTest.newTester();

    /** An RDB value that is built by hand. */
    private record Form(ModuleId id, List<Object> fields) {
        static Form of(String name, int version, Object... fields) {
            return new Form(new ModuleId(name, version), List.of(fields));
        }

        Form with(int index, Object field) {
            List<Object> changed = new ArrayList<>(fields);
            changed.set(index, field);
            return new Form(id, changed);
        }

        byte[] bytes() {
            RdbWriter bytes = RdbWriter.uncompressed();
            ModuleWriter out = new ModuleWriter(id, bytes);
            for (Object field : fields) {
                if (field instanceof byte[] string) {
                    out.writeString(string);
                } else if (field instanceof Double real) {
                    out.writeDouble(real);
                } else {
                    out.writeLong(((Number) field).longValue());
                }
            }
            out.end();
            return bytes.toByteArray();
        }

        Object load() throws RdbFormatException {
            byte[] bytes = bytes();
            return new RdbReader(bytes, 0, bytes.length).readValue(ModuleId.RDB_TYPE, TYPES);
        }
    }

    private static byte[] ints(int... values) {
        byte[] bytes = new byte[values.length * Integer.BYTES];
        Fields.littleEndian(bytes).asIntBuffer().put(values);
        return bytes;
    }

    private String saved(String key) {
        RdbWriter out = RdbWriter.uncompressed();
        ((Value) server.value(key)).writeTo(out);
        return HEX.formatHex(out.toByteArray());
    }

    private void assertForm(Form form, String key, String... commands) {
        Stream.of(commands).forEach(server::run);
        assertEquals(HEX.formatHex(form.bytes()), saved(key));
    }

    private byte[] raw(String words, byte[]... more) {
        return server.raw(Stream.concat(Stream.of(words.split(" ")).map(Ascii::bytes), Stream.of(more))
                .toArray(byte[][]::new));
    }

    /** Returns the chunks. */
    private List<String> copyInChunks(String family, String from, String to) {
        List<String> chunks = new ArrayList<>();
        for (String cursor = "0"; ; ) {
            ReplyReader reply = new ReplyReader(raw(family + ".SCANDUMP " + from + " " + cursor));
            reply.readLine();
            cursor = Ascii.string(reply.readLine());
            if (cursor.equals("0")) {
                assertEquals(saved(from), saved(to));
                return chunks;
            }
            byte[] chunk = reply.readContent((int) Ascii.toLong(reply.readLine()));
            assertEquals("+OK\r\n", Ascii.string(raw(family + ".LOADCHUNK " + to + " " + cursor, chunk)));
            chunks.add(HEX.formatHex(chunk));
        }
    }

    @Test
    void filtersHaveTheBytesThatRedisGivesThem() {
        assertForm(BLOOM, "b", "BF.RESERVE b 0.1 10", "BF.ADD b item1");
        assertEquals(List.of(HEX.formatHex(BLOOM_HEADER), HEX.formatHex(BLOOM_BITS)), copyInChunks("BF", "b", "b2"));
        assertForm(CUCKOO, "c", "CF.RESERVE c 8", "CF.ADD c item1");
        assertEquals(List.of(HEX.formatHex(CUCKOO_HEADER), HEX.formatHex(CUCKOO_CELLS)), copyInChunks("CF", "c", "c2"));
    }

    @Test
    void filtersWithSeveralLayersPassThroughChunks() {
        server.run("BF.INSERT b CAPACITY 1 EXPANSION 9000 ITEMS a b c");
        assertEquals(3, copyInChunks("BF", "b", "b2").size());
        server.run("CF.RESERVE c 1024 EXPANSION 256");
        server.run("CF.INSERT c ITEMS a a a a a b");
        assertEquals(3, copyInChunks("CF", "c", "c2").size());
    }

    @Test
    void sketchesHaveTheFieldsOfRedis() {
        assertForm(COUNT_MIN, "m", "CMS.INITBYDIM m 1 2", "CMS.INCRBY m ant 300");
        assertForm(TOP_K, "t", "TOPK.RESERVE t 2 1 1 0.9", "TOPK.INCRBY t ant 5");
        assertForm(T_DIGEST, "d", "TDIGEST.CREATE d", "TDIGEST.ADD d 8 3");
    }

    @Test
    void aFilterOfValkeyKeepsItsHashAndItsForm() throws RdbFormatException {
        server.put("loaded", VALKEY.load());
        assertEquals("[1, 1, 1, 0]", server.run("BF.MEXISTS loaded " + VALKEY_ITEMS + " dog"));
        assertForm(VALKEY, "made", "BF.INSERT made CAPACITY 20 SEED " + "\0".repeat(32) + " ITEMS " + VALKEY_ITEMS);

        byte[] payload = new byte[54 + VALKEY_TABLE.length];
        ByteBuffer out = Fields.littleEndian(payload);
        out.put((byte) 1).putInt(2).putDouble(0.01).putDouble(0.5).put((byte) 1).putLong(1);
        out.putLong(VALKEY_TABLE.length).put(VALKEY_TABLE).putLong(3).putLong(20);
        raw("BF.LOAD rewritten", payload);
        assertForm(VALKEY, "rewritten");
    }

    @Test
    void anOldBloomFilterWithAPowerOfTwoBitsLoads() throws RdbFormatException {
        server.put(
                "k",
                Form.of("MBbloom--", 3, 1, 1, 4, 10, 0.05, 5, 6.2, 0, 6, BLOOM_BITS, 1)
                        .load());
        assertForm(BLOOM, "k");
    }

    @Test
    void theSingleObservationThatRedisDoesNotSaveIsRecovered() throws RdbFormatException {
        server.put(
                "k",
                Form.of("TDIS-TYPE", 0, 100.0, 7.0, 7.0, 610, 0, 1, 0, 0.0, 1.0).load());
        assertEquals("['7', 'inf']", server.run("TDIGEST.BYRANK k 0 1"));
    }

    @Test
    void aHeaderThatAsksForTerabytesIsRefused() {
        server.memory().limits().heapBytes(1 << 20);
        byte[] cuckoo = CUCKOO_HEADER.clone();
        Fields.littleEndian(cuckoo).putLong(8, 1 << 29).putLong(24, 4000);
        assertTrue(Ascii.string(raw("CF.LOADCHUNK k 1", cuckoo)).startsWith("-OOM"));
        byte[] bloom = BLOOM_HEADER.clone();
        Fields.littleEndian(bloom).putLong(20, 1L << 30);
        assertTrue(Ascii.string(raw("BF.LOADCHUNK k 1", bloom)).startsWith("-OOM"));
        Fields.littleEndian(bloom).putLong(20, 1L << 42);
        assertEquals("-ERR received bad data\r\n", Ascii.string(raw("BF.LOADCHUNK k 1", bloom)));
    }

    @Test
    void aValueWithAnExtremeFieldIsRefusedOrWorks() {
        server.memory().limits().heapBytes(1 << 20);
        damage(BLOOM, "BF.MADD k a b c d e f g h i j k l m");
        damage(VALKEY.with(7, 20), "BF.MADD k a b");
        damage(CUCKOO, "CF.INSERT k ITEMS a a a a a", "CF.DEL k a");
        damage(COUNT_MIN, "CMS.INCRBY k a 1", "CMS.MERGE k 1 k");
        damage(TOP_K, "TOPK.INCRBY k a 100000 b 1", "TOPK.LIST k");
        damage(T_DIGEST, "TDIGEST.MERGE k 1 k", "TDIGEST.RANK k 2 5 9", "TDIGEST.QUANTILE k 0.5");
    }

    private void damage(Form form, String... commands) {
        List<Object> extremes = List.of(
                0,
                1,
                -1,
                1 << 30,
                1L << 40,
                Long.MAX_VALUE,
                Long.MIN_VALUE,
                0.0,
                -1.0,
                Double.MIN_VALUE,
                Double.MAX_VALUE,
                Double.POSITIVE_INFINITY,
                Double.NaN,
                new byte[0],
                ints(-1, -1));
        for (int i = 0; i < form.fields.size(); i++) {
            for (Object extreme : extremes) {
                try {
                    server.put("k", form.with(i, extreme).load());
                } catch (RdbFormatException refused) {
                    continue;
                }
                Stream.of(commands)
                        .forEach(command -> assertFalse(server.run(command).contains("nan"), command));
            }
        }
    }
}
