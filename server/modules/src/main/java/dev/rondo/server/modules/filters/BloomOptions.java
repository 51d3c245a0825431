package dev.rondo.server.modules.filters;

import static dev.rondo.server.modules.filters.FilterCommands.NOT_FOUND;
import static dev.rondo.server.modules.filters.FilterCommands.UNKNOWN_ARGUMENT;
import static dev.rondo.server.modules.filters.FilterCommands.effect;
import static dev.rondo.server.modules.filters.FilterCommands.fraction;
import static dev.rondo.server.modules.filters.FilterCommands.indexOf;
import static dev.rondo.server.modules.filters.FilterCommands.integer;
import static dev.rondo.server.modules.filters.FilterCommands.keyword;
import static dev.rondo.server.modules.filters.FilterCommands.propagate;
import static dev.rondo.server.modules.filters.FilterCommands.real;
import static dev.rondo.server.modules.filters.FilterCommands.require;
import static dev.rondo.server.modules.filters.FilterCommands.requireRoom;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.encoding.FilterDefaults;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import java.util.List;

/** How a command wants a new Bloom filter. The directives decide what the command leaves open. */
final class BloomOptions {
    private static final List<String> KEYWORDS = List.of(
            "items",
            "capacity",
            "expansion",
            "error",
            "nonscaling",
            "nocreate",
            "seed",
            "tightening",
            "validatescaleto");

    private long capacity;
    private double errorRate;
    private long expansion;
    private BloomScheme scheme = RedisBloom.HASH_64;
    private boolean mayCreate = true;
    private int firstItem = 2;

    BloomOptions(Call call) {
        FilterDefaults defaults = call.databases().filterDefaults();
        capacity = defaults.bloomCapacity();
        errorRate = defaults.bloomErrorRate();
        expansion = defaults.bloomExpansion();
    }

    static BloomOptions ofReserve(Call call) {
        call.requireArity(call.count() <= 7);
        BloomOptions options = new BloomOptions(call);
        options.errorRate = real(call, 2, "ERR bad error rate");
        require(Fields.isFraction(options.errorRate), "ERR error rate must be in the range (0.000000, 1.000000)");
        options.capacity = integer(call, 3, "ERR bad capacity");
        require(
                options.capacity >= 1 && options.capacity <= FilterDefaults.MAX_CAPACITY,
                "ERR capacity must be in the range [1, " + FilterDefaults.MAX_CAPACITY + "]");
        boolean isNonscaling = indexOf(call, 4, "nonscaling") >= 0;
        int at = indexOf(call, 4, "expansion");
        if (at >= 0) {
            require(at + 1 < call.count(), "ERR no expansion");
            options.expansion = integer(call, at + 1, "ERR bad expansion");
            require(!isNonscaling || options.expansion == 0, "Nonscaling filters cannot expand");
            require(
                    options.expansion >= 0 && options.expansion <= FilterDefaults.MAX_EXPANSION,
                    "ERR expansion must be in the range [0, " + FilterDefaults.MAX_EXPANSION + "]");
        } else if (isNonscaling) {
            options.expansion = BloomFilter.NO_EXPANSION;
        }
        return options;
    }

    static BloomOptions ofInsert(Call call) {
        BloomOptions options = new BloomOptions(call);
        options.parseInsert(call);
        return options;
    }

    private void parseInsert(Call call) {
        boolean isNonscaling = false;
        long scaleTo = 0;
        firstItem = call.count();
        for (int at = 2; at < firstItem; at++) {
            switch (keyword(call.argument(at), KEYWORDS)) {
                case "capacity" -> capacity = integer(call, ++at, 1, BloomShape.MAX_CAPACITY, "Bad capacity");
                case "error" -> errorRate = fraction(call, ++at, "Bad error rate");
                case "expansion" -> expansion = integer(call, ++at, 0, BloomFilter.MAX_EXPANSION, "Bad expansion");
                case "nonscaling" -> isNonscaling = true;
                case "nocreate" -> mayCreate = false;
                case "seed" -> useSeed(call, ++at);
                case "tightening" -> useTightening(call, ++at);
                case "validatescaleto" -> scaleTo = integer(call, ++at, 1, Long.MAX_VALUE, "Bad capacity");
                case "items" -> {
                    firstItem = at + 1;
                    call.requireArity(firstItem < call.count());
                }
                default -> throw new CommandException(UNKNOWN_ARGUMENT);
            }
        }
        if (scheme instanceof RedisBloom) { // Valkey has wider limits, and needs no items
            require(capacity <= FilterDefaults.MAX_CAPACITY, "Bad capacity");
            require(expansion <= FilterDefaults.MAX_EXPANSION, "Bad expansion");
            call.requireArity(firstItem < call.count() || scaleTo > 0);
        }
        if (isNonscaling) {
            expansion = BloomFilter.NO_EXPANSION;
        }
        if (scaleTo > 0) {
            require(!isNonscaling, "ERR cannot use NONSCALING and VALIDATESCALETO options together");
            require(
                    scaleTo <= scheme.maxCapacity(firstShape(), expansion),
                    "ERR provided VALIDATESCALETO causes bloom object to exceed memory limit");
        }
    }

    private void useSeed(Call call, int at) {
        call.requireArity(at < call.count());
        require(call.argument(at).length == ValkeyBloom.SEED_BYTES, "ERR invalid seed");
        scheme = new ValkeyBloom(call.argument(at), scheme.tightening());
    }

    private void useTightening(Call call, int at) {
        double ratio = real(call, at, "ERR bad tightening ratio");
        require(Fields.isFraction(ratio), "ERR (0 < tightening ratio range < 1)");
        scheme = new ValkeyBloom(scheme instanceof ValkeyBloom seeded ? seeded.seed() : randomSeed(call), ratio);
    }

    private static byte[] randomSeed(Call call) {
        byte[] seed = new byte[ValkeyBloom.SEED_BYTES];
        call.random().nextBytes(seed);
        return seed;
    }

    /** The index of the first argument that is an item. */
    int firstItem() {
        return firstItem;
    }

    private BloomShape firstShape() {
        double rate = scheme instanceof RedisBloom ? Math.min(errorRate, FilterDefaults.MAX_ERROR_RATE) : errorRate;
        return scheme.shape(capacity, rate * scheme.firstTightening(expansion));
    }

    /** Adds the missing key. The effect names all options, because its replay may have other directives. */
    Entry create(Call call) {
        require(mayCreate, NOT_FOUND);
        BloomShape shape = firstShape();
        require(shape.errorRate() > 0, "ERR could not create filter");
        require(shape.isValid(), "ERR Insufficient memory to create filter");
        requireRoom(call, shape.footprintBytes());
        call.effects().requireRoom(call.argument(1), 1, 0);
        Entry entry = call.keys()
                .set(call.argument(1), new BloomFilter(scheme, expansion, List.of(scheme.emptyLayer(shape))));
        List<byte[]> effect = scheme instanceof ValkeyBloom valkey
                ? effect(
                        call,
                        "BF.INSERT",
                        "CAPACITY",
                        capacity,
                        "ERROR",
                        errorRate,
                        "TIGHTENING",
                        valkey.tightening(),
                        "SEED",
                        valkey.seed())
                : effect(call, "BF.RESERVE", errorRate, capacity);
        if (expansion == BloomFilter.NO_EXPANSION) {
            effect.add(Ascii.bytes("NONSCALING"));
        } else {
            effect.addAll(List.of(Ascii.bytes("EXPANSION"), Ascii.decimal(expansion)));
        }
        propagate(call, effect);
        return entry;
    }
}
