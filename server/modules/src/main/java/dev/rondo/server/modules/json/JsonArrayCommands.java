package dev.rondo.server.modules.json;

import static dev.rondo.server.modules.json.JsonCall.growing;
import static dev.rondo.server.modules.json.JsonCall.noPathOr;
import static dev.rondo.server.modules.json.JsonCall.reading;
import static dev.rondo.server.modules.json.JsonCall.writing;
import static dev.rondo.server.modules.json.JsonCall.wrongKind;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.modules.json.JsonCall.Outcome;
import dev.rondo.server.modules.json.ValueReplies.Format;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/** The commands on arrays in documents. */
final class JsonArrayCommands {
    private JsonArrayCommands() {}

    static List<CommandSpec> all() {
        return List.of(
                growing("json.arrappend", -3, JsonArrayCommands::append),
                growing("json.arrinsert", -5, JsonArrayCommands::insert),
                writing("json.arrpop", -2, JsonArrayCommands::pop),
                writing("json.arrtrim", 5, JsonArrayCommands::trim),
                reading("json.arrindex", -4, JsonArrayCommands::index),
                reading("json.arrlen", -2, JsonArrayCommands::length));
    }

    private static void append(JsonCall json) {
        json.call.requireArity(json.has(3));
        add(json, 3, size -> size);
    }

    private static void insert(JsonCall json) {
        long index = json.integer(3);
        add(json, 4, size -> index < 0 ? size + index : index);
    }

    private static void add(JsonCall json, int firstValue, IntToLongFunction positionForSize) {
        List<Object> values = IntStream.range(firstValue, json.call.count())
                .mapToObj(json::value)
                .toList();
        json.resize(json.path(2), Kind.ARRAY, value -> {
            JsonArray array = (JsonArray) value;
            long position = positionForSize.applyAsLong(array.size());
            if (position < 0 || position > array.size()) {
                throw new CommandException(JsonCall.OUT_OF_BOUNDS);
            }
            json.budget.spend(values.size());
            json.budget.allocate(2L * ObjectSize.REFERENCE * values.size());
            return withLength(array.inserted((int) position, values));
        });
    }

    private static Outcome withLength(JsonArray array) {
        return new Outcome(array, array.size());
    }

    private static void pop(JsonCall json) {
        boolean hasFormat = json.has(3) && json.is(2, "format");
        Format format = hasFormat ? Format.of(json, 3, "strings") : Format.TEXT;
        int pathAt = hasFormat ? 4 : 2;
        JsonPath path = json.path(pathAt);
        if (path.isLegacy() && format != Format.TEXT) {
            throw new CommandException("Legacy paths are supported only with FORMAT STRINGS");
        }
        // Redis ignores an index that is not an integer.
        long index = json.has(pathAt + 1) && Ascii.isLong(json.argument(pathAt + 1)) ? json.integer(pathAt + 1) : -1;
        json.update(
                path,
                Kind.ARRAY,
                value -> popped((JsonArray) value, index),
                results -> json.replyEach(path, results, result -> json.values().write(result, format)));
        if (hasFormat && json.call.effects().isDirty()) { // a server that gets the effect in RESP2 would refuse FORMAT
            json.call
                    .effects()
                    .propagate(
                            json.argument(0),
                            json.argument(1),
                            json.has(pathAt) ? json.argument(pathAt) : Ascii.bytes("."),
                            Ascii.decimal(index));
        }
    }

    private static Outcome popped(JsonArray array, long index) {
        int position = nearest(array, index);
        return position < 0
                ? new Outcome(array, null)
                : new Outcome(array.without(position, position + 1), array.get(position));
    }

    /** The position of the element that is nearest to an index; -1 in an empty array. */
    private static int nearest(JsonArray array, long index) {
        return Math.min(array.clamp(index), array.size() - 1);
    }

    private static void trim(JsonCall json) {
        long start = json.integer(3);
        long stop = json.integer(4);
        json.resize(json.path(2), Kind.ARRAY, value -> {
            JsonArray array = (JsonArray) value;
            int from = array.clamp(start);
            int to = nearest(array, stop) + 1;
            return withLength(
                    from >= to
                            ? JsonArray.EMPTY
                            : array.without(to, array.size()).without(0, from));
        });
    }

    private static void index(JsonCall json) {
        json.call.requireArity(!json.has(6));
        long start = json.has(4) ? json.integer(4) : 0;
        long stop = json.has(5) ? json.integer(5) : 0;
        Object wanted = json.value(3);
        JsonPath path = json.path(2);
        List<Object> values = json.require(path, json.existingRoot(JsonCall.NO_PATH));
        json.replyEach(path, values, Kind.ARRAY, wrongKind(Kind.ARRAY), value -> {
            JsonArray array = (JsonArray) value;
            int at = Math.max(0, nearest(array, start));
            int end = stop == 0 ? array.size() : array.clamp(stop);
            while (at < end && !Kind.areEqual(array.get(at), wanted, json.budget)) {
                at++;
            }
            json.reply.integer(at < end ? at : -1);
        });
    }

    private static void length(JsonCall json) {
        JsonPath path = json.path(2);
        Object root = json.rootFor(path, JsonCall.NO_KEY);
        List<Object> values = root == null ? List.of() : json.require(path, root);
        json.replyEach(
                path,
                values,
                Kind.ARRAY,
                noPathOr(Kind.ARRAY),
                value -> json.reply.integer(((JsonArray) value).size()));
    }
}
