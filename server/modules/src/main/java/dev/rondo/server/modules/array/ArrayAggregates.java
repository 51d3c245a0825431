package dev.rondo.server.modules.array;

import static dev.rondo.server.modules.array.ArrayCommands.read;
import static dev.rondo.server.modules.array.ArrayCommands.reading;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.modules.array.ArrayValue.Element;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.LongBinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** AROP: reduces a range of an array to one number. Operations on numbers skip all other elements. */
final class ArrayAggregates {
    /** A number such as 1e-4900 is short, but needs arithmetic with thousands of digits. */
    private static final Pattern EXTREME = Pattern.compile("[+-]?[\\d.]++[eE][+-]?0*+\\d{4}");

    private static final int MAX_EXTREMES = 4096;

    private enum Operation {
        SUM,
        MIN,
        MAX,
        AND,
        OR,
        XOR,
        MATCH,
        USED
    }

    private ArrayAggregates() {}

    static List<CommandSpec> commands() {
        return List.of(reading("arop", -5).runs(ArrayAggregates::aggregate));
    }

    private static void aggregate(Call call) {
        Range range = Range.parse(call, 2);
        Operation operation = Stream.of(Operation.values())
                .filter(each -> Arguments.is(call.argument(4), each.name().toLowerCase(Locale.ROOT)))
                .findAny()
                .orElseThrow(() -> new CommandException("ERR unknown operation"));
        if (operation != Operation.MATCH) {
            call.requireArity(call.count() == 5);
        } else if (call.count() != 6) {
            throw new CommandException("ERR MATCH requires a value argument");
        }
        Stream<byte[]> elements =
                StreamSupport.stream(read(call).in(range).spliterator(), false).map(Element::bytes);
        ReplyWriter reply = call.reply();
        switch (operation) {
            case SUM -> reduce(reply, elements, NumericElement::plus);
            case MIN -> reduce(reply, elements, (least, next) -> next.isBelow(least) ? next : least);
            case MAX -> reduce(reply, elements, (most, next) -> most.isBelow(next) ? next : most);
            case AND -> reduceBits(reply, elements, (bits, next) -> bits & next);
            case OR -> reduceBits(reply, elements, (bits, next) -> bits | next);
            case XOR -> reduceBits(reply, elements, (bits, next) -> bits ^ next);
            case MATCH ->
                reply.integer(elements.filter(each -> Arrays.equals(each, call.argument(5)))
                        .count());
            case USED -> reply.integer(elements.count());
        }
    }

    private static void reduce(ReplyWriter reply, Stream<byte[]> elements, BinaryOperator<NumericElement> step) {
        numbers(elements).reduce(step).ifPresentOrElse(result -> reply.bulk(result.text()), reply::nullBulk);
    }

    private static void reduceBits(ReplyWriter reply, Stream<byte[]> elements, LongBinaryOperator step) {
        numbers(elements)
                .filter(NumericElement::fitsLong)
                .mapToLong(number -> number.finite().truncated())
                .reduce(step)
                .ifPresentOrElse(reply::integer, reply::nullBulk);
    }

    private static Stream<NumericElement> numbers(Stream<byte[]> elements) {
        int[] extremes = {0};
        return elements.map(element -> {
                    if (!Ascii.isLong(element)
                            && EXTREME.matcher(PosixRegex.textOf(element)).matches()
                            && ++extremes[0] > MAX_EXTREMES) {
                        throw new CommandException(
                                "ERR too much work: too many numbers have an exponent of four digits");
                    }
                    return NumericElement.parse(element);
                })
                .filter(Objects::nonNull);
    }
}
