package dev.rondo.server.gateway;

import dev.rondo.membership.Member;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.LinkHeaders;
import dev.rondo.server.client.RequestSlots;
import dev.rondo.server.dispatch.RequestOrder;
import dev.rondo.server.dispatch.RetryableErrors;
import dev.rondo.server.resp.BufferReservation;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one client that are in flight to other nodes. They are sent at once and in order. If one can't be
 * sent, or comes back because its slot has moved, all later ones wait for it. So the writes to a key keep their order.
 *
 * <p>Large requests and replies would delay the other clients of a shared link. They travel over exclusive links,
 * one after the other.
 *
 * <p>Confined to the client's event loop.
 */
final class ProxySession {
    /** Maximum time for which a request looks for a node that serves its slot. A failover takes 1 to 3 seconds. */
    static final long RETRY_TIMEOUT_NS = 10_000_000_000L;

    private static final int MAX_BACKOFF_EXPONENT = 5;
    /** Maximum number of requests of one client that are in flight. */
    private static final int MAX_IN_FLIGHT = 1024;
    /** Maximum for the replies that are probably in flight to one client. */
    private static final int MAX_REPLY_BYTES = 4 * 1024 * 1024;

    /** After a large reply, a client needs so many small ones before it uses the shared links again. */
    private static final int SMALL_REPLIES_TO_SHARE = 8;

    /** A client is closed if its replies take more memory than this. */
    static final long MAX_HELD_BYTES = Runtime.getRuntime().maxMemory() / 8;

    private final NodeRuntime runtime;
    private final Client client;
    private final Router router;
    private final BufferReservation reservation; // for heldBytes
    /** Requests that are not in flight, in their order. */
    private final Queue<ForwardedRequest> waiting =
            new PriorityQueue<>(2, Comparator.comparingLong(ForwardedRequest::number));

    private long submitted;
    private long pipelinedWrites;
    private int inFlight;
    private long routingVersion;
    private boolean isExclusive;
    private boolean hasSentToThisNode;
    private boolean isScheduled;
    private boolean isDisconnected;
    private int attempts;
    private int expectedBytes = 64 * 1024; // careful at first
    private long heldBytes;
    private @Nullable Runnable whenIdle;
    private @Nullable Link watchLink;
    private byte[] watchedKey = {};
    private byte @Nullable [][] prepared;
    private int smallRepliesDue;
    private byte @Nullable [] header; // names the client and its turn; null if a new one is due

    ProxySession(NodeRuntime runtime, Client client, Router router) {
        this.runtime = runtime;
        this.client = client;
        this.router = router;
        this.reservation = client.connection().newReservation();
    }

    Client client() {
        return client;
    }

    GatewayStats stats() {
        return router.stats();
    }

    /** Whether all requests have been answered. */
    boolean isIdle() {
        return inFlight == 0 && waiting.isEmpty();
    }

    /**
     * Whether one more request may be sent before the earlier ones are answered. Not if a slot has moved meanwhile: the
     * earlier request could come back, and then run after the later one. And not if the replies could take too much
     * memory.
     */
    boolean mayPipeline() {
        boolean hasRoom = inFlight < MAX_IN_FLIGHT && (long) inFlight * expectedBytes < MAX_REPLY_BYTES;
        return isIdle() || hasRoom && waiting.isEmpty() && !isExclusive && routingVersion == router.routingVersion();
    }

    /**
     * Whether a request is in flight to this node itself, for instance a part of MSET. A command that ran here at once
     * would overtake it.
     */
    boolean waitsForThisNode() {
        return hasSentToThisNode && inFlight > 0;
    }

    /** Runs an action when all requests have been answered; null for none. */
    void whenIdle(@Nullable Runnable action) {
        whenIdle = action;
    }

    /** Notes the request that will come again after the gateway has asked other nodes for what it needs. */
    void prepared(byte[][] request) {
        prepared = request;
    }

    /** Whether this is the {@linkplain #prepared(byte[][]) noted} request. Forgets the note. */
    @SuppressWarnings("ReferenceEquality")
    boolean takePrepared(byte[][] request) {
        boolean isPrepared = prepared == request;
        prepared = null;
        return isPrepared;
    }

    /** The probable size of the next reply: that of the largest one in the recent past. */
    int expectedBytes() {
        return expectedBytes;
    }

    /**
     * Counts a reply that waits for the others of its batch. Returns false if the client does not get it. The size of a
     * reply is known only when it is there, so a client can ask for far more than the node has memory.
     */
    boolean retain(int replyBytes) {
        expectedBytes = Math.max(replyBytes, expectedBytes - expectedBytes / 16);
        if (heldBytes > MAX_HELD_BYTES || !reserve(heldBytes + replyBytes)) {
            closeOverLimit(heldBytes);
        }
        heldBytes += replyBytes;
        return !isDisconnected;
    }

    /** Closes the client, because its replies take at least so much memory. */
    void closeOverLimit(long bytes) {
        if (!isDisconnected) {
            isDisconnected = true;
            client.connection().closeOverLimit(bytes);
        }
    }

    /** Called when replies go to the client's connection, which counts them from now on. */
    void release(long replyBytes) {
        heldBytes -= replyBytes;
        reserve(heldBytes);
    }

    /** Nothing would end the reservation of a client that is gone. */
    private boolean reserve(long bytes) {
        return client.isGone() || reservation.resize(bytes);
    }

    /** The connection on which the client watches keys; null if it watches none. */
    @Nullable Link watchLink() {
        return watchLink;
    }

    /** A watched key of the node at {@link #watchLink}. */
    byte[] watchedKey() {
        return watchedKey;
    }

    /** Must be called before a command that can change the name or the flags of the client. */
    void invalidateHeader() {
        header = null;
    }

    void clearWatchLink() {
        watchLink = null;
    }

    /**
     * Closes the client's connection because nobody knows whether a write has taken effect. This is what clients see
     * when a plain Redis dies, so they handle it. No further reply is sent: the reply to the write would be missing.
     */
    void disconnect() {
        isDisconnected = true;
        client.connection().close();
    }

    boolean isDisconnected() {
        return isDisconnected;
    }

    // ---- requests ----

    /** Counts a write that begins while earlier requests have no reply. */
    void countPipelinedWrite() {
        pipelinedWrites++;
    }

    /**
     * Returns a receiver for the reply to a command that can have several slots. If the reply invites a repeat, later
     * commands for all these slots are refused. If a later write has begun already, the error gets the code ERR.
     */
    Consumer<byte[]> keepingOrder(RequestSlots command, Consumer<byte[]> onReply) {
        long writesBefore = pipelinedWrites;
        return reply -> {
            String error = reply.length > 0 && EncodedReplies.isError(reply) ? ForwardedRequest.text(reply) : "";
            RequestOrder.fence(client, command, error);
            boolean isOvertaken = pipelinedWrites != writesBefore && RetryableErrors.isRefusal(error);
            onReply.accept(
                    isOvertaken
                            ? ForwardedRequest.error("ERR Later commands may have run before this error: " + error)
                            : reply);
        };
    }

    /** Sends a request as soon as possible. */
    void submit(ForwardedRequest request) {
        if (isIdle()) {
            attempts = 0;
            isExclusive = false;
        }
        request.number(submitted++);
        if (!waiting.isEmpty() || !mayFollow(request) || !trySend(request)) {
            waiting.add(request);
            proceed();
        }
    }

    private boolean trySend(ForwardedRequest request) {
        if (smallRepliesDue > 0) {
            request.exclusive();
        }
        Link link = request.isAbandoned() ? null : router.linkFor(request, client.connection());
        if (link == null || !(request.isBroadcast() ? link.isReady() : mayUse(link))) {
            return false;
        }
        isExclusive |= request.isBarrier();
        beginSending(link);
        request.send(link);
        return true;
    }

    /** The link must be ready. After a change of routes, all earlier requests must be answered: they may come back. */
    private boolean mayUse(Link link) {
        return link.isReady() && (inFlight == 0 || routingVersion == router.routingVersion());
    }

    /** Counts a request as in flight, and names its client to the node. */
    private void beginSending(Link link) {
        if (inFlight++ == 0) {
            routingVersion = router.routingVersion();
            hasSentToThisNode = false;
        }
        hasSentToThisNode |= link.isToThisNode;
        if (header == null) {
            header = LinkHeaders.from(client, router.nextTurn());
        }
        link.actFor(client, header);
        router.stats().forwarded.increment();
    }

    /** Confirms to a node that it has sent a request for a slot back, so that it takes new ones. */
    void confirm(Link link, int slot) {
        router.confirm(link, slot);
    }

    /** Called when a request must be sent again. */
    void retry(ForwardedRequest request, String problem) {
        request.failed(problem, runtime.nanoTime());
        router.stats().repeated.increment();
        header = null; // the node may have ended the turn
        leave(request);
        if (request.keepsLink() && watchLink != null) { // WATCH begins again
            watchLink.close("its keys have moved");
            watchLink = null;
            request.exclusiveLink(null);
        }
        waiting.add(request);
        proceed();
    }

    /** Called when a request has its reply. {@link #proceed} must follow. */
    void finished(ForwardedRequest request, int replyBytes) {
        noteSize(replyBytes);
        attempts = 0; // a reply shows progress, so waiting requests start again with the shortest delay
        leave(request);
    }

    private void noteSize(int replyBytes) {
        if (ForwardedRequest.isLarge(replyBytes)) {
            smallRepliesDue = SMALL_REPLIES_TO_SHARE;
            header = null;
        } else if (smallRepliesDue > 0) {
            smallRepliesDue--;
        }
    }

    private void leave(ForwardedRequest request) {
        inFlight--;
        Link own = request.exclusiveLink();
        if (request.keepsLink()) {
            watchLink = own;
            watchedKey = request.arguments[1];
            if (client.isGone()) {
                close();
            }
        } else if (request.isAbandoned()) {
            closeLinkOf(request);
        } else if (own != null) {
            request.exclusiveLink(null);
            router.release(own);
        }
    }

    /** Sends the next requests, if there are any. */
    void proceed() {
        if (inFlight > 0 && (waiting.isEmpty() || !waiting.element().isBroadcast())) {
            return;
        }
        if (!waiting.isEmpty()) {
            if (!isScheduled) {
                isScheduled = true;
                long delayMs = (1L << Math.min(MAX_BACKOFF_EXPONENT, attempts++)) - 1;
                client.connection().loop().schedule(this::sendWaiting, delayMs, TimeUnit.MILLISECONDS);
            }
            return;
        }
        Runnable next = whenIdle;
        if (next != null) {
            whenIdle = null;
            next.run();
        }
    }

    private void sendWaiting() {
        isScheduled = false;
        if (client.isGone()) {
            closeLinksOfWaiting();
            waiting.removeIf(ForwardedRequest::endsWithClient);
        }
        isExclusive = inFlight > 0 && isExclusive;
        long nowNs = runtime.nanoTime();
        ForwardedRequest first = waiting.peek();
        while (first != null && mayFollow(first) && trySendOrFail(first, nowNs)) {
            waiting.remove();
            first = waiting.peek();
        }
        proceed();
    }

    /**
     * Whether a request may be sent before those in flight are answered. Over other connections, it could pass them.
     */
    private boolean mayFollow(ForwardedRequest request) {
        boolean mayShare = !isExclusive && !request.isBarrier() && smallRepliesDue == 0;
        return inFlight == 0 || request.isBroadcast() || mayShare && inFlight < MAX_IN_FLIGHT;
    }

    /** Sends a request that waits, or answers it if waiting makes no sense. Returns false if it still waits. */
    private boolean trySendOrFail(ForwardedRequest request, long nowNs) {
        Member node = request.node();
        boolean isGone = node != null && !router.isReachable(node);
        if (isGone || request.isAbandoned() || request.isWatchLost()) {
            request.drop();
            closeLinkOf(request);
            return true;
        }
        if (!request.isTimedOut()) {
            if (trySend(request)) {
                request.resent(nowNs);
                return true;
            }
            request.failed(router.problem(request), nowNs);
            if (!router.isLost(request, nowNs)) {
                return false;
            }
        }
        router.stats().givenUp.increment();
        closeLinkOf(request);
        request.giveUp();
        return true;
    }

    private void closeLinksOfWaiting() {
        waiting.stream().filter(ForwardedRequest::endsWithClient).forEach(ProxySession::closeLinkOf);
    }

    private static void closeLinkOf(ForwardedRequest request) {
        Link own = request.exclusiveLink();
        if (own != null) {
            own.close("its request has ended");
        }
    }

    /** Called when the client is gone. */
    void close() {
        reservation.resize(0);
        whenIdle = null;
        closeLinksOfWaiting();
        Link link = watchLink;
        if (link != null) {
            watchLink = null;
            link.close("its client is gone");
        }
    }

    NodeRuntime runtime() {
        return runtime;
    }
}
