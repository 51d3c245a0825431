package dev.rondo.server.types.zset;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.BlockTimeout;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyWait;
import dev.rondo.server.command.MultiPop;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.List;

/** Commands that pop the lowest or highest members of sorted sets. The blocking variants wait for members. */
final class SortedSetPopCommands {
    private static final byte[] ZPOPMIN = Ascii.bytes("ZPOPMIN");
    private static final byte[] ZPOPMAX = Ascii.bytes("ZPOPMAX");

    private SortedSetPopCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                command("zpopmin", -2)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.SORTEDSET)
                        .keys(1, 1, 1, "RW", "access", "delete")
                        .runs(call -> pop(call, false)),
                command("zpopmax", -2)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.SORTEDSET)
                        .keys(1, 1, 1, "RW", "access", "delete")
                        .runs(call -> pop(call, true)),
                command("zmpop", -4)
                        .flags(Flag.WRITE, Flag.MOVABLEKEYS)
                        .acl(Category.SORTEDSET)
                        .countedKeys(1, "RW", "access", "delete")
                        .runs(SortedSetPopCommands::popFromFirst),
                waiting("bzpopmin").runs(call -> popOrWait(call, false)),
                waiting("bzpopmax").runs(call -> popOrWait(call, true)),
                command("bzmpop", -5)
                        .flags(Flag.WRITE, Flag.MOVABLEKEYS)
                        .acl(Category.SORTEDSET)
                        .countedKeys(2, "RW", "access", "delete")
                        .blocks(BlockTimeout.secondsAt(1))
                        .runs(SortedSetPopCommands::popFromFirstOrWait));
    }

    private static CommandSpec waiting(String name) {
        return command(name, -3)
                .flags(Flag.WRITE, Flag.FAST)
                .acl(Category.SORTEDSET)
                .keys(1, -2, 1, "RW", "access", "delete")
                .blocks(BlockTimeout.secondsAt(-1));
    }

    private static void pop(Call call, boolean highest) {
        if (call.count() > 3) {
            throw CommandException.syntax();
        }
        boolean counted = call.count() == 3;
        long count = counted
                ? Arguments.toLong(call.argument(2), 0, Long.MAX_VALUE, "ERR value is out of range, must be positive")
                : 1;
        Entry entry = call.keys().write(call.argument(1), SortedSetValue.class);
        if (entry == null || count == 0) {
            call.reply().array(0);
            return;
        }
        ScoredReply reply = counted ? new ScoredReply(call.reply(), true) : ScoredReply.inTurn(call.reply());
        take(call, entry, highest, count, reply);
    }

    private static void popOrWait(Call call, boolean highest) {
        byte[][] keys = Arrays.copyOfRange(call.arguments(), 1, call.count() - 1);
        long timeoutMs = Arguments.timeoutMs(call.argument(call.count() - 1), call.nowMs());
        KeyWait.Popper popper = (serving, entry) -> {
            SortedSetValue set = SortedSetCommands.valueOf(entry);
            SortedSetValue.Scored member = set.at(highest ? set.count() - 1 : 0);
            serving.reply().array(3);
            serving.reply().bulk(entry.name());
            serving.reply().bulk(member.member());
            ScoredReply.score(serving.reply(), member.score());
            remove(serving, entry, highest, 1);
        };
        KeyWait.on(keys, timeoutMs, popper.from(SortedSetType.ZSET)).takeOrWait(call);
    }

    private static void popFromFirst(Call call) {
        if (!waitFor(MultiPop.parse(call, 1, "min", "max"), 0).take(call)) {
            call.reply().nullArray();
        }
    }

    private static void popFromFirstOrWait(Call call) {
        MultiPop pop = MultiPop.parse(call, 2, "min", "max");
        waitFor(pop, Arguments.timeoutMs(call.argument(1), call.nowMs())).takeOrWait(call);
    }

    /** What ZMPOP and BZMPOP do with the first sorted set that exists. */
    private static KeyWait waitFor(MultiPop pop, long timeoutMs) {
        KeyWait.Popper popper = (call, entry) -> {
            call.reply().array(2);
            call.reply().bulk(entry.name());
            take(call, entry, !pop.atStart(), pop.count(), ScoredReply.ofPairs(call.reply()));
        };
        return KeyWait.on(pop.keys(), timeoutMs, popper.from(SortedSetType.ZSET));
    }

    /** Removes members and replies with them. */
    private static void take(Call call, Entry entry, boolean highest, long most, ScoredReply reply) {
        SortedSetValue set = SortedSetCommands.valueOf(entry);
        int count = (int) Math.min(most, set.size());
        int[] left = {count};
        set.forEach(highest ? set.count() - 1 : 0, highest, (member, score) -> {
            reply.visit(member, score);
            return --left[0] > 0;
        });
        reply.end();
        call.memory().requireWholeReply();
        remove(call, entry, highest, count);
    }

    private static void remove(Call call, Entry entry, boolean highest, int count) {
        SortedSetValue set = SortedSetCommands.valueOf(entry);
        set.removeRange(highest ? set.count() - count : 0, count);
        call.keys().changedOrEmptied(entry, EventClass.ZSET, highest ? "zpopmax" : "zpopmin");
        call.effects().propagate(highest ? ZPOPMAX : ZPOPMIN, entry.name(), Ascii.decimal(count));
    }
}
