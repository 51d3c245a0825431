package dev.rondo.server.modules.json;

import static dev.rondo.server.command.CommandSpec.command;
import static dev.rondo.server.modules.json.JsonCall.body;
import static dev.rondo.server.modules.json.JsonCall.growing;
import static dev.rondo.server.modules.json.JsonCall.writing;

import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CrossSlotWrite;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Portability;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.resp.Ascii;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands that store and remove values of any kind. */
final class JsonWriteCommands {
    private static final int STEPS_PER_MERGED_MEMBER = 4;

    private enum Precondition {
        NONE,
        NX,
        XX
    }

    private JsonWriteCommands() {}

    static List<CommandSpec> all() {
        return List.of(
                growing("json.set", -4, JsonWriteCommands::set),
                command("json.mset", -4)
                        .flags(Flag.WRITE, Flag.DENYOOM)
                        .keys(1, -1, 3, "RW", "access", "update")
                        .acl(Category.JSON)
                        .crossSlotWrite(CrossSlotWrite.forEach("JSON.SET", 3))
                        .portability(Portability.REDIS_8_OR_VALKEY_9)
                        .runs(body(JsonWriteCommands::mset)),
                growing("json.merge", -4, JsonWriteCommands::merge),
                writing("json.del", -2, JsonWriteCommands::del),
                writing("json.forget", -2, JsonWriteCommands::del),
                writing("json.clear", -2, JsonWriteCommands::clear));
    }

    private static void set(JsonCall json) {
        Precondition condition = Precondition.NONE;
        FloatType floats = null;
        for (int i = 4; json.has(i); i++) {
            if (condition == Precondition.NONE && (json.is(i, "nx") || json.is(i, "xx"))) {
                condition = json.is(i, "nx") ? Precondition.NX : Precondition.XX;
            } else if (json.is(i, "fpha")) {
                floats = FloatType.named(json.argument(++i));
            } else {
                requireTextFormat(json, i++);
            }
        }
        Object root = json.root(1);
        Object value = json.value(3, floats);
        finish(json, root, put(json, root, json.path(2), condition, value, (index, old) -> value));
    }

    private static void merge(JsonCall json) {
        for (int i = 4; json.has(i); i += 2) {
            requireTextFormat(json, i);
        }
        Object root = json.root(1);
        Object patch = json.value(3);
        Edit.Change change = (index, old) -> patched(old, patch, json.budget);
        finish(json, root, put(json, root, json.path(2), Precondition.NONE, patch, change));
    }

    private static void requireTextFormat(JsonCall json, int index) {
        if (!json.is(index, "format")) {
            throw CommandException.syntax();
        } else if (!json.is(index + 1, "json") && !json.is(index + 1, "string")) {
            throw new CommandException("ERR wrong format");
        }
    }

    private static void finish(JsonCall json, @Nullable Object before, @Nullable Object after) {
        if (after == null) {
            json.reply.nullBulk();
        } else {
            json.replace(before, after);
            json.reply.ok();
        }
    }

    /** Stores nothing until all triplets have succeeded. A triplet sees the results of those before it. */
    private static void mset(JsonCall json) {
        json.call.requireArity(json.call.count() % 3 == 1);
        Map<String, Object> roots = new LinkedHashMap<>();
        boolean isComplete = true;
        for (int i = 1; json.has(i); i += 3) {
            String key = Ascii.string(json.argument(i));
            Object before = roots.containsKey(key) ? roots.get(key) : json.root(i);
            Object value = json.value(i + 2);
            Object after = put(json, before, json.path(i + 1), Precondition.NONE, value, (index, old) -> value);
            if (after == null) {
                isComplete = false;
            } else {
                json.admit(before, after);
                roots.put(key, after);
            }
        }
        roots.forEach((key, root) -> json.store(Ascii.bytes(key), root, "json.mset"));
        if (isComplete) {
            json.reply.ok();
        } else {
            json.reply.nullBulk();
        }
    }

    /** Changes all matches, or adds the value if there is none. Returns the new root, or null if nothing changes. */
    private static @Nullable Object put(
            JsonCall json,
            @Nullable Object root,
            JsonPath path,
            Precondition condition,
            Object value,
            Edit.Change change) {
        List<Match> matches = root == null ? List.of() : path.find(root, json.budget);
        if (condition == (matches.isEmpty() ? Precondition.XX : Precondition.NX)) {
            return null;
        } else if (root != null) {
            return matches.isEmpty()
                    ? added(root, path, value, json.budget)
                    : Edit.of(matches, any -> true, json.budget).apply(root, change);
        } else if (path.isRoot()) {
            return value;
        }
        throw new CommandException("ERR new objects must be created at the root");
    }

    private static @Nullable Object added(Object root, JsonPath path, Object value, Budget budget) {
        if (!path.isStatic()) {
            throw new CommandException("ERR wrong static path");
        }
        if (!(path.last() instanceof Selector.Name last)) {
            throw new CommandException(JsonCall.OUT_OF_BOUNDS);
        }
        Edit parent = Edit.of(path.parent().find(root, budget), JsonObject.class::isInstance, budget);
        return parent.size() == 0
                ? null
                : parent.apply(root, (index, old) -> ((JsonObject) old).with(last.name(), value));
    }

    /** RFC 7396, section 2. */
    private static Object patched(Object target, Object patch, Budget budget) {
        if (!(patch instanceof JsonObject members)) {
            return patch;
        }
        JsonObject result = target instanceof JsonObject object ? object : JsonObject.EMPTY;
        budget.spend((long) STEPS_PER_MERGED_MEMBER * members.size());
        budget.allocate(ObjectSize.MEMBER_BYTES * members.size());
        for (int i = 0; i < members.size(); i++) {
            budget.spendOnBytes(members.name(i).length);
            int position = result.find(members.name(i));
            if (Kind.of(members.get(i)) != Kind.NULL) {
                Object old = position < 0 ? Kind.NULL : result.get(position);
                result = result.with(members.name(i), patched(old, members.get(i), budget));
            } else if (position >= 0) {
                result = result.without(position, budget);
            }
        }
        return result;
    }

    /** As in Redis, the key goes with the last value of its root. */
    private static void del(JsonCall json) {
        JsonPath path = json.path(2);
        Object root = json.root(1);
        int count = root == null ? 0 : 1;
        if (path.isRoot()) {
            removeKey(json);
        } else if (root != null) {
            Edit edit = Edit.of(path.find(root, json.budget), any -> true, json.budget)
                    .outermost();
            Object rest = edit.apply(root, (index, old) -> null);
            count = edit.size();
            if (count > 0 && ((Container) rest).size() == 0) {
                removeKey(json);
            } else if (count > 0) {
                json.store(json.argument(1), rest, "json.del");
            }
        }
        json.reply.integer(count);
    }

    private static void removeKey(JsonCall json) {
        byte[] key = json.argument(1);
        if (json.call.keys().remove(json.call.keys().slotOf(key), key)) {
            json.call.events().publish(EventClass.MODULE, "json.del", key);
            json.call.effects().propagate(Ascii.bytes("JSON.DEL"), key); // Valkey would keep an empty root
        }
    }

    private static void clear(JsonCall json) {
        json.call.requireArity(!json.has(3));
        Object root = json.existingRoot(JsonCall.NO_KEY);
        Edit edit = Edit.of(json.path(2).find(root, json.budget), JsonWriteCommands::isClearable, json.budget)
                .outermost();
        if (edit.size() > 0) {
            json.replace(root, edit.apply(root, (index, old) -> switch (Kind.of(old)) {
                case ARRAY -> JsonArray.EMPTY;
                case OBJECT -> JsonObject.EMPTY;
                default -> 0L;
            }));
        }
        json.reply.integer(edit.size());
    }

    private static boolean isClearable(Object value) {
        return value instanceof Container container && container.size() > 0
                || value instanceof Number number && number.doubleValue() != 0;
    }
}
