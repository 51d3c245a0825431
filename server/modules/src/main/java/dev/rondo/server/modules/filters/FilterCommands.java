package dev.rondo.server.modules.filters;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CrossSlotWrite;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.Flag;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What the five command families have in common. Most commands have one key, as their first argument. */
final class FilterCommands {
    static final String NOT_FOUND = "ERR not found";
    static final String EXISTS = "ERR item exists";
    static final String UNKNOWN_ARGUMENT = "Unknown argument received";

    private FilterCommands() {}

    // ---- declarations ----

    static CommandSpec reading(String name, int arity, Category category) {
        return CommandSpec.command(name, arity)
                .flags(Flag.READONLY)
                .acl(category)
                .keys(1, 1, 1, "RO", "access");
    }

    static CommandSpec writing(String name, int arity, Category category) {
        return CommandSpec.command(name, arity)
                .flags(Flag.WRITE, Flag.DENYOOM)
                .acl(category)
                .keys(1, 1, 1, "RW", "access", "update");
    }

    /** A destination and counted sources. The destination is locked even if the count is wrong. */
    static CommandSpec merging(String name, Category category) {
        return writing(name, -4, category)
                .countedKeys(2, "RO", "access")
                .keyFinder(arguments -> {
                    Long count = Arguments.longOrNull(arguments[2]);
                    int sources = count == null || count < 0 || count > arguments.length - 3 ? 0 : count.intValue();
                    return IntStream.concat(IntStream.of(1), IntStream.range(3, 3 + sources))
                            .toArray();
                })
                .crossSlotWrite(CrossSlotWrite.TO_FIRST_KEY);
    }

    // ---- arguments ----

    static void require(boolean condition, String error) {
        if (!condition) {
            throw new CommandException(error);
        }
    }

    static <T> T found(@Nullable T value, String error) {
        if (value == null) {
            throw new CommandException(error);
        }
        return value;
    }

    static long integer(Call call, int index, String error) {
        return integer(call, index, Long.MIN_VALUE, Long.MAX_VALUE, error);
    }

    static long integer(Call call, int index, long least, long most, String error) {
        call.requireArity(index < call.count());
        return Arguments.toLong(call.argument(index), least, most, error);
    }

    /** Accepts infinities, but not NaN. */
    static double real(Call call, int index, String error) {
        call.requireArity(index < call.count());
        double value = ScoreText.parse(call.argument(index));
        require(!Double.isNaN(value), error);
        return value;
    }

    static double fraction(Call call, int index, String error) {
        double value = real(call, index, error);
        require(Fields.isFraction(value), error);
        return value;
    }

    /** The index of the first argument from {@code from} on that is the keyword, or -1. */
    static int indexOf(Call call, int from, String keyword) {
        return IntStream.range(from, call.count())
                .filter(i -> Arguments.is(call.argument(i), keyword))
                .findFirst()
                .orElse(-1);
    }

    /** The first of the keywords that begins with the argument, because Redis accepts short forms; otherwise "". */
    static String keyword(byte[] argument, List<String> keywords) {
        return keywords.stream()
                .filter(each -> argument.length > 0 && argument.length <= each.length())
                .filter(each -> Arguments.is(argument, each.substring(0, argument.length)))
                .findFirst()
                .orElse("");
    }

    // ---- values ----

    /** For the commands that treat a key of another type as missing, as they do in Redis. */
    static <V extends Value> @Nullable V valueOrNull(@Nullable Entry entry, Class<V> type) {
        return entry != null && type.isInstance(entry.unpacked()) ? Entries.valueOf(entry, type) : null;
    }

    /** Reserves the memory of a new value. */
    static void requireRoom(Call call, long bytes) {
        call.memory().requireFit(bytes);
        call.memory().requireRoom(bytes);
    }

    /** Reserves memory in the middle of a command, which must go on to propagate its earlier changes. */
    static LongPredicate room(Call call, Value growing) {
        return bytes -> {
            try {
                call.memory().requireFit(growing.footprintBytes() + bytes);
                call.memory().requireRoom(bytes);
                return true;
            } catch (CommandException outOfMemory) {
                return false;
            }
        };
    }

    /** Begins an effect on the key of the command. Each further word is bytes, a text or a number. */
    static List<byte[]> effect(Call call, String name, Object... words) {
        List<byte[]> effect = new ArrayList<>(List.of(Ascii.bytes(name), call.argument(1)));
        for (Object word : words) {
            effect.add(word instanceof byte[] bytes ? bytes : Ascii.bytes(word.toString()));
        }
        return effect;
    }

    static void propagate(Call call, List<byte[]> effect) {
        call.effects().propagate(effect.toArray(byte[][]::new));
    }

    // ---- replies ----

    /** An error for one item. Redis propagates the command nevertheless, so its replay must not fail. */
    static void replyItemError(Call call, String error) {
        if (call.mustObey()) {
            call.reply().nullBulk();
        } else {
            call.reply().error(error);
        }
    }

    /** Replies with an array that has one element for each argument after the key. */
    static void replyForEachItem(Call call, Consumer<byte[]> element) {
        call.reply().array(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            element.accept(call.argument(i));
        }
    }

    static void replyField(Call call, String name, long value) {
        call.reply().simple(name);
        call.reply().integer(value);
    }

    static void replyDouble(Call call, double value) {
        call.reply().doubleText(Double.isNaN(value) ? "nan" : ScoreText.text(value));
    }
}
