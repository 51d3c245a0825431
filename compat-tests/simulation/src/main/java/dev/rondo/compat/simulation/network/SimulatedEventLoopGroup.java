package dev.rondo.compat.simulation.network;

import dev.rondo.compat.simulation.kernel.SimulatedProcess;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractEventExecutorGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.PromiseCombiner;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Event loops that take new channels in turn. */
final class SimulatedEventLoopGroup extends AbstractEventExecutorGroup implements EventLoopGroup {

    private final SimulatedProcess process;
    private final List<EventLoop> loops = new ArrayList<>();
    private final Promise<Void> termination = ImmediateEventExecutor.INSTANCE.newPromise();
    private int turn;

    SimulatedEventLoopGroup(SimulatedProcess process, String name, int count) {
        this.process = process;
        PromiseCombiner all = new PromiseCombiner(ImmediateEventExecutor.INSTANCE);
        for (int i = 0; i < count; i++) {
            loops.add(new SimulatedEventLoop(this, process.newThread(name + "-" + i)));
            all.add(loops.get(i).terminationFuture());
        }
        all.finish(termination);
    }

    @Override
    public EventLoop next() {
        turn = (turn + 1) % loops.size();
        return loops.get(turn);
    }

    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // only Netty calls it
    @Override
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // only Netty calls it
    @Override
    public void shutdown() {
        shutdownGracefully();
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        loops.forEach(EventLoop::shutdownGracefully);
        return termination;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return process.await(termination::await, unit.toNanos(timeout));
    }

    @Override
    public Future<?> terminationFuture() {
        return termination;
    }

    @Override
    public boolean isShutdown() {
        return termination.isDone();
    }

    @Override
    public boolean isTerminated() {
        return termination.isDone();
    }

    @Override
    public boolean isShuttingDown() {
        return loops.get(0).isShuttingDown();
    }

    @Override
    public Iterator<EventExecutor> iterator() {
        return List.<EventExecutor>copyOf(loops).iterator();
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return next().register(channel);
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        return next().register(promise);
    }
}
