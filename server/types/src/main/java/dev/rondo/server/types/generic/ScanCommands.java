package dev.rondo.server.types.generic;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Caller;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.command.Routing.ResponsePolicy;
import dev.rondo.server.command.Scan;
import dev.rondo.server.command.ScanCursor;
import dev.rondo.server.command.ScanOptions;
import dev.rondo.server.command.SlotScope;
import dev.rondo.server.encoding.Glob;
import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Commands that find keys: KEYS, SCAN and RANDOMKEY. They search the slots that this node serves as primary. */
final class ScanCommands {
    private static final String NOT_AT_REPLICA_PORT =
            "ERR The copies here are not all copies of one primary, so SCAN works only at the primaries' ports";

    /** Maximum number of buckets to visit before the slot's lock is released for a moment. */
    private static final int BUCKETS_PER_LOCK = 256;

    private ScanCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                command("keys", 2)
                        .flags(Flag.READONLY)
                        .acl(Category.KEYSPACE, Category.DANGEROUS)
                        .tips("request_policy:all_shards", "nondeterministic_output_order")
                        .wholeKeyspace()
                        .keyPattern(arguments -> arguments[1])
                        .runs(SlotScope.reporting(ScanCommands::keys)),
                command("scan", -2)
                        .flags(Flag.READONLY)
                        .acl(Category.KEYSPACE)
                        .tips("nondeterministic_output", "request_policy:special", "response_policy:special")
                        .wholeKeyspace()
                        .routing(Routing.BY_CURSOR)
                        .keyPattern(ScanCommands::patternOfScan)
                        .runs(ScanCommands::scan),
                command("randomkey", 1)
                        .flags(Flag.READONLY)
                        .acl(Category.KEYSPACE)
                        .tips("request_policy:all_shards", "response_policy:special", "nondeterministic_output")
                        .wholeKeyspace()
                        .routing(Routing.allShards(ResponsePolicy.RANDOM))
                        .runs(SlotScope.reporting(ScanCommands::randomKey)));
    }

    private static void keys(Call call) {
        byte[] pattern = call.argument(1);
        boolean all = pattern.length == 1 && pattern[0] == '*';
        Glob glob = Arguments.toGlob(pattern);
        ReplyWriter reply = call.reply();
        int mark = reply.mark();
        int[] count = {0};
        call.servedSlots().eachEntry(call.database(), entry -> {
            if (!entry.isExpired(call.expiryTimeMs()) && (all || glob.matches(entry.name()))) {
                reply.bulk(entry.name());
                count[0]++;
            }
        });
        reply.arrayAt(mark, count[0]);
    }

    private static void randomKey(Call call) {
        while (call.servedSlots().countKeys(call.database()) > 0) {
            Slot slot = call.database().randomSlot(call.random());
            if (slot == null) { // an unfinished request has removed the last keys
                call.servedSlots().each(call.keyspace(), call.servedSlots()::checkVacant);
                continue;
            }
            byte[] key = call.servedSlots().in(slot, locked -> randomKey(call, locked));
            if (key != null) {
                call.reply().bulk(key);
                return;
            }
        }
        call.reply().nullBulk();
    }

    /** Chooses a random key. If the key has expired, removes it and returns null. */
    private static byte @Nullable [] randomKey(Call call, Slot slot) {
        call.servedSlots().checkVacant(slot);
        Entry entry = call.database().random(slot, call.random());
        if (entry != null && call.databases().isReadOnly()) {
            return entry.name(); // expired keys stay here, so the search for another one might never end
        }
        return entry == null || call.peek(slot, entry.name()) == null ? null : entry.name();
    }

    // ---- SCAN ----

    private static byte @Nullable [] patternOfScan(byte[][] arguments) {
        byte[] last = null;
        for (int i = 2; i + 1 < arguments.length; i += 2) {
            last = Arguments.is(arguments[i], "match") ? arguments[i + 1] : last;
        }
        return last;
    }

    /**
     * Some clients, such as Lettuce, scan one replica of each primary. They would miss the keys of slots whose copies
     * are on other nodes.
     */
    private static void scan(Call call) {
        Caller caller = call.callerOrNull();
        if (call.isCluster() && caller != null && caller.isAtReplicaPort()) {
            throw new CommandException(NOT_AT_REPLICA_PORT);
        }
        ScanCursor from = ScanCursor.of(ScanOptions.cursor(call.argument(1)));
        ScanOptions options = ScanOptions.ofScan(call.arguments());
        Scan scan = new Scan(options);
        List<byte[]> expired = new ArrayList<>(0);
        Consumer<Entry> visitor = entry -> {
            if (!scan.meets(entry.name())) {
                return;
            }
            if (entry.isExpired(call.expiryTimeMs())) {
                expired.add(entry.name());
            } else if (isOfType(entry, options.type())) {
                scan.add(entry.name());
            }
        };
        ScanCursor next = scan(call, from, scan, call.database().filter(visitor), expired);
        call.seenRange(from.slot(), next == null ? KeySlot.SLOTS - 1 : next.slot());
        if (from.isGuided()) {
            checkStillServed(call.keyspace(), from.slot(), next == null ? KeySlot.SLOTS : next.slot());
        }
        scan.answer(call.reply(), next == null ? 0 : next.number());
    }

    /** A majority confirms only the slots that this node still serves. The others may have seemed empty by mistake. */
    private static void checkStillServed(Keyspace keyspace, int first, int end) {
        for (int i = first; i < end; i++) {
            if (!keyspace.slot(i).isServed()) {
                throw new CommandException(Errors.SLOT_NOT_SERVED);
            }
        }
    }

    private static boolean isOfType(Entry entry, @Nullable String type) {
        return type == null || entry.type().redisName().equalsIgnoreCase(type);
    }

    /**
     * Visits keys from a cursor on, through as many slots as necessary. Returns the next cursor; null at the end.
     *
     * @param expired the expired keys that the visitor has found; this method removes them
     */
    private static @Nullable ScanCursor scan(
            Call call, ScanCursor from, Scan scan, Consumer<Entry> visitor, List<byte[]> expired) {
        int index = from.slot();
        long position = from.position();
        while (true) {
            Slot slot = position == 0
                    ? next(call.database(), index, from.isGuided())
                    : call.keyspace().slot(index);
            if (slot == null) {
                return null;
            }
            index = slot.index();
            if (position == 0 && !slot.isServed()) { // needs neither a lock nor a cursor
                if (from.isGuided()) {
                    return atOtherNode(from, index);
                }
                index++;
            } else if (scan.isOver()) {
                return from.at(index, position);
            } else {
                long start = position;
                Long next = call.servedSlots().in(slot, locked -> {
                    long end = scan.walk(start, cursor -> locked.scan(cursor, visitor), BUCKETS_PER_LOCK);
                    if (!locked.isOccupied() || locked.isHalfDone()) { // a reserved slot must not change
                        expired.forEach(key -> call.peek(locked, key));
                    }
                    expired.clear();
                    return end;
                });
                if (next == null && from.isGuided()) {
                    return atOtherNode(from, index);
                }
                position = next == null ? 0 : next; // null: this node no longer serves the slot
                index += position == 0 ? 1 : 0;
            }
        }
    }

    /** The next slot with keys. A guided scan also stops at parked slots and those of others. Null at the end. */
    private static @Nullable Slot next(Database database, int from, boolean isGuided) {
        if (!isGuided) {
            return database.nextWithKeys(from);
        }
        for (int i = from; i < KeySlot.SLOTS; i++) {
            Slot slot = database.keyspace().slot(i);
            // In this order, because a slot that is given up is emptied later.
            if (database.mayHaveKeys(slot) || !slot.isPrimary()) {
                return slot;
            }
        }
        return null;
    }

    private static ScanCursor atOtherNode(ScanCursor from, int slot) {
        if (slot == from.slot()) {
            throw new CommandException("TRYAGAIN This node does not serve slot " + slot);
        }
        return from.at(slot, 0);
    }
}
