package dev.rondo.compat.simulation.disk;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Draws which unsynced changes survive one power cut. The outcomes are those of Pillai et al., "All File Systems Are
 * Not Created Equal", OSDI 2014. A style comes first, because a coin for each sector would rarely keep or lose all.
 */
final class PowerCut {
    private enum Style {
        NOTHING_LOST,
        EVERYTHING_LOST,
        /** All names survive, but no content does: the empty file after a rename without a sync. */
        CONTENT_LOST,
        PREFIX_KEPT,
        RANDOM_SECTORS
    }

    private final SplittableRandom random;
    private final Style style;

    PowerCut(SplittableRandom random) {
        this(random, Style.values()[random.nextInt(Style.values().length)]);
    }

    private PowerCut(SplittableRandom random, Style style) {
        this.random = random;
        this.style = style;
    }

    static PowerCut losingAll(SplittableRandom random) {
        return new PowerCut(random, Style.EVERYTHING_LOST);
    }

    /** How many of the oldest changes to names survive. */
    int survivingNames(int changes) {
        return switch (style) {
            case NOTHING_LOST, CONTENT_LOST -> changes;
            case EVERYTHING_LOST -> 0;
            case PREFIX_KEPT, RANDOM_SECTORS -> random.nextInt(changes + 1);
        };
    }

    /** Applies a part of the unsynced changes of a file to its durable content. */
    void tear(Pages durable, List<ContentChange> unsynced) {
        BooleanSupplier survives =
                survivors(unsynced.stream().mapToLong(ContentChange::parts).sum());
        long shortest = durable.length();
        long longest = durable.length();
        for (ContentChange change : unsynced) {
            if (!(change instanceof ContentChange.Truncation)) {
                change.applyParts(durable, survives);
                longest = Math.max(longest, change.end());
            } else if (survives.getAsBoolean()) {
                change.apply(durable);
                shortest = Math.min(shortest, change.end());
                longest = Math.min(longest, change.end());
            }
        }
        durable.resize(length(shortest, durable.length(), longest));
    }

    private BooleanSupplier survivors(long parts) {
        return switch (style) {
            case NOTHING_LOST -> () -> true;
            case EVERYTHING_LOST, CONTENT_LOST -> () -> false;
            case PREFIX_KEPT -> {
                long[] left = {random.nextLong(parts + 1)};
                yield () -> left[0]-- > 0;
            }
            case RANDOM_SECTORS -> {
                double share = random.nextDouble();
                yield () -> random.nextDouble() < share;
            }
        };
    }

    /** The length reaches the disk on its own. So it may hide sectors that survive, or show lost ones as zeros. */
    private long length(long shortest, long written, long longest) {
        if (style != Style.PREFIX_KEPT && style != Style.RANDOM_SECTORS) {
            return written;
        }
        return switch (random.nextInt(4)) {
            case 0 -> longest;
            case 1 -> random.nextLong(shortest, longest + 1);
            case 2 -> random.nextLong(shortest, written + 1);
            default -> written;
        };
    }
}
