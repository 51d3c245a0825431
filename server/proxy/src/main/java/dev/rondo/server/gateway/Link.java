package dev.rondo.server.gateway;

import dev.rondo.membership.Member;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.LinkHeaders;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Upstream;
import dev.rondo.server.resp.Ascii;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection of the gateway to one node, over the transport. It acts for any client: before a request, it
 * names the client, its database, user and protocol, if they differ from those of the request before. Confined to one
 * event loop.
 */
final class Link implements Upstream.Events {
    /** Receives replies. */
    interface ReplyHandler {
        /** Takes a reply. The array is reused after the call. */
        void replied(byte[] bytes, int from, int to);

        /** Called for each reply that will not come, because the connection has ended. */
        void lost(String reason, boolean wasSent);

        /** Called instead of {@link #replied} if the reply would take too much memory. */
        default void replyIsTooLarge() {
            replied(TOO_LARGE, 0, TOO_LARGE.length);
        }

        /** Called when one of the other methods has thrown, for instance because the heap is full. */
        default void deliveryFailed() {}
    }

    private enum State {
        CONNECTING,
        READY,
        CLOSED
    }

    /** The reply to a command that only the gateway needs. */
    static final ReplyHandler IGNORED = new ReplyHandler() {
        @Override
        public void replied(byte[] bytes, int from, int to) {}

        @Override
        public void lost(String reason, boolean wasSent) {}
    };

    private static final Logger log = LoggerFactory.getLogger(Link.class);
    private static final byte[] TOO_LARGE = ForwardedRequest.error("ERR The reply is too large for the gateway");

    static final byte[] RONDO = Ascii.bytes("RONDO");
    private static final byte[] ACT = Ascii.bytes("ACT");
    private static final byte[] AGAIN = Ascii.bytes("AGAIN");
    private static final byte[] LINK = Ascii.bytes("LINK");
    private static final byte[] SHARED = Ascii.bytes("SHARED");
    private static final byte[] EXCLUSIVE = Ascii.bytes("EXCLUSIVE");
    private static final byte[][] PROTOCOLS = {Ascii.bytes("2"), Ascii.bytes("3")};

    final Member member;
    final boolean isToThisNode;
    private final LinkFactory linkFactory;
    private final boolean isShared;
    private final Queue<ReplyHandler> pending = new ArrayDeque<>();
    private ReplyHandler pushes = IGNORED;
    private State state = State.CONNECTING;
    private Upstream upstream;
    private String user = "";
    private int protocol;
    private int database;
    private byte @Nullable [] origin; // the header that was sent last
    private String reason = ""; // why it has ended
    private boolean isClosedLocally; // by this node
    private long usedAtNs;

    /** Only the {@link LinkFactory} creates links. */
    @SuppressWarnings("NullAway.Init") // the upstream is set when the link is opened
    Link(NodeRuntime runtime, LinkFactory linkFactory, Member member, boolean isToThisNode, boolean isShared) {
        this.usedAtNs = runtime.nanoTime();
        this.linkFactory = linkFactory;
        this.member = member;
        this.isToThisNode = isToThisNode;
        this.isShared = isShared;
    }

    void connect(Connection near, ChannelOpener node) {
        upstream = Upstream.open(near, node, (int) Math.min(Integer.MAX_VALUE, ProxySession.MAX_HELD_BYTES), this);
    }

    // ---- state ----

    /** Whether a request can be sent now. */
    boolean isReady() {
        return state == State.READY && upstream.isWritable();
    }

    boolean isClosed() {
        return state == State.CLOSED;
    }

    /** Why the link is not ready. */
    String reason() {
        return isClosed() ? reason : linkFactory.problem(member);
    }

    /** {@link System#nanoTime} of the last request or, if there was none, of the start. */
    long usedAtNs() {
        return usedAtNs;
    }

    void close(String why) {
        isClosedLocally = true;
        upstream.close(why);
    }

    /** Ends the link as soon as the node has sent the replies that it has. The node gives up a blocked request. */
    void closeAfterReplies(String why) {
        isClosedLocally = true;
        upstream.shutdownOutput(why);
    }

    // ---- requests ----

    /**
     * Names the client for which the next requests are sent. The header ends all watches of the link, so a link of one
     * client gets it only once.
     */
    @SuppressWarnings("ReferenceEquality")
    void actFor(Client client, byte[] header) {
        if (origin == null || isShared && origin != header) {
            origin = header;
            database = 0;
            upstream.prefix(header);
        }
        if (database != client.options().database()) {
            database = client.options().database();
            upstream.prefix(LinkHeaders.database(database));
        }
        String name = client.login().account().name();
        if (protocol != client.options().protocol() || !user.equals(name)) {
            user = name;
            protocol = client.options().protocol();
            send(new ActReply(), RONDO, ACT, Ascii.bytes(name), PROTOCOLS[protocol - 2]);
        }
    }

    /** A user that the node does not know may be created later. So the next request sends ACT again. */
    private final class ActReply implements ReplyHandler {
        @Override
        public void replied(byte[] bytes, int from, int to) {
            if (bytes[from] == '-') {
                user = "";
            }
        }

        @Override
        public void lost(String why, boolean wasSent) {}
    }

    /** Limits the next command on all keys to some slots. Only for a link of one client. */
    void limitTo(BitSet slots) {
        upstream.prefix(LinkHeaders.slots(slots));
    }

    /** Sends a request. The link must be ready. */
    void send(ReplyHandler onReply, byte[]... arguments) {
        pending.add(onReply);
        upstream.send(arguments);
    }

    /**
     * Confirms that a request for a slot came back. Until then, the node sends back all requests for this slot, so that
     * those already in flight don't overtake the first one. Returns false if this link needs no confirmation.
     */
    boolean again(int slot) {
        boolean isNeeded = isShared && state == State.READY;
        if (isNeeded) {
            send(IGNORED, RONDO, AGAIN, Ascii.decimal(slot));
        }
        return isNeeded;
    }

    /** Sets the receiver of messages that are no replies. */
    void pushes(ReplyHandler receiver) {
        pushes = receiver;
    }

    /** Called when the link's client gives it back. The next client finds nothing of this one. */
    void released(long nowNs) {
        origin = null;
        usedAtNs = nowNs;
    }

    // ---- events ----

    @Override
    public void connected() {
        upstream.send(RONDO, LINK, isShared ? SHARED : EXCLUSIVE);
    }

    @Override
    public void replied(byte[] bytes, int from, int to) {
        if (state != State.CONNECTING) {
            ReplyHandler next = nextHandler();
            try {
                next.replied(bytes, from, to);
            } catch (RuntimeException | Error e) {
                fail(next, e);
            }
        } else if (bytes[from] == '+') {
            state = State.READY;
            linkFactory.admitted(this);
        } else {
            upstream.close(new String(bytes, from + 1, to - from - 3, StandardCharsets.ISO_8859_1));
        }
    }

    @Override
    public void replyIsTooLarge() {
        ReplyHandler next = nextHandler();
        try {
            next.replyIsTooLarge();
        } catch (RuntimeException | Error e) {
            fail(next, e);
        }
    }

    private ReplyHandler nextHandler() {
        ReplyHandler next = pending.poll();
        return next == null ? pushes : next;
    }

    /** A fault concerns only one client. The link goes on for the others. */
    private static void fail(ReplyHandler onReply, Throwable cause) {
        onReply.deliveryFailed();
        Guard.tell(log, "The gateway can't pass a reply on", cause);
    }

    @Override
    public void closed(String why, long unsent) {
        boolean hasFailed = state == State.CONNECTING && !isClosedLocally;
        state = State.CLOSED;
        reason = why;
        linkFactory.closed(this, hasFailed);
        for (@Nullable ReplyHandler next = pending.poll(); next != null; next = pending.poll()) {
            try {
                next.lost(why, pending.size() >= unsent);
            } catch (RuntimeException | Error e) {
                fail(next, e);
            }
        }
    }
}
