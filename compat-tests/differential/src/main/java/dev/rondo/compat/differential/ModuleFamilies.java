package dev.rondo.compat.differential;

import static dev.rondo.compat.differential.Args.drawn;
import static dev.rondo.compat.differential.Args.key;
import static dev.rondo.compat.differential.Args.number;
import static dev.rondo.compat.differential.Args.oneWordOf;
import static dev.rondo.compat.differential.Args.option;
import static dev.rondo.compat.differential.Args.optionally;
import static dev.rondo.compat.differential.Args.optionsInAnyOrder;
import static dev.rondo.compat.differential.Args.repeated;
import static dev.rondo.compat.differential.Args.value;
import static dev.rondo.compat.differential.Args.word;

import java.util.List;

/** The writes of JSON and the filters, for {@link ReplayTester}. The references run without these modules. */
final class ModuleFamilies {
    /** Small, so that filters fill up and grow, or so large that it is refused. */
    private static final Arg SIZE = drawn(
            draw -> draw.percent(95) ? Integer.toString(draw.between(0, 12)) : draw.oneOf("-1", "9223372036854775807"));

    private static final Arg COUNT = drawn(draw -> draw.percent(85)
            ? Integer.toString(draw.between(-2, 12))
            : draw.oneOf("100000", "4294967295", "9223372036854775807", "-9223372036854775808"));
    private static final Arg FRACTION = drawn(draw -> draw.oneOf("0.5", "0.1", "0.01", "0.9", "1e-9", "0", "1"));

    private static final Arg ITEMS = repeated(1, 6, value());

    /** Copies the first chunks of a filter, or all of them. */
    private static final Arg COPY_CHUNKS = drawn(draw -> "redis.call('DEL', KEYS[2]) local at = 0 for i = 1, "
            + draw.between(1, 5) + " do local chunk = redis.call(ARGV[1] .. '.SCANDUMP', KEYS[1], at) at = chunk[1]"
            + " if at == 0 then return end redis.call(ARGV[1] .. '.LOADCHUNK', KEYS[2], at, chunk[2]) end");

    private ModuleFamilies() {}

    static List<CommandFamily> all() {
        return List.of(json(), bloom(), cuckoo(), countMin(), topK(), tDigest());
    }

    /** A module's commands can't replace a key, so each family deletes some. */
    private static CommandFamily family(String name) {
        return CommandFamily.named(name).command(1, "DEL", key());
    }

    private static CommandFamily json() {
        Arg path = drawn(draw -> draw.oneOf(
                "$", "$", ".", "$.a", ".a", "$.b", "$..a", "$..*", "$[0]", "$[*]", "$.a[-1]", "$[?(@>1)]", "$[0,0]"));
        Arg json = drawn(draw -> draw.oneOf(
                "{\"a\":[1,\"b\",{\"a\":2.5}],\"b\":true}",
                "{\"a\":{\"a\":\"text\"},\"b\":null}",
                "[1,2,[3,4],\"five\"]",
                "[0.1,8192.0,65504.0,1e-7]",
                "[9223372036854775807,-9223372036854775808,18446744073709551615]",
                "1.7e308",
                "-0.0",
                "7",
                "0.1",
                "[0.5,0.25]",
                "[1,200,70000]",
                "\"\\ud83d\\ude00\\u0000\"",
                "null",
                "[]",
                "{}",
                "{"));
        return family("json")
                .command(1, "JSON.FORGET", key(), path)
                .command(2, "JSON.GET", key(), path)
                .command(20, "JSON.SET", key(), path, json, optionally(20, oneWordOf("NX", "XX")))
                .command(3, "JSON.SET", key(), path, json, word("FPHA"), oneWordOf("FP16", "BF16", "FP32", "FP64"))
                .command(4, "JSON.MSET", repeated(1, 3, key(), path, json))
                .command(6, "JSON.MERGE", key(), path, json)
                .command(4, "JSON.DEL", key(), path)
                .command(2, "JSON.CLEAR", key(), path)
                .command(3, "JSON.TOGGLE", key(), path)
                .command(5, "JSON.ARRAPPEND", key(), path, repeated(1, 2, json))
                .command(4, "JSON.ARRINSERT", key(), path, COUNT, json)
                .command(4, "JSON.ARRPOP", key(), path, optionally(50, COUNT))
                .command(3, "JSON.ARRTRIM", key(), path, COUNT, COUNT)
                .command(4, "JSON.STRAPPEND", key(), path, json)
                .command(4, "JSON.NUMINCRBY", key(), path, json)
                .command(3, "JSON.NUMMULTBY", key(), path, number())
                .command(2, "JSON.NUMPOWBY", key(), path, COUNT);
    }

    private static CommandFamily bloom() {
        Arg bloomOptions = optionsInAnyOrder(
                option("CAPACITY", SIZE),
                option("ERROR", FRACTION),
                option("EXPANSION", SIZE),
                option("TIGHTENING", FRACTION),
                word("NONSCALING"));
        return family("bloom")
                .command(1, "EVAL", COPY_CHUNKS, word("2"), key(), key(), word("BF"))
                .command(4, "BF.RESERVE", key(), FRACTION, SIZE, optionally(40, word("NONSCALING")))
                .command(4, "BF.ADD", key(), value())
                .command(6, "BF.MADD", key(), ITEMS)
                .command(8, "BF.INSERT", key(), bloomOptions, word("ITEMS"), ITEMS);
    }

    private static CommandFamily cuckoo() {
        Arg cuckooOptions =
                optionsInAnyOrder(option("BUCKETSIZE", SIZE), option("MAXITERATIONS", SIZE), option("EXPANSION", SIZE));
        return family("cuckoo")
                .command(1, "EVAL", COPY_CHUNKS, word("2"), key(), key(), word("CF"))
                .command(6, "CF.RESERVE", key(), SIZE, cuckooOptions)
                .command(6, "CF.ADD", key(), value())
                .command(3, "CF.ADDNX", key(), value())
                .command(8, "CF.INSERT", key(), optionally(50, option("CAPACITY", SIZE)), word("ITEMS"), ITEMS)
                .command(4, "CF.INSERTNX", key(), word("ITEMS"), ITEMS)
                .command(6, "CF.DEL", key(), value())
                .command(2, "CF.COMPACT", key());
    }

    private static CommandFamily countMin() {
        return family("cms")
                .command(4, "CMS.INITBYDIM", key(), word("3"), word("2"))
                .command(1, "CMS.INITBYPROB", key(), oneWordOf("0.5", "0.1", "0"), FRACTION)
                .command(6, "CMS.INCRBY", key(), repeated(1, 3, value(), COUNT))
                .command(6, "CMS.MERGE", key(), word("2"), key(), key(), optionally(50, word("WEIGHTS"), COUNT, COUNT));
    }

    private static CommandFamily topK() {
        return family("topk")
                .command(2, "TOPK.LIST", key(), word("WITHCOUNT"))
                .command(4, "TOPK.RESERVE", key(), SIZE, optionally(70, SIZE, SIZE, FRACTION))
                .command(6, "TOPK.ADD", key(), repeated(1, 6, value()))
                .command(6, "TOPK.INCRBY", key(), repeated(1, 3, value(), COUNT));
    }

    private static CommandFamily tDigest() {
        Arg read = oneWordOf("TDIGEST.CDF", "TDIGEST.RANK", "TDIGEST.REVRANK", "TDIGEST.BYRANK", "TDIGEST.BYREVRANK");
        return family("tdigest")
                .command(2, "EVAL", drawn(draw -> "return redis.call(ARGV[1], KEYS[1], 1)"), word("1"), key(), read)
                .command(1, "TDIGEST.TRIMMED_MEAN", key(), word("0"), FRACTION)
                .command(1, "TDIGEST.INFO", key())
                .command(4, "TDIGEST.CREATE", key(), optionally(70, option("COMPRESSION", SIZE)))
                .command(10, "TDIGEST.ADD", key(), repeated(1, 2, number()), repeated(0, 20, COUNT))
                .command(6, "TDIGEST.MERGE", key(), word("2"), key(), key(), optionally(30, word("OVERRIDE")))
                .command(3, "TDIGEST.QUANTILE", key(), FRACTION)
                .command(1, "TDIGEST.RESET", key());
    }
}
