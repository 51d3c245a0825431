package dev.rondo.server.types.set;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CrossSlotWrite;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyExpiry;
import dev.rondo.server.command.RandomPicks;
import dev.rondo.server.command.Scan;
import dev.rondo.server.command.ScanOptions;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Commands on the members of sets, including the choice of random members. */
final class SetCommands {
    static final byte[] SREM = Ascii.bytes("SREM");
    /** Maximum number of members that one effect removes. */
    private static final int MEMBERS_PER_EFFECT = 1024;

    private SetCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                command("sadd", -3)
                        .flags(Flag.WRITE, Flag.DENYOOM, Flag.FAST)
                        .acl(Category.SET)
                        .keys(1, 1, 1, "RW", "insert")
                        .runs(SetCommands::add),
                command("srem", -3)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.SET)
                        .keys(1, 1, 1, "RW", "delete")
                        .runs(SetCommands::remove),
                command("smove", 4)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.SET)
                        .keys(1, 1, 1, "RW", "access", "delete")
                        .keys(2, 2, 1, "RW", "insert")
                        .crossSlotWrite(SetCommands::splitMove)
                        .runs(SetCommands::move),
                command("spop", -2)
                        .flags(Flag.WRITE, Flag.FAST)
                        .acl(Category.SET)
                        .keys(1, 1, 1, "RW", "access", "delete")
                        .tips("nondeterministic_output")
                        .runs(SetCommands::pop),
                fast("sismember", 3).keys(1, 1, 1, "RO").runs(SetCommands::isMember),
                fast("smismember", -3).keys(1, 1, 1, "RO", "access").runs(SetCommands::areMembers),
                fast("scard", 2).keys(1, 1, 1, "RO").runs(SetCommands::size),
                slow("smembers", 2, "nondeterministic_output_order").runs(SetCommands::members),
                slow("srandmember", -2, "nondeterministic_output").runs(SetCommands::random),
                slow("sscan", -3, "nondeterministic_output").runs(SetCommands::scan));
    }

    private static CommandSpec fast(String name, int arity) {
        return command(name, arity).flags(Flag.READONLY, Flag.FAST).acl(Category.SET);
    }

    private static CommandSpec slow(String name, int arity, String tip) {
        return command(name, arity)
                .flags(Flag.READONLY)
                .acl(Category.SET)
                .keys(1, 1, 1, "RO", "access")
                .tips(tip);
    }

    private static @Nullable SetValue read(Call call) {
        return call.keys().read(call.argument(1), SetValue.class);
    }

    // ---- writing ----

    private static void add(Call call) {
        int members = call.count() - 2;
        Entry entry = call.keys()
                .writeOrAdd(
                        call.argument(1),
                        SetValue.class,
                        () -> SetValue.expecting(call.argument(2), members, call.limits()));
        SetValue set = (SetValue) entry.value();
        if (set.expect(members, call.limits())) {
            call.keys().changedQuietly(entry); // it takes more memory, even if no member is new
        }
        int added = 0;
        for (int i = 2; i < call.count(); i++) {
            if (set.add(call.argument(i), call.limits())) {
                added++;
            }
        }
        if (added > 0) {
            call.keys().changed(entry, EventClass.SET, "sadd");
        }
        call.reply().integer(added);
    }

    private static void remove(Call call) {
        Entry entry = call.keys().write(call.argument(1), SetValue.class);
        int removed = 0;
        if (entry != null) {
            SetValue set = (SetValue) entry.value();
            for (int i = 2; i < call.count(); i++) {
                if (set.remove(call.argument(i))) {
                    removed++;
                }
            }
            if (removed > 0) {
                call.keys().changedOrEmptied(entry, EventClass.SET, "srem");
            }
        }
        call.reply().integer(removed);
    }

    private static void move(Call call) {
        byte[] member = call.argument(3);
        Entry source = call.keys().write(call.argument(1));
        if (source == null) {
            call.reply().integer(0);
            return;
        }
        Entry target = call.keys().write(call.argument(2));
        SetValue from = Entries.valueOf(source, SetValue.class);
        if (target != null) {
            Entries.valueOf(target, SetValue.class);
        }
        if (Arrays.equals(call.argument(1), call.argument(2)) || !from.remove(member)) {
            call.reply().integer(from.contains(member) ? 1 : 0);
            return;
        }
        call.keys().changedOrEmptied(source, EventClass.SET, "srem");
        Entry filled = call.keys()
                .writeOrAdd(call.argument(2), SetValue.class, () -> SetValue.expecting(member, 1, call.limits()));
        if (((SetValue) filled.value()).add(member, call.limits())) {
            call.keys().changed(filled, EventClass.SET, "sadd");
        }
        call.reply().integer(1);
    }

    // ---- SPOP ----

    private static void pop(Call call) {
        if (call.count() > 3) {
            throw CommandException.syntax();
        }
        if (call.count() == 3) {
            popSeveral(
                    call,
                    Arguments.toLong(
                            call.argument(2), 0, Long.MAX_VALUE, "ERR value is out of range, must be positive"));
            return;
        }
        Entry entry = call.keys().write(call.argument(1), SetValue.class);
        if (entry == null) {
            call.reply().nullBulk();
            return;
        }
        SetValue set = (SetValue) entry.value();
        byte[] member = set.random(call.random());
        call.effects().requireRoom(0, member.length);
        set.remove(member);
        call.keys().changedOrEmptied(entry, EventClass.SET, "spop");
        call.effects().propagate(SREM, entry.name(), member);
        call.reply().bulk(member);
    }

    private static void popSeveral(Call call, long count) {
        Entry entry = call.keys().write(call.argument(1), SetValue.class);
        List<byte[]> members = entry == null ? List.of() : ((SetValue) entry.value()).sample(count, call.random());
        writeSet(call.reply(), members);
        call.memory().requireWholeReply();
        if (entry != null && members.size() == ((SetValue) entry.value()).size()) {
            call.events().publish(EventClass.SET, "spop", entry);
            call.keys().delete(entry.name());
            call.effects().propagate(KeyExpiry.DEL, entry.name());
        } else if (entry != null && !members.isEmpty()) {
            removeAll(call, entry, members);
        }
    }

    /** Removes random members and propagates which ones. A replica would choose other members. */
    private static void removeAll(Call call, Entry entry, List<byte[]> members) {
        call.effects().requireRoom(entry.name(), members.size() / MEMBERS_PER_EFFECT, Effects.sizeBytes(members));
        SetValue set = (SetValue) entry.value();
        members.forEach(set::remove);
        call.keys().changedOrEmptied(entry, EventClass.SET, "spop");
        for (int from = 0; from < members.size(); from += MEMBERS_PER_EFFECT) {
            List<byte[]> some = members.subList(from, Math.min(members.size(), from + MEMBERS_PER_EFFECT));
            List<byte[]> effect = new ArrayList<>(Arrays.asList(SREM, entry.name()));
            effect.addAll(some);
            call.effects().propagate(effect.toArray(new byte[0][]));
        }
    }

    /** Replies with members as a set. */
    static void writeSet(ReplyWriter reply, List<byte[]> members) {
        reply.set(members.size());
        members.forEach(reply::bulk);
    }

    // ---- reading ----

    private static void isMember(Call call) {
        SetValue set = read(call);
        call.reply().integer(set != null && set.contains(call.argument(2)) ? 1 : 0);
    }

    private static void areMembers(Call call) {
        SetValue set = read(call);
        call.reply().array(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            call.reply().integer(set != null && set.contains(call.argument(i)) ? 1 : 0);
        }
    }

    private static void size(Call call) {
        SetValue set = read(call);
        call.reply().integer(set == null ? 0 : set.size());
    }

    private static void members(Call call) {
        SetValue set = read(call);
        call.reply().set(set == null ? 0 : (int) set.size());
        if (set != null) {
            set.forEach(call.reply()::bulk);
        }
    }

    private static void random(Call call) {
        if (call.count() > 3) {
            throw CommandException.syntax();
        }
        if (call.count() == 2) {
            SetValue set = read(call);
            call.reply().bulkOrNull(set == null ? null : set.random(call.random()));
            return;
        }
        long count = Arguments.toNegatableLong(call.argument(2));
        SetValue set = read(call);
        if (set == null || count == 0) {
            call.reply().array(0);
        } else if (count < 0) {
            RandomPicks.repeated(call.reply(), -count, 1, set.picker(call.random()), ReplyWriter::bulk);
        } else {
            RandomPicks.all(call.reply(), set.sample(count, call.random()), 1, ReplyWriter::bulk);
        }
    }

    private static void scan(Call call) {
        long cursor = ScanOptions.cursor(call.argument(2));
        SetValue set = read(call);
        if (set == null) {
            Scan.answerNothing(call.reply());
            return;
        }
        Scan scan = new Scan(ScanOptions.ofCollection(call));
        Consumer<byte[]> visitor = member -> {
            if (scan.meets(member)) {
                scan.add(member);
            }
        };
        scan.answer(call.reply(), cursor, from -> set.scan(from, visitor));
    }

    private static void splitMove(byte[][] arguments, byte[][] keys, CrossSlotWrite.Target target) {
        target.write("SREM", keys[0], arguments[3]);
        target.write("SADD", keys[1], arguments[3]);
    }
}
