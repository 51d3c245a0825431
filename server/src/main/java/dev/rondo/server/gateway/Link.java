package dev.rondo.server.gateway;

import dev.rondo.membership.Member;
import dev.rondo.server.command.Client;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Endpoint;
import dev.rondo.server.net.Upstream;
import dev.rondo.server.resp.Ascii;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A connection of the gateway to one node. It logs in with a pass, and then speaks for any client: before a request, it
 * names the client's user and protocol, if they differ from those of the request before. Confined to one event loop.
 */
final class Link implements Upstream.Events {
    /** Receives replies. */
    interface Answer {
        /** Takes a reply. The array is reused after the call. */
        void replied(byte[] bytes, int from, int to);

        /** Called for each reply that will not come, because the connection has ended. */
        void lost(String reason, boolean wasSent);
    }

    private enum State {
        CONNECTING,
        READY,
        CLOSED
    }

    /** The reply to a command that only the gateway needs. */
    static final Answer IGNORED = new Answer() {
        @Override
        public void replied(byte[] bytes, int from, int to) {}

        @Override
        public void lost(String reason, boolean wasSent) {}
    };

    static final byte[] RONDO = Ascii.bytes("RONDO");
    private static final byte[] ACT = Ascii.bytes("ACT");
    private static final byte[] AGAIN = Ascii.bytes("AGAIN");
    private static final byte[] PASS = Ascii.bytes("PASS");
    private static final byte[] COMMON = Ascii.bytes("COMMON");
    private static final byte[] OWN = Ascii.bytes("OWN");
    private static final byte[][] PROTOCOLS = {Ascii.bytes("2"), Ascii.bytes("3")};

    final Member member;
    final boolean isToThisNode;
    private final Dialer dialer;
    private final byte[] pass;
    private final boolean isCommon;
    private final Queue<Answer> due = new ArrayDeque<>();
    private Answer pushes = IGNORED;
    private State state = State.CONNECTING;
    private Upstream upstream;
    private String user = "";
    private int protocol;
    private String reason = ""; // why it has ended
    private boolean isReplaced;
    private boolean isGivenUp; // by this node
    private long usedAtNs = System.nanoTime();

    /** Only the {@link Dialer} creates links. */
    Link(Dialer dialer, Member member, boolean isToThisNode, byte[] pass, boolean isCommon) {
        this.dialer = dialer;
        this.member = member;
        this.isToThisNode = isToThisNode;
        this.pass = pass;
        this.isCommon = isCommon;
    }

    void connect(Connection near, Endpoint node) {
        upstream = Upstream.open(near, node, this);
    }

    // ---- state ----

    /** Whether a request can be sent now. */
    boolean isReady() {
        return state == State.READY && upstream.isWritable();
    }

    boolean isClosed() {
        return state == State.CLOSED;
    }

    /** Notes that another link has taken the place of this one. Requests that are under way still get replies. */
    void retire() {
        isReplaced = true;
    }

    /** Whether the link is closed, or another one has taken its place. */
    boolean isRetired() {
        return isReplaced || isClosed();
    }

    /** Why the link is not ready. */
    String reason() {
        return isClosed() ? reason : dialer.problem(member);
    }

    /** {@link System#nanoTime} of the last request or, if there was none, of the start. */
    long usedAtNs() {
        return usedAtNs;
    }

    void close(String why) {
        isGivenUp = true;
        upstream.close(why);
    }

    // ---- requests ----

    /** Names the client for which the next requests are sent. */
    void speakFor(Client client) {
        String name = client.account().name();
        if (protocol != client.protocol() || !user.equals(name)) {
            user = name;
            protocol = client.protocol();
            send(new Named(), RONDO, ACT, Ascii.bytes(name), PROTOCOLS[protocol - 2]);
        }
    }

    /**
     * The reply to ACT. If the node does not know the user, it may do so later, so the next request names him again.
     */
    private final class Named implements Answer {
        @Override
        public void replied(byte[] bytes, int from, int to) {
            if (bytes[from] == '-') {
                user = "";
            }
        }

        @Override
        public void lost(String why, boolean wasSent) {}
    }

    /** Sends a request. The link must be ready. */
    void send(Answer answer, byte[]... arguments) {
        due.add(answer);
        upstream.send(arguments);
    }

    /**
     * Confirms that a request for a slot came back. Until then, the node sends back all requests for this slot, so that
     * those already under way don't overtake the first one. Returns false if this link needs no confirmation.
     */
    boolean again(int slot) {
        boolean isNeeded = isCommon && state == State.READY;
        if (isNeeded) {
            send(IGNORED, RONDO, AGAIN, Ascii.decimal(slot));
        }
        return isNeeded;
    }

    /** Sets the receiver of messages that are no replies. */
    void pushes(Answer receiver) {
        pushes = receiver;
    }

    void used(long nowNs) {
        usedAtNs = nowNs;
    }

    // ---- events ----

    @Override
    public void connected() {
        upstream.send(RONDO, PASS, pass, isCommon ? COMMON : OWN);
    }

    @Override
    public void replied(byte[] bytes, int from, int to) {
        if (state != State.CONNECTING) {
            Answer next = due.poll();
            (next == null ? pushes : next).replied(bytes, from, to);
        } else if (bytes[from] == '+') {
            state = State.READY;
            dialer.admitted(this);
        } else {
            upstream.close(new String(bytes, from + 1, to - from - 3, StandardCharsets.ISO_8859_1));
        }
    }

    @Override
    public void closed(String why, long unsent) {
        boolean hasFailed = state == State.CONNECTING && !isGivenUp;
        state = State.CLOSED;
        reason = why;
        dialer.closed(this, hasFailed);
        for (@Nullable Answer next = due.poll(); next != null; next = due.poll()) {
            next.lost(why, due.size() >= unsent);
        }
    }
}
