package dev.rondo.compat.simulation.network;

import dev.rondo.compat.simulation.kernel.Event;
import dev.rondo.compat.simulation.kernel.Scheduler;
import dev.rondo.compat.simulation.kernel.SimulatedThread;
import dev.rondo.runtime.Guard;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.Ticker;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An event loop of Netty on a simulated thread. A round serves the sockets that are ready, and then runs the tasks. */
final class SimulatedEventLoop extends AbstractScheduledEventExecutor implements EventLoop {

    private static final Logger log = LoggerFactory.getLogger(SimulatedEventLoop.class);

    /** The time between two rounds of a busy loop. */
    private static final long ROUND_NS = 5_000;

    /** A real loop looks at its sockets again after some time for tasks. */
    private static final int MAX_TASKS_PER_ROUND = 64;

    /** A channel that the loop serves. */
    interface Selectable extends Channel {

        /** Does what the socket is ready for. */
        void serve();
    }

    private final Scheduler scheduler;
    private final SimulatedThread thread;
    private final Ticker ticker = new VirtualTicker();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Set<Selectable> channels = new LinkedHashSet<>();
    private final Set<Selectable> ready = new LinkedHashSet<>();
    private final Promise<?> termination = ImmediateEventExecutor.INSTANCE.newPromise();

    private @Nullable Event alarm; // for the next timer
    private boolean isAwake;
    private boolean isShuttingDown;

    SimulatedEventLoop(EventLoopGroup parent, SimulatedThread thread) {
        super(parent);
        this.scheduler = thread.process().scheduler();
        this.thread = thread.neverWaiting();
    }

    void add(Selectable channel) {
        channels.add(channel);
    }

    void remove(Selectable channel) {
        channels.remove(channel);
        ready.remove(channel);
    }

    /** Lets the next round serve a channel, if it is registered here. */
    void select(Selectable channel) {
        if (channels.contains(channel) && ready.add(channel)) {
            wake();
        }
    }

    @Override
    public void execute(Runnable task) {
        if (isShutdown()) {
            throw new RejectedExecutionException("event executor terminated");
        }
        tasks.add(task);
        wake();
    }

    private void wake() {
        if (!isAwake) {
            isAwake = true;
            thread.runAfter(scheduler.wakeUpNs(), this::round);
        }
    }

    private void round() {
        for (Selectable channel : List.copyOf(ready)) {
            if (ready.remove(channel)) {
                channel.serve();
            }
        }
        if (isShuttingDown) {
            List.copyOf(channels).forEach(channel -> channel.unsafe().close(channel.voidPromise()));
            cancelScheduledTasks();
        }
        fetchFromScheduledTaskQueue(tasks);
        for (int i = 0; i < MAX_TASKS_PER_ROUND && !tasks.isEmpty(); i++) {
            Guard.run(log, "A task of an event loop has failed", tasks.remove());
        }
        isAwake = !tasks.isEmpty() || !ready.isEmpty() || isShuttingDown && !channels.isEmpty();
        if (isAwake) {
            thread.runAfter(ROUND_NS, this::round);
        } else if (isShuttingDown) {
            termination.trySuccess(null);
        } else {
            setAlarm(nextScheduledTaskDeadlineNanos());
        }
    }

    /** @param atNs negative if there is no timer */
    private void setAlarm(long atNs) {
        if (atNs >= 0 && (alarm == null || atNs < alarm.atNs())) {
            if (alarm != null) {
                alarm.cancel();
            }
            alarm = thread.runAfter(atNs - scheduler.nowNs(), () -> {
                alarm = null;
                wake();
            });
        }
    }

    private final class VirtualTicker implements Ticker {
        @Override
        public long initialNanoTime() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return scheduler.nowNs();
        }

        @Override
        public void sleep(long delay, TimeUnit unit) throws InterruptedException {
            thread.process().sleep(unit.toNanos(delay));
        }
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        promise.channel().unsafe().register(this, promise);
        return promise;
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
        if (!isShuttingDown) {
            isShuttingDown = true;
            wake();
        }
        return termination;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return thread.process().await(termination::await, unit.toNanos(timeout));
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
        return isShuttingDown;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return register(new DefaultChannelPromise(channel, this));
    }

    @Override
    public Ticker ticker() {
        return ticker;
    }

    @Override
    public boolean inEventLoop(Thread any) {
        return thread.isCurrent();
    }

    @Override
    public EventLoopGroup parent() {
        return (EventLoopGroup) super.parent();
    }

    @Override
    public EventLoop next() {
        return this;
    }
}
