package dev.rondo.server.transport;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.server.net.AcceptedStream;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.RelayLink;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@link RelayLink}s of a node. Each event loop of its clients has at most one link to another node, which the
 * first use opens. So the bytes of a client never change threads. Thread-safe.
 */
public final class RelayLinks {
    private record Route(Identity to, EventLoop loop) {}

    private final Transport transport;
    private final Map<Route, CompletableFuture<RelayLink>> outgoing = new ConcurrentHashMap<>();
    private final Map<RelayLink, NodeId> open = new ConcurrentHashMap<>();

    public RelayLinks(Transport transport) {
        this.transport = transport;
    }

    /**
     * Takes the links that other nodes open.
     *
     * @param refusals says why a node is refused, or returns null; must not block
     * @param acceptor gets each stream, on an event loop of the listener
     */
    public void accept(
            Listener listener,
            Function<Identity, @Nullable String> refusals,
            BiConsumer<Identity, AcceptedStream> acceptor) {
        transport.accept(
                Purpose.RELAY,
                listener.loops(),
                refusals,
                (caller, channel) -> add(
                        RelayLink.ofCallee(channel, listener, stream -> acceptor.accept(caller, stream)), caller.id()));
    }

    private void add(RelayLink link, NodeId peer) {
        open.put(link, peer);
        link.whenClosed(() -> open.remove(link));
    }

    /**
     * Returns the link of an event loop to a node. Must be called on that loop, and the result completes there. A
     * failure takes a few seconds at most, and its message is one sentence.
     */
    public CompletableFuture<RelayLink> to(Identity node, Executor loop) {
        if (transport.isCut(node.id())) {
            return CompletableFuture.failedFuture(new IOException(Transport.LINK_IS_CUT));
        }
        Route route = new Route(node, (EventLoop) loop);
        CompletableFuture<RelayLink> known = outgoing.get(route);
        return known != null ? known : call(route);
    }

    private CompletableFuture<RelayLink> call(Route route) {
        CompletableFuture<RelayLink> result = new CompletableFuture<>();
        outgoing.put(route, result);
        Future<Channel> calling = transport.connect(route.to, Purpose.RELAY, route.loop);
        calling.addListener(done -> {
            if (done.isSuccess() && calling.getNow().isActive()) {
                RelayLink link = RelayLink.ofCaller(calling.getNow());
                add(link, route.to.id());
                link.whenClosed(() -> outgoing.remove(route));
                result.complete(link);
            } else {
                outgoing.remove(route);
                result.completeExceptionally(
                        done.isSuccess() ? new IOException("it has closed the connection") : done.cause());
            }
        });
        return result;
    }

    /** Opens streams to a node, which all begin with this header. */
    public ChannelOpener opener(Identity node, byte[] header) {
        return loop -> {
            Promise<Channel> result = loop.newPromise();
            to(node, loop).whenComplete((link, failure) -> {
                if (link != null && link.isOpen()) {
                    result.setSuccess(link.open(header).flush());
                } else {
                    result.setFailure(link == null ? failure : new IOException("it has closed the connection"));
                }
            });
            return result;
        };
    }

    /**
     * Sends a stream that has only a header. The headers of one loop keep their order.
     *
     * @return true when the node has closed the stream; false if the link has failed
     */
    public CompletableFuture<Boolean> send(Identity node, byte[] header, Executor loop) {
        CompletableFuture<Boolean> isConfirmed = new CompletableFuture<>();
        loop.execute(() -> to(node, loop).whenComplete((link, failure) -> {
            if (link != null && link.isOpen()) {
                link.open(header).flush().closeFuture().addListener(closed -> isConfirmed.complete(link.isOpen()));
            } else {
                isConfirmed.complete(false);
            }
        }));
        return isConfirmed;
    }

    /** Closes the links of both directions with the nodes that fail a test. */
    public void keepOnly(Predicate<NodeId> test) {
        open.forEach((link, peer) -> {
            if (!test.test(peer)) {
                link.close();
            }
        });
    }
}
