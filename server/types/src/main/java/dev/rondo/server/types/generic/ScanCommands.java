package dev.rondo.server.types.generic;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Caller;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyScan;
import dev.rondo.server.command.Routing;
import dev.rondo.server.command.Routing.ResponsePolicy;
import dev.rondo.server.command.Scan;
import dev.rondo.server.command.ScanCursor;
import dev.rondo.server.command.ScanOptions;
import dev.rondo.server.command.SlotScope;
import dev.rondo.server.encoding.Glob;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands that find keys: KEYS, SCAN and RANDOMKEY. They search the slots that this node serves as primary. */
final class ScanCommands {
    private static final String NOT_AT_REPLICA_PORT =
            "ERR The copies here are not all copies of one primary, so SCAN works only at the primaries' ports";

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
        if (entry != null && call.databases().keepsExpired()) {
            return entry.name(); // expired keys stay here, so the search for another one might never end
        }
        if (entry != null && entry.isExpired(call.expiryTimeMs())) { // it can't wait, or the search might never end
            call.effects().requireRoom(0, 0);
            call.maintenance().remove(slot, entry);
            return null;
        }
        return entry == null || call.keys().peek(slot, entry.name()) == null ? null : entry.name();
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
        ScanCursor next = KeyScan.run(call, scan, options.type(), from, KeySlot.SLOTS - 1);
        scan.answer(call.reply(), next == null ? 0 : next.number());
    }
}
