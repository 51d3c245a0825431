package dev.rondo.server.command;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import java.util.List;

/**
 * The interface that a new data type implements: how its values are stored, and its commands. One line in {@code
 * modules.Modules} registers it. See "Add a type" in CONTRIBUTING.md.
 *
 * @param <V> the class of the values
 */
public interface TypeDefinition<V extends Value> extends DataType<V>, CommandFamily {
    @Override
    default List<String> docGroups() {
        return List.of(redisName());
    }

    /**
     * Removes some expired parts of an entry's value, and reports them to {@link Maintenance#removedParts}. Only a type
     * that overrides {@link Value#earliestExpiryMs} needs this method.
     */
    default void removeExpiredParts(Call call, Slot home, Entry entry) {
        throw new IllegalStateException("values of the type " + redisName() + " have no parts that expire");
    }
}
