package dev.rondo.server.types.geo;

/**
 * A point on the earth in degrees. Longitudes range from -180 to 180, latitudes to the limits of the Web Mercator
 * projection (EPSG:3857).
 *
 * <p>Sorted sets store points as scores. A score is an integer of 52 bits that interleaves longitude and latitude, each
 * as a fraction of 26 bits. So points near each other mostly have similar scores.
 */
public record GeoPoint(double longitude, double latitude) {
    public static final double MAX_LONGITUDE = 180;
    public static final double MAX_LATITUDE = 85.05112878;
    /** The bits of each coordinate in a score. */
    public static final int SCORE_STEP = 26;

    static final double EARTH_RADIUS_METERS = 6372797.560856;
    private static final double RADIANS_PER_DEGREE = Math.PI / 180.0;

    private static final String GEOHASH_DIGITS = "0123456789bcdefghjkmnpqrstuvwxyz";
    private static final int GEOHASH_CHARS = 11;
    private static final int BITS_PER_CHAR = 5;
    private static final double GEOHASH_MAX_LATITUDE = 90;
    private static final double TWO_TO_63 = 0x1p63;

    public boolean isValid() {
        return Math.abs(longitude) <= MAX_LONGITUDE && Math.abs(latitude) <= MAX_LATITUDE;
    }

    // ---- scores ----

    /** The score of a valid point. */
    public double score() {
        return GeoCell.of(this, SCORE_STEP).bits();
    }

    /** The point of any score: the center of its cell, which measures a meter or less. */
    public static GeoPoint ofScore(double score) {
        GeoCell cell = GeoCell.ofBits(unsigned(score), SCORE_STEP);
        double longitude = (cell.west() + cell.east()) / 2;
        double latitude = (cell.south() + cell.north()) / 2;
        return new GeoPoint(clamp(longitude, MAX_LONGITUDE), clamp(latitude, MAX_LATITUDE));
    }

    private static double clamp(double degrees, double most) {
        return Math.clamp(degrees, -most, most);
    }

    /** Converts a score to an unsigned integer as Redis's processor does: values out of range become 2^63 or 0. */
    private static long unsigned(double score) {
        return score >= TWO_TO_63 ? signed(score - TWO_TO_63) ^ Long.MIN_VALUE : signed(score);
    }

    private static long signed(double score) {
        return score >= -TWO_TO_63 && score < TWO_TO_63 ? (long) score : Long.MIN_VALUE;
    }

    /** The standard geohash, with latitudes from -90 to 90. */
    public String geohash() {
        long bits = GeoCell.interleave(
                GeoCell.fraction(latitude, GEOHASH_MAX_LATITUDE, SCORE_STEP),
                GeoCell.fraction(longitude, MAX_LONGITUDE, SCORE_STEP));
        StringBuilder text = new StringBuilder(GEOHASH_CHARS);
        for (int i = 1; i < GEOHASH_CHARS; i++) {
            int digit = (int) (bits >>> 2 * SCORE_STEP - i * BITS_PER_CHAR) & 0x1f;
            text.append(GEOHASH_DIGITS.charAt(digit));
        }
        return text.append(GEOHASH_DIGITS.charAt(0)).toString(); // 52 bits don't fill the last character
    }

    // ---- distances ----

    /** The distance in meters on the surface of a sphere (haversine formula). */
    public double metersTo(GeoPoint other) {
        double v = Trigonometry.sin((radians(other.longitude) - radians(longitude)) / 2);
        double here = radians(latitude);
        double there = radians(other.latitude);
        double u = Trigonometry.sin((there - here) / 2);
        double a = u * u + Trigonometry.cos(here) * Trigonometry.cos(there) * v * v;
        return 2.0 * EARTH_RADIUS_METERS * Trigonometry.asin(Math.sqrt(a));
    }

    static double radians(double degrees) {
        return degrees * RADIANS_PER_DEGREE;
    }

    static double degrees(double radians) {
        return radians / RADIANS_PER_DEGREE;
    }
}
