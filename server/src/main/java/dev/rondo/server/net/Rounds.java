package dev.rondo.server.net;

import dev.rondo.server.stats.Guard;
import io.netty.channel.EventLoop;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What an event loop does between two rounds. A round reads all sockets that are ready, answers their requests, and
 * runs the loop's tasks. Confined to that loop.
 */
final class Rounds {
    private static final Logger log = LoggerFactory.getLogger(Rounds.class);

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
     * @return false if the loop must run its tasks before it reads again
     */
    boolean end(long busyNs, long nowNs) {
        load.roundEnded(busyNs, nowNs);
        try {
            balancer.roundEnded(nowNs);
        } catch (RuntimeException | Error e) { // otherwise the loop would end
            Guard.tell(log, "Connections can't be moved to another event loop", e);
        }
        return !balancer.isMoving();
    }
}
