package dev.rondo.server.modules.json;

import static dev.rondo.server.command.CommandSpec.command;
import static dev.rondo.server.command.CommandSpec.subcommand;
import static dev.rondo.server.modules.json.JsonCall.body;
import static dev.rondo.server.modules.json.JsonCall.noPathOr;
import static dev.rondo.server.modules.json.JsonCall.reading;
import static dev.rondo.server.modules.json.JsonCall.wrongKind;

import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Help;
import dev.rondo.server.command.Routing;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.modules.json.JsonWriter.Layout;
import dev.rondo.server.modules.json.ValueReplies.Format;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/** The commands that read values of any kind, and objects. */
final class JsonReadCommands {
    private JsonReadCommands() {}

    static List<CommandSpec> all() {
        return List.of(
                reading("json.get", -2, JsonReadCommands::get),
                command("json.mget", -3)
                        .flags(Flag.READONLY)
                        .keys(1, -2, 1, "RO", "access")
                        .acl(Category.JSON)
                        .routing(Routing.MULTI_SHARD)
                        .runs(body(JsonReadCommands::mget)),
                reading("json.type", -2, JsonReadCommands::type),
                reading("json.resp", -2, JsonReadCommands::resp),
                reading("json.objkeys", -2, JsonReadCommands::objkeys),
                reading("json.objlen", -2, JsonReadCommands::objlen),
                command("json.debug", -2)
                        .subcommands(
                                subcommand("json.debug", "memory", -3)
                                        .flags(Flag.READONLY)
                                        .keys(2, 2, 1, "RO")
                                        .acl(Category.JSON)
                                        .runs(body(JsonReadCommands::memory)),
                                Help.of(
                                        "json.debug",
                                        new Category[] {Category.JSON},
                                        "MEMORY <key> [<path>]",
                                        "Return the bytes of memory that the values at <path> take."))
                        .container());
    }

    private static void get(JsonCall json) {
        byte[] indent = {};
        byte[] newline = indent;
        byte[] space = indent;
        Format format = Format.TEXT;
        List<Integer> paths = new ArrayList<>(1); // indexes of arguments
        for (int i = 2; json.has(i); i++) {
            if (json.is(i, "indent")) {
                indent = json.argument(++i);
            } else if (json.is(i, "newline")) {
                newline = json.argument(++i);
            } else if (json.is(i, "space")) {
                space = json.argument(++i);
            } else if (json.is(i, "format")) {
                format = Format.of(json, ++i, "string");
            } else if (!json.is(i, "noescape")) { // an option of RedisJSON 1, without effect
                paths.add(i);
            }
        }
        if (paths.isEmpty()) {
            paths.add(json.call.count());
        }
        ValueReplies replies = new ValueReplies(json.reply, new Layout(indent, newline, space), json.budget);
        Object root = json.root(1);
        if (root == null) {
            json.reply.nullBulk();
        } else if (format == Format.TEXT) {
            replies.text(
                    paths.size() == 1 ? selection(json, json.path(paths.get(0)), root) : byPath(json, paths, root));
        } else {
            json.reply.array(paths.size());
            for (int index : paths) {
                List<Match> matches = json.path(index).find(root, json.budget);
                json.reply.array(matches.size());
                for (Match match : matches) {
                    replies.write(match.value(), format);
                }
            }
        }
    }

    private static Object selection(JsonCall json, JsonPath path, Object root) {
        List<Object> values = json.require(path, root);
        return path.isLegacy() ? values.get(0) : JsonArray.of(values);
    }

    /** An object with a member for each path. One JSONPath makes all paths count as JSONPaths. */
    private static JsonObject byPath(JsonCall json, List<Integer> indexes, Object root) {
        List<JsonPath> paths = indexes.stream().map(json::path).toList();
        boolean areLegacy = paths.stream().allMatch(JsonPath::isLegacy);
        List<Object> members = new ArrayList<>();
        for (int i = 0; i < paths.size(); i++) {
            members.add(JsonStrings.escape(json.argument(indexes.get(i)), json.budget));
            members.add(selection(json, new JsonPath(paths.get(i).segments(), areLegacy), root));
        }
        return JsonObject.of(members);
    }

    private static void mget(JsonCall json) {
        int last = json.call.count() - 1;
        JsonPath path = json.path(last);
        json.reply.array(last - 1);
        for (int i = 1; i < last; i++) {
            Entry entry = json.call.keys().read(json.argument(i));
            if (entry == null || !(entry.unpacked() instanceof JsonDocument document)) {
                json.reply.nullBulk();
            } else if (path.isLegacy()) {
                json.replyEach(path, json.find(path, json.rootOf(document)), json.values()::text);
            } else {
                json.values().text(selection(json, path, json.rootOf(document)));
            }
        }
    }

    private static void type(JsonCall json) {
        JsonPath path = json.path(2);
        Object root = json.root(1);
        if (json.reply.isResp3()) {
            json.reply.array(1);
        }
        if (root == null) {
            json.reply.nullBulk();
        } else {
            json.replyEach(path, json.find(path, root), value -> json.reply.bulk(typeName(value)));
        }
    }

    private static String typeName(Object value) {
        return value instanceof Long || value instanceof BigInteger
                ? "integer"
                : Kind.of(value).redisName();
    }

    private static void resp(JsonCall json) {
        JsonPath path = json.path(2);
        Object root = json.root(1);
        if (root == null) {
            json.reply.nullBulk();
        } else {
            json.replyEach(path, json.require(path, root), json.values()::bracketed);
        }
    }

    private static void objkeys(JsonCall json) {
        JsonPath path = json.path(2);
        Object root = json.rootFor(path, JsonCall.NO_KEY);
        List<Object> values = root == null ? List.of() : json.find(path, root);
        json.replyEach(
                path,
                values,
                Kind.OBJECT,
                noPathOr(Kind.OBJECT),
                value -> json.values().names((JsonObject) value));
    }

    private static void objlen(JsonCall json) {
        JsonPath path = json.path(2);
        Object root = json.rootFor(path, noPathOr(Kind.OBJECT));
        List<Object> values = root == null ? List.of() : json.find(path, root);
        json.replyEach(
                path,
                values,
                Kind.OBJECT,
                wrongKind(Kind.OBJECT),
                value -> json.reply.integer(((JsonObject) value).size()));
    }

    private static void memory(JsonCall json) {
        JsonPath path = json.path(3);
        Object root = json.root(2);
        if (root != null) {
            json.replyEach(
                    path,
                    json.require(path, root),
                    value -> json.reply.integer(ObjectSize.REFERENCE + Kind.footprintOf(value)));
        } else if (path.isLegacy()) {
            json.reply.integer(0);
        } else {
            json.reply.array(0);
        }
    }
}
