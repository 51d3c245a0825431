package dev.rondo.server.gateway;

import dev.rondo.membership.Member;
import dev.rondo.server.client.LinkHeaders;
import dev.rondo.server.command.BlockTimeout;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.dispatch.RetryableErrors;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.OneLine;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request to the node that serves a slot, or to a certain node. If the node does not serve the slot, or is gone, the
 * {@link ProxySession} sends the request again. A write that may have taken effect is not repeated: it ends the
 * client's connection. Confined to the event loop of its client.
 */
final class ForwardedRequest implements Link.ReplyHandler {
    /** Instead of a reply: the node that was asked is gone, or the client. */
    static final byte[] GONE = {};

    /** The least that RESP puts around an argument. */
    private static final int FRAME_BYTES = 6;

    private static final byte[] NULL_ARRAY = Ascii.bytes("*-1\r\n");
    private static final byte[] NULL_RESP3 = Ascii.bytes("_\r\n");
    private static final byte[] CROSS_SLOT = Ascii.bytes("-CROSSSLOT");
    private static final byte[] TRY_AGAIN = Ascii.bytes("-TRYAGAIN ");
    private static final byte[] BEHIND_ANOTHER = Ascii.bytes("-" + Errors.BEHIND_ANOTHER);

    final byte[][] arguments;
    /** The slot that decides about the node; -1 for a certain node. */
    final int slot;

    private final ProxySession session;
    private long number;
    private final boolean isIdempotent;
    private final Consumer<byte[]> onReply;
    /** Commands that must run directly before this one on the same connection. Their replies do not matter. */
    private List<byte[][]> before = List.of();

    private @Nullable ReplyCollector whole; // null unless this is a part of a command
    private @Nullable Member node;
    private @Nullable BitSet scope;
    private boolean needsExclusiveLink;
    private boolean isScript;
    private @Nullable BlockTimeout timeout; // null unless the command can block
    private long blocksSinceNs;
    private boolean isBound;
    private boolean keepsLink;
    private boolean isAbandoned;
    private @Nullable Link link;
    private @Nullable Link sentOver;
    private int pendingReplies;
    private byte @Nullable [] firstError;
    private @Nullable RetryState retryState; // null as long as all goes well

    /**
     * Creates a request to the node that serves a slot.
     *
     * @param isIdempotent whether it may run twice
     * @param onReply called once with the reply
     */
    ForwardedRequest(
            ProxySession session, byte[][] arguments, int slot, boolean isIdempotent, Consumer<byte[]> onReply) {
        this.session = session;
        this.arguments = arguments;
        this.slot = slot;
        this.isIdempotent = isIdempotent;
        this.onReply = onReply;
        this.needsExclusiveLink = isLarge(sizeBytes(arguments));
    }

    /** Creates a request to a certain node. The reply is {@link #GONE} if the node is gone. */
    static ForwardedRequest to(Member node, ProxySession session, byte[][] arguments, Consumer<byte[]> onReply) {
        ForwardedRequest request = new ForwardedRequest(session, arguments, -1, true, onReply);
        request.node = node;
        return request;
    }

    /** Makes this a part of a command. If one part is given up, those that wait behind it are given up at once. */
    ForwardedRequest partOf(ReplyCollector command) {
        whole = command;
        return this;
    }

    /** Adds commands that run directly before this one. */
    ForwardedRequest precededBy(List<byte[][]> commands) {
        before = commands;
        needsExclusiveLink |=
                isLarge(commands.stream().mapToLong(ForwardedRequest::sizeBytes).sum());
        return this;
    }

    /** About the size of a command on a link. */
    static long sizeBytes(byte[][] command) {
        long bytes = 0;
        for (byte[] argument : command) {
            bytes += FRAME_BYTES + argument.length;
        }
        return bytes;
    }

    /** Whether a request or reply of this size must stay off the shared links. */
    static boolean isLarge(long bytes) {
        return bytes > LinkHeaders.MAX_SHARED_BYTES;
    }

    /** Limits a command on all keys to some slots. */
    ForwardedRequest limitedTo(BitSet slots) {
        scope = slots;
        return exclusive();
    }

    /** Whether this is a part of a command for all nodes or all slots. The order of such parts does not matter. */
    boolean isBroadcast() {
        return node != null || scope != null;
    }

    /** A command for all nodes goes on without its client. Otherwise, nodes would differ in users or settings. */
    boolean endsWithClient() {
        return node == null;
    }

    /** Gives the request an exclusive link, because its reply can take long, or because of its state. */
    ForwardedRequest exclusive() {
        needsExclusiveLink = true;
        return this;
    }

    /** Names the command. A script can return any error after it has written, and BLPOP may wait on its node. */
    ForwardedRequest of(CommandSpec spec) {
        isScript = spec.runsOn() != CommandSpec.RunsOn.EVENT_LOOP;
        timeout = spec.blockTimeout();
        blocksSinceNs = session.runtime().nanoTime();
        return this;
    }

    /**
     * Sends the request on this connection only, which watches keys. If the node no longer serves them, the reply is
     * null, as if a key had changed.
     */
    ForwardedRequest on(Link watchLink) {
        link = watchLink;
        isBound = true;
        return this;
    }

    /** Leaves the connection to the client, which watches keys from now on. */
    ForwardedRequest keepingLink() {
        keepsLink = true;
        return this;
    }

    /** The place in the order of the client's requests. */
    long number() {
        return number;
    }

    void number(long sequenceNumber) {
        number = sequenceNumber;
    }

    boolean keepsLink() {
        return keepsLink;
    }

    boolean isExclusive() {
        return needsExclusiveLink || isBound;
    }

    @Nullable Member node() {
        return node;
    }

    /** The connection that only this request uses; null if it uses a shared one, or has none yet. */
    @Nullable Link exclusiveLink() {
        return link;
    }

    void exclusiveLink(@Nullable Link newLink) {
        link = newLink;
    }

    /** Whether later requests of the client must wait for the reply. */
    boolean isBarrier() {
        return isExclusive() || !before.isEmpty();
    }

    /** Sends the request. */
    void send(Link by) {
        byte[][] last = timeout != null && sentOver != null
                ? timeout.shortened(
                        arguments,
                        TimeUnit.NANOSECONDS.toMillis(session.runtime().nanoTime() - blocksSinceNs))
                : arguments;
        sentOver = by;
        pendingReplies = before.size() + 1;
        firstError = null;
        if (scope != null) {
            by.limitTo(scope);
        }
        for (byte[][] command : before) {
            by.send(this, command);
        }
        by.send(this, last);
    }

    // ---- answers ----

    @Override
    public void replied(byte[] bytes, int from, int to) {
        pendingReplies--;
        boolean isError = bytes[from] == '-';
        if (pendingReplies > 0) {
            if (isError && firstError == null) {
                firstError = Arrays.copyOfRange(bytes, from, to);
            }
            return;
        }
        boolean hasFailed = isError || keepsLink && firstError != null; // WATCH needs all of its keys
        byte[] reply = hasFailed && firstError != null ? firstError : Arrays.copyOfRange(bytes, from, to);
        if (!hasFailed || startsWith(reply, CROSS_SLOT)) {
            finish(reply);
        } else if (!(isScript ? RetryableErrors.isOfNode(text(reply), slot) : RetryableErrors.isRefusal(text(reply)))) {
            finish(firstError == null || keepsLink ? reply : error(Errors.execAborted(text(reply))));
        } else if (isBound) {
            finish(abortedReply());
        } else {
            if (sentOver != null && !startsWith(reply, BEHIND_ANOTHER)) {
                session.confirm(sentOver, slot);
                needsExclusiveLink |= startsWith(reply, TRY_AGAIN); // there it can wait for the slot
            }
            session.retry(this, text(reply));
        }
    }

    @Override
    public void lost(String reason, boolean wasSent) {
        if (pendingReplies == 0) {
            return; // told already
        }
        pendingReplies = 0;
        if (isAbandoned) {
            finish(GONE);
        } else if ((isIdempotent || !wasSent) && isBound) {
            finish(abortedReply());
        } else if (isIdempotent || !wasSent) {
            session.retry(this, "ERR " + reason);
        } else {
            session.stats().uncertain.increment();
            session.disconnect();
            finish(error("ERR " + reason)); // ends what waits for the reply; the client does not get it
        }
    }

    @Override
    public void replyIsTooLarge() {
        session.closeOverLimit(ProxySession.MAX_HELD_BYTES);
        Link.ReplyHandler.super.replyIsTooLarge();
    }

    @Override
    public void deliveryFailed() {
        session.disconnect();
        if (link != null) {
            link.close("its request has failed");
        }
    }

    private void finish(byte[] reply) {
        session.finished(this, reply.length);
        onReply.accept(reply);
        session.proceed();
    }

    /** The reply to EXEC if a watched key has changed. */
    byte[] abortedReply() {
        return session.client().options().isResp3() ? NULL_RESP3 : NULL_ARRAY;
    }

    /**
     * Ends the request, because its client is gone or has closed its side. If the node has already run it, the client
     * still gets the reply, so that a popped element is not lost. Otherwise the reply is empty.
     */
    void abandon() {
        isAbandoned = true;
        if (link != null && pendingReplies > 0) {
            link.closeAfterReplies("its client is gone");
        } else if (link != null) {
            link.close("its client is gone");
        }
    }

    /** Answers the request, which is not in flight, with an error. */
    void giveUp() {
        String problem = earlierProblem();
        if (problem == null) {
            problem = Objects.requireNonNull(retryState).problem();
        }
        if (whole != null) {
            whole.giveUp(problem);
        }
        if (slot >= 0 && RetryableErrors.isRefusal(problem)) {
            session.client().fence().raise(slot, problem);
        }
        onReply.accept(error(problem));
    }

    /** Why another part of the command was given up, or an earlier request for the slot; null if none was. */
    private @Nullable String earlierProblem() {
        String ofPart = whole == null ? null : whole.problem();
        boolean followsFences =
                slot >= 0 && session.client().gateway().isInUse(); // a cluster client's fences say MOVED
        return ofPart == null && followsFences ? session.client().fence().error(slot) : ofPart;
    }

    /** Whether the connection that watches keys has ended. Then the request must not run on another one. */
    boolean isWatchLost() {
        return isBound && link != null && link.isClosed();
    }

    boolean isAbandoned() {
        return isAbandoned;
    }

    /** Answers the request, which is not in flight, because its node, its client or its watched keys are gone. */
    void drop() {
        onReply.accept(isWatchLost() ? abortedReply() : GONE);
    }

    // ---- delays ----

    /** Notes that the request could not be sent, or came back. */
    void failed(String why, long nowNs) {
        String problem = Errors.isMoved(why) ? Errors.SLOT_NOT_SERVED : why; // the client knows no clusters
        if (retryState == null) {
            retryState = new RetryState(problem, nowNs);
        } else {
            retryState.failed(problem, nowNs);
        }
    }

    /** Notes that a request that had to wait is in flight. */
    void resent(long nowNs) {
        if (timeout != null && retryState != null) {
            retryState.pause(nowNs);
        }
    }

    /** Whether it has failed for so long that its client gets an error, or another part was given up. */
    boolean isTimedOut() {
        return earlierProblem() != null || retryState != null && retryState.lastedNs() >= ProxySession.RETRY_TIMEOUT_NS;
    }

    // ---- replies ----

    static byte[] error(String text) {
        return Ascii.bytes("-" + OneLine.withBlanks(text) + "\r\n");
    }

    static String text(byte[] error) {
        return new String(error, 1, error.length - 3, StandardCharsets.ISO_8859_1);
    }

    private static boolean startsWith(byte[] reply, byte[] prefix) {
        return reply.length >= prefix.length && Arrays.equals(reply, 0, prefix.length, prefix, 0, prefix.length);
    }
}
