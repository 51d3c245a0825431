package dev.rondo.server.types.list;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.BlockTimeout;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CrossSlotWrite;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyWait;
import dev.rondo.server.command.MultiPop;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * Commands that move elements between lists, or pop elements from the first list that has any. The blocking variants
 * wait for elements.
 */
final class ListMoveCommands {
    private static final byte[] LPOP = Ascii.bytes("LPOP");
    private static final byte[] RPOP = Ascii.bytes("RPOP");
    private static final byte[] LMOVE = Ascii.bytes("LMOVE");
    private static final byte[] RPOPLPUSH = Ascii.bytes("RPOPLPUSH");

    private ListMoveCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                move("lmove", 5).runs(call -> moveNow(call, Move.between(call))),
                move("rpoplpush", 3).runs(call -> moveNow(call, Move.RIGHT_TO_LEFT)),
                command("lmpop", -4)
                        .flags(Flag.WRITE, Flag.MOVABLEKEYS)
                        .acl(Category.LIST)
                        .countedKeys(1, "RW", "access", "delete")
                        .runs(ListMoveCommands::popFromFirst),
                pop("blpop").runs(call -> popOrWait(call, true)),
                pop("brpop").runs(call -> popOrWait(call, false)),
                move("blmove", 6)
                        .blocks(BlockTimeout.secondsAt(-1))
                        .runs(call -> moveOrWait(call, Move.between(call), call.argument(5))),
                move("brpoplpush", 4)
                        .blocks(BlockTimeout.secondsAt(-1))
                        .runs(call -> moveOrWait(call, Move.RIGHT_TO_LEFT, call.argument(3))),
                command("blmpop", -5)
                        .flags(Flag.WRITE, Flag.MOVABLEKEYS)
                        .acl(Category.LIST)
                        .countedKeys(2, "RW", "access", "delete")
                        .blocks(BlockTimeout.secondsAt(1))
                        .runs(ListMoveCommands::popFromFirstOrWait));
    }

    private static CommandSpec move(String name, int arity) {
        return command(name, arity)
                .flags(Flag.WRITE, Flag.DENYOOM)
                .acl(Category.LIST)
                .keys(1, 1, 1, "RW", "access", "delete")
                .keys(2, 2, 1, "RW", "insert")
                .crossSlotWrite(ListMoveCommands::splitMove);
    }

    private static CommandSpec pop(String name) {
        return command(name, -3)
                .flags(Flag.WRITE)
                .acl(Category.LIST)
                .keys(1, -2, 1, "RW", "access", "delete")
                .blocks(BlockTimeout.secondsAt(-1));
    }

    private static boolean isLeft(byte[] word) {
        return Arguments.isFirstOf(word, "left", "right");
    }

    // ---- from list to list ----

    /** The end to take from and the end to add to. */
    private record Move(boolean fromLeft, boolean toLeft) {
        static final Move RIGHT_TO_LEFT = new Move(false, true);

        /** Parses the ends that LMOVE and BLMOVE name. */
        static Move between(Call call) {
            return new Move(isLeft(call.argument(3)), isLeft(call.argument(4)));
        }
    }

    private static void moveNow(Call call, Move move) {
        Entry source = call.keys().write(call.argument(1), ListValue.class);
        if (source == null) {
            call.reply().nullBulk();
        } else {
            move(call, source, move);
        }
    }

    private static void move(Call call, Entry source, Move move) {
        byte[] to = call.argument(2);
        Entry target = call.keys().write(to, ListValue.class);
        ListValue list = (ListValue) source.value();
        byte[] element = list.get(move.fromLeft ? 0 : list.size() - 1);
        if (Arrays.equals(call.argument(1), to)) {
            ListCommands.remove(call, list, 1, move.fromLeft);
            ListCommands.add(call, list, element, move.toLeft);
            call.keys().changed(source, EventClass.LIST, ListCommands.pushed(move.toLeft));
            call.events().publish(EventClass.LIST, ListCommands.popped(move.fromLeft), source);
        } else {
            Entry present = target == null ? call.keys().writeOrAdd(to, ListValue.class, ListValue::new) : target;
            ListCommands.add(call, (ListValue) present.value(), element, move.toLeft);
            call.keys().changed(present, EventClass.LIST, ListCommands.pushed(move.toLeft));
            ListCommands.remove(call, list, 1, move.fromLeft);
            call.keys().changedOrEmptied(source, EventClass.LIST, ListCommands.popped(move.fromLeft));
        }
        call.reply().bulk(element);
    }

    private static void moveOrWait(Call call, Move move, byte[] timeout) {
        byte[][] keys = {call.argument(1)};
        KeyWait.Popper popper = (serving, source) -> {
            move(serving, source, move);
            propagateMove(serving);
        };
        new KeyWait(
                        keys,
                        call.argument(2),
                        Arguments.timeoutMs(timeout, call.nowMs()),
                        popper.from(ListType.LIST),
                        call.mayWait() ? ReplyWriter::nullArray : ReplyWriter::nullBulk)
                .takeOrWait(call);
    }

    private static void propagateMove(Call call) {
        if (call.count() == 4) {
            call.effects().propagate(RPOPLPUSH, call.argument(1), call.argument(2));
        } else {
            call.effects().propagate(LMOVE, call.argument(1), call.argument(2), call.argument(3), call.argument(4));
        }
    }

    // ---- from the first of several lists ----

    private static void popOrWait(Call call, boolean left) {
        byte[][] keys = Arrays.copyOfRange(call.arguments(), 1, call.count() - 1);
        long timeoutMs = Arguments.timeoutMs(call.argument(call.count() - 1), call.nowMs());
        KeyWait.Popper popper = (serving, entry) -> {
            serving.reply().array(2);
            serving.reply().bulk(entry.name());
            serving.reply().bulk(ListCommands.take(serving, entry, left));
            serving.effects().propagate(left ? LPOP : RPOP, entry.name());
        };
        KeyWait.on(keys, timeoutMs, popper.from(ListType.LIST)).takeOrWait(call);
    }

    private static void popFromFirst(Call call) {
        if (!waitFor(MultiPop.parse(call, 1, "left", "right"), 0).take(call)) {
            call.reply().nullArray();
        }
    }

    private static void popFromFirstOrWait(Call call) {
        MultiPop pop = MultiPop.parse(call, 2, "left", "right");
        waitFor(pop, Arguments.timeoutMs(call.argument(1), call.nowMs())).takeOrWait(call);
    }

    /** What LMPOP and BLMPOP do with the first list that exists. */
    private static KeyWait waitFor(MultiPop pop, long timeoutMs) {
        boolean left = pop.atStart();
        KeyWait.Popper popper = (call, entry) -> {
            long popped = Math.min(pop.count(), ((ListValue) entry.value()).size());
            call.reply().array(2);
            call.reply().bulk(entry.name());
            ListCommands.popAll(call, entry, left, popped);
            call.effects().propagate(left ? LPOP : RPOP, entry.name(), Ascii.decimal(popped));
        };
        return KeyWait.on(pop.keys(), timeoutMs, popper.from(ListType.LIST));
    }

    private static void splitMove(byte[][] arguments, byte[][] keys, CrossSlotWrite.Target target) throws IOException {
        Move move = arguments.length < 5 ? Move.RIGHT_TO_LEFT : new Move(isLeft(arguments[3]), isLeft(arguments[4]));
        byte[] element = target.read("LINDEX", keys[0], Ascii.decimal(move.fromLeft ? 0 : -1));
        if (element == null) {
            throw new IOException("the target has lost the list '" + Ascii.string(keys[0]) + "'");
        }
        target.write(move.fromLeft ? "LPOP" : "RPOP", keys[0]);
        target.write(move.toLeft ? "LPUSH" : "RPUSH", keys[1], element);
    }
}
