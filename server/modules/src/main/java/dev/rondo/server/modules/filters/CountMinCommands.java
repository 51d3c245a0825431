package dev.rondo.server.modules.filters;

import static dev.rondo.server.command.Category.CMS;
import static dev.rondo.server.command.Flag.FAST;
import static dev.rondo.server.modules.filters.FilterCommands.found;
import static dev.rondo.server.modules.filters.FilterCommands.fraction;
import static dev.rondo.server.modules.filters.FilterCommands.indexOf;
import static dev.rondo.server.modules.filters.FilterCommands.integer;
import static dev.rondo.server.modules.filters.FilterCommands.merging;
import static dev.rondo.server.modules.filters.FilterCommands.reading;
import static dev.rondo.server.modules.filters.FilterCommands.replyField;
import static dev.rondo.server.modules.filters.FilterCommands.replyForEachItem;
import static dev.rondo.server.modules.filters.FilterCommands.replyItemError;
import static dev.rondo.server.modules.filters.FilterCommands.require;
import static dev.rondo.server.modules.filters.FilterCommands.requireRoom;
import static dev.rondo.server.modules.filters.FilterCommands.writing;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Entries;
import dev.rondo.server.keyspace.Entry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The CMS commands. They are their own effects. */
final class CountMinCommands {
    private static final String MISSING = "CMS: key does not exist";
    private static final String PRESENT = "CMS: key already exists";

    private CountMinCommands() {}

    static List<CommandSpec> all() {
        return List.of(
                writing("cms.initbydim", 4, CMS).flags(FAST).runs(CountMinCommands::initByDimensions),
                writing("cms.initbyprob", 4, CMS).flags(FAST).runs(CountMinCommands::initByProbability),
                writing("cms.incrby", -4, CMS).runs(CountMinCommands::incrementBy),
                reading("cms.query", -3, CMS).runs(CountMinCommands::query),
                merging("cms.merge", CMS).runs(CountMinCommands::merge),
                reading("cms.info", 2, CMS).flags(FAST).runs(CountMinCommands::info));
    }

    private static CountMinSketch read(Call call, int index) {
        return found(call.keys().read(call.argument(index), CountMinSketch.class), MISSING);
    }

    private static Entry write(Call call) {
        return found(call.keys().write(call.argument(1), CountMinSketch.class), MISSING);
    }

    private static void initByDimensions(Call call) {
        require(call.keys().write(call.argument(1)) == null, PRESENT);
        long width = integer(call, 2, 1, Long.MAX_VALUE, "CMS: invalid width");
        create(call, width, integer(call, 3, 1, Long.MAX_VALUE, "CMS: invalid depth"));
    }

    private static void initByProbability(Call call) {
        require(call.keys().write(call.argument(1)) == null, PRESENT);
        double error = fraction(call, 2, "CMS: invalid overestimation value");
        float probability = (float) fraction(call, 3, "CMS: invalid prob value");
        // Each row halves the probability. Floats give the same depth as in Redis, so that sketches can be merged.
        float rows = (float) StrictMath.log10(probability) / (float) StrictMath.log10(0.5);
        create(call, (long) Math.ceil(2 / error), (long) Math.ceil(rows));
    }

    private static void create(Call call, long width, long depth) {
        require(depth >= 1 && width <= Long.MAX_VALUE / depth, "CMS: invalid init arguments");
        require(Grid.fits(width, depth, CountMinSketch.CELL_BYTES), "CMS: Insufficient memory to create the key");
        requireRoom(call, Table.footprintBytes(width * depth * CountMinSketch.CELL_BYTES));
        call.keys().set(call.argument(1), new CountMinSketch(new Grid((int) width, (int) depth)));
        call.reply().ok();
    }

    private static void incrementBy(Call call) {
        call.requireArity(call.count() % 2 == 0);
        Entry entry = write(call);
        for (int at = 3; at < call.count(); at += 2) {
            require(integer(call, at, "CMS: Cannot parse number") >= 0, "CMS: Number cannot be negative");
        }
        CountMinSketch sketch = Entries.valueOf(entry, CountMinSketch.class);
        StepBudget.admit(call, 2, sketch.grid()::steps);
        call.reply().array(call.count() / 2 - 1);
        for (int at = 2; at < call.count(); at += 2) {
            long estimate = sketch.add(call.argument(at), call.longArgument(at + 1));
            if (estimate == Table.MAX_COUNTER) {
                replyItemError(call, "CMS: INCRBY overflow");
            } else {
                call.reply().integer(estimate);
            }
        }
        call.keys().changed(entry);
    }

    private static void query(Call call) {
        CountMinSketch sketch = read(call, 1);
        StepBudget.admit(call, 1, sketch.grid()::steps);
        replyForEachItem(call, item -> call.reply().integer(sketch.estimate(item)));
    }

    private static void merge(Call call) {
        Entry entry = write(call);
        CountMinSketch destination = Entries.valueOf(entry, CountMinSketch.class);
        try {
            destination.setToSum(terms(call, destination.grid()));
        } catch (ArithmeticException e) {
            throw new CommandException("CMS: MERGE overflow");
        }
        call.keys().changed(entry);
        call.reply().ok();
    }

    /** A repeated source becomes one term, so that a short request can't ask for endless work. */
    private static List<CountMinSketch.Term> terms(Call call, Grid grid) {
        long count = integer(call, 2, "CMS: invalid numkeys");
        require(count > 0, "CMS: Number of keys must be positive");
        int weightsAt = indexOf(call, 3, "weights");
        if (weightsAt < 0) {
            require(count == call.count() - 3, "CMS: wrong number of keys");
        } else {
            require(
                    count == weightsAt - 3 && count == call.count() - weightsAt - 1,
                    "CMS: wrong number of keys/weights");
        }
        Map<CountMinSketch, Long> weights = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            long weight = weightsAt < 0 ? 1 : integer(call, weightsAt + 1 + i, "CMS: invalid weight value");
            CountMinSketch source = read(call, 3 + i);
            require(source.grid().equals(grid), "CMS: width/depth is not equal");
            weights.merge(source, weight, Math::addExact);
        }
        return weights.entrySet().stream()
                .map(each -> new CountMinSketch.Term(each.getKey(), each.getValue()))
                .toList();
    }

    private static void info(Call call) {
        CountMinSketch sketch = read(call, 1);
        call.reply().map(3);
        replyField(call, "width", sketch.grid().width());
        replyField(call, "depth", sketch.grid().depth());
        replyField(call, "count", sketch.total());
    }
}
