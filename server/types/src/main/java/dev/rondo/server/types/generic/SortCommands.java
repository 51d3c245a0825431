package dev.rondo.server.types.generic;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CrossSlotWrite;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyExpiry;
import dev.rondo.server.command.PartialSort;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.datatype.Sortable;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.types.list.ListValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * SORT and SORT_RO. They sort the elements of a list, set or sorted set, and reply with the elements or with values
 * that belong to them.
 */
final class SortCommands {
    private static final byte[] RPUSH = Ascii.bytes("RPUSH");
    /** Maximum number of elements in one effect of SORT with STORE. */
    private static final int ELEMENTS_PER_EFFECT = 1024;
    /** Maximum number of results of one SORT: elements times GET patterns. */
    private static final int MAX_RESULTS = 1 << 27;
    /** Maximum of elements times the length of the BY pattern, and the same for all GET patterns together. */
    private static final long MAX_PATTERN_BYTES = 1L << 32;

    private SortCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                sorting("sort")
                        .flags(Flag.WRITE, Flag.DENYOOM)
                        .unknownKeys("OW", "update")
                        .keyFinder(SortOptions::keyPositions)
                        .crossSlotWrite(CrossSlotWrite.TO_LAST_KEY)
                        .runs(call -> sort(call, true)),
                sorting("sort_ro")
                        .flags(Flag.READONLY)
                        .keyFinder(arguments -> new int[] {1})
                        .runs(call -> sort(call, false)));
    }

    /** Declares SORT or SORT_RO. The keys for BY and GET are known only after the elements are read. */
    private static CommandSpec sorting(String name) {
        return command(name, -2)
                .flags(Flag.MOVABLEKEYS)
                .acl(Category.SET, Category.SORTEDSET, Category.LIST, Category.DANGEROUS)
                .keys(1, 1, 1, "RO", "access")
                .unknownKeys("RO", "access")
                .readsUnnamedKeys(SortOptions::namesKeys);
    }

    private static void sort(Call call, boolean mayStore) {
        SortOptions options = SortOptions.parse(call, mayStore);
        Sortable source = source(call);
        boolean repeatable = options.target() != null || call.isInScript();
        if (options.unsorted() && repeatable && !source.isOrdered()) {
            options = options.byBytes(); // a set can have another order on replicas
        }
        if (options.by() != null && !options.unsorted()) {
            checkWork((int) source.size(), List.of(options.by()));
        }
        List<byte[]> elements = elements(source, options, call);
        checkWork(elements.size(), options.gets());
        long results = (long) elements.size() * Math.max(1, options.gets().size());
        if (results > MAX_RESULTS) {
            throw new CommandException("ERR value is out of range");
        }
        if (options.target() != null) {
            store(call, options.target(), results(call, elements, options.gets()));
            call.reply().integer(results);
        } else {
            answer(call, elements, options.gets(), (int) results);
        }
    }

    private static void checkWork(int elements, List<SortPattern> patterns) {
        if (elements * patterns.stream().mapToLong(SortPattern::copiedBytes).sum() > MAX_PATTERN_BYTES) {
            throw new CommandException("ERR too much work: the patterns are too long for so many elements");
        }
    }

    /** The collection to sort. A missing key counts as an empty list. */
    private static Sortable source(Call call) {
        Entry entry = call.keys().read(call.argument(1));
        if (entry == null) {
            return new ListValue();
        }
        if (entry.value() instanceof Sortable source) {
            return source;
        }
        throw CommandException.wrongType();
    }

    // ---- choosing ----

    private static List<byte[]> elements(Sortable source, SortOptions options, Call call) {
        int size = (int) source.size();
        int from = Math.clamp(options.offset(), 0, size);
        int to = options.count() < 0 ? size : (int) Math.min(size, from + Math.min(size, options.count()));
        if (from == to) {
            from = 0; // weights must be valid even if the result is empty
            to = 0;
        }
        int taken = options.unsorted() && source.isOrdered() ? to - from : size;
        call.memory().requireWorkingRoom(taken * (ObjectSize.MEMBER_BYTES + source.copiedBytesPerElement()));
        return options.unsorted()
                ? source.slice(from, to, options.descending())
                : sorted(source.slice(0, size, false), options, call, from, to);
    }

    // ---- ordering ----

    /** An element and its weight, which is a number or bytes. The bytes can be missing. */
    private record Weighted(byte[] element, double score, byte @Nullable [] bytes) {}

    private static List<byte[]> sorted(List<byte[]> elements, SortOptions options, Call call, int from, int to) {
        Weighted[] items = new Weighted[elements.size()];
        boolean valid = true;
        for (int i = 0; i < items.length; i++) {
            items[i] = weighted(elements.get(i), options, call);
            valid &= !Double.isNaN(items[i].score);
        }
        if (!valid) {
            throw new CommandException("ERR One or more scores can't be converted into double");
        }
        Comparator<Weighted> order = order(options);
        if (options.by() != null && to - from < items.length) { // equal elements then have the same order as in Redis
            PartialSort.sort(items, from, to, order);
        } else {
            Arrays.sort(items, order);
        }
        List<byte[]> chosen = new ArrayList<>(to - from);
        for (int i = from; i < to; i++) {
            chosen.add(items[i].element);
        }
        return chosen;
    }

    private static Weighted weighted(byte[] element, SortOptions options, Call call) {
        byte[] weight = options.by() == null ? element : options.by().find(call, element);
        if (weight != null && options.alpha() && options.target() == null) {
            weight = text(weight); // Redis compares all bytes only if it stores the result
        }
        if (weight != null && options.by() != null) {
            call.memory().requireWorkingRoom(weight.length);
        }
        double number = options.alpha() || weight == null ? 0 : number(weight, call);
        return new Weighted(element, number, weight);
    }

    /** Redis 7 and Valkey take more texts for numbers than Redis 8, such as the empty one. Their SORT must replay. */
    private static double number(byte[] weight, Call call) {
        return call.mustObey() ? ScoreText.parseEnd(weight, 0) : ScoreText.parse(weight);
    }

    private static Comparator<Weighted> order(SortOptions options) {
        Comparator<Weighted> order = SortCommands::compareNumbers;
        if (options.alpha()) {
            Comparator<byte[]> bytes = Arrays::compareUnsigned;
            order = Comparator.comparing(Weighted::bytes, Comparator.nullsFirst(bytes));
        }
        return options.descending() ? order.reversed() : order;
    }

    private static int compareNumbers(Weighted left, Weighted right) {
        if (left.score == right.score) { // -0.0 equals 0.0 here
            return Arrays.compareUnsigned(left.element, right.element);
        }
        return left.score < right.score ? -1 : 1;
    }

    /** The bytes before the first zero byte, which are all that C compares of a string. */
    private static byte[] text(byte[] bytes) {
        int length = 0;
        while (length < bytes.length && bytes[length] != 0) {
            length++;
        }
        return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }

    // ---- answering ----

    private static void answer(Call call, List<byte[]> elements, List<SortPattern> gets, int results) {
        ReplyWriter reply = call.reply();
        reply.array(results);
        for (byte[] element : elements) {
            if (gets.isEmpty()) {
                reply.bulk(element);
            }
            for (SortPattern get : gets) {
                reply.bulkOrNull(get.find(call, element));
            }
            if (reply.isCut()) {
                return;
            }
        }
    }

    /** The elements to store. If a GET pattern finds no value, the element is empty. */
    private static List<byte[]> results(Call call, List<byte[]> elements, List<SortPattern> gets) {
        if (gets.isEmpty()) {
            return elements;
        }
        List<byte[]> results = new ArrayList<>();
        for (byte[] element : elements) {
            for (SortPattern get : gets) {
                byte[] found = get.find(call, element);
                call.memory()
                        .requireWorkingRoom(
                                ObjectSize.ofArray(found == null ? 0 : found.length) + ObjectSize.REFERENCE);
                results.add(found == null ? new byte[0] : found);
            }
        }
        return results;
    }

    private static void store(Call call, byte[] target, List<byte[]> results) {
        call.effects().requireRoom(target, 1 + results.size() / ELEMENTS_PER_EFFECT, Effects.sizeBytes(results));
        results.forEach(element ->
                call.memory().requireRoom(2 * ObjectSize.ofArray(element.length))); // the list and the effects
        if (call.keys().write(target) != null) {
            call.effects().propagate(call.keys().slotOf(target), KeyExpiry.DEL, target);
        }
        if (results.isEmpty()) {
            call.keys().delete(target);
            return;
        }
        ListValue list = new ListValue();
        results.forEach(element -> list.addLast(element, call.limits()));
        call.keys().set(target, list);
        call.events().publish(EventClass.LIST, "sortstore", target);
        for (int from = 0; from < results.size(); from += ELEMENTS_PER_EFFECT) {
            int to = Math.min(results.size(), from + ELEMENTS_PER_EFFECT);
            List<byte[]> effect = new ArrayList<>(List.of(RPUSH, target));
            effect.addAll(results.subList(from, to));
            call.effects().propagate(call.keys().slotOf(target), effect.toArray(new byte[0][]));
        }
    }
}
