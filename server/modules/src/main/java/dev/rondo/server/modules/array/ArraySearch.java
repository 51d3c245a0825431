package dev.rondo.server.modules.array;

import static dev.rondo.server.modules.array.ArrayCommands.parseLimit;
import static dev.rondo.server.modules.array.ArrayCommands.read;
import static dev.rondo.server.modules.array.ArrayCommands.reading;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.encoding.Glob;
import dev.rondo.server.modules.array.ArrayValue.Element;
import dev.rondo.server.modules.regex.BoundedRegex;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** One run of ARGREP, which finds the elements that meet some conditions. */
final class ArraySearch {
    private static final int MAX_CONDITIONS = 250;
    private static final int MAX_REGEX_BYTES = 2048;
    private static final int MAX_KEYWORD_BYTES = 16;

    /** About the memory of a compiled expression and of its search, for each symbol. */
    private static final long REGEX_BYTES_PER_SYMBOL = 200;

    private final Call call;
    private final List<Predicate<byte[]>> conditions = new ArrayList<>();
    private boolean needsAll;
    private boolean ignoresCase;
    private boolean withValues;
    private long limit = Long.MAX_VALUE;
    private long steps;

    private ArraySearch(Call call) {
        this.call = call;
    }

    static List<CommandSpec> commands() {
        return List.of(reading("argrep", -6).runs(call -> new ArraySearch(call).run()));
    }

    private void run() {
        ToLongFunction<ArrayValue> start = parseEnd(call.argument(2));
        ToLongFunction<ArrayValue> end = parseEnd(call.argument(3));
        parseOptions().forEach(at -> conditions.add(compile(keyword(at), call.argument(at + 1))));
        ArrayValue array = read(call);
        Iterator<Element> elements = array.in(new Range(start.applyAsLong(array), end.applyAsLong(array)))
                .iterator();
        int mark = call.reply().mark();
        int count = 0;
        while (count < limit && elements.hasNext()) {
            Element element = elements.next();
            if (matches(element.bytes())) {
                count++;
                if (withValues) {
                    element.reply(call.reply());
                } else {
                    Indexes.reply(call.reply(), element.index());
                }
            }
        }
        call.reply().arrayAt(mark, count);
    }

    private static ToLongFunction<ArrayValue> parseEnd(byte[] text) {
        if (text.length == 1 && text[0] == '+') {
            return array -> array.length() - 1;
        }
        long index = text.length == 1 && text[0] == '-' ? 0 : Indexes.parse(text);
        return array -> index;
    }

    /** Returns the positions of the conditions. They are compiled later, because NOCASE may follow them. */
    private List<Integer> parseOptions() {
        List<Integer> positions = new ArrayList<>();
        for (int at = 4; at < call.count(); at++) {
            switch (keyword(at)) {
                case "and" -> needsAll = true;
                case "or" -> needsAll = false;
                case "nocase" -> ignoresCase = true;
                case "withvalues" -> withValues = true;
                case "limit" -> limit = parseLimit(operandOf(at++));
                case "exact", "match", "glob", "re" -> addCondition(positions, at++);
                default -> throw CommandException.syntax();
            }
        }
        if (positions.isEmpty()) {
            throw CommandException.syntax();
        }
        return positions;
    }

    private void addCondition(List<Integer> positions, int at) {
        byte[] operand = operandOf(at);
        if (positions.size() == MAX_CONDITIONS) {
            throw new CommandException("ERR too many predicates, maximum is " + MAX_CONDITIONS);
        }
        if (keyword(at).equals("re") && operand.length > MAX_REGEX_BYTES) {
            throw new CommandException("ERR regular expression is too long, maximum is " + MAX_REGEX_BYTES + " bytes");
        }
        positions.add(at);
    }

    private String keyword(int at) {
        return Ascii.cString(Arrays.copyOf(call.argument(at), MAX_KEYWORD_BYTES))
                .toLowerCase(Locale.ROOT);
    }

    private byte[] operandOf(int at) {
        if (at + 1 == call.count()) {
            throw CommandException.syntax();
        }
        return call.argument(at + 1);
    }

    private Predicate<byte[]> compile(String kind, byte[] operand) {
        return switch (kind) {
            case "exact" -> text -> isEqual(text, operand);
            case "match" -> substring(operand);
            case "glob" -> glob(operand);
            default -> regex(operand);
        };
    }

    private boolean isEqual(byte[] text, byte[] wanted) {
        if (text.length != wanted.length) {
            return false;
        }
        int same = 0;
        while (same < text.length && isSame(text[same], wanted[same])) {
            same++;
        }
        spend(same);
        return same == text.length;
    }

    private boolean isSame(byte one, byte other) {
        return one == other || ignoresCase && Ascii.lower(one) == Ascii.lower(other);
    }

    /** Searches in linear time (Knuth, Morris and Pratt, 1977). */
    private Predicate<byte[]> substring(byte[] wanted) {
        call.memory().requireWorkingRoom((long) Integer.BYTES * wanted.length);
        int[] borders = new int[wanted.length];
        for (int i = 1; i < wanted.length; i++) {
            borders[i] = extend(wanted, borders, borders[i - 1], wanted[i]);
        }
        return text -> {
            spend(text.length);
            int matched = 0;
            for (int i = 0; i < text.length && matched < wanted.length; i++) {
                matched = extend(wanted, borders, matched, text[i]);
            }
            return matched == wanted.length;
        };
    }

    /** The number of wanted bytes that match after one more byte of the text. */
    private int extend(byte[] wanted, int[] borders, int matched, byte next) {
        int length = matched;
        while (length > 0 && !isSame(wanted[length], next)) {
            length = borders[length - 1];
        }
        return isSame(wanted[length], next) ? length + 1 : 0;
    }

    private Predicate<byte[]> glob(byte[] pattern) {
        Glob glob = ignoresCase ? Arguments.toGlobIgnoringCase(pattern) : Arguments.toGlob(pattern);
        call.memory().requireWorkingRoom(glob.sizeBytes());
        return text -> {
            spend(Math.min(text.length, pattern.length) + glob.searchSteps(text));
            return glob.matches(text);
        };
    }

    private Predicate<byte[]> regex(byte[] pattern) {
        BoundedRegex regex = PosixRegex.compile(pattern, ignoresCase);
        call.memory().requireWorkingRoom(REGEX_BYTES_PER_SYMBOL * regex.size());
        return text -> {
            spend(regex.size() * (text.length + 1L));
            return regex.isFoundIn(PosixRegex.textOf(text));
        };
    }

    private boolean matches(byte[] text) {
        for (Predicate<byte[]> condition : conditions) {
            spend(1);
            if (condition.test(text) != needsAll) {
                return !needsAll;
            }
        }
        return needsAll;
    }

    private void spend(long more) {
        steps += more;
        if (steps > BoundedRegex.MAX_STEPS) {
            throw new CommandException("ERR the search would take too long: use a smaller range or simpler patterns");
        }
    }
}
