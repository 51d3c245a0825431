package dev.rondo.server.cluster.safety;

import dev.rondo.membership.NodeId;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.DirectMessages;
import dev.rondo.server.cluster.proto.SafetyProtos.Reply;
import dev.rondo.server.cluster.proto.SafetyProtos.Request;
import dev.rondo.server.cluster.proto.SafetyProtos.SafetyMessage;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Sends requests to nodes, this one included, and matches their replies. Thread-safe. */
final class PeerRequests {

    private final NodeRuntime runtime;
    private final ClusterService cluster;
    private final Function<Request, CompletableFuture<Reply>> handler;
    private final Map<Long, CompletableFuture<Reply>> waiting = new ConcurrentHashMap<>();

    /** @param handler answers the requests to this node. It must not block */
    PeerRequests(ClusterService cluster, Function<Request, CompletableFuture<Reply>> handler) {
        this.runtime = cluster.runtime();
        this.cluster = cluster;
        this.handler = handler;
    }

    /** The result fails if no reply comes in time. */
    CompletableFuture<Reply> ask(NodeId node, Request request, long timeoutMs) {
        if (node.equals(cluster.self().id())) {
            return runtime.orTimeout(handler.apply(request), TimeUnit.MILLISECONDS.toNanos(timeoutMs));
        }
        long id = runtime.random().nextLong(); // a reply may be meant for an earlier incarnation
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        waiting.put(id, reply);
        send(node, SafetyMessage.newBuilder().setId(id).setRequest(request));
        return runtime.orTimeout(reply, TimeUnit.MILLISECONDS.toNanos(timeoutMs))
                .whenComplete((result, failure) -> waiting.remove(id));
    }

    @SuppressWarnings("ImpossibleNullComparison") // see "case null"
    void received(NodeId from, SafetyMessage message) {
        switch (message.getKindCase()) {
            case REQUEST ->
                handler.apply(message.getRequest())
                        .thenAccept(reply -> send(from, message.toBuilder().setReply(reply)));
            case REPLY -> {
                CompletableFuture<Reply> reply = waiting.get(message.getId());
                if (reply != null) {
                    reply.complete(message.getReply());
                }
            }
            case KIND_NOT_SET -> {} // from a newer release
            case null -> throw new NullPointerException(); // with this case, javac demands all others
        }
    }

    private void send(NodeId to, SafetyMessage.Builder message) {
        cluster.directMessages().send(to, DirectMessages.Topic.SAFETY_CHECK, message.build());
    }
}
