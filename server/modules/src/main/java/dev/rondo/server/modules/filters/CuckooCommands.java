package dev.rondo.server.modules.filters;

import static dev.rondo.server.command.Category.CUCKOO;
import static dev.rondo.server.command.Flag.FAST;
import static dev.rondo.server.modules.filters.FilterCommands.EXISTS;
import static dev.rondo.server.modules.filters.FilterCommands.NOT_FOUND;
import static dev.rondo.server.modules.filters.FilterCommands.UNKNOWN_ARGUMENT;
import static dev.rondo.server.modules.filters.FilterCommands.effect;
import static dev.rondo.server.modules.filters.FilterCommands.found;
import static dev.rondo.server.modules.filters.FilterCommands.indexOf;
import static dev.rondo.server.modules.filters.FilterCommands.integer;
import static dev.rondo.server.modules.filters.FilterCommands.keyword;
import static dev.rondo.server.modules.filters.FilterCommands.propagate;
import static dev.rondo.server.modules.filters.FilterCommands.reading;
import static dev.rondo.server.modules.filters.FilterCommands.replyField;
import static dev.rondo.server.modules.filters.FilterCommands.replyForEachItem;
import static dev.rondo.server.modules.filters.FilterCommands.require;
import static dev.rondo.server.modules.filters.FilterCommands.requireRoom;
import static dev.rondo.server.modules.filters.FilterCommands.room;
import static dev.rondo.server.modules.filters.FilterCommands.valueOrNull;
import static dev.rondo.server.modules.filters.FilterCommands.writing;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.encoding.FilterDefaults;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.rdb.RdbFormatException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The CF commands. The effects name all dimensions of a new filter, and only the items that were added. */
final class CuckooCommands {
    private static final List<String> KEYWORDS = List.of("items", "capacity", "nocreate");
    private static final String INVALID_POSITION = "Invalid position";

    // The size in CF.INFO is that in Redis. MEMORY USAGE tells the size here.
    private static final int REDIS_FILTER_BYTES = 40;
    private static final int REDIS_LAYER_BYTES = 16;

    private enum Mode {
        ALWAYS,
        IF_ABSENT
    }

    private CuckooCommands() {}

    static List<CommandSpec> all() {
        return List.of(
                writing("cf.reserve", -3, CUCKOO).flags(FAST).runs(CuckooCommands::reserve),
                writing("cf.add", 3, CUCKOO).runs(call -> add(call, Mode.ALWAYS)),
                writing("cf.addnx", 3, CUCKOO).runs(call -> add(call, Mode.IF_ABSENT)),
                writing("cf.insert", -4, CUCKOO).runs(call -> insert(call, Mode.ALWAYS)),
                writing("cf.insertnx", -4, CUCKOO).runs(call -> insert(call, Mode.IF_ABSENT)),
                reading("cf.exists", 3, CUCKOO)
                        .flags(FAST)
                        .runs(call -> lookUp(call).accept(call.argument(2))),
                reading("cf.mexists", -3, CUCKOO).flags(FAST).runs(call -> replyForEachItem(call, lookUp(call))),
                reading("cf.count", 3, CUCKOO).flags(FAST).runs(CuckooCommands::count),
                shrinking("cf.del", 3).flags(FAST).runs(CuckooCommands::delete),
                shrinking("cf.compact", 2).runs(CuckooCommands::compact),
                reading("cf.info", 2, CUCKOO).flags(FAST).runs(CuckooCommands::info),
                reading("cf.debug", 2, CUCKOO).runs(CuckooCommands::debug),
                reading("cf.scandump", 3, CUCKOO).runs(CuckooCommands::scanDump),
                writing("cf.loadchunk", 4, CUCKOO).runs(CuckooCommands::loadChunk));
    }

    private static CommandSpec shrinking(String name, int arity) {
        return CommandSpec.command(name, arity).flags(Flag.WRITE).acl(CUCKOO).keys(1, 1, 1, "RW", "access", "delete");
    }

    private static CuckooFilter read(Call call) {
        return found(call.keys().read(call.argument(1), CuckooFilter.class), NOT_FOUND);
    }

    private static @Nullable Entry write(Call call) {
        return call.keys().write(call.argument(1), CuckooFilter.class);
    }

    private static void reserve(Call call) {
        call.requireArity(call.count() % 2 == 1);
        FilterDefaults defaults = call.databases().filterDefaults();
        long capacity = integer(call, 2, "Bad capacity");
        int iterations = option(call, "MAXITERATIONS", defaults.cuckooIterations(), 1, FilterDefaults.MAX_ITERATIONS);
        int bucketSize = option(call, "BUCKETSIZE", defaults.cuckooBucketSize(), 1, FilterDefaults.MAX_BUCKET_SIZE);
        int expansion = option(call, "EXPANSION", defaults.cuckooExpansion(), 0, FilterDefaults.MAX_EXPANSION);
        requireCapacity(capacity, bucketSize, "2 * BUCKETSIZE");
        require(write(call) == null, EXISTS);
        create(call, capacity, bucketSize, iterations, expansion);
        call.reply().ok();
    }

    private static int option(Call call, String name, int otherwise, int least, int most) {
        int at = indexOf(call, 3, name.toLowerCase(Locale.ROOT));
        if (at < 0) {
            return otherwise;
        }
        long value = integer(call, at + 1, "Couldn't parse " + name);
        require(value >= least && value <= most, name + ": value must be in the range [" + least + ", " + most + "]");
        return (int) value;
    }

    private static void requireCapacity(long capacity, int bucketSize, String least) {
        require(
                capacity >= 2L * bucketSize && capacity <= FilterDefaults.MAX_CAPACITY,
                "Capacity must be in the range [" + least + ", " + FilterDefaults.MAX_CAPACITY + "]");
    }

    private static Entry create(Call call, long capacity, int bucketSize, int iterations, int expansion) {
        CuckooShape shape = CuckooShape.forCapacity(capacity, bucketSize, iterations, expansion);
        requireRoom(call, Table.footprintBytes(shape.bytesOf(0)));
        call.effects().requireRoom(call.argument(1), 1, 0);
        Entry entry = call.keys().set(call.argument(1), new CuckooFilter(shape));
        propagate(
                call,
                effect(
                        call,
                        "CF.RESERVE",
                        capacity,
                        "BUCKETSIZE",
                        bucketSize,
                        "MAXITERATIONS",
                        iterations,
                        "EXPANSION",
                        expansion));
        return entry;
    }

    /** Finds or creates a filter that takes more items. */
    private static Entry open(Call call, long capacity, boolean mayCreate) {
        FilterDefaults defaults = call.databases().filterDefaults();
        Entry entry = write(call);
        if (entry == null) {
            require(mayCreate, NOT_FOUND);
            int bucketSize = defaults.cuckooBucketSize();
            return create(
                    call,
                    Math.max(capacity, 2L * bucketSize),
                    bucketSize,
                    defaults.cuckooIterations(),
                    defaults.cuckooExpansion());
        }
        int layers = Entries.valueOf(entry, CuckooFilter.class).layerCount();
        require(layers < defaults.cuckooMaxLayers() || call.mustObey(), "Maximum expansions reached");
        return entry;
    }

    private static void add(Call call, Mode mode) {
        Entry entry = open(call, call.databases().filterDefaults().cuckooCapacity(), true);
        addItems(call, entry, 2, mode, result -> {
            switch (result) {
                case ADDED, PRESENT -> call.reply().bool(result == Insertion.ADDED);
                case FULL -> call.reply().error("Filter is full");
                case TOO_LARGE -> call.reply().error("ERR Insufficient memory");
                case NO_MEMORY -> call.reply().error(Errors.OUT_OF_MEMORY);
                case NO_TIME -> call.reply().error(StepBudget.TOO_MUCH);
            }
        });
    }

    private static void insert(Call call, Mode mode) {
        FilterDefaults defaults = call.databases().filterDefaults();
        long capacity = defaults.cuckooCapacity();
        boolean mayCreate = true;
        int firstItem = call.count();
        for (int at = 2; at < firstItem; at++) {
            switch (keyword(call.argument(at), KEYWORDS)) {
                case "items" -> firstItem = at + 1;
                case "nocreate" -> mayCreate = false;
                case "capacity" -> {
                    capacity = integer(call, ++at, "Bad capacity");
                    requireCapacity(capacity, defaults.cuckooBucketSize(), "cf-bucket-size * 2");
                }
                default -> throw new CommandException(UNKNOWN_ARGUMENT);
            }
        }
        call.requireArity(firstItem < call.count());
        Entry entry = open(call, capacity, mayCreate);
        call.reply().array(call.count() - firstItem);
        addItems(call, entry, firstItem, mode, result -> {
            if (result == Insertion.NO_TIME) {
                call.reply().error(StepBudget.TOO_MUCH);
            } else if (result == Insertion.TOO_LARGE && call.mustObey()) {
                call.reply().error("ERR Insufficient memory"); // the source may have stored the item
            } else if (mode == Mode.ALWAYS && call.reply().isResp3()) {
                call.reply().bool(result == Insertion.ADDED);
            } else {
                call.reply().integer(result == Insertion.ADDED ? 1 : result == Insertion.PRESENT ? 0 : -1);
            }
        });
    }

    private static void addItems(Call call, Entry entry, int firstItem, Mode mode, Consumer<Insertion> reply) {
        CuckooFilter filter = Entries.valueOf(entry, CuckooFilter.class);
        List<byte[]> effect = effect(call, "CF.INSERT", "ITEMS");
        int withoutItems = effect.size();
        StepBudget work = new StepBudget(call);
        for (int at = firstItem; at < call.count(); at++) {
            if (!work.trySpend(filter.stepsToAdd())) {
                reply.accept(Insertion.NO_TIME);
                continue;
            }
            byte[] item = call.argument(at);
            Insertion result = mode == Mode.IF_ABSENT && filter.count(item) > 0
                    ? Insertion.PRESENT
                    : filter.add(item, room(call, filter));
            if (result == Insertion.ADDED) {
                effect.add(item);
            }
            reply.accept(result);
        }
        if (effect.size() > withoutItems) {
            call.keys().changed(entry);
            propagate(call, effect);
        }
    }

    private static Consumer<byte[]> lookUp(Call call) {
        CuckooFilter filter = valueOrNull(call.keys().read(call.argument(1)), CuckooFilter.class);
        StepBudget.admit(call, 1, item -> filter == null ? 0 : filter.stepsToCount());
        return item -> call.reply().bool(filter != null && filter.count(item) > 0);
    }

    private static void count(Call call) {
        CuckooFilter filter = valueOrNull(call.keys().read(call.argument(1)), CuckooFilter.class);
        call.reply().integer(filter == null ? 0 : filter.count(call.argument(2)));
    }

    private static void delete(Call call) {
        Entry entry = call.keys().write(call.argument(1));
        boolean isDeleted =
                found(valueOrNull(entry, CuckooFilter.class), "Not found").delete(call.argument(2));
        if (isDeleted) {
            call.keys().changed(Objects.requireNonNull(entry));
        }
        call.reply().bool(isDeleted);
    }

    private static void compact(Call call) {
        Entry entry = call.keys().write(call.argument(1));
        found(valueOrNull(entry, CuckooFilter.class), "Cuckoo filter was not found")
                .compact();
        call.keys().changed(Objects.requireNonNull(entry));
        call.reply().ok();
    }

    private static void info(Call call) {
        CuckooFilter filter = read(call);
        long tableBytes = filter.tables().stream().mapToLong(Table::length).sum();
        call.reply().map(8);
        replyField(call, "Size", REDIS_FILTER_BYTES + (long) REDIS_LAYER_BYTES * filter.layerCount() + tableBytes);
        replyField(call, "Number of buckets", filter.shape().buckets());
        replyField(call, "Number of filters", filter.layerCount());
        replyField(call, "Number of items inserted", filter.size());
        replyField(call, "Number of items deleted", filter.deletions());
        replyField(call, "Bucket size", filter.shape().bucketSize());
        replyField(call, "Expansion rate", filter.shape().expansion());
        replyField(call, "Max iterations", filter.shape().maxIterations());
    }

    private static void debug(Call call) {
        CuckooFilter filter = read(call);
        CuckooShape shape = filter.shape();
        call.reply()
                .bulk("bktsize:" + shape.bucketSize() + " buckets:" + shape.buckets() + " items:" + filter.size()
                        + " deletes:" + filter.deletions() + " filters:" + filter.layerCount() + " max_iterations:"
                        + shape.maxIterations() + " expansion:" + shape.expansion());
    }

    private static void scanDump(Call call) {
        long cursor = integer(call, 2, 0, Long.MAX_VALUE, INVALID_POSITION);
        CuckooFilter filter = read(call);
        DumpPosition position = DumpPosition.of(filter.tables(), cursor);
        if (filter.size() > 0 && cursor == 0) {
            DumpPosition.reply(call.reply(), DumpPosition.FIRST, filter.header());
        } else if (filter.size() > 0 && position != null) {
            position.replyChunk(call.reply());
        } else {
            DumpPosition.reply(call.reply(), 0, null);
        }
    }

    private static void loadChunk(Call call) {
        long cursor = integer(call, 2, INVALID_POSITION);
        require(cursor != 0, INVALID_POSITION);
        byte[] chunk = call.argument(3);
        if (cursor == DumpPosition.FIRST) {
            require(write(call) == null, EXISTS);
            require(chunk.length == CuckooFilter.HEADER_BYTES, "Invalid header");
            try {
                call.keys().set(call.argument(1), CuckooFilter.ofHeader(chunk, bytes -> requireRoom(call, bytes)));
            } catch (RdbFormatException e) {
                throw new CommandException("Couldn't create filter!");
            }
        } else {
            Entry entry = found(write(call), NOT_FOUND);
            DumpPosition start =
                    DumpPosition.of(Entries.valueOf(entry, CuckooFilter.class).tables(), cursor - chunk.length);
            require(chunk.length > 0 && start != null && start.tryWrite(chunk), "Couldn't load chunk!");
            call.keys().changed(entry);
        }
        call.reply().ok();
    }
}
