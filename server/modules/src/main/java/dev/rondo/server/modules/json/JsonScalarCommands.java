package dev.rondo.server.modules.json;

import static dev.rondo.server.modules.json.JsonCall.growing;
import static dev.rondo.server.modules.json.JsonCall.reading;
import static dev.rondo.server.modules.json.JsonCall.writing;
import static dev.rondo.server.modules.json.JsonCall.wrongKind;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.modules.json.JsonCall.Outcome;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** The commands on numbers, booleans and strings. */
final class JsonScalarCommands {
    private enum Operation {
        ADD,
        MULTIPLY,
        POWER;

        /** The result is an integer if both numbers are, except with a negative exponent. */
        Number apply(Number left, Number right) {
            if (left instanceof Long one && right instanceof Long other && (this != POWER || other >= 0)) {
                return exact(one, other);
            }
            double result = switch (this) {
                case ADD -> left.doubleValue() + right.doubleValue();
                case MULTIPLY -> left.doubleValue() * right.doubleValue();
                case POWER -> StrictMath.pow(left.doubleValue(), right.doubleValue()); // the same on replicas
            };
            if (!Double.isFinite(result)) {
                throw new CommandException("ERR result is not a number");
            }
            return result;
        }

        private long exact(long left, long right) {
            try {
                return switch (this) {
                    case ADD -> Math.addExact(left, right);
                    case MULTIPLY -> Math.multiplyExact(left, right);
                    case POWER -> power(left, right);
                };
            } catch (ArithmeticException e) {
                throw new CommandException("ERR numeric overflow");
            }
        }

        private static long power(long base, long exponent) {
            long half = exponent < 2 ? 1 : power(base, exponent / 2);
            return Math.multiplyExact(Math.multiplyExact(half, half), exponent % 2 == 0 ? 1 : base);
        }
    }

    private JsonScalarCommands() {}

    static List<CommandSpec> all() {
        return List.of(
                writing("json.numincrby", 4, json -> calculate(json, Operation.ADD)),
                writing("json.nummultby", 4, json -> calculate(json, Operation.MULTIPLY)),
                writing("json.numpowby", 4, json -> calculate(json, Operation.POWER)),
                writing("json.toggle", 3, JsonScalarCommands::toggle),
                growing("json.strappend", -3, JsonScalarCommands::strappend),
                reading("json.strlen", -2, JsonScalarCommands::strlen));
    }

    /** RESP2 gets JSON text. RESP3 gets an array of numbers, also for a legacy path. */
    private static void calculate(JsonCall json, Operation operation) {
        JsonPath path = json.reply.isResp3() ? new JsonPath(json.path(2).segments(), false) : json.path(2);
        if (!(json.value(3) instanceof Number operand)) {
            throw new CommandException("ERR bad input number");
        }
        Function<Object, Outcome> change = value -> {
            Number result = operation.apply((Number) value, operand);
            return new Outcome(result, result);
        };
        json.update(path, Kind.NUMBER, change, results -> {
            JsonArray all = JsonArray.of(results.stream()
                    .map(each -> each == null ? Kind.NULL : each)
                    .toList());
            if (json.reply.isResp3()) {
                json.values().expanded(all);
            } else {
                json.values().text(path.isLegacy() ? all.get(0) : all);
            }
        });
    }

    private static void toggle(JsonCall json) {
        JsonPath path = json.path(2);
        Consumer<Object> writer =
                path.isLegacy() ? json.values()::text : result -> json.reply.integer((Boolean) result ? 1 : 0);
        json.update(
                path,
                Kind.BOOLEAN,
                value -> new Outcome(!(Boolean) value, !(Boolean) value),
                results -> json.replyEach(path, results, writer));
    }

    private static void strappend(JsonCall json) {
        JsonPath path = json.has(3) ? json.path(2) : JsonPath.DEFAULT;
        if (!(json.value(json.has(3) ? 3 : 2) instanceof byte[] suffix)) {
            throw new CommandException(wrongKind(Kind.STRING));
        }
        json.resize(path, Kind.STRING, value -> {
            byte[] start = (byte[]) value;
            long length = (long) start.length + suffix.length;
            JsonDocument.requireSize(length);
            json.budget.allocate(length);
            json.budget.allocateToParse(length);
            byte[] joined =
                    ByteBuffer.allocate((int) length).put(start).put(suffix).array();
            return new Outcome(joined, JsonStrings.length(joined, json.budget));
        });
    }

    private static void strlen(JsonCall json) {
        JsonPath path = json.path(2);
        Object root = json.rootFor(path, JsonCall.NO_KEY);
        List<Object> values = root == null ? List.of() : json.require(path, root);
        json.replyEach(
                path,
                values,
                Kind.STRING,
                wrongKind(Kind.STRING),
                value -> json.reply.integer(JsonStrings.length((byte[]) value, json.budget)));
    }
}
