package dev.rondo.server.types.list;

import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.Listpack;

/**
 * The maximum size of a list node, as set by {@link Limits#listNodeSize}: a number of elements, or -1 to -5 for 4, 8,
 * 16, 32 or 64 KB. Sizes are those of listpacks. Pure functions.
 */
final class ListNodeLimit {
    private static final int SMALLEST_BYTES = 4096;
    private static final int LARGEST_FORM = -5;
    /** Maximum bytes of a node when only its number of elements is limited. */
    private static final int SAFETY_BYTES = 8192;
    /** Redis's estimate for the bytes of an element besides its data. */
    static final int ELEMENT_OVERHEAD_BYTES = 8;

    private ListNodeLimit() {}

    private static boolean limitsElements(Limits limits) {
        return limits.listNodeSize() >= 0;
    }

    private static int maxElements(Limits limits) {
        return Math.max(1, limits.listNodeSize());
    }

    private static int maxBytes(Limits limits) {
        return SMALLEST_BYTES << -Math.max(limits.listNodeSize(), LARGEST_FORM) - 1;
    }

    static boolean isExceeded(Limits limits, long bytes, long elements) {
        return limitsElements(limits)
                ? bytes > SAFETY_BYTES || elements > maxElements(limits)
                : bytes > maxBytes(limits);
    }

    /**
     * Whether a list that has shrunk to this size becomes a single listpack again. The threshold is half the limit, so
     * that the list doesn't switch back and forth.
     */
    static boolean isWellWithin(Limits limits, long bytes, long elements) {
        return limitsElements(limits) ? elements <= maxElements(limits) / 2 : bytes <= maxBytes(limits) / 2;
    }

    /** Whether an element needs a node of its own. */
    static boolean isLarge(Limits limits, int elementBytes) {
        return elementBytes > (limitsElements(limits) ? SAFETY_BYTES : maxBytes(limits));
    }

    /** Whether the node has room for one more element. */
    static boolean takes(Limits limits, Listpack node, int elementBytes) {
        return !isLarge(limits, elementBytes)
                && !isExceeded(
                        limits, (long) node.sizeBytes() + elementBytes + ELEMENT_OVERHEAD_BYTES, node.count() + 1L);
    }
}
