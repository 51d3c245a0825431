package dev.rondo.server.types.string;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CrossSlotWrite;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.RepeatedKeys;
import dev.rondo.server.command.Routing;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue.RawString;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.StringEditing;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.MemoryBudget;
import dev.rondo.server.types.string.HyperLogLog.Update;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * HyperLogLogs: strings that estimate how many distinct elements were added to them. The configuration of the primary
 * decides at which size a sparse string becomes dense. Replicas convert the string only when the primary propagates the
 * conversion. It must precede the further changes, because each change of a long sparse string is slow.
 */
final class HyperLogLogCommands {
    private static final String PFADD = "pfadd"; // the event of every change
    private static final byte[] PFDEBUG = Ascii.bytes("PFDEBUG");
    private static final byte[] TODENSE = Ascii.bytes("TODENSE");
    private static final int SELF_TEST_ELEMENTS = 10_000;
    /** Nine times the standard error of 1.04 / sqrt(registers). */
    private static final double SELF_TEST_ERROR = 0.073;

    private HyperLogLogCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                command("pfadd", -2)
                        .flags(Flag.WRITE, Flag.DENYOOM, Flag.FAST)
                        .acl(Category.HYPERLOGLOG)
                        .keys(1, 1, 1, "RW", "insert")
                        .runs(HyperLogLogCommands::add),
                command("pfcount", -2)
                        .flags(Flag.READONLY, Flag.MAY_REPLICATE)
                        .acl(Category.HYPERLOGLOG)
                        .keys(1, -1, 1, "RW", "access")
                        .runs(HyperLogLogCommands::count),
                command("pfmerge", -2)
                        .flags(Flag.WRITE, Flag.DENYOOM)
                        .acl(Category.HYPERLOGLOG)
                        .keys(1, 1, 1, "RW", "access", "insert")
                        .keys(2, -1, 1, "RO", "access")
                        .crossSlotWrite(CrossSlotWrite.TO_FIRST_KEY)
                        .runs(HyperLogLogCommands::merge),
                command("pfdebug", 3)
                        .flags(Flag.WRITE, Flag.DENYOOM, Flag.ADMIN)
                        .acl(Category.HYPERLOGLOG)
                        .keys(2, 2, 1, "RW", "access")
                        .runs(HyperLogLogCommands::debug),
                command("pfselftest", 1)
                        .flags(Flag.ADMIN)
                        .acl(Category.HYPERLOGLOG)
                        .routing(Routing.ANY_NODE)
                        .runs(HyperLogLogCommands::selfTest));
    }

    // ---- strings ----

    private static CommandException corrupt() {
        return new CommandException("INVALIDOBJ Corrupted HLL object detected");
    }

    /** The HyperLogLog of an entry, only for reading. */
    private static HyperLogLog of(Call call, Entry entry) {
        StringBytes string = Entries.bytesOf(entry);
        if (!HyperLogLog.isOne(string)) {
            throw new CommandException("WRONGTYPE Key is not a valid HyperLogLog string value.");
        }
        if (string.length() > MemoryBudget.UNRESERVED_BYTES) { // a client has appended to a sparse string
            call.memory().requireWorkingRoom(3L * string.length());
        }
        return new HyperLogLog(string);
    }

    /** As {@link #of}, for changes. {@link #store} must follow them. The string becomes "raw", as in Redis. */
    private static HyperLogLog edit(Call call, Entry entry) {
        of(call, entry);
        StringEditing.prepare(call.keys().slotOf(entry), entry, 0);
        return new HyperLogLog(entry.string());
    }

    /** Stores the changes that were not made in place. Nobody is notified. */
    private static void store(Call call, Entry entry, HyperLogLog sketch) {
        if (sketch.isCopy()) {
            call.keys()
                    .slotOf(entry)
                    .setValue(entry, new RawString(sketch.string().toByteArray()));
        }
    }

    /** Stores a new or changed HyperLogLog under the command's key. */
    private static void write(Call call, @Nullable Entry entry, HyperLogLog sketch) {
        if (entry == null) {
            call.keys()
                    .set(call.argument(1), null, new RawString(sketch.string().toByteArray()), false);
        } else {
            store(call, entry, sketch);
            call.keys().changed(entry);
        }
    }

    private static long maxSparseBytes(Call call) {
        return call.isApplying() ? Long.MAX_VALUE : call.limits().hllSparseBytes();
    }

    /** Propagates a PFADD with some arguments of the command as its elements. */
    private static void propagateElements(Call call, int from, int to) {
        byte[][] effect = Arrays.copyOfRange(call.arguments(), from - 2, to);
        effect[0] = call.argument(0);
        effect[1] = call.argument(1);
        call.effects().propagate(effect);
    }

    // ---- adding and counting ----

    private static void add(Call call) {
        byte[] key = call.argument(1);
        call.effects().requireRoom(key, 2, 0);
        Entry entry = call.keys().write(key);
        HyperLogLog sketch = entry == null ? HyperLogLog.empty() : edit(call, entry);
        boolean wasDense = sketch.isDense();
        boolean changed = entry == null;
        if (changed) {
            sketch.markOutOfDate(); // not necessary, but as in Redis
        }
        int at = 2;
        int denseFrom = 0; // the first element after the conversion; 0 if there is no conversion
        Update update = Update.NONE;
        for (; at < call.count() && update != Update.CORRUPT; at++) {
            update = sketch.add(call.argument(at), maxSparseBytes(call));
            changed |= update == Update.DONE;
            if (!wasDense && denseFrom == 0 && sketch.isDense()) {
                denseFrom = at + 1;
            }
        }
        int added = update == Update.CORRUPT ? at - 1 : at;
        if (changed) {
            write(call, entry, sketch);
            propagateElements(call, 2, denseFrom == 0 ? added : denseFrom);
            if (denseFrom != 0) {
                call.effects().propagate(PFDEBUG, TODENSE, key);
                if (denseFrom < added) {
                    propagateElements(call, denseFrom, added);
                }
            }
        }
        if (changed && update != Update.CORRUPT) {
            call.events().publish(EventClass.STRING, PFADD, key);
        }
        if (update == Update.CORRUPT) {
            throw corrupt();
        }
        call.reply().integer(changed ? 1 : 0);
    }

    private static void count(Call call) {
        if (call.count() > 2) {
            byte[] registers = HyperLogLog.newRegisters();
            mergeInto(registers, call, 1);
            call.reply().integer(HyperLogLog.count(registers));
            return;
        }
        Entry entry = call.keys().read(call.argument(1));
        call.reply().integer(entry == null ? 0 : count(call, entry));
    }

    /**
     * Returns the estimate. If this node may write, it stores the estimate in the string. Replicas must then do the
     * same.
     */
    private static long count(Call call, Entry entry) {
        boolean mayWrite =
                call.mustObey() || call.maintenance().isAllowed(call.keys().slotOf(entry));
        HyperLogLog sketch = mayWrite ? edit(call, entry) : of(call, entry);
        if (sketch.isUpToDate()) {
            return sketch.remembered();
        }
        long estimate = sketch.count();
        if (estimate == HyperLogLog.CORRUPT) {
            throw corrupt();
        }
        if (call.mustObey() || mayWrite && call.maintenance().takeRoom(call.argument(1).length)) {
            sketch.remember(estimate);
            store(call, entry, sketch);
            call.maintenance().completed(entry);
        }
        return estimate;
    }

    // ---- merging ----

    /**
     * Merges the HyperLogLogs of the keys from argument {@code from} on into the registers. Returns whether any of them
     * is dense.
     */
    private static boolean mergeInto(byte[] registers, Call call, int from) {
        RepeatedKeys.check(call, from, call.count());
        boolean dense = false;
        for (int i = from; i < call.count(); i++) {
            Entry entry = call.keys().read(call.argument(i));
            if (entry == null) {
                continue;
            }
            HyperLogLog sketch = of(call, entry);
            dense |= sketch.isDense();
            if (!sketch.mergeInto(registers)) {
                throw corrupt();
            }
        }
        return dense;
    }

    private static void merge(Call call) {
        byte[] key = call.argument(1);
        call.effects().requireRoom(key, 2, 0);
        byte[] registers = HyperLogLog.newRegisters();
        boolean dense = mergeInto(registers, call, 1);
        Entry entry = call.keys().write(key);
        HyperLogLog target = entry == null ? HyperLogLog.empty() : edit(call, entry);
        if (dense && !target.makeDense()) {
            throw corrupt();
        }
        boolean wasDense = target.isDense();
        target.mergeFrom(registers, maxSparseBytes(call));
        write(call, entry, target);
        if (target.isDense() && !wasDense) {
            call.effects().propagate(call.argument(0), key); // creates a missing key
            call.effects().propagate(PFDEBUG, TODENSE, key);
        }
        call.effects().propagate(call.arguments());
        call.events().publish(EventClass.STRING, PFADD, key);
        call.reply().ok();
    }

    // ---- looking inside ----

    private static void debug(Call call) {
        byte[] word = call.argument(1);
        Entry entry = call.keys().write(call.argument(2));
        if (entry == null) {
            throw new CommandException("ERR The specified key does not exist");
        }
        HyperLogLog sketch = edit(call, entry);
        switch (Ascii.cString(word).toLowerCase(Locale.ROOT)) {
            case "getreg" -> {
                makeDense(call, entry, sketch);
                call.reply().array(HyperLogLog.registers());
                for (int i = 0; i < HyperLogLog.registers(); i++) {
                    call.reply().integer(sketch.register(i));
                }
            }
            case "decode" -> {
                if (sketch.isDense()) {
                    throw new CommandException("ERR HLL encoding is not sparse");
                }
                call.reply().bulk(sketch.runs());
            }
            case "encoding" -> call.reply().simple(sketch.isDense() ? "dense" : "sparse");
            case "todense" -> call.reply().integer(makeDense(call, entry, sketch) ? 1 : 0);
            default -> throw new CommandException("ERR Unknown PFDEBUG subcommand '" + Ascii.cString(word) + "'");
        }
    }

    /** Makes the string dense. Returns false if it already was. */
    private static boolean makeDense(Call call, Entry entry, HyperLogLog sketch) {
        if (sketch.isDense()) {
            return false;
        }
        if (!sketch.makeDense()) {
            throw corrupt();
        }
        store(call, entry, sketch);
        call.keys().changedQuietly(entry);
        call.effects().propagate(PFDEBUG, TODENSE, entry.name());
        return true;
    }

    /** Checks that the estimate for random elements is precise enough, and that it is the same for both encodings. */
    private static void selfTest(Call call) {
        HyperLogLog sparse = HyperLogLog.empty();
        HyperLogLog dense = HyperLogLog.empty();
        dense.makeDense();
        byte[] element = new byte[Long.BYTES];
        for (int i = 1; i <= SELF_TEST_ELEMENTS; i++) {
            call.random().nextBytes(element);
            boolean same = sparse.add(element, Long.MAX_VALUE) == dense.add(element, Long.MAX_VALUE);
            if (!same || Integer.bitCount(i) == 1 && !isCounted(i, sparse, dense)) {
                throw new CommandException("ERR TESTFAILED after " + i + " elements");
            }
        }
        call.reply().ok();
    }

    private static boolean isCounted(int elements, HyperLogLog sparse, HyperLogLog dense) {
        long estimate = sparse.count();
        return estimate == dense.count() && Math.abs(estimate - elements) <= Math.max(1, SELF_TEST_ERROR * elements);
    }
}
