package dev.rondo.server.types.geo;

/**
 * A cell of the grid that divides the map into 2^step columns and 2^step rows. Immutable.
 *
 * @param column counted from the west
 * @param row counted from the south
 */
record GeoCell(long column, long row, int step) {
    /** The cell that contains a valid point. */
    static GeoCell of(GeoPoint point, int step) {
        return new GeoCell(
                fraction(point.longitude(), GeoPoint.MAX_LONGITUDE, step),
                fraction(point.latitude(), GeoPoint.MAX_LATITUDE, step),
                step);
    }

    static GeoCell ofBits(long bits, int step) {
        return new GeoCell(everySecond(bits >>> 1), everySecond(bits), step);
    }

    /** The position of {@code degrees} between {@code -most} and {@code most}, in units of 1/2^step. */
    static long fraction(double degrees, double most, int step) {
        return (long) ((degrees + most) / (2 * most) * (1L << step)) & 0xffff_ffffL;
    }

    /** The interleaved bits of column and row. The lowest bit belongs to the row. */
    long bits() {
        return interleave(row, column);
    }

    static long interleave(long even, long odd) {
        return spread(even) | spread(odd) << 1;
    }

    /** Inserts a zero before each of the 32 lowest bits. */
    private static long spread(long bits) {
        long x = bits & 0xffff_ffffL;
        x = (x | x << 16) & 0x0000_ffff_0000_ffffL;
        x = (x | x << 8) & 0x00ff_00ff_00ff_00ffL;
        x = (x | x << 4) & 0x0f0f_0f0f_0f0f_0f0fL;
        x = (x | x << 2) & 0x3333_3333_3333_3333L;
        return (x | x << 1) & 0x5555_5555_5555_5555L;
    }

    private static long everySecond(long bits) {
        long x = bits & 0x5555_5555_5555_5555L;
        x = (x | x >>> 1) & 0x3333_3333_3333_3333L;
        x = (x | x >>> 2) & 0x0f0f_0f0f_0f0f_0f0fL;
        x = (x | x >>> 4) & 0x00ff_00ff_00ff_00ffL;
        x = (x | x >>> 8) & 0x0000_ffff_0000_ffffL;
        return (x | x >>> 16) & 0xffff_ffffL;
    }

    /**
     * The cell that is this many columns and rows away. The first cell follows the last. Points exactly on the eastern
     * or northern edge are in an extra column or row, which a move by 0 keeps.
     */
    GeoCell moved(int columns, int rows) {
        long mask = (1L << step) - 1;
        return new GeoCell(columns == 0 ? column : column + columns & mask, rows == 0 ? row : row + rows & mask, step);
    }

    /** The lowest score of a point in the cell. */
    double minScore() {
        return bits() << 2 * (GeoPoint.SCORE_STEP - step);
    }

    /** The lowest score above those of the cell. */
    double scoreBehind() {
        return bits() + 1 << 2 * (GeoPoint.SCORE_STEP - step);
    }

    double west() {
        return edge(column, GeoPoint.MAX_LONGITUDE);
    }

    double east() {
        return edge(column + 1, GeoPoint.MAX_LONGITUDE);
    }

    double south() {
        return edge(row, GeoPoint.MAX_LATITUDE);
    }

    double north() {
        return edge(row + 1, GeoPoint.MAX_LATITUDE);
    }

    private double edge(long index, double most) {
        return -most + index * 1.0 / (1L << step) * (2 * most);
    }
}
