package dev.rondo.compat.chaos.bytes;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.acl.CommandCatalog;
import dev.rondo.server.acl.KeyAccesses;
import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.bootstrap.Commands;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Runs commands on keys as the primary of a slot does, but without a server. All keys get the same hash tag, so that
 * they are in one slot. Confined to one thread.
 */
final class DataCommands {
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final int MAX_STRING_BYTES = 1 << 20;

    private static final int MAX_DATA_BYTES = 4 << 20; // a short command may ask for a filter of gigabytes
    private static final byte[] TAG = Ascii.bytes("{t}");
    private static final byte[][] FLUSHALL = {Ascii.bytes("FLUSHALL")};

    private SplittableRandom random = new SplittableRandom(1);
    private final CommandTable table = new CommandTable(Commands.ofData(() -> MAX_STRING_BYTES));
    private final CommandStats stats = new CommandStats(table.size());
    private final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, AllTypes.TYPES);
    private final Slot slot = databases.get(0).slotOf(TAG);
    private final ReplyWriter reply = new ReplyWriter();
    private final Call call = new Call(
            databases,
            (effects, atMs) -> {},
            stats.newShard(),
            () -> random.nextLong(),
            new KeyspaceEvents(new Broker(Relay.NONE)),
            true);

    DataCommands() {
        databases.memory().limits().heapBytes(MAX_DATA_BYTES);
    }

    /** Returns the commands by the names that ACL rules use. */
    public CommandCatalog catalog() {
        return KeyAccesses.catalog(table);
    }

    /** Deletes all keys and restarts the random numbers from the same seed. */
    public void clear() {
        random = new SplittableRandom(1);
        slot.lock();
        try {
            call.begin(null, databases.get(0), reply, NOW_MS);
            call.locked(slot, slot);
            call.command(Objects.requireNonNull(table.find("flushall")), FLUSHALL);
            call.servedSlots().clear(slot);
            call.effects().collect();
            call.commit();
        } finally {
            slot.unlock();
        }
    }

    /**
     * Runs a command and returns its reply, or null if it is not a valid command on keys. A blocking command gives up
     * at once.
     */
    public byte @Nullable [] run(byte[][] arguments) {
        CommandSpec spec = table.named(arguments);
        if (spec == null || spec.isContainer() || !spec.hasKeys() || !spec.acceptsArity(arguments.length)) {
            return null;
        }
        byte[][] keys = spec.keys(arguments);
        if (keys == null) {
            return null;
        }
        byte[][] tagged = arguments.clone();
        for (byte[] key : keys) {
            tagged[indexOf(key, arguments)] = tagged(key);
        }
        reply.reset();
        slot.lock();
        try {
            call.begin(null, databases.get(0), reply, NOW_MS);
            call.locked(slot, slot);
            call.command(spec, tagged);
            try {
                call.run(spec.body());
            } catch (CommandException e) {
                reply.error(e.getMessage());
            }
            call.effects().collect();
            call.commit();
        } finally {
            slot.unlock();
        }
        return reply.toByteArray();
    }

    @SuppressWarnings("ReferenceEquality")
    private static int indexOf(byte[] key, byte[][] arguments) {
        int index = 0;
        while (arguments[index] != key) {
            index++;
        }
        return index;
    }

    private static byte[] tagged(byte[] key) {
        byte[] tagged = Arrays.copyOf(TAG, TAG.length + key.length);
        System.arraycopy(key, 0, tagged, TAG.length, key.length);
        return tagged;
    }
}
