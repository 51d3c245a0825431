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

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What {@link ReplayTester} mixes into each episode. A comparison with another server could not use most of it. */
final class ReplayFamilies {
    /** The user of an episode's clients. Its rights change. */
    static final String USER = "replayer";

    /** Settings that must not influence a replay, with some values. */
    static final Map<String, List<String>> SETTINGS = new TreeMap<>(Map.ofEntries(
            Map.entry("hash-max-listpack-entries", List.of("512", "0", "2")),
            Map.entry("set-max-intset-entries", List.of("512", "0", "2")),
            Map.entry("set-max-listpack-entries", List.of("128", "0", "2")),
            Map.entry("zset-max-listpack-entries", List.of("128", "0", "2")),
            Map.entry("list-max-listpack-size", List.of("-2", "1", "3")),
            Map.entry("stream-node-max-entries", List.of("100", "1", "3")),
            Map.entry("stream-node-max-bytes", List.of("4096", "0", "60")),
            Map.entry("stream-idmp-duration", List.of("100", "1")),
            Map.entry("stream-idmp-maxsize", List.of("100", "1")),
            Map.entry("hll-sparse-max-bytes", List.of("3000", "0", "30")),
            Map.entry("bf-initial-size", List.of("100", "1")),
            Map.entry("bf-expansion-factor", List.of("2", "0", "3")),
            Map.entry("cf-initial-size", List.of("1024", "4")),
            Map.entry("cf-max-iterations", List.of("20", "1")),
            Map.entry("cf-max-expansions", List.of("32", "1", "100")),
            Map.entry("maxmemory-policy", List.of("noeviction", "allkeys-lfu", "allkeys-random", "volatile-ttl")),
            Map.entry("maxmemory", List.of("0", "0", "0", "0", "0", "0", "1", "4000"))));

    private static final String FAILS_HALF_WAY = "redis.call('RPUSH', KEYS[1], 'a') redis.pcall('SELECT', ARGV[1])"
            + " redis.call('PEXPIRE', KEYS[2], 1) redis.call('SADD', KEYS[2], 'b') error('half way')";

    private static final String DUMP_AND_RESTORE =
            "return redis.call(ARGV[1], KEYS[2], ARGV[2], redis.call('DUMP', KEYS[1]), 'REPLACE')";

    private ReplayFamilies() {}

    /** Keys and fields that expire within milliseconds. Some hashes have more fields than expire in one step. */
    static CommandFamily lifetimes() {
        Arg soon = drawn(draw -> Integer.toString(draw.between(1, 20)));
        Arg manyFields = (args, draw) -> {
            int count = draw.oneOf(257, 300, 600);
            args.add(Integer.toString(count));
            for (int i = 0; i < count; i++) {
                args.addAll(List.of(Integer.toString(i), "1"));
            }
        };
        return CommandFamily.named("lifetimes")
                .command(10, "PEXPIRE", key(), soon)
                .command(3, "SET", key(), value(), option("PX", soon))
                .command(4, "HSETEX", key(), option("PX", soon), word("FIELDS"), word("1"), value(), value())
                .command(2, "HSETEX", key(), option("PX", soon), word("FIELDS"), manyFields)
                .command(3, "RENAME", key(), key())
                .command(2, "COPY", key(), key(), word("REPLACE"))
                .command(
                        4,
                        "EVAL",
                        drawn(draw -> DUMP_AND_RESTORE),
                        word("2"),
                        key(),
                        key(),
                        oneWordOf("RESTORE", "RESTORE-ASKING"),
                        oneWordOf("0", "0", "9"))
                .command(2, "MOVE", key(), oneWordOf("0", "1"))
                .command(4, "DEL", repeated(1, 3, key()));
    }

    /** Ranges that Redis leaves undefined: by bytes, in sets with several scores. */
    static CommandFamily mixedScores() {
        Arg letter = drawn(draw -> Character.toString('a' + draw.below(26)));
        Arg end = drawn(draw -> draw.oneOf("[", "(") + Character.toString('a' + draw.below(26)));
        Arg score = drawn(draw -> draw.oneOf("0", "-0", "0.1", "0.2", "1e308", "inf", "-inf"));
        Arg options = optionsInAnyOrder(word("REV"), option("LIMIT", word("1"), integer()));
        return CommandFamily.named("mixed-scores")
                .command(4, "ZADD", key(), repeated(1, 6, score, letter))
                .command(2, "ZREMRANGEBYLEX", key(), end, end)
                .command(2, "ZRANGESTORE", key(), key(), end, end, word("BYLEX"), options)
                .command(
                        1,
                        "ZUNIONSTORE",
                        key(),
                        word("3"),
                        key(),
                        key(),
                        key(),
                        option("WEIGHTS", score, score, score));
    }

    /** Streams with few ids, groups and consumers, so that most commands succeed. Idle times are milliseconds. */
    static CommandFamily consumerGroups() {
        Arg group = drawn(draw -> draw.oneOf("g", "g", "g", "h"));
        Arg name = drawn(draw -> draw.oneOf("c", "d", "e"));
        Arg few = drawn(draw -> Integer.toString(draw.between(0, 6)));
        Arg id = drawn(draw -> "1-" + draw.between(0, 12));
        Arg start = anyOf(id, word("0"), word("$"));
        Arg read = optionally(40, option("ENTRIESREAD", few));
        Arg references = optionally(50, oneWordOf("KEEPREF", "DELREF", "ACKED"));
        Arg ids = option("IDS", drawn(draw -> "2"), id, id);
        Arg trim = anyOf(
                option("MAXLEN", oneWordOf("=", "~"), few),
                option("MINID", oneWordOf("=", "~"), id),
                option("MAXLEN", word("~"), few, option("LIMIT", few)));
        Arg producer = anyOf(option("IDMP", name, few), option("IDMPAUTO", name));
        Arg readOptions = optionsInAnyOrder(option("COUNT", few), option("CLAIM", few), word("NOACK"));
        Arg retries = option("RETRYCOUNT", few);
        Arg claimOptions = optionsInAnyOrder(
                option("IDLE", few), option("TIME", few), retries, option("LASTID", id), word("FORCE"), word("JUSTID"));
        return CommandFamily.named("groups")
                .command(30, "XADD", key(), references, optionally(15, trim), word("1-*"), name, value())
                .command(2, "XADD", key(), producer, optionally(15, trim), word("*"), name, few)
                .command(10, "XGROUP CREATE", key(), group, start, word("MKSTREAM"), read)
                .command(4, "XGROUP SETID", key(), group, start, read)
                .command(3, "XGROUP", oneWordOf("CREATECONSUMER", "DELCONSUMER"), key(), group, name)
                .command(1, "XGROUP DESTROY", key(), group)
                .command(
                        20,
                        "XREADGROUP GROUP",
                        group,
                        name,
                        readOptions,
                        word("STREAMS"),
                        key(),
                        oneWordOf(">", ">", "0"))
                .command(
                        3,
                        "XREADGROUP GROUP",
                        group,
                        name,
                        readOptions,
                        word("STREAMS"),
                        key(),
                        key(),
                        word(">"),
                        word(">"))
                .command(10, "XCLAIM", key(), group, name, few, repeated(1, 4, id), claimOptions)
                .command(
                        6,
                        "XAUTOCLAIM",
                        key(),
                        group,
                        name,
                        few,
                        start,
                        optionsInAnyOrder(option("COUNT", few), word("JUSTID")))
                .command(
                        6,
                        "XNACK",
                        key(),
                        group,
                        oneWordOf("SILENT", "FAIL", "FATAL"),
                        ids,
                        optionsInAnyOrder(retries, word("FORCE")))
                .command(3, "XACK", key(), group, id)
                .command(3, "XACKDEL", key(), group, references, ids)
                .command(3, "XDELEX", key(), references, ids)
                .command(3, "XDEL", key(), id)
                .command(4, "XTRIM", key(), trim, references)
                .command(
                        4,
                        "XSETID",
                        key(),
                        id,
                        optionsInAnyOrder(option("ENTRIESADDED", integer()), option("MAXDELETEDID", id)))
                .command(3, "XIDMPRECORD", key(), name, few, id)
                .command(2, "XCFGSET", key(), oneWordOf("IDMP-DURATION", "IDMP-MAXSIZE"), few)
                .command(2, "XINFO STREAM", key(), word("FULL"))
                .command(2, "DEL", key());
    }

    /** Changes of rights and settings, counters at their limits, and scripts that fail after their first writes. */
    static CommandFamily disturbances() {
        List<String> names = List.copyOf(SETTINGS.keySet());
        Arg setting = (args, draw) -> {
            String name = draw.pick(names);
            args.addAll(List.of(name, draw.pick(SETTINGS.getOrDefault(name, List.of()))));
        };
        Arg user = drawn(draw -> USER);
        Arg everything = (args, draw) -> args.addAll(List.of("alldbs", "allkeys", "+@all"));
        Arg database = oneWordOf("0", "1", "2");
        return CommandFamily.named("disturbances")
                .unspoiled(10, ReplyRule.EXACT, "CONFIG SET", setting)
                .unspoiled(8, ReplyRule.EXACT, "ACL SETUSER", user, everything)
                .unspoiled(3, ReplyRule.EXACT, "ACL SETUSER", user, oneWordOf("-select", "-del", "db=0,1", "db=0,2"))
                .command(6, "SELECT", database)
                .command(3, "MULTI")
                .command(8, "EXEC")
                .command(4, "EVAL", drawn(draw -> FAILS_HALF_WAY), word("2"), key(), key(), database)
                .command(2, "XSETID", key(), word("9-9"), optionally(90, option("ENTRIESADDED", integer())));
    }
}
