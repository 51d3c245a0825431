package dev.rondo.server.types.geo;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A box around a shape, in degrees. Near the poles, it can extend far beyond the map. */
record GeoBounds(double west, double south, double east, double north) {
    /** Half the earth's circumference at the equator. */
    private static final double MERCATOR_MAX = 20037726.37;

    private static final double HIGH_LATITUDE = 66;
    private static final double HIGHEST_LATITUDE = 80;

    /** The search order of the cells around the middle one, as distances in columns and rows. */
    private static final int[][] AROUND = {{0, 0}, {0, 1}, {0, -1}, {1, 0}, {-1, 0}, {1, 1}, {-1, 1}, {1, -1}, {-1, -1}
    };

    /** The lengths are in meters. */
    static GeoBounds around(GeoPoint center, double halfWidth, double halfHeight) {
        double latitude = center.latitude();
        double latitudes = GeoPoint.degrees(halfHeight / GeoPoint.EARTH_RADIUS_METERS);
        double nearerToThePole = latitude < 0 ? latitude - latitudes : latitude + latitudes;
        double longitudes = GeoPoint.degrees(
                halfWidth / GeoPoint.EARTH_RADIUS_METERS / StrictMath.cos(GeoPoint.radians(nearerToThePole)));
        return new GeoBounds(
                center.longitude() - longitudes,
                latitude - latitudes,
                center.longitude() + longitudes,
                latitude + latitudes);
    }

    /** The cell of a shape's center, and those of its neighbours that these bounds need. */
    List<GeoCell> cells(GeoPoint center, double radiusMeters) {
        int step = step(center, radiusMeters);
        GeoCell middle = GeoCell.of(center, step);
        boolean tooSmall = middle.moved(0, 1).north() < north
                || middle.moved(0, -1).south() > south
                || middle.moved(1, 0).east() < east
                || middle.moved(-1, 0).west() > west;
        if (tooSmall && step > 1) {
            step--;
            middle = GeoCell.of(center, step);
        }
        List<GeoCell> cells = new ArrayList<>(AROUND.length);
        GeoCell last = null;
        for (int[] away : AROUND) {
            if (step >= 2 && isNeedless(middle, away[0], away[1])) {
                continue;
            }
            GeoCell cell = middle.moved(away[0], away[1]);
            if (!cell.equals(last)) { // in a coarse grid one cell may be the neighbour on both sides
                cells.add(cell);
            }
            last = cells.size() > 1 ? cell : null;
        }
        return cells;
    }

    /** Whether these cells of one grid cover the bounds, which must be on the map. */
    boolean isCoveredBy(List<GeoCell> cells) {
        int step = cells.get(0).step();
        GeoCell first = GeoCell.of(new GeoPoint(west, south), step);
        GeoCell last = GeoCell.of(new GeoPoint(east, north), step);
        for (long column = first.column(); column <= last.column(); column++) {
            for (long row = first.row(); row <= last.row(); row++) {
                if (!cells.contains(new GeoCell(column, row, step))) {
                    return false;
                }
            }
        }
        return true;
    }

    /** The distance from a point to the farthest corner. */
    double radiusMeters(GeoPoint center) {
        return Stream.of(
                        new GeoPoint(west, south),
                        new GeoPoint(west, north),
                        new GeoPoint(east, south),
                        new GeoPoint(east, north))
                .mapToDouble(center::metersTo)
                .max()
                .orElseThrow();
    }

    /** Whether a cell need not be searched, because the bounds end within the middle cell on the side of that cell. */
    private boolean isNeedless(GeoCell middle, int columns, int rows) {
        return rows < 0 && middle.south() < south
                || rows > 0 && middle.north() > north
                || columns < 0 && middle.west() < west
                || columns > 0 && middle.east() > east;
    }

    /** A grid step at which a few cells around the center cover the shape. */
    private static int step(GeoPoint center, double radiusMeters) {
        double meters = radiusMeters;
        if (meters == 0) {
            return GeoPoint.SCORE_STEP;
        }
        int step = 1;
        for (; meters < MERCATOR_MAX; meters *= 2) {
            step++;
        }
        step -= 2;
        double latitude = Math.abs(center.latitude());
        step -= latitude > HIGHEST_LATITUDE ? 2 : latitude > HIGH_LATITUDE ? 1 : 0;
        return Math.clamp(step, 1, GeoPoint.SCORE_STEP);
    }
}
