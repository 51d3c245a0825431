package dev.rondo.compat.differential;

import static dev.rondo.compat.differential.Args.anyOf;
import static dev.rondo.compat.differential.Args.drawn;
import static dev.rondo.compat.differential.Args.integer;
import static dev.rondo.compat.differential.Args.key;
import static dev.rondo.compat.differential.Args.oneWordOf;
import static dev.rondo.compat.differential.Args.option;
import static dev.rondo.compat.differential.Args.optionally;
import static dev.rondo.compat.differential.Args.optionsInAnyOrder;
import static dev.rondo.compat.differential.Args.repeated;
import static dev.rondo.compat.differential.Args.value;
import static dev.rondo.compat.differential.Args.word;

import dev.rondo.compat.testkit.resp.Reply;

/** The arrays of Redis 8.8. No command leaves a huge index behind, because Redis's DEBUG DIGEST visits every hole. */
final class ArrayFamily {
    private static final String AT_A_HUGE_INDEX = """
            local function run(name, ...) return redis.pcall(name, KEYS[1], ...) end
            return {run('ARSET', ARGV[1], 'a', 'b'), run('ARLEN'), run('ARSEEK', ARGV[1]), run('ARINSERT', 'c'),
                run('ARNEXT'), run('ARLASTITEMS', 3), run('ARGREP', '+', '-', 'GLOB', '?'), run('DEL')}
            """;

    /** The names and values of ARINFO that don't describe the layout in memory. */
    private static final int LOGICAL_INFO = 6;

    private ArrayFamily() {}

    static CommandFamily arrays() {
        return CommandFamily.named("array")
                .command(12, "ARSET", key(), index(), repeated(1, 6, element()))
                .command(8, "ARMSET", key(), repeated(1, 4, index(), element()))
                .command(10, "ARINSERT", key(), repeated(1, 6, element()))
                .command(12, "ARRING", key(), count(), repeated(1, 6, element()))
                .command(5, "ARSEEK", key(), index())
                .command(5, "ARDEL", key(), repeated(1, 3, anyIndex()))
                .command(4, "ARDELRANGE", key(), repeated(1, 2, index(), anyIndex()))
                .command(4, "ARGET", key(), anyIndex())
                .command(3, "ARMGET", key(), repeated(1, 3, anyIndex()))
                .command(4, "ARGETRANGE", key(), index(), anyIndex())
                .command(6, "ARSCAN", key(), anyIndex(), anyIndex(), optionally(40, option("LIMIT", count())))
                .command(6, "ARLASTITEMS", key(), count(), optionally(50, word("REV")))
                .command(2, "ARLEN", key())
                .command(2, "ARCOUNT", key())
                .command(3, "ARNEXT", key())
                .command(2, ArrayFamily::sameInfo, "ARINFO", key(), optionally(50, word("FULL")))
                .command(12, "AROP", key(), index(), anyIndex(), operation())
                .command(14, "ARGREP", key(), end(), end(), repeated(1, 3, condition()), searchOptions())
                .unspoiled(1, ReplyRule.EXACT, "EVAL", drawn(draw -> AT_A_HUGE_INDEX), word("1"), key(), hugeIndex())
                .command(1, "SET", key(), value())
                .command(2, "DEL", key())
                .command(2, "COPY", key(), key(), optionally(50, word("REPLACE")))
                .command(1, "OBJECT ENCODING", key());
    }

    private static boolean sameInfo(Reply model, Reply candidate) {
        if (model.items() == null || candidate.items() == null) {
            return model.equals(candidate);
        }
        return ReplyRule.SAME_SHAPE.same(model, candidate)
                && model.asList()
                        .subList(0, LOGICAL_INFO)
                        .equals(candidate.asList().subList(0, LOGICAL_INFO));
    }

    private static Arg index() {
        return drawn(draw -> draw.percent(96)
                ? Integer.toString(draw.oneOf(0, 0, 0, 0, 58, 122) + draw.below(10))
                : draw.oneOf("4095", "+2", "007", " 3", "-0", "-1", "", "x", "18446744073709551616"));
    }

    private static Arg hugeIndex() {
        return drawn(draw -> Long.toUnsignedString(draw.oneOf(1L << 32, Long.MAX_VALUE, -3L) + draw.below(3)));
    }

    private static Arg anyIndex() {
        return anyOf(index(), index(), index(), hugeIndex());
    }

    private static Arg end() {
        return anyOf(word("-"), word("+"), anyIndex());
    }

    private static Arg count() {
        return drawn(
                draw -> draw.percent(93) ? Integer.toString(draw.between(1, 9)) : draw.oneOf("0", "-1", "x", "99"));
    }

    private static Arg element() {
        return anyOf(
                text(),
                integer(),
                drawn(draw -> draw.between(-99, 99) + "." + draw.below(100)),
                drawn(draw -> draw.oneOf("-0", "-0.0", "1e30", "1e-7", "0x10", "inf", "nan", "9223372036854775807.5")),
                value());
    }

    private static Arg text() {
        return drawn(draw -> draw.oneOf("", "a", "A", "ab", "aab", "aaab", "a b", "a\nb", "1", "\344", "\304"));
    }

    private static Arg operation() {
        return anyOf(oneWordOf("SUM", "MIN", "MAX"), oneWordOf("AND", "OR", "XOR", "USED"), option("MATCH", text()));
    }

    private static Arg condition() {
        return anyOf(
                option("EXACT", text()),
                option("MATCH", text()),
                option("GLOB", drawn(draw -> draw.oneOf("*", "a*", "*B", "?", "*[0-9].*", ""))),
                option("RE", drawn(ArrayFamily::regex)));
    }

    private static String regex(Draw draw) {
        if (draw.percent(8)) {
            return draw.oneOf("", "(a", "[a", "a{", "a{256}", "[b-a]", "a**", "\\", "(a)\\1", "[[:junk:]]");
        }
        StringBuilder regex = new StringBuilder(draw.oneOf("", "^"));
        for (int left = draw.between(1, 3); left > 0; left--) {
            regex.append(
                    draw.oneOf("a", "b", ".", "\\.", "\\d", "\\s", "[^a]", "[0-5-]", "[[:upper:]]", "(a|1)", "\344"));
            regex.append(draw.oneOf("", "", "*", "+", "?", "{2}", "{1,2}"));
        }
        return regex + draw.oneOf("", "$");
    }

    private static Arg searchOptions() {
        return optionsInAnyOrder(word("AND"), word("OR"), word("NOCASE"), word("WITHVALUES"), option("LIMIT", count()));
    }
}
