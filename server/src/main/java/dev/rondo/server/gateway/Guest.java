package dev.rondo.server.gateway;

import dev.rondo.membership.Member;
import dev.rondo.server.command.Client;
import dev.rondo.server.command.LinkHeaders;
import dev.rondo.server.command.RequestSlots;
import dev.rondo.server.dispatch.Refusals;
import dev.rondo.server.dispatch.RequestOrder;
import dev.rondo.server.resp.BufferReservation;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one client that are under way to other nodes. They are sent at once and in order. If one can't be
 * sent, or comes back because its slot has moved, all later ones wait for it. So the writes to a key keep their order.
 *
 * <p>Large requests and replies would delay the other clients of a shared link. They travel over links of their own,
 * one after the other.
 *
 * <p>Confined to the client's event loop.
 */
final class Guest {
    /** Maximum time for which a request looks for a node that serves its slot. A failover takes 1 to 3 seconds. */
    static final long PATIENCE_NS = 10_000_000_000L;

    private static final int LONGEST_DELAY_EXPONENT = 5;
    /** Maximum number of requests of one client that are under way. */
    private static final int MOST_UNDER_WAY = 1024;
    /** Maximum for the replies that are probably under way to one client. */
    private static final int MOST_REPLY_BYTES = 4 * 1024 * 1024;

    /** After a large reply, a client needs so many small ones before it uses the shared links again. */
    private static final int SMALL_REPLIES_TO_SHARE = 8;

    /** A client is closed if its replies take more memory than this. */
    static final long MOST_HELD_BYTES = Runtime.getRuntime().maxMemory() / 8;

    private final Client client;
    private final Peers peers;
    private final BufferReservation reservation; // for heldBytes
    /** Requests that are not under way, in their order. */
    private final Queue<Request> waiting = new PriorityQueue<>(2, Comparator.comparingLong(Request::number));

    private long submitted;
    private long pipelinedWrites;
    private int underWay;
    private long routes;
    private boolean isAlone;
    private boolean hasSentToThisNode;
    private boolean isScheduled;
    private boolean isCutOff;
    private int attempts;
    private int expectedBytes = 64 * 1024; // careful at first
    private long heldBytes;
    private @Nullable Runnable whenIdle;
    private @Nullable Link watching;
    private byte[] watchedKey = {};
    private int smallRepliesDue;
    private byte @Nullable [] header; // names the client and its turn; null if a new one is due

    Guest(Client client, Peers peers) {
        this.client = client;
        this.peers = peers;
        this.reservation = client.connection().newReservation();
    }

    Client client() {
        return client;
    }

    GatewayFigures figures() {
        return peers.figures();
    }

    /** Whether all requests have been answered. */
    boolean isIdle() {
        return underWay == 0 && waiting.isEmpty();
    }

    /**
     * Whether one more request may be sent before the earlier ones are answered. Not if a slot has moved meanwhile: the
     * earlier request could come back, and then run after the later one. And not if the replies could take too much
     * memory.
     */
    boolean mayPipeline() {
        boolean hasRoom = underWay < MOST_UNDER_WAY && (long) underWay * expectedBytes < MOST_REPLY_BYTES;
        return isIdle() || hasRoom && waiting.isEmpty() && !isAlone && routes == peers.routes();
    }

    /**
     * Whether a request is under way to this node itself, for instance a part of MSET. A command that ran here at once
     * would overtake it.
     */
    boolean waitsForThisNode() {
        return hasSentToThisNode && underWay > 0;
    }

    /** Runs an action when all requests have been answered; null for none. */
    void whenIdle(@Nullable Runnable action) {
        whenIdle = action;
    }

    /** The probable size of the next reply: that of the largest one in the recent past. */
    int expectedBytes() {
        return expectedBytes;
    }

    /**
     * Counts a reply that waits for the others of its batch. Returns false if the client does not get it. The size of a
     * reply is known only when it is there, so a client can ask for far more than the node has memory.
     */
    boolean holds(int replyBytes) {
        expectedBytes = Math.max(replyBytes, expectedBytes - expectedBytes / 16);
        if (heldBytes > MOST_HELD_BYTES || !reserve(heldBytes + replyBytes)) {
            closeOverLimit(heldBytes);
        }
        heldBytes += replyBytes;
        return !isCutOff;
    }

    /** Closes the client, because its replies take at least so much memory. */
    void closeOverLimit(long bytes) {
        if (!isCutOff) {
            isCutOff = true;
            client.connection().closeOverLimit(bytes);
        }
    }

    /** Called when replies go to the client's connection, which counts them from now on. */
    void released(long replyBytes) {
        heldBytes -= replyBytes;
        reserve(heldBytes);
    }

    /** Nothing would end the reservation of a client that is gone. */
    private boolean reserve(long bytes) {
        return client.isGone() || reservation.resize(bytes);
    }

    /** The connection on which the client watches keys; null if it watches none. */
    @Nullable Link watching() {
        return watching;
    }

    /** A watched key of the node at {@link #watching}. */
    byte[] watchedKey() {
        return watchedKey;
    }

    /** Must be called before a command that can change the name or the flags of the client. */
    void mayChange() {
        header = null;
    }

    void watchesNothing() {
        watching = null;
    }

    /**
     * Closes the client's connection because nobody knows whether a write has taken effect. This is what clients see
     * when a plain Redis dies, so they handle it. No further reply is sent: the reply to the write would be missing.
     */
    void cutOff() {
        isCutOff = true;
        client.connection().close();
    }

    boolean isCutOff() {
        return isCutOff;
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
    Consumer<byte[]> keepingOrder(RequestSlots command, Consumer<byte[]> answer) {
        long writesBefore = pipelinedWrites;
        return reply -> {
            String error = reply.length > 0 && Replies.isError(reply) ? Request.text(reply) : "";
            RequestOrder.fence(client, command, error);
            boolean isOvertaken = pipelinedWrites != writesBefore && Refusals.isRefusal(error);
            answer.accept(
                    isOvertaken ? Request.error("ERR Later commands may have run before this error: " + error) : reply);
        };
    }

    /** Sends a request as soon as possible. */
    void submit(Request request) {
        if (isIdle()) {
            attempts = 0;
            isAlone = false;
        }
        request.number(submitted++);
        if (!waiting.isEmpty() || !mayFollow(request) || !isSent(request)) {
            waiting.add(request);
            goOn();
        }
    }

    private boolean isSent(Request request) {
        if (smallRepliesDue > 0) {
            request.alone();
        }
        Link link = request.isAbandoned() ? null : peers.linkFor(request, client.connection());
        if (link == null || !(request.isBroadcast() ? link.isReady() : mayUse(link))) {
            return false;
        }
        isAlone |= request.letsNobodyPass();
        beginSending(link);
        request.send(link);
        return true;
    }

    /** The link must be ready. After a change of routes, all earlier requests must be answered: they may come back. */
    private boolean mayUse(Link link) {
        return link.isReady() && (underWay == 0 || routes == peers.routes());
    }

    /** Counts a request as under way, and names its client to the node. */
    private void beginSending(Link link) {
        if (underWay++ == 0) {
            routes = peers.routes();
            hasSentToThisNode = false;
        }
        hasSentToThisNode |= link.isToThisNode;
        if (header == null) {
            header = LinkHeaders.from(client, peers.nextTurn());
        }
        link.speakFor(client, header);
        peers.figures().forwarded.increment();
    }

    /** Confirms to a node that it has sent a request for a slot back, so that it takes new ones. */
    void confirm(Link link, int slot) {
        peers.confirm(link, slot);
    }

    /** Called when a request must be sent again. */
    void delayed(Request request, String problem) {
        request.failed(problem, System.nanoTime());
        peers.figures().repeated.increment();
        header = null; // the node may have ended the turn
        leave(request);
        if (request.keepsLink() && watching != null) { // WATCH begins again
            watching.close("its keys have moved");
            watching = null;
            request.ownLink(null);
        }
        waiting.add(request);
        goOn();
    }

    /** Called when a request has its reply. {@link #goOn} must follow. */
    void finished(Request request, int replyBytes) {
        noteSize(replyBytes);
        attempts = 0; // a reply shows progress, so waiting requests start again with the shortest delay
        leave(request);
    }

    private void noteSize(int replyBytes) {
        if (Request.isLarge(replyBytes)) {
            smallRepliesDue = SMALL_REPLIES_TO_SHARE;
            header = null;
        } else if (smallRepliesDue > 0) {
            smallRepliesDue--;
        }
    }

    private void leave(Request request) {
        underWay--;
        Link own = request.ownLink();
        if (request.keepsLink()) {
            watching = own;
            watchedKey = request.arguments[1];
            if (client.isGone()) {
                close();
            }
        } else if (request.isAbandoned()) {
            closeLinkOf(request);
        } else if (own != null) {
            request.ownLink(null);
            peers.giveBack(own);
        }
    }

    /** Sends the next requests, if there are any. */
    void goOn() {
        if (underWay > 0 && (waiting.isEmpty() || !waiting.element().isBroadcast())) {
            return;
        }
        if (!waiting.isEmpty()) {
            if (!isScheduled) {
                isScheduled = true;
                long delayMs = (1L << Math.min(LONGEST_DELAY_EXPONENT, attempts++)) - 1;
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
            waiting.removeIf(Request::endsWithClient);
        }
        isAlone = underWay > 0 && isAlone;
        long nowNs = System.nanoTime();
        Request first = waiting.peek();
        while (first != null && mayFollow(first) && endsWait(first, nowNs)) {
            waiting.remove();
            first = waiting.peek();
        }
        goOn();
    }

    /**
     * Whether a request may be sent before those under way are answered. Over other connections, it could pass them.
     */
    private boolean mayFollow(Request request) {
        boolean mayShare = !isAlone && !request.letsNobodyPass() && smallRepliesDue == 0;
        return underWay == 0 || request.isBroadcast() || mayShare && underWay < MOST_UNDER_WAY;
    }

    /** Sends a request that waits, or answers it if waiting makes no sense. Returns false if it still waits. */
    private boolean endsWait(Request request, long nowNs) {
        Member node = request.node();
        boolean isGone = node != null && !peers.isReachable(node);
        if (isGone || request.isAbandoned() || request.isCutOff()) {
            request.drop();
            closeLinkOf(request);
            return true;
        }
        if (!request.isOutOfPatience()) {
            if (isSent(request)) {
                request.sentLate(nowNs);
                return true;
            }
            request.failed(peers.problem(request), nowNs);
            if (!peers.isLost(request, nowNs)) {
                return false;
            }
        }
        peers.figures().givenUp.increment();
        closeLinkOf(request);
        request.giveUp();
        return true;
    }

    private void closeLinksOfWaiting() {
        waiting.stream().filter(Request::endsWithClient).forEach(Guest::closeLinkOf);
    }

    private static void closeLinkOf(Request request) {
        Link own = request.ownLink();
        if (own != null) {
            own.close("its request has ended");
        }
    }

    /** Called when the client is gone. */
    void close() {
        reservation.resize(0);
        whenIdle = null;
        closeLinksOfWaiting();
        Link link = watching;
        if (link != null) {
            watching = null;
            link.close("its client is gone");
        }
    }
}
