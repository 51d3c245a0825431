package dev.rondo.server.net;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;

/** Opens connections to one server, for an {@link Upstream}. Never blocks. */
@FunctionalInterface
public interface ChannelOpener {
    /** The result completes on {@code loop}, which owns the channel. The message of a failure is for users. */
    Future<Channel> open(EventLoop loop);
}
