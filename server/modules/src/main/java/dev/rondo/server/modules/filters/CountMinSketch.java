package dev.rondo.server.modules.filters;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.rdb.ModuleReader;
import dev.rondo.server.rdb.RdbFormatException;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A Count-Min sketch (Cormode and Muthukrishnan, "An Improved Data Stream Summary", 2005). Items share counters, so the
 * lowest counter of an item is the best estimate. A counter stops at {@link Table#MAX_COUNTER}.
 */
final class CountMinSketch extends Value implements FieldWriter.Source {
    static final int CELL_BYTES = Integer.BYTES;

    private static final int OBJECT_BYTES = 64;

    private final Grid grid;
    private final Table counters;
    private long total;

    /** One part of a weighted sum. */
    record Term(CountMinSketch sketch, long weight) {}

    CountMinSketch(Grid grid) {
        this(grid, 0, Table.ofZeros(grid.cells() * CELL_BYTES));
    }

    private CountMinSketch(Grid grid, long total, Table counters) {
        this.grid = grid;
        this.total = total;
        this.counters = counters;
    }

    Grid grid() {
        return grid;
    }

    /** The sum of all increments. It wraps around, as in Redis. */
    long total() {
        return total;
    }

    /** Returns the new estimate. */
    long add(byte[] item, long increment) {
        long estimate = Table.MAX_COUNTER;
        for (int row = 0; row < grid.depth(); row++) {
            int cell = grid.cell(row, item);
            long count = counters.counter(cell);
            count += Math.min(increment, Table.MAX_COUNTER - count);
            counters.setCounter(cell, count);
            estimate = Math.min(estimate, count);
        }
        total += increment;
        return estimate;
    }

    long estimate(byte[] item) {
        long estimate = Table.MAX_COUNTER;
        for (int row = 0; row < grid.depth(); row++) {
            estimate = Math.min(estimate, counters.counter(grid.cell(row, item)));
        }
        return estimate;
    }

    /**
     * Replaces the content with a sum of sketches of the same dimensions. This sketch may be among them.
     *
     * @throws ArithmeticException if a count would be out of range; nothing has changed then
     */
    void setToSum(List<Term> terms) {
        long newTotal = terms.stream()
                .mapToLong(term -> Math.multiplyExact(term.sketch.total, term.weight))
                .reduce(0, Math::addExact);
        int cells = (int) grid.cells();
        if (newTotal < 0 || IntStream.range(0, cells).anyMatch(cell -> sumAt(cell, terms) >>> Integer.SIZE != 0)) {
            throw new ArithmeticException("a count is out of range");
        }
        for (int cell = 0; cell < cells; cell++) {
            counters.setCounter(cell, sumAt(cell, terms));
        }
        total = newTotal;
    }

    private static long sumAt(int cell, List<Term> terms) {
        long sum = 0;
        for (int i = 0; i < terms.size(); i++) {
            Term term = terms.get(i);
            sum = Math.addExact(sum, Math.multiplyExact(term.sketch.counters.counter(cell), term.weight));
        }
        return sum;
    }

    @Override
    public DataType<?> type() {
        return FilterType.COUNT_MIN;
    }

    @Override
    public long size() {
        return grid.cells();
    }

    @Override
    public long pieces() {
        return Table.piecesOf(this);
    }

    @Override
    public long footprintBytes() {
        return OBJECT_BYTES + Table.footprintBytes(counters.length());
    }

    @Override
    public CountMinSketch copy() {
        return new CountMinSketch(grid, total, counters.copy());
    }

    @Override
    public void save(FieldWriter out) {
        grid.save(out);
        out.writeLong(total);
        out.writeString(counters.bytes());
    }

    static CountMinSketch load(ModuleReader in) throws RdbFormatException {
        Grid grid = Grid.load(in, CELL_BYTES);
        return new CountMinSketch(grid, in.readLong(), Table.load(in, grid.cells() * CELL_BYTES));
    }
}
