package dev.rondo.server.net;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens connections to one server, for an {@link Upstream}. Never blocks. */
@FunctionalInterface
public interface ChannelOpener {
    /** The result completes on {@code loop}, which owns the channel. The message of a failure is for users. */
    Future<Channel> open(EventLoop loop);

    /** Returns an opener that also reports the end of each attempt: its failure, or null. */
    default ChannelOpener whenDone(Consumer<@Nullable Throwable> action) {
        return loop -> open(loop).addListener(done -> action.accept(done.cause()));
    }
}
