package dev.rondo.server.metrics;

import org.jspecify.annotations.Nullable;

/** The versions a node reports. */
public final class Version {
    /** The version of Redis that Rondo is compatible with. Clients enable features by it. */
    public static final String REDIS = "8.8.0";

    private Version() {}

    /** {@link #REDIS} as a number, with one byte each for major, minor and patch. */
    public static int redisNumber() {
        int number = 0;
        for (String part : REDIS.split("\\.", -1)) {
            number = number << 8 | Integer.parseInt(part);
        }
        return number;
    }

    /** Rondo's own version, "dev" when it runs from unpackaged classes. */
    public static String rondo() {
        @Nullable String packaged = Version.class.getPackage().getImplementationVersion();
        return packaged == null ? "dev" : packaged;
    }
}
