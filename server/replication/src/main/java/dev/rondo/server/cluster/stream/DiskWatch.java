package dev.rondo.server.cluster.stream;

import dev.rondo.membership.MemberState;
import dev.rondo.server.persistence.aof.file.AofFailure;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a node hand over its slots while its disk fails, and take part again when the disk has worked for a while.
 * Each failure costs clients some writes. So the node waits twice as long after each relapse.
 *
 * <p>One thread calls {@link #tick}. Any thread may ask for the {@link #outage}.
 */
public final class DiskWatch {
    private static final Logger log = LoggerFactory.getLogger(DiskWatch.class);
    private static final long FIRST_PROBATION_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_PROBATION_NS = TimeUnit.MINUTES.toNanos(5);
    /** A failure after this time without one is no relapse. */
    private static final long RECOVERED_NS = TimeUnit.MINUTES.toNanos(15);

    private final Consumer<MemberState> announce;
    private volatile @Nullable String outage;
    private long failedAtNs;
    private long probationNs; // 0 until the first failure

    /** @param announce tells the planner whether this node can have slots */
    public DiskWatch(Consumer<MemberState> announce) {
        this.announce = announce;
    }

    /**
     * Must be called several times a second.
     *
     * @param failure why the AOF can't be written; null if it can
     */
    public void tick(@Nullable AofFailure failure, long nowNs) {
        if (failure != null) {
            if (outage == null) {
                begin(failure, nowNs);
            }
            failedAtNs = nowNs;
        } else if (outage != null && nowNs - failedAtNs >= probationNs) {
            outage = null;
            announce.accept(MemberState.UP);
            log.info("The disk works again, so this node takes its slots back");
        }
    }

    private void begin(AofFailure failure, long nowNs) {
        boolean isRelapse = probationNs > 0 && nowNs - failedAtNs < RECOVERED_NS;
        probationNs = isRelapse ? Math.min(MAX_PROBATION_NS, 2 * probationNs) : FIRST_PROBATION_NS;
        outage = "The disk of the node is full or failing: " + failure.reason() + ".";
        announce.accept(MemberState.UNFIT);
        log.error(
                "This node hands over its slots until its disk has worked for {} s, because {}",
                TimeUnit.NANOSECONDS.toSeconds(probationNs),
                failure.reason());
    }

    /** Why the node takes no slots, as a sentence; null if the disk is no reason. */
    public @Nullable String outage() {
        return outage;
    }
}
