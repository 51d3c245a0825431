package dev.rondo.server.net;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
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
 * Confined to its event loop. Balancers talk by tasks, so a loop that hangs gets no connections.
 */
@Contended
final class Balancer {
    static final int MIN_REQUESTS = 2048;
    static final int MIN_ROUNDS = 3;
    static final double MAX_HELPER_LOAD = 0.5;
    /** After it has asked or agreed, a loop does neither for this time. The loads must show the last move first. */
    static final long PAUSE_NS = 5 * LoopLoad.WINDOW_NS;

    /** A connection that may be able to move. */
    interface Movable {
        /**
         * Begins to move to {@code loop}, or returns false. Must be called between two rounds.
         *
         * @param whenLeft runs on the old loop, before which that loop must not handle any input
         */
        boolean tryMove(EventLoop loop, Runnable whenLeft);
    }

    /** Another loop's offer to take this share of the requests. */
    private record Help(EventLoop loop, double share) {}

    private final EventLoop loop;
    private final LoopLoad load;
    private final List<Balancer> all;
    private final Queue<Balancer> askers = new ArrayDeque<>(); // each at most once
    private final Map<Movable, Integer> watched = new LinkedHashMap<>(); // requests in this round, if there is help
    private int requests; // in this round
    private int longRounds;
    private int lastAsked; // an index of all
    private long pausedAtNs;
    private boolean awaitsAnswer;
    private @Nullable Help help;
    private int leaving;

    /** {@code all} has the balancers of all loops, including this one, before the first round. */
    Balancer(EventLoop loop, LoopLoad load, List<Balancer> all, long nowNs) {
        this.loop = loop;
        this.load = load;
        this.all = all;
        this.pausedAtNs = nowNs - PAUSE_NS;
    }

    /** Counts requests of this round that another loop could answer at the same time as others. */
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
        while (!askers.isEmpty()) {
            answer(askers.remove(), offer(nowNs));
        }
        Help offered = help;
        if (offered != null && !watched.isEmpty()) {
            giveAway(offered, nowNs);
        }
        longRounds = requests >= MIN_REQUESTS ? Math.min(MIN_ROUNDS, longRounds + 1) : 0;
        requests = 0;
        if (longRounds == MIN_ROUNDS && !awaitsAnswer && !isPaused(nowNs) && all.size() > 1) {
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
        other.loop.execute(() -> other.askers.add(this));
        awaitsAnswer = true;
        pausedAtNs = nowNs;
    }

    private @Nullable Help offer(long nowNs) {
        double busy = load.share();
        if (busy >= MAX_HELPER_LOAD || isPaused(nowNs)) {
            return null;
        }
        pausedAtNs = nowNs;
        return new Help(loop, (1 - busy) / 2);
    }

    private static void answer(Balancer asker, @Nullable Help answer) {
        asker.loop.execute(() -> {
            asker.awaitsAnswer = false;
            asker.help = answer;
        });
    }

    /** A connection with more requests than the share stays. So a single busy client does not go back and forth. */
    private void giveAway(Help offered, long nowNs) {
        help = null;
        pausedAtNs = nowNs;
        int left = requests >= MIN_REQUESTS ? (int) (requests * offered.share) : 0;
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
