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
    private static final int MOST_STEPS = 32;

    private final Guest guest;
    private final byte[][] arguments;
    private final Consumer<byte[]> answer;
    private int steps;

    KeyScan(Guest guest, byte[][] arguments, Consumer<byte[]> answer) {
        this.guest = guest;
        this.arguments = arguments;
        this.answer = answer;
    }

    /** Asks the node that serves the cursor's slot. */
    void start(long cursor) {
        steps++;
        byte[][] next = arguments.clone();
        next[1] = Ascii.decimal(ScanCursor.guided(cursor));
        guest.submit(new Request(guest, next, ScanCursor.slotOf(cursor), true, this::take).alone());
    }

    private void take(byte[] reply) {
        if (reply == Request.GONE || Replies.isError(reply)) {
            answer.accept(reply);
            return;
        }
        int cursorAt = Replies.lineEnd(reply, Replies.headerEnd(reply)); // its digits, behind their length
        int keysAt = Replies.lineEnd(reply, cursorAt);
        long next = ScanCursor.unguided(Replies.number(reply, cursorAt));
        boolean hasKeys = Replies.number(reply, keysAt + 1) > 0;
        if (!hasKeys && next != 0 && steps < MOST_STEPS) {
            start(next);
        } else {
            String digits = Long.toString(next);
            answer.accept(Replies.withHead("*2\r\n$" + digits.length() + "\r\n" + digits + "\r\n", reply, keysAt));
        }
    }
}
