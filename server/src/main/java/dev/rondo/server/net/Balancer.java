package dev.rondo.server.net;

import io.netty.channel.EventLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import jdk.internal.vm.annotation.Contended;
import org.jspecify.annotations.Nullable;

/**
 * Moves connections from an event loop with a backlog to one that has time. Each loop has its own instance.
 *
 * <ol>
 *   <li>A loop has a backlog if {@value #MIN_ROUNDS} rounds in a row have at least {@value #MIN_REQUESTS} requests.
 *   <li>It asks the next one of the other loops for help. That loop agrees if it is busy less than half of the time.
 *   <li>The first loop watches one more round, and then gives away enough connections to make both equally busy.
 * </ol>
 *
 * <p>Requests are counted and not timed. So a loop that is slow because it waits for the processor keeps its clients.
 * Confined to its event loop. A loop answers between its own rounds, so one that hangs gets no connections.
 */
@Contended
final class Balancer {
    static final int MIN_REQUESTS = 2048;
    static final int MIN_ROUNDS = 3;
    static final double MAX_HELPER_LOAD = 0.5;
    /** After it has asked or agreed, a loop does neither for this time. The loads must show the last move first. */
    static final long PAUSE_NS = 5 * LoopLoad.WINDOW_NS;

    /** After this time, the other loop may be busy itself. */
    static final long MAX_OFFER_AGE_NS = 500_000_000;

    /** A connection that may be able to move. */
    interface Movable {
        /**
         * Begins to move to {@code loop}, or returns false. Must be called between two rounds.
         *
         * @param whenLeft runs on the old loop. That loop must handle no input until then
         */
        boolean tryMove(EventLoop loop, Runnable whenLeft);
    }

    /** Another loop's offer to take this share of the requests. */
    private record Help(EventLoop loop, double share, long offeredAtNs) {}

    private final EventLoop loop;
    private final LoopLoad load;
    private final List<Balancer> all;
    private final AtomicReference<@Nullable Balancer> asker = new AtomicReference<>(); // set by other loops
    private final AtomicReference<@Nullable Help> offer = new AtomicReference<>(); // set by other loops
    private final Map<Movable, Integer> watched = new LinkedHashMap<>(); // requests in this round, if there is help
    private int requests; // in this round
    private int longRounds;
    private int lastAsked; // an index of all
    private long pausedAtNs;
    private @Nullable Help help; // the offer for which this round is watched
    private int leaving;

    /** {@code all} has the balancers of all loops, including this one, before the first round. */
    Balancer(EventLoop loop, LoopLoad load, List<Balancer> all, long nowNs) {
        this.loop = loop;
        this.load = load;
        this.all = all;
        this.pausedAtNs = nowNs - PAUSE_NS;
    }

    /** Counts requests that another loop could answer in parallel. */
    void willAnswer(Movable connection, int count) {
        requests += count;
        if (help != null) {
            watched.merge(connection, count, Integer::sum);
        }
    }

    /** Whether connections are leaving. Until they have left, the loop may only run its tasks. */
    boolean isMoving() {
        return leaving > 0;
    }

    /** Called between two rounds. */
    void roundEnded(long nowNs) {
        if (asker.get() != null) {
            answer(asker.getAndSet(null), nowNs);
        }
        if (help != null) {
            giveAway(help, nowNs);
        }
        if (offer.get() != null) {
            help = offer.getAndSet(null);
        }
        longRounds = requests >= MIN_REQUESTS ? Math.min(MIN_ROUNDS, longRounds + 1) : 0;
        requests = 0;
        if (longRounds == MIN_ROUNDS && help == null && !isPaused(nowNs) && all.size() > 1) {
            ask(nowNs);
        }
    }

    private boolean isPaused(long nowNs) {
        return nowNs - pausedAtNs < PAUSE_NS;
    }

    private void ask(long nowNs) {
        do {
            lastAsked = (lastAsked + 1) % all.size();
        } while (all.get(lastAsked) == this);
        Balancer other = all.get(lastAsked);
        pausedAtNs = nowNs;
        if (other.asker.compareAndSet(null, this)) {
            other.loop.execute(() -> {}); // wakes it, so that it ends a round
        }
    }

    private void answer(Balancer busy, long nowNs) {
        if (load.share() < MAX_HELPER_LOAD && !isPaused(nowNs)) {
            pausedAtNs = nowNs;
            busy.offer.set(new Help(loop, (1 - load.share()) / 2, nowNs));
        }
    }

    /** A connection with more requests than the share stays. So a single busy client does not go back and forth. */
    private void giveAway(Help offered, long nowNs) {
        help = null;
        pausedAtNs = nowNs;
        boolean isStillDue = requests >= MIN_REQUESTS && nowNs - offered.offeredAtNs < MAX_OFFER_AGE_NS;
        int left = isStillDue ? (int) (requests * offered.share) : 0;
        try {
            for (Map.Entry<Movable, Integer> each : watched.entrySet()) {
                if (each.getValue() <= left && each.getKey().tryMove(offered.loop, () -> leaving--)) {
                    leaving++;
                    left -= each.getValue();
                }
            }
        } finally {
            watched.clear();
        }
    }
}
