package dev.rondo.server.modules.filters;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * A scalable Bloom filter (Almeida and others, "Scalable Bloom Filters", 2007). Items go into the newest layer. When it
 * has reached its capacity, the filter gets a layer with a lower error rate, so that the sum of the rates has a limit.
 */
final class BloomFilter extends Value implements FieldWriter.Source {
    /** More than Redis can reach: an error rate is 0 after it was halved 1,075 times. */
    static final int MAX_LAYERS = 2048;

    static final long NO_EXPANSION = 0;
    /** The limit of Valkey. */
    static final long MAX_EXPANSION = 0xffff_ffffL;

    private static final int OBJECT_BYTES = 176;

    private final BloomScheme scheme;
    private final long expansion;
    private final List<BloomLayer> layers = new ArrayList<>(1);
    private long footprintBytes = OBJECT_BYTES;
    private long hashes; // of all layers

    BloomFilter(BloomScheme scheme, long expansion, List<BloomLayer> layers) {
        this.scheme = scheme;
        this.expansion = expansion;
        layers.forEach(this::append);
    }

    private void append(BloomLayer layer) {
        layers.add(layer);
        hashes += layer.shape().hashes();
        footprintBytes += layer.shape().footprintBytes();
    }

    BloomScheme scheme() {
        return scheme;
    }

    /** The factor between the capacities of two layers, or {@link #NO_EXPANSION}. */
    long expansion() {
        return expansion;
    }

    /** The oldest is first. */
    List<BloomLayer> layers() {
        return layers;
    }

    List<Table> tables() {
        return layers.stream().map(BloomLayer::table).toList();
    }

    long capacity() {
        return layers.stream().mapToLong(layer -> layer.shape().capacity()).sum();
    }

    /** The {@link StepBudget} for one item. */
    long steps() {
        return hashes;
    }

    boolean contains(byte[] item) {
        return contains(scheme.hash(item));
    }

    private boolean contains(BloomScheme.Probes probes) {
        for (int i = layers.size() - 1; i >= 0; i--) {
            if (layers.get(i).contains(probes)) {
                return true;
            }
        }
        return false;
    }

    /** Asks {@code room} for the bytes of a new layer. */
    Insertion add(byte[] item, LongPredicate room) {
        BloomScheme.Probes probes = scheme.hash(item);
        if (contains(probes)) {
            return Insertion.PRESENT;
        }
        BloomLayer newest = layers.getLast();
        if (newest.items() >= newest.shape().capacity()) {
            if (expansion == NO_EXPANSION) {
                return Insertion.FULL;
            }
            BloomShape next = scheme.shapeAfter(newest.shape(), expansion);
            if (layers.size() == MAX_LAYERS || !next.isValid()) {
                return Insertion.TOO_LARGE;
            } else if (!room.test(next.footprintBytes())) {
                return Insertion.NO_MEMORY;
            }
            newest = scheme.emptyLayer(next);
            append(newest);
        }
        newest.add(probes);
        return Insertion.ADDED;
    }

    @Override
    public DataType<?> type() {
        return scheme.type();
    }

    @Override
    public long size() {
        return layers.stream().mapToLong(BloomLayer::items).sum();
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
    public BloomFilter copy() {
        return new BloomFilter(
                scheme, expansion, layers.stream().map(BloomLayer::copy).toList());
    }

    @Override
    public void save(FieldWriter out) {
        scheme.save(this, out);
    }
}
