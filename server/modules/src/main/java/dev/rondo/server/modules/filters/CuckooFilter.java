package dev.rondo.server.modules.filters;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.MurmurHash;
import dev.rondo.server.rdb.ModuleReader;
import dev.rondo.server.rdb.RdbFormatException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A Cuckoo filter (Fan and others, "Cuckoo Filter: Practically Better Than Bloom", 2014) that grows by layers. No layer
 * is smaller than an older one. So the bucket of an item in one layer tells its buckets in all older ones.
 */
final class CuckooFilter extends Value implements FieldWriter.Source {
    static final int HEADER_BYTES = 38;

    private static final int FINGERPRINTS = 255;
    /** Older versions have another hash. */
    private static final int OLDEST_VERSION = 4;
    /** A compaction follows when the deletions exceed a tenth of the items. */
    private static final int ITEMS_PER_DELETION = 10;
    /** Keeps the time of a compaction linear in the size. The default dimensions stay below this limit. */
    private static final int MAX_PROBES_PER_BYTE = 64;

    private static final int OBJECT_BYTES = 136;
    private static final int LAYER_BYTES = 32;

    private final CuckooShape shape;
    private final List<CuckooLayer> layers = new ArrayList<>(1);
    private long items;
    private long deletions; // since the last compaction
    private long footprintBytes = OBJECT_BYTES;

    private CuckooFilter(CuckooShape shape, long items, long deletions) {
        this.shape = shape;
        this.items = items;
        this.deletions = deletions;
    }

    CuckooFilter(CuckooShape shape) {
        this(shape, 0, 0);
        grow();
    }

    private void grow() {
        append(Table.ofZeros(shape.bytesOf(layers.size())));
    }

    private void append(Table table) {
        footprintBytes += footprintOfLayer(layers.size());
        layers.add(new CuckooLayer(table, shape.bucketSize()));
    }

    private long footprintOfLayer(int index) {
        return LAYER_BYTES + Table.footprintBytes(shape.bytesOf(index));
    }

    CuckooShape shape() {
        return shape;
    }

    int layerCount() {
        return layers.size();
    }

    List<Table> tables() {
        return layers.stream().map(CuckooLayer::table).toList();
    }

    long deletions() {
        return deletions;
    }

    private record Hash(int bucket, int fingerprint) {
        static Hash of(byte[] item) {
            long hash = MurmurHash.hash64(item, 0);
            return new Hash((int) hash, 1 + (int) Long.remainderUnsigned(hash, FINGERPRINTS));
        }
    }

    /** The {@link StepBudget} of {@link #count}. */
    long stepsToCount() {
        return 2L * shape.bucketSize() * layers.size();
    }

    /** The {@link StepBudget} of {@link #add}. Each move searches a bucket, and may be undone. */
    long stepsToAdd() {
        return stepsToCount() + shape.maxIterations() * (shape.bucketSize() + 2L);
    }

    long count(byte[] item) {
        Hash hash = Hash.of(item);
        long count = 0;
        for (CuckooLayer layer : layers) {
            count += layer.count(hash.bucket, hash.fingerprint);
        }
        return count;
    }

    /** Adds the item even if it is present. Asks {@code room} for the bytes of a new layer. */
    Insertion add(byte[] item, LongPredicate room) {
        Hash hash = Hash.of(item);
        while (!anyFromNewest(layer -> layer.offer(hash.bucket, hash.fingerprint))
                && !layers.getLast().displace(hash.bucket, hash.fingerprint, shape.maxIterations())) {
            if (!shape.allows(layers.size() + 1L)) {
                return shape.expansion() == 0 ? Insertion.FULL : Insertion.TOO_LARGE;
            } else if (!room.test(footprintOfLayer(layers.size()))) {
                return Insertion.NO_MEMORY;
            }
            grow();
        }
        items++;
        return Insertion.ADDED;
    }

    /**
     * Removes the match in the newest layer. If that belongs to another item, the two items also match in all older
     * layers, so the other one is still found.
     */
    boolean delete(byte[] item) {
        Hash hash = Hash.of(item);
        if (!anyFromNewest(layer -> layer.remove(hash.bucket, hash.fingerprint))) {
            return false;
        }
        items--;
        deletions++;
        if (layers.size() > 1 && deletions > items / ITEMS_PER_DELETION) {
            new Compaction().dropLayers();
        }
        return true;
    }

    private boolean anyFromNewest(Predicate<CuckooLayer> attempt) {
        for (int i = layers.size() - 1; i >= 0; i--) {
            if (attempt.test(layers.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Moves fingerprints to older layers, also from the layers that must stay. */
    void compact() {
        Compaction compaction = new Compaction();
        compaction.dropLayers();
        for (int i = layers.size() - 2; i > 0; i--) {
            compaction.drain(i);
        }
    }

    private final class Compaction {
        // The footprint is no measure here, because it differs between JVMs.
        private long probesLeft = Math.min(
                StepBudget.MAX_STEPS,
                (MAX_PROBES_PER_BYTE + 2L * shape.bucketSize())
                        * tables().stream().mapToLong(Table::length).sum());

        void dropLayers() {
            for (int newest = layers.size() - 1; newest > 0 && drain(newest); newest--) {
                layers.remove(newest);
                footprintBytes -= footprintOfLayer(newest);
            }
            deletions = 0;
        }

        /** Returns whether the layer is empty afterwards. */
        boolean drain(int index) {
            Table table = layers.get(index).table();
            boolean isEmpty = true;
            for (int cell = 0; cell < table.length(); cell++) {
                for (int older = 0; older < index && probesLeft > 0 && table.get(cell) != CuckooLayer.EMPTY; older++) {
                    probesLeft -= 2L * shape.bucketSize();
                    if (layers.get(older).offer(cell / shape.bucketSize(), table.get(cell))) {
                        table.set(cell, CuckooLayer.EMPTY);
                    }
                }
                isEmpty &= table.get(cell) == CuckooLayer.EMPTY;
            }
            return isEmpty;
        }
    }

    @Override
    public DataType<?> type() {
        return FilterType.CUCKOO;
    }

    /** A loaded filter may claim any number of items. */
    @Override
    public long size() {
        return Math.max(0, items);
    }

    @Override
    public long pieces() {
        return Table.piecesOf(this);
    }

    @Override
    public long footprintBytes() {
        return footprintBytes;
    }

    @Override
    public CuckooFilter copy() {
        CuckooFilter copy = new CuckooFilter(shape, items, deletions);
        tables().forEach(table -> copy.append(table.copy()));
        return copy;
    }

    @Override
    public void save(FieldWriter out) {
        out.writeLong(layers.size());
        out.writeLong(shape.buckets());
        out.writeLong(items);
        out.writeLong(deletions);
        out.writeLong(shape.bucketSize());
        out.writeLong(shape.maxIterations());
        out.writeLong(shape.expansion());
        for (Table table : tables()) {
            out.writeLong(table.length() / shape.bucketSize());
            out.writeString(table.bytes());
        }
    }

    static CuckooFilter load(ModuleReader in) throws RdbFormatException {
        Fields.check(in.version() >= OLDEST_VERSION, "version");
        long count = in.readLong();
        long buckets = in.readLong();
        long items = in.readLong();
        long deletions = in.readLong();
        CuckooShape shape = CuckooShape.checked(count, buckets, in.readLong(), in.readLong(), in.readLong());
        CuckooFilter filter = new CuckooFilter(shape, items, deletions);
        for (int i = 0; i < count; i++) {
            Fields.check(in.readLong() == shape.bytesOf(i) / shape.bucketSize(), "dimensions");
            filter.append(Table.load(in, shape.bytesOf(i)));
        }
        return filter;
    }

    /** The first chunk of CF.SCANDUMP. */
    byte[] header() {
        byte[] header = new byte[HEADER_BYTES];
        ByteBuffer out = Fields.littleEndian(header);
        out.putLong(items).putLong(shape.buckets()).putLong(deletions).putLong(layers.size());
        out.putChar((char) shape.bucketSize())
                .putChar((char) shape.maxIterations())
                .putChar((char) shape.expansion());
        return header;
    }

    /** Returns a filter with empty cells. Tells {@code room} the bytes of all layers before it allocates any. */
    static CuckooFilter ofHeader(byte[] header, LongConsumer room) throws RdbFormatException {
        ByteBuffer in = Fields.littleEndian(header);
        long items = in.getLong();
        long buckets = in.getLong();
        long deletions = in.getLong();
        long count = in.getLong();
        CuckooShape shape = CuckooShape.checked(count, buckets, in.getChar(), in.getChar(), in.getChar());
        CuckooFilter filter = new CuckooFilter(shape, items, deletions);
        room.accept(IntStream.range(0, (int) count)
                .mapToLong(filter::footprintOfLayer)
                .sum());
        while (filter.layerCount() < count) {
            filter.grow();
        }
        return filter;
    }
}
