package dev.rondo.server.cluster.routing;

import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.command.Clock;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.resp.ReplyWriter;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells clients which slots move from this node to others, if they have asked for it with CLIENT MAINT_NOTIFICATIONS:
 *
 * <ul>
 *   <li>SMIGRATING, before the first of the slots moves. Clients then accept longer waits.
 *   <li>SMIGRATED, when all of them have moved, or when the first has moved {@link #MAX_DELAY_MS} ago. Clients then ask
 *       for all slots and hold back requests meanwhile, so one message for each slot would do more harm than MOVED.
 * </ul>
 *
 * <p>Some clients count both messages, and accept longer waits until the counts are equal. So when nothing moves any
 * more, each SMIGRATING gets its SMIGRATED, even if no slot has moved. These last messages share one number, so that
 * clients ask for the slots only once.
 *
 * <p>The messages have the form that redis-py 8, node-redis 6 and go-redis 9 read. Thread-safe; never blocks.
 */
public final class MaintenanceNotifications {
    static final long MAX_DELAY_MS = 5000;
    /** The last SMIGRATED is sent at most this often. */
    private static final int MAX_REPETITIONS = 1024;
    /** The lower bits of a message's number come from the id of the node. With more bits, JavaScript would round it. */
    private static final int NODE_BITS = 10;

    private final Member self;
    private final Keyspace keyspace;
    private final Supplier<SlotTable> table;
    private final IntFunction<@Nullable Member> servedBy;
    private final Clock clock;
    private final BooleanSupplier isHeard;
    private final BiConsumer<byte[], byte[]> audience;
    private BitSet served = new BitSet(); // at the last look; guarded by this, like the other fields
    private BitSet leaving = new BitSet();
    private final BitSet moved = new BitSet(); // and not reported yet
    private int unanswered; // SMIGRATING messages that no SMIGRATED has followed yet
    private long movedSinceMs;
    private long lastNumberMs;

    /**
     * Creates the notices of one node.
     *
     * @param servedBy returns the node that serves a slot, as clients see it; null if there is none
     * @param isHeard whether there is an audience at the moment
     * @param audience gets each message in two forms: without and with the ports for TLS
     */
    public MaintenanceNotifications(
            Member self,
            Keyspace keyspace,
            Supplier<SlotTable> table,
            IntFunction<@Nullable Member> servedBy,
            Clock clock,
            BooleanSupplier isHeard,
            BiConsumer<byte[], byte[]> audience) {
        this.self = self;
        this.keyspace = keyspace;
        this.table = table;
        this.servedBy = servedBy;
        this.clock = clock;
        this.isHeard = isHeard;
        this.audience = audience;
    }

    /** Looks for slots that have moved or will move. Must be called regularly, and before a new table is applied. */
    public synchronized void look() {
        if (!isHeard.getAsBoolean()) {
            served.clear();
            leaving.clear();
            moved.clear();
            unanswered = 0;
            return;
        }
        BitSet now = new BitSet();
        BitSet willLeave = new BitSet();
        SlotTable plan = table.get();
        for (int slot = 0; slot < KeySlot.SLOTS; slot++) {
            if (keyspace.slot(slot).isServed()) {
                now.set(slot);
                willLeave.set(slot, plan.isPrimary(self.id(), slot) && !plan.isTargetPrimary(self.id(), slot));
            }
        }
        BitSet announced = (BitSet) willLeave.clone();
        announced.andNot(leaving);
        leaving = willLeave;
        if (!announced.isEmpty()) {
            tell("SMIGRATING", 1, (message, withTls) -> message.bulk(text(announced)));
            unanswered = Math.min(MAX_REPETITIONS, unanswered + 1);
        }
        movedSinceMs = moved.isEmpty() ? clock.nowMs() : movedSinceMs;
        moved.or(served);
        moved.andNot(now);
        served = now;
        if (leaving.isEmpty() || clock.nowMs() - movedSinceMs >= MAX_DELAY_MS) {
            reportMoved();
        }
    }

    /** Reports the slots that have moved. If the new primary of a slot is not known yet, the slot stays for later. */
    private void reportMoved() {
        Map<Member, BitSet> byOwner = new TreeMap<>(Comparator.comparing(Member::id));
        moved.stream().forEach(slot -> {
            Member owner = servedBy.apply(slot);
            if (owner != null && !owner.id().equals(self.id())) {
                byOwner.computeIfAbsent(owner, each -> new BitSet()).set(slot);
            }
        });
        byOwner.values().forEach(moved::andNot);
        int times = Math.max(byOwner.isEmpty() ? 0 : 1, leaving.isEmpty() ? unanswered : 0);
        if (times > 0) {
            tell("SMIGRATED", times, (message, withTls) -> writeMoves(message, byOwner, withTls));
            unanswered = Math.max(0, unanswered - times);
        }
    }

    /** Writes the old address, the new one and the slots, for each new owner. */
    private void writeMoves(ReplyWriter message, Map<Member, BitSet> byOwner, boolean withTls) {
        message.array(byOwner.size());
        byOwner.forEach((owner, slots) -> {
            message.array(3);
            message.bulk(self.address(withTls));
            message.bulk(owner.address(withTls));
            message.bulk(text(slots));
        });
    }

    private void tell(String type, int times, BiConsumer<ReplyWriter, Boolean> content) {
        long number = nextNumber();
        byte[] plain = message(type, number, content, false);
        byte[] withTls = message(type, number, content, true);
        for (int i = 0; i < times; i++) {
            audience.accept(plain, withTls);
        }
    }

    private static byte[] message(String type, long number, BiConsumer<ReplyWriter, Boolean> content, boolean withTls) {
        ReplyWriter message = new ReplyWriter(256);
        message.resp3(true);
        message.push(3);
        message.bulk(type);
        message.integer(number);
        content.accept(message, withTls);
        return message.toByteArray();
    }

    /**
     * A number that no node has used before. Clients don't ask for the slots again if they have seen the number of a
     * message, on whichever connection.
     */
    private long nextNumber() {
        lastNumberMs = Math.max(lastNumberMs + 1, clock.nowMs());
        int node = self.id().hashCode() & ((1 << NODE_BITS) - 1);
        return lastNumberMs << NODE_BITS | node;
    }

    /** Slots and ranges, separated by commas. */
    private static String text(BitSet slots) {
        StringBuilder text = new StringBuilder();
        int first = slots.nextSetBit(0);
        while (first >= 0) {
            int end = slots.nextClearBit(first);
            text.append(text.isEmpty() ? "" : ",").append(first);
            if (end - first > 1) {
                text.append('-').append(end - 1);
            }
            first = slots.nextSetBit(end);
        }
        return text.toString();
    }
}
