package dev.rondo.compat.differential;

import static dev.rondo.compat.differential.Args.anyOf;
import static dev.rondo.compat.differential.Args.drawn;
import static dev.rondo.compat.differential.Args.integer;
import static dev.rondo.compat.differential.Args.key;
import static dev.rondo.compat.differential.Args.number;
import static dev.rondo.compat.differential.Args.oneWordOf;
import static dev.rondo.compat.differential.Args.option;
import static dev.rondo.compat.differential.Args.optionally;
import static dev.rondo.compat.differential.Args.optionsInAnyOrder;
import static dev.rondo.compat.differential.Args.repeated;
import static dev.rondo.compat.differential.Args.ttlMillis;
import static dev.rondo.compat.differential.Args.ttlSeconds;
import static dev.rondo.compat.differential.Args.unixMillis;
import static dev.rondo.compat.differential.Args.unixSeconds;
import static dev.rondo.compat.differential.Args.value;
import static dev.rondo.compat.differential.Args.word;
import static dev.rondo.compat.differential.Families.expiryOption;
import static dev.rondo.compat.differential.HashFamilies.field;

/** The commands and options for strings, hashes and sorted sets that came after Redis 7.2. */
final class Redis8AndValkeyFamilies {
    /** Times that depend on the clock must be close. */
    private static final ReplyRule CLOSE_SECONDS = eachWithin(2);

    static final ReplyRule CLOSE_MILLIS = eachWithin(ReplyRule.TOLERANCE_MS);

    private Redis8AndValkeyFamilies() {}

    /** Well-formed requests that Redis 8 and Valkey 9 answer alike. */
    static CommandFamily ofBoth() {
        Arg seconds = drawn(Args::farAwaySeconds);
        Arg expiry = anyOf(option("EX", seconds), option("PXAT", word("4102444800000")));
        Arg orKept = optionally(70, anyOf(expiry, word("KEEPTTL")));
        Arg fields = option("FIELDS", counted(field()));
        return base("newer-keys")
                .unspoiled(
                        12,
                        ReplyRule.EXACT,
                        "HSETEX",
                        key(),
                        optionally(40, oneWordOf("FNX", "FXX")),
                        orKept,
                        option("FIELDS", counted(field(), value())))
                .unspoiled(8, ReplyRule.EXACT, "HGETEX", key(), optionally(80, anyOf(expiry, word("PERSIST"))), fields)
                .unspoiled(6, ReplyRule.EXACT, "HGETDEL", key(), fields)
                .unspoiled(6, ReplyRule.EXACT, "HEXPIRE", key(), seconds, optionally(60, condition()), fields)
                .unspoiled(3, ReplyRule.EXACT, "HPERSIST", key(), fields)
                .unspoiled(6, CLOSE_SECONDS, "HTTL", key(), fields)
                .unspoiled(
                        2, ReplyRule.UNORDERED, "HSCAN", key(), word("0"), HashFamilies.scanOptions(), word("NOVALUES"))
                .unspoiled(
                        3,
                        ReplyRule.EXACT,
                        "MSETEX",
                        counted(key(), value()),
                        optionally(50, oneWordOf("NX", "XX")),
                        orKept)
                .unspoiled(2, ReplyRule.EXACT, "SET", key(), digit(), option("IFEQ", digit()), orKept);
    }

    /** What only Redis 8 has, and malformed requests, for which Valkey has other words. */
    static CommandFamily ofRedis() {
        CommandFamily family = base("redis-keys");
        hashes(family);
        strings(family);
        Arg count = option("AGGREGATE", word("COUNT"));
        Arg weights = optionally(50, option("WEIGHTS", number(), number()));
        return family.command(3, "ZADD", key(), repeated(1, 4, digit(), field()))
                .command(1, "SADD", key(), repeated(1, 4, field()))
                .command(2, "ZUNION 2", key(), key(), weights, count, word("WITHSCORES"))
                .command(2, "ZINTER 2", key(), key(), weights, count, word("WITHSCORES"))
                .command(2, "ZUNIONSTORE", key(), counted(key()), count)
                .command(2, "ZINTERSTORE", key(), counted(key()), count);
    }

    private static void hashes(CommandFamily family) {
        Arg fields = anyFields(field());
        Arg ofSet = optionally(60, optionsInAnyOrder(expiryOption(), word("FNX"), word("FXX"), word("KEEPTTL")));
        Arg ofGet = optionally(60, optionsInAnyOrder(expiryOption(), word("PERSIST")));
        Arg condition = optionally(25, condition());
        // A spoiled HSETEX could get NX or XX, which only Valkey has.
        family.unspoiled(12, ReplyRule.EXACT, "HSETEX", key(), ofSet, anyFields(field(), value()), ofSet)
                .command(8, "HGETEX", key(), ofGet, fields, ofGet)
                .command(4, "HGETDEL", key(), fields)
                .command(3, "HEXPIRE", key(), ttlSeconds(), condition, fields, condition)
                .command(2, "HPEXPIRE", key(), ttlMillis(), condition, fields, condition)
                .command(2, "HEXPIREAT", key(), unixSeconds(), condition, fields, condition)
                .command(2, "HPEXPIREAT", key(), unixMillis(), condition, fields, condition)
                .command(2, "HPERSIST", key(), fields)
                .command(2, CLOSE_MILLIS, "HPTTL", key(), fields)
                .command(2, CLOSE_SECONDS, "HEXPIRETIME", key(), fields)
                .command(2, CLOSE_MILLIS, "HPEXPIRETIME", key(), fields);
    }

    private static void strings(CommandFamily family) {
        Arg expiry = optionally(60, optionsInAnyOrder(expiryOption(), word("ENX"), word("PERSIST")));
        Arg ofSet = optionsInAnyOrder(word("NX"), word("XX"), expiryOption(), word("KEEPTTL"));
        // A past time leaves expired keys, and Redis's later events depend on when it finds them.
        Arg future = anyOf(option("EX", ttlSeconds()), option("PX", ttlMillis()), option("EXAT", word("4102444800")));
        Arg ofSeveral = optionsInAnyOrder(word("NX"), word("XX"), future, word("KEEPTTL"));
        Arg digest = drawn(draw -> draw.oneOf("65cd25028f98f158", "0123456789ABCDEF")); // the first is that of "1"
        Arg comparison = anyOf(
                option("IFEQ", digit()), option("IFNE", digit()), option("IFDEQ", digest), option("IFDNE", digest));
        family.command(12, "INCREX", key(), optionally(70, option("BYINT", integer())), bounds(integer()), expiry)
                .command(8, "INCREX", key(), bounds(number()), option("BYFLOAT", number()), expiry)
                .command(5, "MSETEX", counted(key(), value()), ofSeveral)
                // Redis replies twice to GET with a spoiled digest.
                .unspoiled(4, ReplyRule.EXACT, "SET", key(), digit(), comparison, optionally(30, word("GET")), ofSet)
                .command(3, "DELEX", key(), optionally(80, comparison))
                .command(1, "DIGEST", key())
                .command(8, "BITOP", oneWordOf("DIFF", "DIFF1", "ANDOR", "ONE"), key(), repeated(1, 4, key()));
    }

    /** What only Valkey 9 has. */
    static CommandFamily ofValkey() {
        Arg degrees = drawn(draw -> Double.toString(40 * draw.nextDouble() - 5));
        Arg polygon = option("BYPOLYGON", counted(2, 7, degrees, degrees));
        Arg choice = optionsInAnyOrder(oneWordOf("ASC", "DESC"), option("COUNT", digit(), optionally(50, word("ANY"))));
        return base("valkey-keys")
                .command(12, "GEOADD", key(), repeated(1, 12, degrees, degrees, field()))
                .unspoiled(12, ReplyRule.EXACT, "GEOSEARCH", key(), polygon, choice, optionally(50, word("WITHDIST")))
                .unspoiled(4, ReplyRule.EXACT, "GEOSEARCHSTORE", key(), key(), polygon, choice)
                .unspoiled(
                        3, ReplyRule.UNORDERED, "ZSCAN", key(), word("0"), HashFamilies.scanOptions(), word("NOSCORES"))
                .unspoiled(
                        4,
                        ReplyRule.EXACT,
                        "HSETEX",
                        key(),
                        oneWordOf("NX", "XX"),
                        optionally(40, oneWordOf("FNX", "FXX")),
                        option("FIELDS", counted(field(), value())))
                .command(3, "BITCOUNT", key(), integer())
                .command(3, "DELIFEQ", key(), digit());
    }

    private static CommandFamily base(String name) {
        return CommandFamily.named(name)
                .command(10, "DEL", repeated(1, 2, key()))
                .command(2, "SET", key(), anyOf(digit(), integer()))
                .command(2, "GET", key())
                .command(2, ReplyRule.within(2), "TTL", key())
                .command(3, "HSET", key(), repeated(1, 5, field(), value()))
                .command(1, "HINCRBYFLOAT", key(), field(), digit())
                .command(2, ReplyRule.UNORDERED_PAIRS, "HGETALL", key());
    }

    private static Arg digit() {
        return oneWordOf("1", "2", "3");
    }

    private static Arg condition() {
        return oneWordOf("NX", "XX", "GT", "LT");
    }

    private static Arg bounds(Arg bound) {
        return optionsInAnyOrder(option("LBOUND", bound), option("UBOUND", bound), word("SATURATE"));
    }

    /** FIELDS, sometimes with a wrong count. */
    private static Arg anyFields(Arg... each) {
        Arg right = option("FIELDS", counted(each));
        Arg wrong = option("FIELDS", oneWordOf("0", "-1", "99", "2147483648", "abc"), repeated(0, 2, each));
        return (args, draw) -> (draw.percent(95) ? right : wrong).addTo(args, draw);
    }

    private static Arg counted(Arg... each) {
        return counted(1, 4, each);
    }

    private static Arg counted(int atLeast, int atMost, Arg... each) {
        return (args, draw) -> {
            int count = draw.between(atLeast, atMost);
            args.add(Integer.toString(count));
            repeated(count, count, each).addTo(args, draw);
        };
    }

    private static ReplyRule eachWithin(long tolerance) {
        return (model, candidate) -> ReplyRule.sameTexts(
                model,
                candidate,
                (one, other) -> one.matches("\\d+")
                        && other.matches("\\d+")
                        && Math.abs(Long.parseLong(one) - Long.parseLong(other)) <= tolerance);
    }
}
