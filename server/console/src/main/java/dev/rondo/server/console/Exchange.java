package dev.rondo.server.console;

import dev.rondo.server.net.Upstream;
import io.netty.channel.EventLoop;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends a group of requests to a node, on a connection of their own, and collects the replies. So nothing that a
 * command does to its connection outlasts the group. Confined to the console's event loop.
 */
final class Exchange implements Upstream.Events {
    /** Maximum for all replies together. The page asks for large values in parts. */
    static final int MAX_REPLY_BYTES = 4 * 1024 * 1024;

    private static final int TIMEOUT_S = 10;

    /** What has come of the requests. */
    sealed interface Outcome {}

    /** All replies, one after the other, as the node sent them. */
    record Replies(byte[] bytes) implements Outcome {}

    /** The console's own node does not accept the login. The reason is its error. */
    record LoginRefused(String reason) implements Outcome {}

    /** There are no complete replies. The reason is a sentence. */
    record Failure(String reason) implements Outcome {}

    private final NodeAddress node;
    private final Logins.Handshake login;
    private final List<byte[][]> requests;
    private final Consumer<Outcome> whenDone;
    private final ByteArrayOutputStream replies = new ByteArrayOutputStream();
    private final Upstream upstream;
    private final Future<?> deadline;
    private int missing;
    private int missingForLogin;
    private boolean isDone;

    private Exchange(
            EventLoop loop,
            NodeAddress node,
            Logins.Handshake login,
            List<byte[][]> requests,
            Consumer<Outcome> whenDone) {
        this.node = node;
        this.login = login;
        this.requests = requests;
        this.whenDone = whenDone;
        this.missing = requests.size();
        this.upstream = Upstream.open(loop, login.opener(), MAX_REPLY_BYTES, this);
        this.deadline = loop.schedule(
                () -> end(new Failure(node.name() + " has not answered in " + TIMEOUT_S + " s.")),
                TIMEOUT_S,
                TimeUnit.SECONDS);
    }

    /**
     * Begins an exchange.
     *
     * @param whenDone gets the outcome once, on the event loop
     */
    static void begin(
            EventLoop loop,
            NodeAddress node,
            Logins.Handshake login,
            List<byte[][]> requests,
            Consumer<Outcome> whenDone) {
        new Exchange(loop, node, login, requests, whenDone);
    }

    @Override
    public void connected() {
        List<byte[][]> first = login.requests();
        missingForLogin = first.size();
        first.forEach(upstream::send);
        sendIfLoggedIn();
    }

    private void sendIfLoggedIn() {
        if (missingForLogin == 0) {
            requests.forEach(upstream::send);
            endIfComplete();
        }
    }

    private Outcome refusal(String error) {
        return node.isOwn()
                ? new LoginRefused(error)
                : new Failure("The login at " + node.name() + " has failed (" + error
                        + "). It needs the same user on both nodes, and a link between them.");
    }

    @Override
    public void replied(byte[] bytes, int from, int to) {
        if (missingForLogin > 0 && bytes[from] == '-') {
            end(refusal(new String(bytes, from + 1, to - from - 3, StandardCharsets.UTF_8)));
        } else if (missingForLogin > 0) {
            missingForLogin--;
            sendIfLoggedIn();
        } else if (replies.size() + to - from > MAX_REPLY_BYTES) {
            end(new Failure("The replies are larger than " + MAX_REPLY_BYTES / 1024 / 1024 + " MB. Use redis-cli."));
        } else {
            replies.write(bytes, from, to - from);
            missing--;
            endIfComplete();
        }
    }

    private void endIfComplete() {
        if (missing == 0) {
            end(new Replies(replies.toByteArray()));
        }
    }

    @Override
    public void replyIsTooLarge() {
        upstream.close("a reply is larger than " + MAX_REPLY_BYTES + " bytes");
    }

    @Override
    public void closed(String reason, long unsent) {
        end(new Failure("No answer from " + node.name() + ": " + reason + "."));
    }

    private void end(Outcome outcome) {
        if (!isDone) {
            isDone = true;
            deadline.cancel(false);
            upstream.close("the console has its replies");
            whenDone.accept(outcome);
        }
    }
}
