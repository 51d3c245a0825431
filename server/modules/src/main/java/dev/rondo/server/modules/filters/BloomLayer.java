package dev.rondo.server.modules.filters;

/** A Bloom filter of fixed size. Redis calls it a sub-filter. The lowest bit of each byte comes first. */
final class BloomLayer {
    private final BloomShape shape;
    private final Table table;
    private long items;

    BloomLayer(BloomShape shape, Table table, long items) {
        this.shape = shape;
        this.table = table;
        this.items = items;
    }

    BloomShape shape() {
        return shape;
    }

    Table table() {
        return table;
    }

    long items() {
        return items;
    }

    boolean contains(BloomScheme.Probes probes) {
        for (int i = 0; i < shape.hashes(); i++) {
            long bit = probes.bit(i, shape.bits());
            if ((table.get((int) (bit / Byte.SIZE)) & maskOf(bit)) == 0) {
                return false;
            }
        }
        return true;
    }

    void add(BloomScheme.Probes probes) {
        for (int i = 0; i < shape.hashes(); i++) {
            long bit = probes.bit(i, shape.bits());
            int index = (int) (bit / Byte.SIZE);
            table.set(index, table.get(index) | maskOf(bit));
        }
        items++;
    }

    private static int maskOf(long bit) {
        return 1 << (int) (bit % Byte.SIZE);
    }

    BloomLayer copy() {
        return new BloomLayer(shape, table.copy(), items);
    }
}
