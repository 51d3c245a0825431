package dev.rondo.server.command;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Publishes the keyspace events of a command, with its database. Confined to the thread of its {@link Call}. */
public final class CallEvents {
    private final Call call;
    private final KeyspaceEvents events;

    CallEvents(Call call, KeyspaceEvents events) {
        this.call = call;
        this.events = events;
    }

    /** Whether events of the class are published. */
    boolean isChosen(EventClass of) {
        return events.isChosen(of);
    }

    /** Publishes a keyspace event. Must be called after the change. */
    public void publish(EventClass of, String event, byte[] key) {
        if (isChosen(of)) {
            publish(of, event, call.keys().slotOf(key), key);
        }
    }

    /** Like {@link #publish(EventClass, String, byte[])}, for the key of an entry. */
    public void publish(EventClass of, String event, Entry entry) {
        if (isChosen(of)) {
            publish(of, event, call.keys().slotOf(entry), entry);
        }
    }

    /** Like {@link #publish(EventClass, String, byte[])}, for a key of the given slot. Replays publish no events. */
    void publish(EventClass of, String event, Slot home, byte[] key) {
        if (isChosen(of) && !call.isApplying()) {
            events.publish(event, home.database() + call.prefix(), key, List.of());
        }
    }

    /** The same for an entry of any database. */
    public void publish(EventClass of, String event, Slot home, Entry entry) {
        publish(of, event, home, entry, List.of());
    }

    /** The same for an event that names the changed parts of the value. */
    void publish(EventClass of, String event, Slot home, Entry entry, List<byte[]> subkeys) {
        if (isChosen(of) && !call.isApplying()) {
            events.publish(event, home.database() + entry.prefix(), entry.name(), subkeys);
        }
    }

    /** Publishes that an entry has replaced a value of the type {@code former}; nothing if that is null. */
    @SuppressWarnings("ReferenceEquality")
    public void overwritten(Slot home, Entry entry, @Nullable DataType<?> former) {
        if (former != null) {
            publish(EventClass.OVERWRITTEN, "overwritten", home, entry);
            if (former != entry.type()) {
                publish(EventClass.TYPE_CHANGED, "type_changed", home, entry);
            }
        }
    }
}
