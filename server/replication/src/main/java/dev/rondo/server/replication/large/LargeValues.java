package dev.rondo.server.replication.large;

import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.stream.PeerStream;
import dev.rondo.server.replication.stream.RecordWriter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The large values of one slot's full sync to one peer. They are postponed until all other keys are copied, and then
 * sent in {@linkplain Batch batches}:
 *
 * <ol>
 *   <li>Each value that the scan of the slot has found is a batch of its own. So few changes wait for each batch.
 *   <li>The values that a transaction or a command with several keys has used meanwhile are the last batch. If they
 *       were sent one by one, the full sync might never end, because each such command would postpone its values again.
 * </ol>
 *
 * <p>Every method needs the slot's lock, and may be called on any thread.
 */
public final class LargeValues {
    /** During a batch, only a packed value of up to this length is sent with each command that uses it. */
    public static final int MAX_REPEATED_BYTES = 500;

    private final Slot slot;
    private final PeerStream stream;
    private final PieceSender sender;
    private final Set<Key> foundByScan = new LinkedHashSet<>();
    private final Set<Key> usedByCommands = new LinkedHashSet<>();
    private @Nullable Batch batch;
    private boolean hasLastBatchBegun;

    public LargeValues(Slot slot, PeerStream stream, PieceSender sender) {
        this.slot = slot;
        this.stream = stream;
        this.sender = sender;
    }

    /** Postpones an entry that the scan has found, if it is large. Otherwise returns false. */
    public boolean postponeFound(Entry entry) {
        if (!sender.isLarge(entry)) {
            return false;
        }
        Key key = new Key(entry.key());
        if (!usedByCommands.contains(key)) {
            foundByScan.add(key);
        }
        return true;
    }

    /**
     * Decides about a key that a command has used. A large value is postponed. During a batch, every value that is not
     * short is postponed. Otherwise its state would wait in memory once for each command.
     *
     * @return false if the caller must send the state of the key now
     */
    public boolean postponeUsed(Key key) {
        Entry entry = slot.find(key.bytes());
        if (entry == null) {
            foundByScan.remove(key);
            usedByCommands.remove(key);
            return false;
        }
        boolean isPostponed = batch == null
                ? sender.isLarge(entry)
                : entry.unpacked() != null || entry.valueEnd() - entry.keyEnd() > MAX_REPEATED_BYTES;
        if (isPostponed) {
            foundByScan.remove(key);
            usedByCommands.add(key);
        }
        return isPostponed;
    }

    /** Whether the state of the key is sent later. Until then, the peer has no use for changes of it. */
    public boolean isPostponed(Key key) {
        return foundByScan.contains(key) || usedByCommands.contains(key);
    }

    /** Called when the peer is told that the slot was emptied, before the states of all keys that it has now. */
    public void slotEmptied() {
        foundByScan.clear();
        usedByCommands.clear();
    }

    /** Whether the peer will have all keys when it reads the next change. Then it can apply any command. */
    public boolean isNothingMissing() {
        return hasLastBatchBegun;
    }

    /** Sends a change of the slot, or holds it back until the pieces of the present batch are sent. */
    public void send(RecordWriter change) {
        if (batch == null) {
            stream.append(change);
        } else {
            batch.hold(change);
        }
    }

    /**
     * Sends the next piece, or changes that have waited. Call this only when the scan has ended.
     *
     * @return whether more is left to send
     * @throws IllegalStateException if the full sync can't be completed, because memory was short
     */
    public boolean sendNext() {
        if (batch == null && isNothingPostponed()) {
            return false;
        }
        Batch present = batch == null ? beginBatch() : batch;
        if (present.sendNext()) {
            return true;
        }
        close();
        return !isNothingPostponed();
    }

    private boolean isNothingPostponed() {
        return foundByScan.isEmpty() && usedByCommands.isEmpty();
    }

    private Batch beginBatch() {
        List<Key> keys = foundByScan.isEmpty()
                ? List.copyOf(usedByCommands)
                : List.of(foundByScan.iterator().next());
        Batch next = new Batch(slot, keys, stream, sender);
        batch = next;
        keys.forEach(foundByScan.isEmpty() ? usedByCommands::remove : foundByScan::remove);
        hasLastBatchBegun = isNothingPostponed();
        return next;
    }

    /** Gives up the present batch, because nobody will call {@link #sendNext} again. Later changes are dropped. */
    public void abandon() {
        if (batch != null) {
            batch.fail("the copy was given up");
        }
    }

    /** Ends the present batch. Unless it is sent, no further change may be sent either. */
    public void close() {
        if (batch != null) {
            batch.close();
            batch = null;
        }
    }
}
