package dev.rondo.server.relay;

import dev.rondo.server.command.Errors;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Upstream;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/** Sends one request to another node, over a stream of its own. Confined to the event loop of its client. */
public final class RemoteCommand implements Upstream.Events {
    private static final int MAX_REPLY_BYTES = 64 << 20;

    /** The request has not left this node. */
    public static final class NotSentException extends IOException {
        private static final long serialVersionUID = 1L;

        NotSentException(String reason) {
            super(reason);
        }
    }

    private final CompletableFuture<byte[]> reply = new CompletableFuture<>();
    private final byte[][] request;
    private final Upstream link;
    private boolean isSent;

    private RemoteCommand(Connection client, ChannelOpener node, byte[][] request) {
        this.request = request;
        this.link = Upstream.open(client, node, MAX_REPLY_BYTES, this);
    }

    /** Suspends the client, and returns the encoded reply. The caller must resume the client, and may set a timeout. */
    public static CompletableFuture<byte[]> send(Connection client, ChannelOpener node, byte[][] request) {
        RemoteCommand command = new RemoteCommand(client, node, request);
        Runnable close = () -> command.link.close("the request is over");
        client.suspend(close);
        command.reply.whenComplete((bytes, failure) -> client.execute(close));
        return command.reply;
    }

    @Override
    public void connected() {
        isSent = true;
        link.send(request);
    }

    @Override
    public void replied(byte[] bytes, int from, int to) {
        reply.complete(Arrays.copyOfRange(bytes, from, to));
    }

    @Override
    public void replyIsTooLarge() {
        reply.complete(Ascii.bytes("-" + Errors.REPLY_TOO_LARGE + "\r\n"));
    }

    @Override
    public void closed(String reason, long unsent) {
        reply.completeExceptionally(isSent ? new IOException(reason) : new NotSentException(reason));
    }
}
