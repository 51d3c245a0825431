package dev.rondo.server.net;

import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoOps;

/**
 * Keeps a socket registered with epoll while it waits for no event. Netty 4.2.21 deletes the registration then, and
 * fails when it modifies it later. A client that has closed its sending side would lose its last replies.
 */
record PersistentRegistration(IoRegistration actual) implements IoRegistration {

    /** Epoll always reports errors. With EPOLLET it reports each of them only once, so the loop does not spin. */
    @Override
    public long submit(IoOps ops) {
        boolean isNone = ops instanceof EpollIoOps events && events.value() == 0;
        return actual.submit(isNone ? EpollIoOps.EPOLLET : ops);
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // Netty's signature
    public <T> T attachment() {
        return actual.attachment();
    }

    @Override
    public boolean isValid() {
        return actual.isValid();
    }

    @Override
    public boolean cancel() {
        return actual.cancel();
    }
}
