package dev.rondo.server.types.geo;

import dev.rondo.server.types.zset.SortedSetValue;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/**
 * A polygon, as in Valkey. Its edges are straight in longitude and latitude, and never cross the date line.
 *
 * @param center the mean direction of the vertices, seen from the center of the earth
 */
record GeoPolygon(List<GeoPoint> vertices, GeoPoint center) implements GeoShape {
    private static final GeoCell WHOLE_MAP = new GeoCell(0, 0, 0);

    static GeoPolygon of(List<GeoPoint> vertices) {
        double x = 0;
        double y = 0;
        double z = 0;
        for (GeoPoint vertex : vertices) {
            double longitude = GeoPoint.radians(vertex.longitude());
            double latitude = GeoPoint.radians(vertex.latitude());
            x += StrictMath.cos(latitude) * StrictMath.cos(longitude);
            y += StrictMath.cos(latitude) * StrictMath.sin(longitude);
            z += StrictMath.sin(latitude);
        }
        GeoPoint center = new GeoPoint(
                GeoPoint.degrees(StrictMath.atan2(y, x)),
                GeoPoint.degrees(StrictMath.atan2(z, StrictMath.hypot(x, y))));
        return new GeoPolygon(vertices, center);
    }

    /** A point is inside if the way from it to the east crosses an odd number of edges. */
    @Override
    public double metersTo(GeoPoint point) {
        int crossings = 0;
        GeoPoint from = vertices.getLast();
        for (GeoPoint to : vertices) {
            if ((from.latitude() > point.latitude()) != (to.latitude() > point.latitude())) {
                double share = (point.latitude() - to.latitude()) / (from.latitude() - to.latitude());
                crossings += point.longitude() < to.longitude() + share * (from.longitude() - to.longitude()) ? 1 : 0;
            }
            from = to;
        }
        return crossings % 2 == 1 ? center.metersTo(point) : Double.NaN;
    }

    /** The center of a very wide polygon can be far outside it. Valkey then misses members. */
    @Override
    public List<GeoCell> cells() {
        if (!center.isValid()) {
            return List.of(WHOLE_MAP);
        }
        DoubleSummaryStatistics longitudes =
                vertices.stream().mapToDouble(GeoPoint::longitude).summaryStatistics();
        DoubleSummaryStatistics latitudes =
                vertices.stream().mapToDouble(GeoPoint::latitude).summaryStatistics();
        GeoBounds bounds =
                new GeoBounds(longitudes.getMin(), latitudes.getMin(), longitudes.getMax(), latitudes.getMax());
        List<GeoCell> cells = bounds.cells(center, bounds.radiusMeters(center));
        return bounds.isCoveredBy(cells) ? cells : List.of(WHOLE_MAP);
    }

    /** How often a search of the set compares a member with an edge. */
    long comparisons(SortedSetValue set) {
        long members = 0;
        for (GeoCell cell : cells()) {
            members += set.countBelow(cell.scoreBehind(), false) - set.countBelow(cell.minScore(), false);
        }
        return members * vertices.size();
    }
}
