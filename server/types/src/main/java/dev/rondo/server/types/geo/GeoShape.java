package dev.rondo.server.types.geo;

import dev.rondo.server.types.zset.SortedSetValue;
import java.util.List;

/** An area to search for points. Immutable. */
sealed interface GeoShape permits GeoShape.Circle, GeoShape.Box, GeoPolygon {
    /** Receives the members in the shape. Returns whether to continue. */
    @FunctionalInterface
    interface Visitor {
        boolean visit(byte[] member, double score, GeoPoint point, double meters);
    }

    /** The distance from the center to a point in the shape; NaN if the point is outside. */
    double metersTo(GeoPoint point);

    /** The cells to search, in Redis's order. */
    List<GeoCell> cells();

    /**
     * Visits the members of the set that are in the shape. The order is Redis's: cell by cell, and by score within a
     * cell.
     */
    default void search(SortedSetValue set, Visitor visitor) {
        boolean[] goesOn = {true};
        for (GeoCell cell : cells()) {
            double end = cell.scoreBehind();
            int from = set.countBelow(cell.minScore(), false);
            set.forEach(from, false, (member, score) -> {
                if (score >= end) {
                    return false;
                }
                GeoPoint point = GeoPoint.ofScore(score);
                double meters = metersTo(point);
                goesOn[0] = Double.isNaN(meters) || visitor.visit(member, score, point, meters);
                return goesOn[0];
            });
            if (!goesOn[0]) {
                return;
            }
        }
    }

    /** The points up to a distance from the center. */
    record Circle(GeoPoint center, double radiusMeters) implements GeoShape {
        @Override
        public double metersTo(GeoPoint point) {
            double meters = center.metersTo(point);
            return meters > radiusMeters ? Double.NaN : meters;
        }

        @Override
        public List<GeoCell> cells() {
            return GeoBounds.around(center, radiusMeters, radiusMeters).cells(center, radiusMeters);
        }
    }

    /** A box with sides parallel to those of the map. */
    record Box(GeoPoint center, double width, double height, double metersPerUnit) implements GeoShape {
        @Override
        public double metersTo(GeoPoint point) {
            double latitudes = GeoPoint.radians(center.latitude()) - GeoPoint.radians(point.latitude());
            if (GeoPoint.EARTH_RADIUS_METERS * Math.abs(latitudes) > height * metersPerUnit / 2) {
                return Double.NaN;
            }
            double eastWest = point.metersTo(new GeoPoint(center.longitude(), point.latitude()));
            return eastWest > width * metersPerUnit / 2 ? Double.NaN : center.metersTo(point);
        }

        @Override
        public List<GeoCell> cells() {
            double halfWidth = width / 2;
            double halfHeight = height / 2;
            return GeoBounds.around(center, metersPerUnit * halfWidth, metersPerUnit * halfHeight)
                    .cells(center, Math.sqrt(halfWidth * halfWidth + halfHeight * halfHeight) * metersPerUnit);
        }
    }
}
