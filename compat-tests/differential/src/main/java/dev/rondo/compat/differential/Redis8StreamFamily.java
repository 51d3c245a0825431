package dev.rondo.compat.differential;

import static dev.rondo.compat.differential.Args.anyOf;
import static dev.rondo.compat.differential.Args.drawn;
import static dev.rondo.compat.differential.Args.oneWordOf;
import static dev.rondo.compat.differential.Args.option;
import static dev.rondo.compat.differential.Args.optionally;
import static dev.rondo.compat.differential.Args.optionsInAnyOrder;
import static dev.rondo.compat.differential.Args.repeated;
import static dev.rondo.compat.differential.Args.word;

/**
 * What Redis 8 adds to streams. These streams have keys of their own, for two reasons:
 *
 * <ul>
 *   <li>Their ids are far in the future. So "*" continues the sequence, and no message of a producer expires.
 *   <li>They are never copied. A copy sorts the deliveries of one millisecond, which differ between two servers.
 * </ul>
 */
final class Redis8StreamFamily {
    private static final String FUTURE = "9000000000000-";
    /** Longer than any run. */
    private static final String LONG_MS = "1000000000";

    private Redis8StreamFamily() {}

    static CommandFamily streams() {
        CommandFamily family = CommandFamily.named("stream8");
        entries(family);
        groups(family);
        return family.unspoiled(1, ReplyRule.EXACT, "CONFIG SET stream-node-max-entries", oneOf("3", "5", "100"))
                .command(1, "DEL", key())
                .unspoiled(1, ReplyRule.SAME_FIELDS, "HELLO", oneWordOf("2", "3"))
                .command(10, StreamReplies::same, "XINFO STREAM", key(), optionally(80, word("FULL")));
    }

    private static void entries(CommandFamily family) {
        Arg producer = anyOf(option("IDMP", name(), name()), option("IDMPAUTO", name()));
        Arg options = optionsInAnyOrder(policy(), trimming());
        Arg settings = optionsInAnyOrder(
                option("IDMP-DURATION", oneOf("1", "100", "86400", "86401", "abc")),
                option("IDMP-MAXSIZE", oneOf("1", "2", "100", "10000", "0")));
        family.command(25, "XADD", key(), optionally(2, producer), options, word(FUTURE + "*"), fields())
                .command(20, "XADD", key(), word("NOMKSTREAM"), producer, options, word("*"), fields())
                .command(6, "XTRIM", key(), trimming(), policy(), optionally(20, option("LIMIT", number())))
                .command(5, "XDELEX", key(), policy(), ids(), optionally(5, policy()))
                .command(2, "XCFGSET", key(), settings)
                .command(3, "XIDMPRECORD", key(), name(), name(), id())
                .command(3, "XREAD STREAMS", key(), key(), word("+"), anyOf(word("+"), id()));
    }

    private static void groups(CommandFamily family) {
        Arg readOptions = optionsInAnyOrder(option("COUNT", number()), word("NOACK"));
        Arg claim = optionally(60, option("CLAIM", idleMs()));
        Arg from = oneOf(">", ">", ">", ">", ">", ">", ">", "0", "0", "+");
        Arg reason = oneWordOf("SILENT", "FAIL", "FATAL");
        Arg force = optionsInAnyOrder(word("FORCE"), option("RETRYCOUNT", number()));
        Arg time = optionally(50, option("TIME", oneOf("0", "1", "2")));
        family.command(6, "XGROUP CREATE", key(), group(), oneOf("0", "$"))
                .command(1, "XGROUP SETID", key(), group(), id())
                .command(1, "XGROUP DESTROY", key(), group())
                .command(1, "XGROUP DELCONSUMER", key(), group(), name())
                .command(
                        20,
                        StreamReplies::same,
                        "XREADGROUP GROUP",
                        group(),
                        name(),
                        claim,
                        readOptions,
                        word("STREAMS"),
                        key(),
                        from)
                .command(6, "XACK", key(), group(), repeated(1, 6, id()))
                .command(6, "XACKDEL", key(), group(), policy(), ids())
                .command(10, "XNACK", key(), group(), reason, ids(), force)
                .command(5, "XCLAIM", key(), group(), name(), idleMs(), repeated(1, 4, id()), force, time)
                .command(2, "XAUTOCLAIM", key(), group(), name(), idleMs(), id())
                .command(2, "XPENDING", key(), group())
                .command(
                        4,
                        StreamReplies::same,
                        "XPENDING",
                        key(),
                        group(),
                        option("IDLE", idleMs()),
                        word("-"),
                        word("+"),
                        number());
    }

    private static Arg oneOf(String... texts) {
        return drawn(draw -> draw.oneOf(texts));
    }

    private static Arg key() {
        return oneOf("{tag}stream:1", "{tag}stream:1", "{tag}stream:1", "{tag}stream:2");
    }

    private static Arg group() {
        return oneOf("g", "g", "g", "h");
    }

    /** The name of a consumer, a producer or a message. */
    private static Arg name() {
        return drawn(draw -> draw.percent(95) ? draw.oneOf("a", "b", "12", "\u00ff\0\r\n") : "");
    }

    private static Arg id() {
        return drawn(draw -> draw.percent(98) ? FUTURE + draw.below(draw.oneOf(6, 15, 40)) : draw.oneOf("0", "abc"));
    }

    private static Arg ids() {
        return (args, draw) -> {
            int count = draw.between(1, 4);
            args.add(Args.anyCase("IDS", draw));
            args.add(draw.percent(95) ? Integer.toString(count) : draw.oneOf("0", "2", "abc", "4294967297"));
            repeated(count, count, id()).addTo(args, draw);
        };
    }

    private static Arg fields() {
        return repeated(1, 2, repeated(2, 2, oneOf("f", "g", "1")));
    }

    private static Arg policy() {
        return optionally(85, oneWordOf("KEEPREF", "DELREF", "ACKED", "ACKED"));
    }

    private static Arg trimming() {
        Arg operator = optionally(60, oneOf("~", "~", "="));
        return anyOf(option("MAXLEN", operator, number()), option("MINID", operator, id()));
    }

    private static Arg number() {
        return drawn(draw -> draw.percent(96) ? Integer.toString(draw.below(14)) : draw.oneOf("-1", "abc"));
    }

    private static Arg idleMs() {
        return drawn(draw -> draw.percent(90) ? draw.oneOf("0", LONG_MS) : draw.oneOf("-1", "abc", LONG_MS + "000000"));
    }
}
