package dev.rondo.server.gateway;

import dev.rondo.server.command.ScanCursor;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyReader;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * One call of SCAN through slots on any nodes. The node that serves the cursor's slot scans from there to the first
 * slot that it does not serve: see {@link ScanCursor}. So no slot is left out, also while slots move. Confined to one
 * event loop.
 */
final class ScanRequest {
    /** Maximum number of requests of one call, as long as they find no key. */
    private static final int MAX_STEPS = 32;

    private static final byte[] END = Ascii.bytes("*2\r\n$1\r\n0\r\n*0\r\n");

    private final ProxySession session;
    private final byte[][] arguments;
    private final BitSet slots;
    private final Consumer<byte[]> onReply;
    private int steps;

    /** @param slots the slots to cover */
    ScanRequest(ProxySession session, byte[][] arguments, BitSet slots, Consumer<byte[]> onReply) {
        this.session = session;
        this.arguments = arguments;
        this.slots = slots;
        this.onReply = onReply;
    }

    /** Asks the node that serves the first wanted slot from the cursor on. */
    void start(long cursor) {
        int slot = slots.nextSetBit(ScanCursor.slotOf(cursor));
        if (slot < 0) {
            onReply.accept(END);
            return;
        }
        steps++;
        byte[][] next = arguments.clone();
        next[1] = Ascii.decimal(ScanCursor.guided(slot == ScanCursor.slotOf(cursor) ? cursor : slot));
        session.submit(new ForwardedRequest(session, next, slot, true, this::take).exclusive());
    }

    @SuppressWarnings("ReferenceEquality")
    private void take(byte[] reply) {
        if (reply == ForwardedRequest.GONE || EncodedReplies.isError(reply)) {
            onReply.accept(reply);
            return;
        }
        ReplyReader reader = new ReplyReader(reply);
        reader.readNumber(); // two elements: the cursor and the keys
        long next = ScanCursor.unguided(Ascii.toLong(reader.readString()));
        byte[] keys = wanted(Arrays.copyOfRange(reply, reader.position(), reply.length));
        if (EncodedReplies.number(keys) == 0 && next != 0 && steps < MAX_STEPS) {
            start(next);
        } else {
            String digits = Long.toString(next);
            onReply.accept(EncodedReplies.withHead("*2\r\n$" + digits.length() + "\r\n" + digits + "\r\n", keys, 0));
        }
    }

    /** A node goes on through all neighbouring slots that it serves. Takes their keys out of an encoded array. */
    private byte[] wanted(byte[] keys) {
        if (slots.nextClearBit(0) >= KeySlot.SLOTS) {
            return keys;
        }
        return EncodedReplies.array(EncodedReplies.elements(keys).stream()
                .filter(key -> slots.get(KeySlot.of(EncodedReplies.text(key))))
                .toList());
    }
}
