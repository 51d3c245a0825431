package dev.rondo.server.net;

import dev.rondo.server.stats.Guard;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One move of a connection to another event loop. If that loop can't adopt the connection, it returns to its old one.
 * It is closed only if that fails too, or if Netty can't register it. Used once, first on the old loop.
 */
final class Move {
    private static final Logger log = LoggerFactory.getLogger(Move.class);

    private final Channel channel;
    private final EventLoop origin;
    private final ConnectionTasks tasks;
    private final Consumer<EventLoop> adopt;
    private final Runnable whenLost;
    private final NetworkStats stats;

    /**
     * @param adopt prepares the connection for a loop, and is called on that loop
     * @param whenLost called if the connection is closed while it has no loop, because Netty does not report that
     */
    Move(Channel channel, ConnectionTasks tasks, Consumer<EventLoop> adopt, Runnable whenLost, NetworkStats stats) {
        this.channel = channel;
        this.origin = channel.eventLoop();
        this.tasks = tasks;
        this.adopt = adopt;
        this.whenLost = whenLost;
        this.stats = stats;
    }

    /** See {@link Balancer.Movable#tryMove}. Returns false if the connection has tasks. */
    boolean tryBegin(EventLoop target, Runnable whenLeft) {
        ChannelPromise left = channel.newPromise().addListener(outcome -> {
            whenLeft.run();
            if (outcome.isSuccess()) {
                goTo(target);
            } else {
                tasks.arrive(origin);
            }
        });
        if (!tasks.tryLeave()) {
            return false;
        }
        channel.deregister(left);
        return true;
    }

    private void goTo(EventLoop loop) {
        try {
            loop.execute(() -> arrive(loop));
        } catch (RuntimeException | Error e) {
            close(e);
        }
    }

    private void arrive(EventLoop loop) {
        try {
            adopt.accept(loop);
        } catch (RuntimeException | Error e) {
            if (loop == origin) {
                close(e);
            } else {
                goTo(origin);
                Guard.tell(log, "An event loop can't take a connection", e);
            }
            return;
        }
        try {
            register(loop);
        } catch (RuntimeException | Error e) {
            close(e);
            return;
        }
        tasks.arrive(loop);
        if (loop != origin) {
            stats.connectionsMoved.increment();
        }
    }

    /** Netty registers at once on the loop's own thread. Some failures never complete the future, so nobody waits. */
    private void register(EventLoop loop) {
        ChannelFuture registered = loop.register(channel);
        if (!registered.isSuccess()) {
            throw new IllegalStateException("not registered", registered.cause());
        }
    }

    private void close(Throwable cause) {
        try {
            channel.close();
        } finally {
            whenLost.run();
        }
        Guard.tell(log, "Closing a connection that can't move to another event loop", cause);
    }
}
