package dev.rondo.server.modules.filters;

import static dev.rondo.server.command.Category.TOPK;
import static dev.rondo.server.command.Flag.FAST;
import static dev.rondo.server.modules.filters.FilterCommands.found;
import static dev.rondo.server.modules.filters.FilterCommands.integer;
import static dev.rondo.server.modules.filters.FilterCommands.keyword;
import static dev.rondo.server.modules.filters.FilterCommands.reading;
import static dev.rondo.server.modules.filters.FilterCommands.real;
import static dev.rondo.server.modules.filters.FilterCommands.replyDouble;
import static dev.rondo.server.modules.filters.FilterCommands.replyField;
import static dev.rondo.server.modules.filters.FilterCommands.replyForEachItem;
import static dev.rondo.server.modules.filters.FilterCommands.replyItemError;
import static dev.rondo.server.modules.filters.FilterCommands.require;
import static dev.rondo.server.modules.filters.FilterCommands.requireRoom;
import static dev.rondo.server.modules.filters.FilterCommands.writing;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Entries;
import dev.rondo.server.keyspace.Entry;
import java.util.List;

/** The TOPK commands. They are their own effects. */
final class TopKCommands {
    private static final int DEFAULT_WIDTH = 8;
    private static final int DEFAULT_DEPTH = 7;
    private static final double DEFAULT_DECAY = 0.9;
    private static final int MAX_INCREMENT = 100_000;

    private static final String MISSING = "TopK: key does not exist";
    private static final String BAD_DECAY = "TopK: invalid decay value. must be '<= 1' & '> 0'";
    /** Redis has these blanks too. */
    private static final String BAD_INCREMENT = "TopK: increment must be an integer greater or equal to 0"
            + " ".repeat(28) + "and smaller or equal to 100,000";

    private TopKCommands() {}

    static List<CommandSpec> all() {
        return List.of(
                writing("topk.reserve", -3, TOPK).flags(FAST).runs(TopKCommands::reserve),
                writing("topk.add", -3, TOPK).runs(TopKCommands::add),
                writing("topk.incrby", -4, TOPK).runs(TopKCommands::incrementBy),
                reading("topk.query", -3, TOPK).runs(TopKCommands::query),
                reading("topk.count", -3, TOPK).runs(TopKCommands::count),
                reading("topk.list", -2, TOPK).runs(TopKCommands::list),
                reading("topk.info", 2, TOPK).flags(FAST).runs(TopKCommands::info));
    }

    private static TopK read(Call call) {
        return found(call.keys().read(call.argument(1), TopK.class), MISSING);
    }

    private static Entry write(Call call) {
        return found(call.keys().write(call.argument(1), TopK.class), MISSING);
    }

    private static void reserve(Call call) {
        boolean hasOptions = call.count() == 6;
        call.requireArity(hasOptions || call.count() == 3);
        require(call.keys().write(call.argument(1)) == null, "TopK: key already exists");
        long k = integer(call, 2, 1, Table.MAX_COUNTER, "TopK: invalid k");
        long width = hasOptions ? integer(call, 3, 1, Table.MAX_COUNTER, "TopK: invalid width") : DEFAULT_WIDTH;
        long depth = hasOptions ? integer(call, 4, 1, Table.MAX_COUNTER, "TopK: invalid depth") : DEFAULT_DEPTH;
        double decay = hasOptions ? real(call, 5, BAD_DECAY) : DEFAULT_DECAY;
        require(TopK.isDecay(decay), BAD_DECAY);
        require(
                k <= TopK.MAX_K && Grid.fits(width, depth, TopK.CELL_BYTES),
                "ERR Insufficient memory to create topk data structure");
        requireRoom(call, Table.footprintBytes(width * depth * TopK.CELL_BYTES) + k * TopK.PLACE_BYTES);
        call.keys().set(call.argument(1), new TopK((int) k, new Grid((int) width, (int) depth), decay));
        call.reply().ok();
    }

    private static void add(Call call) {
        Entry entry = write(call);
        TopK sketch = Entries.valueOf(entry, TopK.class);
        StepBudget.admit(call, 1, sketch::stepsToAdd);
        replyForEachItem(call, item -> call.reply().bulkOrNull(sketch.add(item, 1)));
        call.keys().changed(entry);
    }

    /** As in Redis, the items before an invalid increment are counted, and its error ends the reply. */
    private static void incrementBy(Call call) {
        call.requireArity(call.count() % 2 == 0);
        Entry entry = write(call);
        TopK sketch = Entries.valueOf(entry, TopK.class);
        StepBudget.admit(call, 2, sketch::stepsToAdd);
        int mark = call.reply().mark();
        int replies = 0;
        for (int at = 2; at < call.count(); at += 2) {
            replies++;
            Long increment = Arguments.longOrNull(call.argument(at + 1));
            if (increment == null || increment < 0 || increment > MAX_INCREMENT) {
                replyItemError(call, BAD_INCREMENT);
                break;
            }
            call.reply().bulkOrNull(sketch.add(call.argument(at), increment));
        }
        call.reply().arrayAt(mark, replies);
        call.keys().changed(entry);
    }

    private static void query(Call call) {
        TopK sketch = read(call);
        StepBudget.admit(call, 1, item -> sketch.size());
        replyForEachItem(call, item -> call.reply().bool(sketch.isListed(item)));
    }

    private static void count(Call call) {
        TopK sketch = read(call);
        StepBudget.admit(call, 1, sketch.grid()::steps);
        replyForEachItem(call, item -> call.reply().integer(sketch.estimate(item)));
    }

    private static void list(Call call) {
        call.requireArity(call.count() <= 3);
        boolean withCount = call.count() == 3;
        require(!withCount || !keyword(call.argument(2), List.of("withcount")).isEmpty(), "WITHCOUNT keyword expected");
        List<TopItems.Item> ranking = read(call).ranking();
        call.reply().array(ranking.size() * (withCount ? 2 : 1));
        for (TopItems.Item item : ranking) {
            call.reply().bulk(item.name());
            if (withCount) {
                call.reply().integer(item.count());
            }
        }
    }

    private static void info(Call call) {
        TopK sketch = read(call);
        call.reply().map(4);
        replyField(call, "k", sketch.size());
        replyField(call, "width", sketch.grid().width());
        replyField(call, "depth", sketch.grid().depth());
        call.reply().simple("decay");
        replyDouble(call, sketch.decay());
    }
}
