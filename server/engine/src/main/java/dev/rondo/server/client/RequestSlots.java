package dev.rondo.server.client;

import dev.rondo.server.client.session.Transaction;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.keyspace.KeySlot;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the slots of a request. This takes time, and only requests that are refused or overtake others need it.
 *
 * @param queued the commands of the transaction if the request is EXEC; otherwise empty
 */
public record RequestSlots(CommandSpec spec, byte[][] arguments, List<Transaction.Queued> queued) {
    /** The indexes, in the order of the keys. {@link PendingCommit#ALL_SLOTS} stands for keys that are not named. */
    public Set<Integer> find() {
        Set<Integer> slots = new LinkedHashSet<>();
        add(spec, arguments, slots);
        queued.forEach(each -> add(each.spec(), each.arguments(), slots));
        return slots;
    }

    /** Whether the request can use any slot: it has a command on all keys, or a script that names no key. */
    public boolean mayUseAll() {
        return find().contains(PendingCommit.ALL_SLOTS);
    }

    private static void add(CommandSpec spec, byte[][] arguments, Set<Integer> slots) {
        List<byte[]> keys = spec.keysOrNone(arguments);
        if (!keys.isEmpty()) {
            keys.forEach(key -> slots.add(KeySlot.of(key)));
        } else if (spec.isWholeKeyspace() || spec.hasKeys() && spec.runsOn() != CommandSpec.RunsOn.EVENT_LOOP) {
            slots.add(PendingCommit.ALL_SLOTS);
        }
    }
}
