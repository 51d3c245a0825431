package dev.rondo.server.gateway;

import dev.rondo.server.command.Errors;
import java.util.Arrays;
import java.util.function.Consumer;

/** Errors that say what would help, in the commit mode of this cluster and for the refused command. Immutable. */
record CrossSlotHint(String commitMode) {
    private static final byte[] OF_NODE = ForwardedRequest.error(Errors.CROSS_SLOT);

    /** Returns a receiver that adds advice to a plain CROSSSLOT, and passes all replies on. */
    Consumer<byte[]> onCrossSlot(boolean couldCrossSlots, Consumer<byte[]> onReply) {
        return reply -> onReply.accept(Arrays.equals(reply, OF_NODE) ? crossSlot(couldCrossSlots) : reply);
    }

    /** @param couldCrossSlots whether {@code cross-slot-transactions yes} allows the request */
    byte[] crossSlot(boolean couldCrossSlots) {
        return ForwardedRequest.error(Errors.CROSS_SLOT
                + ". Give keys that belong together the same hash tag, as in {user1}:name"
                + (couldCrossSlots && commitMode.equals("raft")
                        ? ", or set cross-slot-transactions yes on all nodes"
                        : "")
                + ". Or run a replicated server without shards (cluster-enabled no), which allows any keys");
    }
}
