package dev.rondo.server.modules.filters;

import com.dynatrace.hash4j.hashing.Hashing;
import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.MurmurHash;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.rdb.ModuleReader;
import dev.rondo.server.rdb.RdbFormatException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the most frequent items with HeavyKeeper (Gong and others, 2018). A cell has the fingerprint of its owner, and
 * a count. Another item lowers the count with the probability {@code decay^count}, and owns the cell at 0.
 *
 * <p>Chance comes from the number of earlier draws, which is saved with the value. So all copies draw the same numbers.
 */
final class TopK extends Value implements FieldWriter.Source {
    static final int CELL_BYTES = 2 * Integer.BYTES;
    /** An addition searches the whole list. */
    static final int MAX_K = 1 << 20;

    /** A place of the list in the RDB form: fingerprint, length, 8 unused bytes, count, and 4 bytes of padding. */
    static final int PLACE_BYTES = 24;

    private static final int LENGTH_AT = 4;
    private static final int COUNT_AT = 16;
    /** The padding of the first place. Redis never looks at it. */
    private static final int DRAWS_AT = 20;

    private static final int FINGERPRINT_SEED = 1919;
    private static final int OBJECT_BYTES = 96;

    private final Grid grid;
    private final double decay;
    private final Table cells;
    private final TopItems top;
    private int draws;

    TopK(int k, Grid grid, double decay) {
        this(grid, decay, Table.ofZeros(grid.cells() * CELL_BYTES), new TopItems(new TopItems.Item[k]), 0);
    }

    private TopK(Grid grid, double decay, Table cells, TopItems top, int draws) {
        this.grid = grid;
        this.decay = decay;
        this.cells = cells;
        this.top = top;
        this.draws = draws;
    }

    static boolean isDecay(double value) {
        return value > 0 && value <= 1;
    }

    Grid grid() {
        return grid;
    }

    double decay() {
        return decay;
    }

    List<TopItems.Item> ranking() {
        return top.ranking();
    }

    private static long fingerprintOf(byte[] item) {
        return MurmurHash.hash32(item, FINGERPRINT_SEED);
    }

    private long ownerOf(int cell) {
        return cells.counter(2 * cell);
    }

    long countOf(int cell) {
        return cells.counter(2 * cell + 1);
    }

    private void set(int cell, long owner, long count) {
        cells.setCounter(2 * cell, owner);
        cells.setCounter(2 * cell + 1, Math.min(count, Table.MAX_COUNTER));
    }

    private long countFor(long fingerprint, int cell) {
        return ownerOf(cell) == fingerprint ? countOf(cell) : 0;
    }

    boolean isListed(byte[] item) {
        return top.placeOf(item, fingerprintOf(item)) >= 0;
    }

    long estimate(byte[] item) {
        long fingerprint = fingerprintOf(item);
        long estimate = 0;
        for (int row = 0; row < grid.depth(); row++) {
            estimate = Math.max(estimate, countFor(fingerprint, grid.cell(row, item)));
        }
        return estimate;
    }

    /** The {@link StepBudget} of {@link #add}. */
    long stepsToAdd(byte[] item) {
        return grid.steps(item) + top.capacity();
    }

    /** Returns the item that has left the list for this one, or null. */
    byte @Nullable [] add(byte[] item, long increment) {
        long fingerprint = fingerprintOf(item);
        long estimate = 0;
        for (int row = 0; row < grid.depth(); row++) {
            int cell = grid.cell(row, item);
            if (countOf(cell) == 0 || ownerOf(cell) == fingerprint) {
                set(cell, fingerprint, countOf(cell) + increment);
            } else {
                challenge(cell, fingerprint, increment);
            }
            estimate = Math.max(estimate, countFor(fingerprint, cell));
        }
        return top.offer(new TopItems.Item(item, fingerprint, estimate));
    }

    /**
     * Makes all attempts on the cell of another item in one step. A decrement from the count c takes {@code decay^-c}
     * attempts on average. The sum of this geometric series tells how far the attempts reach. Chance decides only the
     * fraction, so a single attempt follows the rule of the paper exactly.
     */
    private void challenge(int cell, long challenger, long attempts) {
        long count = countOf(cell);
        double probability = StrictMath.pow(decay, (double) count);
        double reach = attempts * probability;
        if (reach > 1 && decay < 1) {
            reach = StrictMath.log1p(-Math.min(1, reach * (1 - decay))) / StrictMath.log(decay);
        }
        long decrements = (long) (reach + draw());
        if (decrements >= count) {
            long spent = decay < 1 ? Math.round((1 / probability - 1) / (1 - decay)) : count;
            set(cell, challenger, 1 + Math.max(0, attempts - spent));
        } else if (decrements > 0) {
            set(cell, ownerOf(cell), count - decrements);
        }
    }

    /** A number from 0 to less than 1. */
    private double draw() {
        return (Hashing.komihash5_0().hashIntToLong(draws++) >>> Integer.SIZE) * 0x1p-32;
    }

    @Override
    public DataType<?> type() {
        return FilterType.TOP_K;
    }

    /** The k of the sketch. */
    @Override
    public long size() {
        return top.capacity();
    }

    @Override
    public long pieces() {
        return Table.piecesOf(this);
    }

    @Override
    public long footprintBytes() {
        return OBJECT_BYTES + Table.footprintBytes(cells.length()) + top.footprintBytes();
    }

    @Override
    public TopK copy() {
        return new TopK(grid, decay, cells.copy(), top.copy(), draws);
    }

    @Override
    public void save(FieldWriter out) {
        out.writeLong(top.capacity());
        grid.save(out);
        out.writeDouble(decay);
        out.writeString(cells.bytes());
        out.writeString(StringBytes.of(places()));
        out.writeEach(top.capacity(), place -> {
            TopItems.Item item = top.at(place);
            byte[] name = item == null ? new byte[0] : item.name();
            out.writeString(StringBytes.of(Arrays.copyOf(name, name.length + 1))); // as a string of C
        });
    }

    private byte[] places() {
        byte[] places = new byte[top.capacity() * PLACE_BYTES];
        ByteBuffer out = Fields.littleEndian(places).putInt(DRAWS_AT, draws);
        for (int at = 0; at < places.length; at += PLACE_BYTES) {
            TopItems.Item item = top.at(at / PLACE_BYTES);
            if (item != null) {
                out.putInt(at, (int) item.fingerprint());
                out.putInt(at + LENGTH_AT, item.name().length);
                out.putInt(at + COUNT_AT, (int) item.count());
            }
        }
        return places;
    }

    static TopK load(ModuleReader in) throws RdbFormatException {
        int k = Fields.positive(in.readCount(), MAX_K, "k");
        Grid grid = Grid.load(in, CELL_BYTES);
        double decay = in.readDouble();
        Fields.check(isDecay(decay), "decay");
        Table cells = Table.load(in, grid.cells() * CELL_BYTES);
        ByteBuffer places = Fields.littleEndian(in.readString());
        Fields.check(places.remaining() == k * PLACE_BYTES, "list");
        TopItems.@Nullable Item[] heap = new TopItems.Item[k];
        for (int place = 0; place < k; place++) {
            byte[] name = in.readString();
            Fields.check(name.length > 0 && name[name.length - 1] == 0, "item");
            long fingerprint = Integer.toUnsignedLong(places.getInt(place * PLACE_BYTES));
            long count = Integer.toUnsignedLong(places.getInt(place * PLACE_BYTES + COUNT_AT));
            if (name.length > 1 || fingerprint != 0) { // the empty string has a fingerprint, an unused place has none
                heap[place] = new TopItems.Item(Arrays.copyOf(name, name.length - 1), fingerprint, count);
            }
        }
        return new TopK(grid, decay, cells, new TopItems(heap), places.getInt(DRAWS_AT));
    }
}
