package dev.rondo.server.modules.filters;

import static dev.rondo.server.command.Category.BLOOM;
import static dev.rondo.server.command.Flag.FAST;
import static dev.rondo.server.modules.filters.FilterCommands.EXISTS;
import static dev.rondo.server.modules.filters.FilterCommands.NOT_FOUND;
import static dev.rondo.server.modules.filters.FilterCommands.effect;
import static dev.rondo.server.modules.filters.FilterCommands.found;
import static dev.rondo.server.modules.filters.FilterCommands.integer;
import static dev.rondo.server.modules.filters.FilterCommands.propagate;
import static dev.rondo.server.modules.filters.FilterCommands.reading;
import static dev.rondo.server.modules.filters.FilterCommands.replyDouble;
import static dev.rondo.server.modules.filters.FilterCommands.replyForEachItem;
import static dev.rondo.server.modules.filters.FilterCommands.replyItemError;
import static dev.rondo.server.modules.filters.FilterCommands.require;
import static dev.rondo.server.modules.filters.FilterCommands.requireRoom;
import static dev.rondo.server.modules.filters.FilterCommands.room;
import static dev.rondo.server.modules.filters.FilterCommands.valueOrNull;
import static dev.rondo.server.modules.filters.FilterCommands.writing;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Portability;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The BF commands. Only the items that were added are propagated, so a replay needs no refusal. */
final class BloomCommands {
    private static final String BAD_DATA = "ERR received bad data";

    // The size in BF.INFO is that in Redis. MEMORY USAGE tells the size here.
    private static final int REDIS_FILTER_BYTES = 32;
    private static final int REDIS_LAYER_BYTES = 64;

    /** The names are the options of BF.INFO. */
    private enum InfoField {
        CAPACITY("Capacity"),
        SIZE("Size"),
        FILTERS("Number of filters"),
        ITEMS("Number of items inserted"),
        EXPANSION("Expansion rate");

        private final String title;

        InfoField(String title) {
            this.title = title;
        }
    }

    private BloomCommands() {}

    static List<CommandSpec> all() {
        return List.of(
                writing("bf.reserve", -4, BLOOM).flags(FAST).runs(BloomCommands::reserve),
                writing("bf.add", 3, BLOOM).runs(call -> addItems(call, new BloomOptions(call))),
                writing("bf.madd", -3, BLOOM)
                        .portability(Portability.REDIS_8_OR_VALKEY_9)
                        .runs(call -> addSeveral(call, new BloomOptions(call))),
                // As effects, BF.INSERT and BF.LOAD create Valkey's kind of filter.
                writing("bf.insert", -4, BLOOM)
                        .portability(Portability.VALKEY_9)
                        .runs(call -> addSeveral(call, BloomOptions.ofInsert(call))),
                reading("bf.exists", 3, BLOOM)
                        .flags(FAST)
                        .runs(call -> lookUp(call).accept(call.argument(2))),
                reading("bf.mexists", -3, BLOOM).flags(FAST).runs(call -> replyForEachItem(call, lookUp(call))),
                reading("bf.card", 2, BLOOM).flags(FAST).runs(BloomCommands::card),
                reading("bf.info", -2, BLOOM).flags(FAST).runs(BloomCommands::info),
                reading("bf.debug", 2, BLOOM).runs(BloomCommands::debug),
                reading("bf.scandump", 3, BLOOM).runs(BloomCommands::scanDump),
                writing("bf.loadchunk", 4, BLOOM).runs(BloomCommands::loadChunk),
                writing("bf.load", 3, BLOOM).portability(Portability.VALKEY_9).runs(BloomCommands::load));
    }

    private static BloomFilter read(Call call) {
        return found(call.keys().read(call.argument(1), BloomFilter.class), NOT_FOUND);
    }

    private static @Nullable Entry write(Call call) {
        return call.keys().write(call.argument(1), BloomFilter.class);
    }

    private static void reserve(Call call) {
        BloomOptions options = BloomOptions.ofReserve(call);
        require(write(call) == null, EXISTS);
        options.create(call);
        call.reply().ok();
    }

    private static void addSeveral(Call call, BloomOptions options) {
        int mark = call.reply().mark();
        call.reply().arrayAt(mark, addItems(call, options));
    }

    /** Replies for each item, up to the first one that finds the filter full. Returns the number of replies. */
    private static int addItems(Call call, BloomOptions options) {
        Entry present = write(call);
        Entry entry = present == null ? options.create(call) : present;
        BloomFilter filter = Entries.valueOf(entry, BloomFilter.class);
        List<byte[]> effect = effect(call, "BF.MADD");
        int withoutItems = effect.size();
        StepBudget work = new StepBudget(call);
        int at = options.firstItem();
        for (boolean isFull = false; at < call.count() && !isFull; at++) {
            Insertion result = work.trySpend(filter.steps())
                    ? filter.add(call.argument(at), room(call, filter))
                    : Insertion.NO_TIME;
            switch (result) {
                case ADDED, PRESENT -> call.reply().bool(result == Insertion.ADDED);
                case FULL -> replyItemError(call, "ERR non scaling filter is full");
                case TOO_LARGE -> call.reply().error("ERR problem inserting into filter");
                case NO_MEMORY -> call.reply().error(Errors.OUT_OF_MEMORY);
                case NO_TIME -> call.reply().error(StepBudget.TOO_MUCH);
            }
            if (result == Insertion.ADDED) {
                effect.add(call.argument(at));
            }
            isFull = result == Insertion.FULL;
        }
        if (effect.size() > withoutItems) {
            call.keys().changed(entry);
            propagate(call, effect);
        }
        return at - options.firstItem();
    }

    private static Consumer<byte[]> lookUp(Call call) {
        BloomFilter filter = valueOrNull(call.keys().read(call.argument(1)), BloomFilter.class);
        StepBudget.admit(call, 1, item -> filter == null ? 0 : filter.steps());
        return item -> call.reply().bool(filter != null && filter.contains(item));
    }

    private static void card(Call call) {
        BloomFilter filter = call.keys().read(call.argument(1), BloomFilter.class);
        call.reply().integer(filter == null ? 0 : filter.size());
    }

    private static void info(Call call) {
        call.requireArity(call.count() <= 3);
        BloomFilter filter = read(call);
        boolean wantsAll = call.count() == 2;
        List<InfoField> fields = Stream.of(InfoField.values())
                .filter(field ->
                        wantsAll || Arguments.is(call.argument(2), field.name().toLowerCase(Locale.ROOT)))
                .toList();
        if (fields.isEmpty()) {
            replyValkeyInfo(call, filter, call.argument(2));
        } else if (wantsAll || call.reply().isResp3()) {
            call.reply().map(fields.size());
            for (InfoField field : fields) {
                call.reply().simple(field.title);
                replyInfo(call.reply(), filter, field);
            }
        } else {
            call.reply().array(1);
            replyInfo(call.reply(), filter, fields.get(0));
        }
    }

    private static void replyInfo(ReplyWriter reply, BloomFilter filter, InfoField field) {
        if (field == InfoField.EXPANSION && filter.expansion() == BloomFilter.NO_EXPANSION) {
            reply.nullBulk();
            return;
        }
        reply.integer(
                switch (field) {
                    case CAPACITY -> filter.capacity();
                    case SIZE ->
                        REDIS_FILTER_BYTES
                                + filter.layers().stream()
                                        .mapToLong(layer -> REDIS_LAYER_BYTES
                                                + layer.shape().bytes())
                                        .sum();
                    case FILTERS -> filter.layers().size();
                    case ITEMS -> filter.size();
                    case EXPANSION -> filter.expansion();
                });
    }

    private static void replyValkeyInfo(Call call, BloomFilter filter, byte[] option) {
        BloomScheme scheme = filter.scheme();
        BloomShape first = filter.layers().get(0).shape();
        boolean isScaling = filter.expansion() != BloomFilter.NO_EXPANSION;
        if (Arguments.is(option, "error")) {
            replyDouble(call, first.errorRate() / scheme.firstTightening(filter.expansion()));
        } else if (isScaling && Arguments.is(option, "tightening")) {
            replyDouble(call, scheme.tightening());
        } else if (isScaling && Arguments.is(option, "maxscaledcapacity")) {
            call.reply().integer(scheme.maxCapacity(first, filter.expansion()));
        } else {
            throw new CommandException("Invalid information value");
        }
    }

    private static void debug(Call call) {
        BloomFilter filter = read(call);
        call.reply().array(1 + filter.layers().size());
        call.reply().bulk("size:" + filter.size());
        int hashWidth = filter.scheme() == RedisBloom.HASH_32 ? Integer.SIZE : Long.SIZE;
        for (BloomLayer layer : filter.layers()) {
            BloomShape shape = layer.shape();
            // Java's %g keeps the trailing zeros that C's drops.
            String ratio =
                    String.format(Locale.ROOT, "%g", shape.errorRate()).replaceFirst("(?:(\\.\\d*[1-9])|\\.)0*", "$1");
            call.reply()
                    .bulk("bytes:" + shape.bytes() + " bits:" + shape.bits() + " hashes:" + shape.hashes()
                            + " hashwidth:" + hashWidth + " capacity:" + shape.capacity() + " size:" + layer.items()
                            + " ratio:" + ratio);
        }
    }

    private static List<Table> tablesForChunks(BloomFilter filter) {
        require(filter.scheme() instanceof RedisBloom, "ERR a filter of Valkey has no chunks. Use DUMP and RESTORE");
        return filter.tables();
    }

    private static void scanDump(Call call) {
        BloomFilter filter = read(call);
        long cursor = integer(call, 2, "Second argument must be numeric");
        DumpPosition position = DumpPosition.of(tablesForChunks(filter), cursor);
        if (cursor == 0) {
            DumpPosition.reply(call.reply(), DumpPosition.FIRST, RedisBloom.header(filter));
        } else if (position == null) {
            DumpPosition.reply(call.reply(), 0, new byte[0]);
        } else {
            position.replyChunk(call.reply());
        }
    }

    private static void loadChunk(Call call) {
        long cursor = integer(call, 2, "ERR Second argument must be numeric");
        byte[] chunk = call.argument(3);
        Entry entry = write(call);
        if (entry == null) {
            require(cursor == DumpPosition.FIRST, NOT_FOUND);
            try {
                call.keys().set(call.argument(1), RedisBloom.ofHeader(chunk, bytes -> requireRoom(call, bytes)));
            } catch (RdbFormatException e) {
                throw new CommandException(BAD_DATA);
            }
        } else {
            List<Table> tables = tablesForChunks(Entries.valueOf(entry, BloomFilter.class));
            require(cursor > 0 && cursor >= chunk.length, BAD_DATA);
            DumpPosition start =
                    found(DumpPosition.of(tables, cursor - chunk.length), "ERR invalid offset - no link found");
            require(start.tryWrite(chunk), "ERR invalid chunk - Too big for current filter");
            call.keys().changed(entry);
        }
        call.reply().ok();
    }

    private static void load(Call call) {
        require(write(call) == null, "BUSYKEY Target key name already exists.");
        requireRoom(call, call.argument(2).length);
        try {
            call.keys().set(call.argument(1), ValkeyBloom.ofPayload(call.argument(2)));
        } catch (RdbFormatException e) {
            throw new CommandException("ERR bloom object decoding failed");
        }
        call.reply().ok();
    }
}
