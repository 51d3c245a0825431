package dev.rondo.server.types.generic;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.command.SlotScope;
import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Commands on whole databases: their size, and emptying, selecting and swapping them. */
final class KeyspaceCommands {
    private static final String NO_SWAP = "ERR SWAPDB is not allowed in cluster mode";

    private static final byte[] FLUSHDB = Ascii.bytes("FLUSHDB");

    private KeyspaceCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                command("dbsize", 1)
                        .flags(Flag.READONLY, Flag.FAST)
                        .acl(Category.KEYSPACE)
                        .tips("request_policy:all_shards", "response_policy:agg_sum")
                        .wholeKeyspace()
                        .runs(SlotScope.reporting(KeyspaceCommands::dbSize)),
                flush("flushdb")
                        .aofReplay(call -> replayFlush(call, call.keyspace()))
                        .runs(SlotScope.reporting(KeyspaceCommands::flushDb)),
                flush("flushall")
                        .flags(Flag.ALL_DATABASES)
                        .aofReplay(call -> call.databases().existing().forEach(each -> replayFlush(call, each)))
                        .runs(SlotScope.reporting(KeyspaceCommands::flushAll)),
                command("swapdb", 3)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.KEYSPACE, Category.DANGEROUS)
                        .wholeKeyspace()
                        .databases(1, 2)
                        .routing(Routing.unsupported(NO_SWAP))
                        .aofReplay(KeyspaceCommands::replaySwap)
                        .runs(KeyspaceCommands::swap),
                command("select", 2)
                        .flags(Flag.LOADING, Flag.STALE, Flag.FAST, Flag.CONNECTION_STATE, Flag.SELECTS_DATABASE)
                        .acl(Category.CONNECTION)
                        .routing(Routing.CONNECTION)
                        .runs(KeyspaceCommands::select));
    }

    private static CommandSpec flush(String name) {
        return command(name, -1)
                .flags(Flag.WRITE)
                .acl(Category.KEYSPACE, Category.DANGEROUS)
                .tips("request_policy:all_shards", "response_policy:all_succeeded")
                .wholeKeyspace();
    }

    private static void dbSize(Call call) {
        call.reply().integer(call.servedSlots().countKeys(call.database()));
    }

    private static void flushDb(Call call) {
        checkFlushOptions(call);
        if (call.isApplying()) {
            call.servedSlots().clear(call.effectSlot());
        } else {
            flush(call, false);
        }
        call.reply().ok();
    }

    private static void flushAll(Call call) {
        checkFlushOptions(call);
        if (call.isApplying()) {
            call.servedSlots().clear(call.effectSlot());
        } else {
            flush(call, true);
            call.databases().countFlush();
        }
        call.reply().ok();
    }

    /** Checks the options. ASYNC and SYNC do the same, because the memory is freed in the background. */
    private static void checkFlushOptions(Call call) {
        boolean known = call.count() == 2
                && (Arguments.is(call.argument(1), "async") || Arguments.is(call.argument(1), "sync"));
        if (call.count() > 1 && !known) {
            throw CommandException.syntax();
        }
    }

    private static void flush(Call call, boolean all) {
        if (call.count() > 1 && Arguments.is(call.argument(1), "async")) {
            List<Database> flushed = all ? call.databases().used() : List.of(call.database());
            call.stats().lazilyFreed +=
                    flushed.stream().mapToLong(Database::primaryKeys).sum();
        }
        if (call.isCluster()) {
            flushEachSlot(call, all);
        } else {
            flushTogether(call, all ? call.databases().existing() : List.of(call.keyspace()));
        }
    }

    /** Flushes the slots that hold keys here, or may hold keys on a node that is unreachable and will come back. */
    private static void flushEachSlot(Call call, boolean all) {
        Database database = call.database();
        Predicate<Slot> mayHoldKeys = slot -> (all ? slot.mayHaveKeys() : database.mayHaveKeys(slot))
                || slot.deletions().mayOthersHaveMore();
        try {
            call.servedSlots().changeEach(call.keyspace(), mayHoldKeys, slot -> {
                if (mayHoldKeys.test(slot)) {
                    call.servedSlots().flush(slot, all);
                }
            });
        } finally { // also if only some slots were flushed: at a parked slot, the command starts again
            call.servedSlots().flushed();
        }
    }

    /**
     * Flushes all slots of a server without a cluster at the same moment. Each database gets an effect of its own,
     * because a replay of FLUSHALL would also empty a database that another client has created meanwhile.
     */
    private static void flushTogether(Call call, List<Keyspace> keyspaces) {
        byte[][] effect = call.arguments().clone();
        effect[0] = FLUSHDB;
        long effectBytes = Arrays.stream(effect).mapToLong(word -> word.length).sum();
        call.effects().requireRoom(keyspaces.size(), keyspaces.size() * effectBytes);
        changeTogether(call, keyspaces, locks -> {
            for (Slot slot : locks.all()) {
                call.servedSlots().keep(slot); // also an empty one, or a later write could precede this effect
                if (slot.size() > 0) {
                    call.servedSlots().clear(slot);
                }
            }
            call.servedSlots().flushed();
            keyspaces.forEach(each -> call.effects().propagate(each.slot(0), effect));
        });
    }

    /**
     * Locks every slot of some databases. So nobody sees a partial change, and no command is in progress during it.
     */
    private static void changeTogether(Call call, List<Keyspace> keyspaces, Consumer<SlotLocks> change) {
        SlotLocks locks = new SlotLocks();
        keyspaces.forEach(locks::addAll);
        locks.lock();
        try {
            locks.all().forEach(call.servedSlots()::checkVacant);
            call.commitAfter(() -> {
                change.accept(locks);
                return call;
            });
        } finally {
            locks.unlock();
        }
    }

    private static void select(Call call) {
        call.select(call.requireDatabase(Arguments.toInt(call.argument(1))));
        call.reply().ok();
    }

    private static void swap(Call call) {
        if (call.isCluster()) {
            throw new CommandException(NO_SWAP);
        }
        int one = swapped(call, 1, "ERR invalid first DB index");
        int other = swapped(call, 2, "ERR invalid second DB index");
        if (Math.min(one, other) < 0 || Math.max(one, other) >= call.databases().count()) {
            throw new CommandException("ERR DB index is out of range");
        }
        if (one != other) {
            swap(call, call.databases().get(one), call.databases().get(other));
        }
        call.reply().ok();
    }

    private static int swapped(Call call, int argument, String error) {
        return (int) Arguments.toLong(call.argument(argument), Integer.MIN_VALUE, Integer.MAX_VALUE, error);
    }

    private static void swap(Call call, Keyspace one, Keyspace other) {
        changeTogether(call, List.of(one, other), locks -> {
            for (int i = 0; i < KeySlot.SLOTS; i++) {
                call.servedSlots().swap(one.slot(i), other.slot(i));
            }
            call.effects().propagate(locks.first(), call.arguments());
        });
    }

    // ---- replay of the AOF ----

    private static void replayFlush(Call call, Keyspace keyspace) {
        keyspace.replayFlush(call.nowMs(), slot -> true);
    }

    private static void replaySwap(Call call) {
        Keyspace one = call.databases().get(Arguments.toInt(call.argument(1)));
        Keyspace other = call.databases().get(Arguments.toInt(call.argument(2)));
        one.replaySwap(other, slot -> true);
    }
}
