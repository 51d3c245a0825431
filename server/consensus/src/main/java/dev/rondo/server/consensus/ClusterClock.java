package dev.rondo.server.consensus;

import dev.rondo.membership.NodeId;
import dev.rondo.server.command.Clock;
import dev.rondo.server.consensus.proto.RaftProtos.ClockReading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time by which keys expire. It is that of this machine's clock, unless most other nodes contradict it. A leader
 * with a clock that is an hour ahead would otherwise delete every key with less than an hour to live. Thread-safe.
 *
 * <table>
 *   <caption>The time of this node</caption>
 *   <tr><td>most clocks agree with its own</td><td>its own</td></tr>
 *   <tr><td>most clocks agree with another one</td><td>that one</td></tr>
 *   <tr><td>there is no majority</td><td>counts on from the last majority that any node has known</td></tr>
 *   <tr><td>there has never been one</td><td>its own, but it is not {@linkplain #isAgreed agreed}</td></tr>
 * </table>
 *
 * <p>All times are kept as offsets: Unix time minus the monotonic time of this JVM, in milliseconds.
 */
public final class ClusterClock implements Clock {
    /** Clocks agree if they differ by at most this time. It includes the delay of a message. */
    static final long TOLERANCE_MS = 2000;
    /** Ticks instead of a time, because a pause of this node must not count. */
    static final int MAX_DISPUTED_TICKS = 100;

    private static final Logger log = LoggerFactory.getLogger(ClusterClock.class);
    private static final long FRESH_MS = 1000;
    private static final long NEVER = Long.MAX_VALUE;

    /**
     * What another node has said.
     *
     * @param machine the offset of its machine's clock
     * @param confirmed the offset of the time that it uses, if a majority has ever confirmed that
     */
    private record Reading(long machine, OptionalLong confirmed, long heardAtMs) {}

    private final Clock machine;
    private final LongSupplier nanoTime;
    private final LongSupplier advanceMs;
    private volatile long offsetMs; // changed under the monitor of this, which also guards the next fields
    private final Map<NodeId, Reading> readings = new HashMap<>();
    private volatile long agreedSinceMs = NEVER; // Unix time
    private volatile boolean wasSetBack;
    private volatile boolean hasHeardAnyone;
    private boolean hasLed;
    private boolean hasWarnedOfDispute;
    private boolean isConfirmed;
    private boolean isWrong;
    private int disputedTicks; // in a row, in which most clocks have contradicted this node's time

    /** Begins with the time of this machine. */
    public ClusterClock(Clock machine, LongSupplier nanoTime) {
        this(machine, nanoTime, () -> 0);
    }

    /**
     * A clock that a test can put ahead. The nodes agree on the time without that advance.
     *
     * @param advanceMs the same on all nodes; it only grows
     */
    public ClusterClock(Clock machine, LongSupplier nanoTime, LongSupplier advanceMs) {
        this.advanceMs = advanceMs;
        this.machine = machine;
        this.nanoTime = nanoTime;
        this.offsetMs = machine.nowMs() - monotonicMs();
    }

    @Override
    public long nowMs() {
        return corrected(machine.nowMs()) + advanceMs.getAsLong();
    }

    @Override
    public long nowMicros() {
        long micros = machine.nowMicros();
        return (corrected(micros / 1000) + advanceMs.getAsLong()) * 1000 + micros % 1000;
    }

    /**
     * Whether keys may expire by a time that {@link #nowMs} has returned. A caller may have read it just before the
     * majority corrected this clock. Such a time is older than the agreement, or lies in the future.
     */
    public boolean isAgreed(long readMs) {
        return readMs >= agreedSinceMs && (!wasSetBack || readMs <= nowMs() + TOLERANCE_MS);
    }

    /** Whether this node has compared its clock with another one. Until then, it must not count votes of others. */
    boolean hasHeardAnyone() {
        return hasHeardAnyone;
    }

    /** Called before this node serves a group. If it has needed no vote for that, it is a majority by itself. */
    public synchronized void leads() {
        if (!hasLed) {
            hasLed = true;
            tick();
        }
    }

    /** Also catches a clock that has jumped since the last tick. */
    private long corrected(long machineMs) {
        long expectedMs = monotonicMs() + offsetMs;
        return agree(machineMs, expectedMs) ? machineMs : expectedMs;
    }

    private long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }

    private static boolean agree(long oneMs, long otherMs) {
        return Math.abs(oneMs - otherMs) <= TOLERANCE_MS;
    }

    /** The message for the other nodes. */
    synchronized ClockReading reading() {
        ClockReading.Builder reading = ClockReading.newBuilder().setMachineMs(machine.nowMs());
        return (isConfirmed ? reading.setConfirmedMs(corrected(machine.nowMs())) : reading).build();
    }

    /** Takes the {@link #reading} of another node. */
    synchronized void heard(NodeId from, ClockReading reading) {
        long atMs = monotonicMs();
        OptionalLong confirmed =
                reading.hasConfirmedMs() ? OptionalLong.of(reading.getConfirmedMs() - atMs) : OptionalLong.empty();
        readings.put(from, new Reading(reading.getMachineMs() - atMs, confirmed, atMs));
        if (!isConfirmed) {
            tick(); // at once, because this node may win an election before the next tick
        }
        hasHeardAnyone = true;
    }

    /** Compares the clocks. Must be called several times a second. */
    synchronized void tick() {
        long atMs = monotonicMs();
        long own = machine.nowMs() - atMs;
        readings.values().removeIf(each -> atMs - each.heardAtMs > FRESH_MS);
        long before = offsetMs;
        OptionalLong found = trusted(own);
        disputedTicks = found.isEmpty() || agree(found.getAsLong(), offsetMs) ? 0 : disputedTicks + 1;
        if (found.isPresent()) {
            // A message that was late shows an earlier time. So other clocks set the time back only if they insist.
            boolean mayGoBack = !isConfirmed || found.getAsLong() == own || disputedTicks >= MAX_DISPUTED_TICKS;
            offsetMs = mayGoBack ? found.getAsLong() : Math.max(offsetMs, found.getAsLong());
            isConfirmed = true;
        } else if (!isConfirmed) {
            offsetMs = own;
        }
        wasSetBack |= before - offsetMs > TOLERANCE_MS;
        boolean isOnlyMember = hasLed && !hasHeardAnyone && readings.isEmpty();
        agreedSinceMs = isConfirmed || isOnlyMember ? Math.min(agreedSinceMs, atMs + offsetMs - TOLERANCE_MS) : NEVER;
        report(own);
    }

    /** The offset of a clock that most clocks agree with, if possible this machine's. Empty if none is known. */
    private OptionalLong trusted(long own) {
        List<Long> clocks = new ArrayList<>(List.of(own));
        readings.values().forEach(each -> clocks.add(each.machine));
        for (long clock : clocks) {
            int votes = 0;
            for (long other : clocks) {
                votes += agree(clock, other) ? 1 : 0;
            }
            if (votes > 1 && 2 * votes > clocks.size()) {
                return OptionalLong.of(clock);
            }
        }
        return isConfirmed
                ? OptionalLong.empty()
                : readings.values().stream()
                        .flatMapToLong(each -> each.confirmed.stream())
                        .min();
    }

    private void report(long own) {
        if (!isConfirmed && !readings.isEmpty() && !hasWarnedOfDispute) {
            hasWarnedOfDispute = true;
            log.warn("The clocks of the nodes differ by more than 2 s, or their messages are that late."
                    + " No key expires until most of them agree");
        } else if (isConfirmed && hasWarnedOfDispute) {
            hasWarnedOfDispute = false;
            log.info("The clocks of the nodes agree, so keys expire");
        }
        boolean wasWrong = isWrong;
        isWrong = !agree(own, offsetMs);
        if (isWrong && !wasWrong) {
            log.warn(
                    "The clock of this machine is {} s {} the cluster. Keys expire by the time of the cluster",
                    Math.round(Math.abs(own - offsetMs) / 1000.0),
                    own > offsetMs ? "ahead of" : "behind");
        } else if (wasWrong && !isWrong) {
            log.info("The clock of this machine agrees with the cluster again");
        }
    }
}
