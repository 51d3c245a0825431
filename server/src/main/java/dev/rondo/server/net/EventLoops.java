package dev.rondo.server.net;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultEventExecutorChooserFactory;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ThreadPerTaskExecutor;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/**
 * The event loops of a {@link Listener}. The regular loops take new connections in turns. A spare loop gets only those
 * that a {@link Balancer} gives away. Thread-safe.
 */
final class EventLoops {
    private final Map<Executor, Rounds> rounds = new ConcurrentHashMap<>();
    private final List<Balancer> balancers = new CopyOnWriteArrayList<>();
    private final EventLoopGroup group;

    EventLoops(int regular, int spare, IoHandlerFactory io, NetworkStats stats) {
        group = new MultiThreadIoEventLoopGroup(
                regular + spare,
                new ThreadPerTaskExecutor(new DefaultThreadFactory("client")),
                all -> DefaultEventExecutorChooserFactory.INSTANCE.newChooser(Arrays.copyOf(all, regular)),
                loop -> newHandler((EventLoop) loop, io.newHandler(loop), stats));
    }

    private IoHandler newHandler(EventLoop loop, IoHandler io, NetworkStats stats) {
        Rounds made = new Rounds(loop, balancers);
        rounds.put(loop, made);
        balancers.add(made.balancer);
        LoopMeter meter = new LoopMeter(io, made);
        stats.loops.add(meter);
        return meter;
    }

    EventLoopGroup group() {
        return group;
    }

    /** A loop that is not one of these, as in tests, keeps its connections. */
    Rounds roundsOf(EventLoop loop) {
        return rounds.computeIfAbsent(loop, other -> new Rounds(loop, List.of()));
    }
}
