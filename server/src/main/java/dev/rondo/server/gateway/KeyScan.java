package dev.rondo.server.gateway;

import dev.rondo.server.command.ScanCursor;
import dev.rondo.server.resp.Ascii;
import java.util.function.Consumer;

/**
 * One call of SCAN through the keys of all nodes. The node that serves the cursor's slot scans from there to the first
 * slot that it does not serve: see {@link ScanCursor}. So no slot is left out, also while slots move. Confined to one
 * event loop.
 */
final class KeyScan {
    /** Maximum number of requests of one call, as long as they find no key. */
    private static final int MAX_STEPS = 32;

    private final Guest session;
    private final byte[][] arguments;
    private final Consumer<byte[]> onReply;
    private int steps;

    KeyScan(Guest session, byte[][] arguments, Consumer<byte[]> onReply) {
        this.session = session;
        this.arguments = arguments;
        this.onReply = onReply;
    }

    /** Asks the node that serves the cursor's slot. */
    void start(long cursor) {
        steps++;
        byte[][] next = arguments.clone();
        next[1] = Ascii.decimal(ScanCursor.guided(cursor));
        session.submit(new Request(session, next, ScanCursor.slotOf(cursor), true, this::take).exclusive());
    }

    private void take(byte[] reply) {
        if (reply == Request.GONE || Replies.isError(reply)) {
            onReply.accept(reply);
            return;
        }
        int cursorAt = Replies.lineEnd(reply, Replies.headerEnd(reply)); // its digits, behind their length
        int keysAt = Replies.lineEnd(reply, cursorAt);
        long next = ScanCursor.unguided(Replies.number(reply, cursorAt));
        boolean hasKeys = Replies.number(reply, keysAt + 1) > 0;
        if (!hasKeys && next != 0 && steps < MAX_STEPS) {
            start(next);
        } else {
            String digits = Long.toString(next);
            onReply.accept(Replies.withHead("*2\r\n$" + digits.length() + "\r\n" + digits + "\r\n", reply, keysAt));
        }
    }
}
