package dev.rondo.server.types.stream;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Collects the changes of one command to the pending entries of a group, and propagates them as effects:
 *
 * <ul>
 *   <li>XCLAIM for entries that a consumer receives, as in Redis. One effect contains entries with the same delivery
 *       time and the same number of deliveries.
 *   <li>XACK for entries that are no longer pending.
 *   <li>XGROUP SETID for the new position of the group.
 * </ul>
 *
 * <p>The command must ask {@link ClaimSizes} first, and call {@link #end} last.
 */
final class Claims {
    private static final byte[] XCLAIM = Ascii.bytes("XCLAIM");
    private static final byte[] XGROUP = Ascii.bytes("XGROUP");
    private static final byte[] SETID = Ascii.bytes("SETID");
    private static final byte[] ENTRIESREAD = Ascii.bytes("ENTRIESREAD");
    private static final byte[] CREATECONSUMER = Ascii.bytes("CREATECONSUMER");
    private static final byte[] ZERO = Ascii.bytes("0");
    private static final byte[] TIME = Ascii.bytes("TIME");
    private static final byte[] RETRYCOUNT = Ascii.bytes("RETRYCOUNT");
    private static final byte[] FORCE = Ascii.bytes("FORCE");
    private static final byte[] JUSTID = Ascii.bytes("JUSTID");
    private static final byte[] LASTID = Ascii.bytes("LASTID");

    private final Call call;
    private final Entry entry;
    private final StreamGroup group;
    private final List<byte[]> claimed = new ArrayList<>();
    private final List<StreamId> dropped = new ArrayList<>();
    private byte[] consumer = {};
    private long deliveredAtMs;
    private long deliveries;
    private boolean isNewConsumer;
    private boolean isChanged;

    Claims(Call call, Entry entry, StreamGroup group) {
        this.call = call;
        this.entry = entry;
        this.group = group;
        call.keys().slotOf(entry).changing(entry);
    }

    /**
     * Returns the consumer of the command and updates the time when it was last seen. Creates the consumer if there is
     * none with this name.
     */
    StreamConsumer consumer(byte[] name) {
        consumer = name;
        StreamConsumer present = group.consumer(name);
        if (present == null) {
            isNewConsumer = true;
            call.events().publish(EventClass.STREAM, StreamGroupCommands.CONSUMER_CREATED, entry);
            return group.addConsumer(name, call.nowMs());
        }
        present.seen(call.nowMs());
        return present;
    }

    /** Called when the consumer receives an entry. */
    void claim(StreamId id, long atMs, long times) {
        if (!claimed.isEmpty()
                && (atMs != deliveredAtMs || times != deliveries || claimed.size() == StreamEffects.MAX_IDS)) {
            propagateClaimed();
        }
        deliveredAtMs = atMs;
        deliveries = times;
        claimed.add(id.toBytes());
    }

    /** Called when an entry is no longer pending. */
    void drop(StreamId id) {
        dropped.add(id);
    }

    /** Propagates the position of the group, after it has advanced. */
    void setOn() {
        propagateClaimed();
        propagateConsumer();
        propagate(
                XGROUP,
                SETID,
                entry.name(),
                group.name(),
                group.lastId().toBytes(),
                ENTRIESREAD,
                Ascii.decimal(group.entriesRead()));
    }

    /**
     * Ends the command and propagates the remaining changes. Changes that replicas do not need, such as the time when
     * the consumer was last seen, are not propagated.
     */
    void end() {
        propagateClaimed();
        propagateConsumer();
        StreamEffects.acknowledge(entry.name(), group, dropped).forEach(this::propagate);
        if (isChanged) {
            changed(call, entry, group);
        } else {
            call.effects().propagateNothing();
        }
    }

    /** Must be called after pending entries have got new times. Clients that wait with CLAIM depend on these. */
    static void changed(Call call, Entry entry, StreamGroup group) {
        call.keys().changedQuietly(entry);
        if (group.hasClaimQueue()) {
            call.keys().wakeWaiting(entry);
        }
    }

    private void propagateClaimed() {
        if (claimed.isEmpty()) {
            return;
        }
        isNewConsumer = false; // the effect creates the consumer
        List<byte[]> effect = new ArrayList<>(Arrays.asList(XCLAIM, entry.name(), group.name(), consumer, ZERO));
        effect.addAll(claimed);
        effect.addAll(Arrays.asList(TIME, Ascii.decimal(deliveredAtMs), RETRYCOUNT, Ascii.decimal(deliveries)));
        effect.addAll(Arrays.asList(FORCE, JUSTID, LASTID, group.lastId().toBytes()));
        claimed.clear();
        propagate(effect.toArray(new byte[0][]));
    }

    private void propagateConsumer() {
        if (isNewConsumer) {
            isNewConsumer = false;
            propagate(XGROUP, CREATECONSUMER, entry.name(), group.name(), consumer);
        }
    }

    private void propagate(byte[]... effect) {
        isChanged = true;
        call.effects().propagate(call.keys().slotOf(entry), effect);
    }
}
