package dev.rondo.server.backup.node;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.backup.SnapshotStep;
import dev.rondo.server.net.Connection;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a snapshot as a diskless Redis does: a random mark, the RDB file, and the mark again. Reads from the session
 * only as fast as the client takes the bytes. Runs on the connection's event loop.
 */
final class SyncReply {
    private static final int MARK_BYTES = 20;
    private static final long MAX_UNSENT_BYTES = 1 << 20;
    private static final long RETRY_MS = 2;

    private final SnapshotSession session;
    private final Connection connection;
    private final String mark;
    private final Runnable whenSent;

    SyncReply(NodeRuntime runtime, SnapshotSession session, Connection connection, Runnable whenSent) {
        this.whenSent = whenSent;
        this.session = session;
        this.connection = connection;
        byte[] random = new byte[MARK_BYTES];
        runtime.secureRandom().nextBytes(random);
        this.mark = HexFormat.of().formatHex(random);
    }

    /** @param header returns what precedes the snapshot, once it is taken */
    void start(Supplier<String> header) {
        session.submit(SnapshotStep.TAKE, "")
                .whenCompleteAsync(
                        (taken, failure) -> {
                            if (failure == null) {
                                send(Ascii.bytes(header.get() + "$EOF:" + mark + "\r\n"));
                            } else {
                                connection.resume(reply -> reply.error(SnapshotSessions.errorOf(failure)));
                            }
                        },
                        connection::execute);
    }

    private void send(byte[] bytes) {
        connection.push(bytes, () -> true);
        readNext();
    }

    private void readNext() {
        if (!connection.isServed()) {
            return;
        }
        if (connection.pendingOutputBytes() > MAX_UNSENT_BYTES) {
            connection.loop().schedule(this::readNext, RETRY_MS, TimeUnit.MILLISECONDS);
            return;
        }
        session.submit(SnapshotStep.READ, "").whenCompleteAsync(this::received, connection::execute);
    }

    private void received(byte[] piece, @Nullable Throwable failure) {
        if (failure != null) {
            connection.close(); // the client would take an error for a part of the file
        } else if (piece.length == 0) {
            whenSent.run();
            connection.resume(reply -> reply.raw(Ascii.bytes(mark)));
        } else {
            send(Arrays.copyOfRange(piece, Long.BYTES, piece.length));
        }
    }
}
