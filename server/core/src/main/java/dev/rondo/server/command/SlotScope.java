package dev.rondo.server.command;

import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import java.util.BitSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The slots for which a gateway asks this node, with a command on all keys. The command leaves out all other slots. Its
 * reply is an array of the usual reply and a bitmap of the slots that it has covered. Those are fewer if slots have
 * moved, and the gateway then asks for the rest. Confined to the event loop of the link.
 */
public final class SlotScope {
    private final BitSet wanted;
    private final BitSet covered = new BitSet();

    public SlotScope(BitSet wanted) {
        this.wanted = wanted;
    }

    /** The scope of a call; null if the call is for all slots of this node. */
    static @Nullable SlotScope of(Call call) {
        Caller caller = call.callerOrNull();
        return caller == null ? null : caller.slotScope();
    }

    /** Lets a command report what it has covered. It must find its slots through {@link ServedSlots}. */
    public static CommandSpec.Body reporting(CommandSpec.Body body) {
        return call -> {
            SlotScope scope = of(call);
            if (scope == null) {
                body.run(call);
                return;
            }
            // A slot that this node gains later may still lack the writes of a transaction over several slots.
            scope.dropUnserved(call.keyspace());
            call.servedSlots().checkComplete();
            call.reply().array(2);
            body.run(call);
            if (scope.covered.isEmpty()) {
                throw new CommandException(Errors.SLOT_NOT_SERVED);
            }
            call.reply().bulk(scope.covered.toByteArray());
        };
    }

    private void dropUnserved(Keyspace of) {
        for (int index = wanted.nextSetBit(0); index >= 0; index = wanted.nextSetBit(index + 1)) {
            wanted.set(index, of.slot(index).isServed());
        }
    }

    /** Forgets what is covered. A read starts again after it has waited for a slot, but a write goes on. */
    void restart() {
        covered.clear();
    }

    /** Visits the slots that are not covered yet. {@code visitor} returns whether this node has served the slot. */
    void cover(Keyspace of, Predicate<Slot> visitor) {
        for (int index = wanted.nextSetBit(0); index >= 0; index = wanted.nextSetBit(index + 1)) {
            if (!covered.get(index) && visitor.test(of.slot(index))) {
                covered.set(index);
            }
        }
    }
}
