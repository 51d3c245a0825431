package dev.rondo.server.net;

import dev.rondo.runtime.NodeRuntime;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;

/**
 * Counts the rounds of an event loop and the time in which it does not wait for input. It wraps the loop's I/O handler,
 * and reads the clock four times per round. Only the loop writes the counters. Other threads may read slightly old
 * values.
 */
final class MeteredIoHandler implements IoHandler, IoHandlerContext {

    private final NodeRuntime runtime;
    private final IoHandler io;
    private IoHandlerContext loop;
    private long awakeSinceNs;
    private long activeNs;
    private long rounds;
    private long busyNs;

    @SuppressWarnings("NullAway.Init") // the loop is made after its handler
    MeteredIoHandler(NodeRuntime runtime, IoHandler io) {
        this.runtime = runtime;
        this.io = io;
    }

    long rounds() {
        return rounds;
    }

    long busyNs() {
        return busyNs;
    }

    // ---- calls from the event loop ----

    @Override
    public void initialize() {
        io.initialize();
        awakeSinceNs = runtime.nanoTime();
    }

    /** Waits for input and handles it. The loop runs its tasks between two calls. */
    @Override
    public int run(IoHandlerContext of) {
        busyNs += runtime.nanoTime() - awakeSinceNs;
        rounds++;
        loop = of;
        activeNs = 0;
        int handled = io.run(this);
        awakeSinceNs = runtime.nanoTime() - activeNs;
        return handled;
    }

    @Override
    public void prepareToDestroy() {
        io.prepareToDestroy();
    }

    @Override
    public void destroy() {
        io.destroy();
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        return new PersistentRegistration(io.register(handle));
    }

    @Override
    public void wakeup() {
        io.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
        return io.isCompatible(type);
    }

    // ---- calls from the I/O handler ----

    @Override
    public boolean canBlock() {
        return loop.canBlock();
    }

    @Override
    public long delayNanos(long nowNs) {
        return loop.delayNanos(nowNs);
    }

    @Override
    public long deadlineNanos() {
        return loop.deadlineNanos();
    }

    @Override
    public boolean shouldReportActiveIoTime() {
        return true;
    }

    /** Called after the wait with the time that it took to handle the input. */
    @Override
    public void reportActiveIoTime(long ns) {
        activeNs = ns;
    }
}
