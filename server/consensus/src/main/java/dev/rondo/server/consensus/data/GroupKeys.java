package dev.rondo.server.consensus.data;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.replication.protocol.Effect;
import dev.rondo.server.replication.protocol.EffectsRecord;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The part of a node's data that one Raft group owns: a range of slots in all databases, and the metadata that goes
 * with them. {@link WholeKeyspace} has all slots, and {@link SlotRange} some of a sharded cluster.
 *
 * <p>The methods that apply records or replace the data run one at a time.
 */
public interface GroupKeys {
    Databases databases();

    int firstSlot();

    /** The first slot after the range. */
    int endSlot();

    default boolean has(int slot) {
        return slot >= firstSlot() && slot < endSlot();
    }

    default List<Slot> slotsOf(Keyspace keyspace) {
        return keyspace.slots().subList(firstSlot(), endSlot());
    }

    /** The memory that the keys take. Takes no lock. */
    long bytes();

    // ---- records ----

    /**
     * Adds the slots that some effects of a write change.
     *
     * @throws CommandException or {@link IndexOutOfBoundsException} if an effect is so malformed that its keys are
     *     unknown
     */
    void addSlots(EffectsRecord write, List<Effect> effects, SlotLocks locks);

    /** Runs an effect under these locks. Returns its error; null if it has none. */
    @Nullable String run(EffectsRecord write, Effect effect, SlotLocks locks);

    /** Whether the sequence numbers of slots and the versions of keys are the same on all members. */
    boolean sharesPositions();

    /** Applies a record that concerns no key. */
    default void apply(LogRecord.Script record) {
        throw new IllegalStateException("this group has no scripts in its log");
    }

    // ---- checkpoints ----

    /** Everything besides the keys, as auxiliary fields of an RDB file. All slots are locked. */
    Map<String, byte[]> metadata();

    /** Called after the keys of a checkpoint are loaded, with its auxiliary fields. */
    void loaded(Function<String, @Nullable String> metadata) throws IOException;

    /** Removes all keys and metadata. */
    void clear();
}
