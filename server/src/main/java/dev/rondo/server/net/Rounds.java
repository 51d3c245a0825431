package dev.rondo.server.net;

import dev.rondo.server.stats.Guard;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What an event loop does between two rounds. A round reads all sockets that are ready, answers their requests, and
 * runs the loop's tasks. Confined to that loop.
 */
final class Rounds {
    private static final Logger log = LoggerFactory.getLogger(Rounds.class);

    final Moderation moderation = new Moderation();
    final Balancer balancer;
    private final LoopLoad load;

    Rounds(EventLoop loop, List<Balancer> balancers) {
        long nowNs = System.nanoTime();
        this.load = new LoopLoad(nowNs);
        this.balancer = new Balancer(loop, load, balancers, nowNs);
    }

    /**
     * Ends a round that has taken {@code busyNs}. Never throws.
     *
     * @param hasTasks whether tasks wait for the loop
     * @return false if the loop must run its tasks before it reads again
     */
    boolean end(long busyNs, long nowNs, boolean hasTasks) {
        long windowNs = load.roundEnded(busyNs, nowNs);
        if (windowNs > 0) {
            moderation.windowEnded(windowNs, load.share());
        }
        try {
            balancer.roundEnded(nowNs);
        } catch (RuntimeException | Error e) { // otherwise the loop would end
            Guard.tell(log, "Connections can't be moved to another event loop", e);
        }
        if (balancer.isMoving()) {
            return false;
        }
        if (moderation.roundEnded(busyNs) && !hasTasks) {
            LockSupport.parkNanos(Moderation.NAP_NS);
        }
        return true;
    }
}
