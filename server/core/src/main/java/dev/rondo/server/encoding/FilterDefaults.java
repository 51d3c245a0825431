package dev.rondo.server.encoding;

/**
 * The dimensions of a new Bloom or Cuckoo filter if its command names none, with the directives that set them.
 * Immutable.
 *
 * @param bloomErrorRate bf-error-rate
 * @param bloomCapacity bf-initial-size
 * @param bloomExpansion bf-expansion-factor
 * @param cuckooCapacity cf-initial-size
 * @param cuckooBucketSize cf-bucket-size
 * @param cuckooIterations cf-max-iterations
 * @param cuckooExpansion cf-expansion-factor
 * @param cuckooMaxLayers cf-max-expansions, which applies to existing filters too
 */
public record FilterDefaults(
        double bloomErrorRate,
        int bloomCapacity,
        int bloomExpansion,
        int cuckooCapacity,
        int cuckooBucketSize,
        int cuckooIterations,
        int cuckooExpansion,
        int cuckooMaxLayers) {
    /** The defaults of Redis 8. */
    public static final FilterDefaults DEFAULT = new FilterDefaults(0.01, 100, 2, 1024, 2, 20, 1, 32);

    /** A higher rate is lowered to this one. */
    public static final double MAX_ERROR_RATE = 0.25;

    public static final int MAX_CAPACITY = 1 << 30;
    public static final int MAX_EXPANSION = 32_768;
    public static final int MAX_BUCKET_SIZE = 255;
    public static final int MAX_ITERATIONS = 65_535;
}
