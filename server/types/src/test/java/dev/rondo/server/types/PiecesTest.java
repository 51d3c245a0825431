package dev.rondo.server.types;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.datatype.PieceReader;
import dev.rondo.server.datatype.PieceWriter;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.hash.HashValue;
import dev.rondo.server.types.list.ListValue;
import dev.rondo.server.types.set.SetValue;
import dev.rondo.server.types.stream.StreamConsumer;
import dev.rondo.server.types.stream.StreamGroup;
import dev.rondo.server.types.stream.StreamId;
import dev.rondo.server.types.stream.StreamValue;
import dev.rondo.server.types.zset.SortedSetValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link PieceWriter} and {@link PieceReader}, with values of every type. */
class PiecesTest {
    static final List<String> TYPES = List.of("string", "list", "set", "hash", "zset", "stream");
    private static final int ELEMENTS = 5000;
    private static final int PIECE_BYTES = 1000;

    private final Random random = new Random(1);

    private Object valueOf(String type, int elements) {
        Object value = switch (type) {
            case "string" -> new ChunkedString();
            case "list" -> new ListValue();
            case "set" -> new SetValue();
            case "hash" -> new HashValue();
            case "zset" -> new SortedSetValue();
            default -> new StreamValue();
        };
        for (int i = 0; i < elements; i++) {
            add(value);
        }
        if (value instanceof StreamValue stream) {
            StreamGroup group = stream.addGroup(Ascii.bytes("group"), stream.firstId(), 1);
            StreamConsumer consumer = group.addConsumer(Ascii.bytes("consumer"), 5);
            for (int i = 1; i <= elements; i++) {
                group.assign(new StreamId(i, 0), consumer, 6, 7);
            }
            group.release(stream.topId(), 2);
            stream.editProducers().added(3);
        }
        return value;
    }

    private void add(Object value) {
        byte[] element = Ascii.bytes((random.nextInt(4) == 0 ? "" : "element") + random.nextInt());
        if (value instanceof ChunkedString string) {
            string.append(StringBytes.of(element), ChunkPool.NONE);
        } else if (value instanceof ListValue list && random.nextBoolean()) {
            list.addFirst(element, Limits.DEFAULT);
        } else if (value instanceof ListValue list) {
            list.addLast(element, Limits.DEFAULT);
        } else if (value instanceof SetValue set) {
            set.add(element, Limits.DEFAULT);
        } else if (value instanceof HashValue hash) {
            hash.put(element, Ascii.decimal(random.nextInt()), Limits.DEFAULT);
            if (random.nextInt(3) == 0) {
                hash.expireAt(element, 1 + random.nextInt(1000));
            }
        } else if (value instanceof SortedSetValue sorted) {
            sorted.put(element, random.nextInt(100) / 8.0, Limits.DEFAULT);
        } else if (value instanceof StreamValue stream) {
            stream.add(new StreamId(stream.lastId().ms() + 1, 0), new byte[][] {element, element}, 0, Limits.DEFAULT);
        }
    }

    /** Changes a value in many places. */
    private void change(Object value) {
        for (int i = 0; i < ELEMENTS / 10; i++) {
            add(value);
            if (value instanceof ChunkedString string) {
                string.set(random.nextInt(string.length()), 0);
            } else if (value instanceof ListValue list) {
                list.set(random.nextLong(list.size()), Ascii.decimal(i), Limits.DEFAULT);
                list.removeLast(1, Limits.DEFAULT);
            } else if (value instanceof SetValue set) {
                set.remove(set.random(random));
            } else if (value instanceof HashValue hash) {
                hash.put(hash.random(random).field(), new byte[1], Limits.DEFAULT);
                hash.expireAt(hash.random(random).field(), 2000);
                hash.persist(hash.random(random).field());
                hash.remove(hash.random(random).field());
                Optional.ofNullable(hash.firstExpired(i)).ifPresent(hash::remove);
            } else if (value instanceof SortedSetValue sorted) {
                sorted.put(sorted.random(random).member(), -i, Limits.DEFAULT);
                sorted.remove(sorted.random(random).member());
                sorted.removeRange(random.nextInt(sorted.count() - 2), 2);
            } else if (value instanceof StreamValue stream) {
                stream.delete(new StreamId(random.nextInt(ELEMENTS), 0));
                StreamGroup group = stream.groups().iterator().next();
                StreamConsumer other = group.addConsumer(Ascii.decimal(i), 8);
                group.acknowledge(new StreamId(i, 0));
                group.assign(stream.lastId(), other, 9, 1);
                group.assign(new StreamId(random.nextInt(ELEMENTS), random.nextInt(2)), other, 9, 2);
                group.release(new StreamId(random.nextInt(ELEMENTS), 0), 3);
            }
        }
    }

    /** All that a client can see of a value. */
    private static Set<String> contents(Object value) {
        Set<String> parts = new TreeSet<>();
        parts.add(value instanceof Value collection ? collection.encoding() : "string");
        if (value instanceof SetValue set) {
            set.forEach(member -> parts.add(Ascii.string(member)));
        } else if (value instanceof HashValue hash) {
            hash.forEach((name, text) -> parts.add(Ascii.string(name) + Ascii.string(text) + hash.expiryOf(name)));
        } else {
            parts.add(Arrays.toString(DumpPayload.of(value instanceof Value ? value : StringValue.bytes(value))));
        }
        return parts;
    }

    /** Returns all pieces. The value is changed before the piece with the number {@code changeAt}. */
    private List<byte[]> pieces(Object value, int changeAt) {
        PieceWriter writer = new PieceWriter(value);
        List<byte[]> pieces = new ArrayList<>();
        boolean hasMore = true;
        while (hasMore) {
            if (pieces.size() == changeAt) {
                writer.detach();
                change(value);
            }
            RdbWriter out = RdbWriter.uncompressed();
            hasMore = writer.writeNext(out, PIECE_BYTES);
            pieces.add(out.toByteArray());
        }
        return pieces;
    }

    private static Object join(List<byte[]> pieces) throws RdbFormatException {
        PieceReader reader = new PieceReader(BuiltIns.TYPES);
        for (byte[] piece : pieces) {
            reader.add(piece);
        }
        return reader.finish();
    }

    @ParameterizedTest
    @FieldSource("TYPES")
    void aLargeValueArrivesInSmallPieces(String type) throws RdbFormatException {
        Object value = valueOf(type, ELEMENTS);
        List<byte[]> pieces = pieces(value, -1);
        assertTrue(pieces.size() > 5);
        assertTrue(pieces.stream().allMatch(piece -> piece.length < 10_000), "a node of a list has 8 KB");
        assertEquals(contents(value), contents(join(pieces)));
    }

    /** A value may have shrunk since it was postponed. */
    @ParameterizedTest
    @FieldSource("TYPES")
    void aSmallValueKeepsItsEncoding(String type) throws RdbFormatException {
        Object value = valueOf(type, 3);
        assertEquals(contents(value), contents(join(pieces(value, -1))));
    }

    @ParameterizedTest
    @FieldSource("TYPES")
    void aValueThatChangesArrivesAsItWas(String type) throws RdbFormatException {
        for (int changeAt : new int[] {0, 1, 5}) {
            Object value = valueOf(type, ELEMENTS);
            Set<String> before = contents(value);
            assertEquals(before, contents(join(pieces(value, changeAt))));
            assertTrue(!before.equals(contents(value)), "the value has changed");
        }
    }

    @Test
    void aCompactHashThatChangesKeepsItsOrder() throws RdbFormatException {
        HashValue hash = (HashValue) valueOf("hash", 30);
        byte[] before = DumpPayload.of(hash);
        PieceWriter writer = new PieceWriter(hash);
        writer.detach();
        hash.sample(10, random).forEach(pair -> hash.remove(pair.field()));
        RdbWriter out = RdbWriter.uncompressed();
        writer.writeNext(out, 100 * PIECE_BYTES);
        assertArrayEquals(before, DumpPayload.of(join(List.of(out.toByteArray()))));
    }

    /** The tables grow and shrink several times during the scan. */
    @Test
    void aSetThatChangesBetweenAllPiecesArrivesAsItWas() throws RdbFormatException {
        SetValue set = (SetValue) valueOf("set", ELEMENTS);
        Set<String> before = contents(set);
        PieceWriter writer = new PieceWriter(set);
        PieceReader reader = new PieceReader(BuiltIns.TYPES);
        writer.detach();
        boolean hasMore = true;
        for (int pieces = 0; hasMore; pieces++) {
            long size = pieces % 8 == 1 ? 4 * ELEMENTS : pieces % 8 == 5 ? ELEMENTS / 4 : set.size();
            while (set.size() < size) {
                add(set);
            }
            while (set.size() > size) {
                set.remove(set.random(random));
            }
            RdbWriter out = RdbWriter.uncompressed();
            hasMore = writer.writeNext(out, 5 * PIECE_BYTES);
            reader.add(out.toByteArray());
        }
        assertEquals(before, contents(reader.finish()));
    }

    /** Clients wait while a piece is written, and the scan of a sorted set can meet all new members in a row. */
    @Test
    void aPieceEndsEarlyIfTheScanFindsOnlyNewMembers() throws RdbFormatException {
        SortedSetValue set = (SortedSetValue) valueOf("zset", ELEMENTS);
        Set<String> before = contents(set);
        PieceWriter writer = new PieceWriter(set);
        writer.detach();
        for (int i = 0; i < 4 * ELEMENTS; i++) {
            set.put(Ascii.bytes("new" + i), 5.01, Limits.DEFAULT);
        }
        List<byte[]> pieces = new ArrayList<>();
        boolean hasMore = true;
        while (hasMore) {
            RdbWriter out = RdbWriter.uncompressed();
            hasMore = writer.writeNext(out, 1 << 30);
            pieces.add(out.toByteArray());
        }
        assertTrue(pieces.size() > 3, pieces.size() + " pieces");
        assertEquals(before, contents(join(pieces)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"string", "stream"})
    void aValueThatLacksItsEndIsRefused(String type) {
        List<byte[]> pieces = pieces(valueOf(type, ELEMENTS), -1);
        assertThrows(RdbFormatException.class, () -> join(pieces.subList(0, 3)));
    }

    @Test
    void aStringGetsNoMemoryForBytesThatItOnlyClaims() throws RdbFormatException {
        RdbWriter piece = new RdbWriter();
        piece.beginString(Integer.MAX_VALUE / 2);
        piece.writeString(Ascii.bytes("x"));
        List<PieceReader> readers = new ArrayList<>();
        for (int i = 0; i < 1000; i++) { // a terabyte together
            readers.add(new PieceReader(BuiltIns.TYPES));
            readers.get(i).add(piece.toByteArray());
        }
        assertThrows(RdbFormatException.class, readers.get(0)::finish);
    }
}
