package dev.rondo.server.modules.filters;

import static dev.rondo.server.command.Category.TDIGEST;
import static dev.rondo.server.command.Flag.FAST;
import static dev.rondo.server.modules.filters.FilterCommands.found;
import static dev.rondo.server.modules.filters.FilterCommands.indexOf;
import static dev.rondo.server.modules.filters.FilterCommands.integer;
import static dev.rondo.server.modules.filters.FilterCommands.merging;
import static dev.rondo.server.modules.filters.FilterCommands.reading;
import static dev.rondo.server.modules.filters.FilterCommands.real;
import static dev.rondo.server.modules.filters.FilterCommands.replyDouble;
import static dev.rondo.server.modules.filters.FilterCommands.replyField;
import static dev.rondo.server.modules.filters.FilterCommands.require;
import static dev.rondo.server.modules.filters.FilterCommands.valueOrNull;
import static dev.rondo.server.modules.filters.FilterCommands.writing;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Entries;
import dev.rondo.server.keyspace.Entry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The TDIGEST commands. They are their own effects. */
final class TDigestCommands {
    private static final int DEFAULT_COMPRESSION = 100;
    private static final int RANK_IF_EMPTY = -2;
    private static final int RANK_BEFORE_ALL = -1;

    private static final String ERR = "ERR T-Digest: ";
    private static final String MISSING = ERR + "key does not exist";
    private static final String OVERFLOW = ERR + "overflow detected";
    private static final String WRONG_KEYWORD = ERR + "wrong keyword";

    private enum Order {
        ASCENDING,
        DESCENDING
    }

    private TDigestCommands() {}

    static List<CommandSpec> all() {
        return List.of(
                writing("tdigest.create", -2, TDIGEST).flags(FAST).runs(TDigestCommands::create),
                writing("tdigest.reset", 2, TDIGEST).flags(FAST).runs(TDigestCommands::reset),
                writing("tdigest.add", -3, TDIGEST).runs(TDigestCommands::add),
                merging("tdigest.merge", TDIGEST).runs(TDigestCommands::merge),
                query("tdigest.min", 2)
                        .runs(call -> replyDouble(call, read(call, 1).min())),
                query("tdigest.max", 2)
                        .runs(call -> replyDouble(call, read(call, 1).max())),
                query("tdigest.quantile", -3).runs(TDigestCommands::quantile),
                query("tdigest.cdf", -3).runs(TDigestCommands::cdf),
                query("tdigest.rank", -3).runs(call -> rank(call, Order.ASCENDING)),
                query("tdigest.revrank", -3).runs(call -> rank(call, Order.DESCENDING)),
                query("tdigest.byrank", -3).runs(call -> byRank(call, Order.ASCENDING)),
                query("tdigest.byrevrank", -3).runs(call -> byRank(call, Order.DESCENDING)),
                reading("tdigest.trimmed_mean", 4, TDIGEST).runs(TDigestCommands::trimmedMean),
                query("tdigest.info", 2).runs(TDigestCommands::info));
    }

    private static CommandSpec query(String name, int arity) {
        return reading(name, arity, TDIGEST).flags(FAST);
    }

    private static TDigest read(Call call, int index) {
        return found(call.keys().read(call.argument(index), TDigest.class), MISSING);
    }

    private static @Nullable Entry write(Call call) {
        return call.keys().write(call.argument(1), TDigest.class);
    }

    private static long compression(Call call, int index) {
        long compression = integer(call, index, ERR + "error parsing compression parameter");
        require(compression > 0, ERR + "compression parameter needs to be a positive integer");
        return compression;
    }

    /** Parses all arguments after the key. */
    private static double[] numbers(Call call, IntToDoubleFunction parser) {
        return IntStream.range(2, call.count()).mapToDouble(parser).toArray();
    }

    private static void create(Call call) {
        boolean hasOption = call.count() == 4;
        call.requireArity(hasOption || call.count() == 2);
        require(write(call) == null, ERR + "key already exists");
        require(!hasOption || indexOf(call, 2, "compression") >= 0, WRONG_KEYWORD);
        long compression = hasOption ? compression(call, 3) : DEFAULT_COMPRESSION;
        require(compression <= TDigest.MAX_COMPRESSION, ERR + "allocation failed");
        call.keys().set(call.argument(1), new TDigest((int) compression));
        call.reply().ok();
    }

    private static void reset(Call call) {
        Entry entry = found(write(call), MISSING);
        call.keys()
                .set(
                        call.argument(1),
                        entry,
                        new TDigest(Entries.valueOf(entry, TDigest.class).compression()),
                        true);
        call.reply().ok();
    }

    private static void add(Call call) {
        Entry entry = found(write(call), MISSING);
        double[] values = numbers(call, at -> {
            double value = real(call, at, ERR + "error parsing val parameter");
            require(Double.isFinite(value), ERR + "val parameter needs to be a finite number");
            return value;
        });
        TDigest digest = Entries.valueOf(entry, TDigest.class);
        require(digest.size() + values.length <= TDigest.MAX_OBSERVATIONS, OVERFLOW);
        call.memory().requireRoom(digest.growthBytes(values.length));
        digest.add(values);
        call.keys().changed(entry);
        call.reply().ok();
    }

    private static void merge(Call call) {
        Entry entry = write(call);
        long count = integer(call, 2, ERR + "error parsing numkeys");
        require(count > 0, ERR + "numkeys needs to be a positive integer");
        call.requireArity(count <= call.count() - 3);
        int optionsAt = 3 + (int) count;
        int compressionAt = indexOf(call, optionsAt, "compression");
        boolean overrides = indexOf(call, optionsAt, "override") >= 0;
        require(optionsAt == call.count() || compressionAt >= 0 || overrides, WRONG_KEYWORD);
        long compression = compressionAt < 0 ? 0 : compression(call, compressionAt + 1);
        TDigest kept = overrides ? null : valueOrNull(entry, TDigest.class);

        // A repeated source is added once, so that a short request can't ask for endless work.
        Map<TDigest, Long> sources = new LinkedHashMap<>();
        IntStream.range(3, optionsAt).forEach(at -> sources.merge(read(call, at), 1L, Long::sum));
        if (compression == 0) {
            compression = kept != null
                    ? kept.compression()
                    : sources.keySet().stream()
                            .mapToInt(TDigest::compression)
                            .max()
                            .orElseThrow();
        }
        require(compression <= TDigest.MAX_COMPRESSION, ERR + "allocation of destination digest failed");
        TDigest sum = new TDigest((int) compression);
        if (kept != null) {
            addTo(sum, kept, 1, call);
        }
        long centroids = sum.centroids()
                + sources.keySet().stream().mapToLong(TDigest::centroids).sum();
        new StepBudget(call)
                .spend(sources.size() * Math.min(centroids, sum.capacity())); // a source can move all centroids
        sources.forEach((source, times) -> addTo(sum, source, times, call));
        call.keys().set(call.argument(1), sum);
        call.reply().ok();
    }

    private static void addTo(TDigest sum, TDigest source, long times, Call call) {
        require(source.size() <= (TDigest.MAX_OBSERVATIONS - sum.size()) / times, OVERFLOW);
        call.memory().requireRoom(sum.growthBytes(source.centroids()));
        sum.add(source, times);
    }

    private static Distribution distribution(Call call, TDigest digest) {
        call.memory().requireWorkingRoom((long) digest.centroids() * Double.BYTES);
        return new Distribution(digest);
    }

    private static void replyDoubles(Call call, double[] values) {
        call.reply().array(values.length);
        for (double value : values) {
            replyDouble(call, value);
        }
    }

    private static void quantile(Call call) {
        TDigest digest = read(call, 1);
        Distribution distribution = distribution(call, digest);
        replyDoubles(call, numbers(call, at -> {
            double quantile = real(call, at, ERR + "error parsing quantile");
            require(isQuantile(quantile), ERR + "quantile should be in [0,1]");
            return distribution.valueAt(quantile * digest.size());
        }));
    }

    private static boolean isQuantile(double value) {
        return value >= 0 && value <= 1;
    }

    private static void cdf(Call call) {
        TDigest digest = read(call, 1);
        Distribution distribution = distribution(call, digest);
        replyDoubles(
                call,
                numbers(call, at -> distribution.rankOf(real(call, at, ERR + "error parsing cdf")) / digest.size()));
    }

    private static void rank(Call call, Order order) {
        TDigest digest = read(call, 1);
        double[] values = numbers(call, at -> real(call, at, ERR + "error parsing value"));
        Distribution distribution = distribution(call, digest);
        call.reply().array(values.length);
        for (double value : values) {
            if (digest.size() == 0) {
                call.reply().integer(RANK_IF_EMPTY);
            } else if (order == Order.ASCENDING ? value < digest.min() : value > digest.max()) {
                call.reply().integer(RANK_BEFORE_ALL);
            } else {
                double lower = distribution.rankOf(value);
                double rank = order == Order.ASCENDING ? lower : digest.size() - lower;
                call.reply().integer(-Math.round(-rank)); // rounds a half down
            }
        }
    }

    private static void byRank(Call call, Order order) {
        TDigest digest = read(call, 1);
        Distribution distribution = distribution(call, digest);
        replyDoubles(call, numbers(call, at -> {
            long rank = integer(call, at, ERR + "error parsing rank");
            require(rank >= 0, ERR + "rank needs to be non negative");
            if (digest.size() > 0 && rank >= digest.size()) {
                return order == Order.ASCENDING ? Double.POSITIVE_INFINITY : Double.NEGATIVE_INFINITY;
            }
            return distribution.valueAt((double) (order == Order.ASCENDING ? rank : digest.size() - 1 - rank));
        }));
    }

    private static void trimmedMean(Call call) {
        TDigest digest = read(call, 1);
        double low = real(call, 2, ERR + "error parsing low_cut_percentile");
        double high = real(call, 3, ERR + "error parsing high_cut_percentile");
        require(
                isQuantile(low) && isQuantile(high),
                ERR + "low_cut_percentile and high_cut_percentile should be in [0,1]");
        require(low < high, ERR + "low_cut_percentile should be lower than high_cut_percentile");
        replyDouble(call, distribution(call, digest).trimmedMean(low, high));
    }

    private static void info(Call call) {
        TDigest digest = read(call, 1);
        long single = IntStream.range(0, digest.centroids())
                .filter(i -> digest.weight(i) == 1)
                .count();
        call.reply().map(9);
        replyField(call, "Compression", digest.compression());
        replyField(call, "Capacity", digest.capacity());
        replyField(call, "Merged nodes", digest.centroids() - single);
        replyField(call, "Unmerged nodes", single);
        replyField(call, "Merged weight", digest.size() - single);
        replyField(call, "Unmerged weight", single);
        replyField(call, "Observations", digest.size());
        replyField(call, "Total compressions", digest.compressions());
        replyField(call, "Memory usage", digest.footprintBytes());
    }
}
