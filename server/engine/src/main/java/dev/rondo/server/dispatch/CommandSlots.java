package dev.rondo.server.dispatch;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.SlotLocks;

/** The slots that a command must lock on a server without shards. */
public final class CommandSlots {
    private CommandSlots() {}

    /** Adds the slots of the keys, and those in the command's other database. Unnamed keys need all slots. */
    public static void add(
            SlotLocks to, Databases databases, Keyspace keyspace, byte[][] keys, CommandSpec spec, byte[][] arguments) {
        if (spec.readsUnnamedKeys(arguments)) {
            to.addAll(keyspace);
        } else {
            int other = spec.hasOtherDatabase() ? spec.otherDatabase(arguments) : -1;
            to.add(keyspace, keys, other >= 0 && other < databases.count() ? databases.get(other) : null);
        }
    }
}
