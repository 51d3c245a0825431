package dev.rondo.server.modules.filters;

import dev.rondo.server.encoding.MurmurHash;
import dev.rondo.server.rdb.ModuleReader;
import dev.rondo.server.rdb.RdbFormatException;

/** The dimensions of a Count-Min or Top-K sketch. An item has one cell in each of {@code depth} rows. */
record Grid(int width, int depth) {
    /** Each row costs one hash of the item. Even the lowest probability of an error needs far fewer rows. */
    static final int MAX_DEPTH = 4096;

    private static final int STEPS_PER_CELL = 32;

    static boolean fits(long width, long depth, int cellBytes) {
        return depth >= 1 && depth <= MAX_DEPTH && width >= 1 && width <= Table.MAX_BYTES / cellBytes / depth;
    }

    static Grid load(ModuleReader in, int cellBytes) throws RdbFormatException {
        long width = in.readLong();
        long depth = in.readLong();
        Fields.check(fits(width, depth, cellBytes), "dimensions");
        return new Grid((int) width, (int) depth);
    }

    void save(FieldWriter out) {
        out.writeLong(width);
        out.writeLong(depth);
    }

    long cells() {
        return (long) width * depth;
    }

    /** The {@link StepBudget} to find and change the cells of an item. */
    long steps(byte[] item) {
        return (long) depth * (STEPS_PER_CELL + item.length / Integer.BYTES);
    }

    int cell(int row, byte[] item) {
        return row * width + (int) (MurmurHash.hash32(item, row) % width);
    }
}
