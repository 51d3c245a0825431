package dev.rondo.server.modules.json;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Portability;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.modules.json.JsonWriter.Layout;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What all JSON commands share: their arguments, the {@link Budget}, and the shapes of replies. A JSONPath gets an
 * array with a result for each match, and nil for a match of the wrong kind. A legacy path gets one result, or an
 * error.
 */
final class JsonCall {
    static final String NO_KEY = "ERR could not perform this operation on a key that doesn't exist";
    static final String NO_PATH = "ERR Path does not exist";
    static final String OUT_OF_BOUNDS = "ERR index out of bounds";

    /** The new value of a match, and the result for the client. Without a result, nothing has changed. */
    record Outcome(Object value, @Nullable Object result) {}

    final Call call;
    final Budget budget;
    final ReplyWriter reply;

    private final Set<JsonDocument> documents = Collections.newSetFromMap(new IdentityHashMap<>(1));

    private JsonCall(Call call) {
        this.call = call;
        this.budget = Budget.of(call);
        this.reply = call.reply();
    }

    // ---- declarations ----

    static CommandSpec.Body body(Consumer<JsonCall> method) {
        return call -> method.accept(new JsonCall(call));
    }

    static CommandSpec reading(String name, int arity, Consumer<JsonCall> method) {
        return onKey(name, arity, "RO", "access").flags(Flag.READONLY).runs(body(method));
    }

    static CommandSpec writing(String name, int arity, Consumer<JsonCall> method) {
        return onKey(name, arity, "RW", "access", "update").flags(Flag.WRITE).runs(body(method));
    }

    static CommandSpec growing(String name, int arity, Consumer<JsonCall> method) {
        return onKey(name, arity, "RW", "access", "update")
                .flags(Flag.WRITE, Flag.DENYOOM)
                .runs(body(method));
    }

    private static CommandSpec onKey(String name, int arity, String... keyFlags) {
        return command(name, arity)
                .acl(Category.JSON)
                .keys(1, 1, 1, keyFlags)
                .portability(Portability.REDIS_8_OR_VALKEY_9);
    }

    // ---- arguments ----

    boolean has(int index) {
        return index < call.count();
    }

    boolean is(int index, String lowerCaseWord) {
        return Arguments.is(argument(index), lowerCaseWord);
    }

    byte[] argument(int index) {
        call.requireArity(has(index));
        return call.argument(index);
    }

    long integer(int index) {
        return Arguments.toLong(argument(index), Long.MIN_VALUE, Long.MAX_VALUE, "Couldn't parse as integer");
    }

    /** A path, or the default if the command ends before it. */
    JsonPath path(int index) {
        try {
            return has(index) ? PathParser.parse(argument(index), budget) : JsonPath.DEFAULT;
        } catch (MalformedJsonException e) {
            throw new CommandException(e.getMessage());
        }
    }

    Object value(int index) {
        return value(index, null);
    }

    Object value(int index, @Nullable FloatType floats) {
        try {
            return new JsonReader(budget, floats).read(argument(index), maxDepth());
        } catch (MalformedJsonException e) {
            throw new CommandException(e.getMessage());
        }
    }

    private int maxDepth() {
        return call.mustObey() ? JsonDocument.MAX_LOADED_DEPTH : JsonDocument.MAX_DEPTH;
    }

    // ---- keys ----

    /** The root of the document at a key argument; null if the key is missing. */
    @Nullable Object root(int index) {
        Entry entry = call.spec().is(Flag.WRITE)
                ? call.keys().write(argument(index))
                : call.keys().read(argument(index));
        if (entry == null) {
            return null;
        } else if (entry.unpacked() instanceof JsonDocument document) {
            return rootOf(document);
        }
        throw new CommandException("Existing key has wrong Redis type");
    }

    Object rootOf(JsonDocument document) {
        if (documents.add(document)) {
            budget.allowFor(document.footprintBytes());
        }
        return document.root();
    }

    Object existingRoot(String otherwise) {
        Object root = root(1);
        if (root == null) {
            throw new CommandException(otherwise);
        }
        return root;
    }

    /** Rejects a change that takes a document over a limit. */
    void admit(@Nullable Object before, Object after) {
        if (Kind.depthOf(after) > Math.max(maxDepth(), before == null ? 0 : Kind.depthOf(before))) {
            throw new CommandException("ERR " + JsonDocument.TOO_DEEP);
        }
        long growthBytes = Kind.footprintOf(after) - (before == null ? 0 : Kind.footprintOf(before));
        if (growthBytes > 0 && !call.isApplying()) { // a replica can have another layout
            JsonDocument.requireSize(Kind.footprintOf(after));
            call.memory().requireFit(Kind.footprintOf(after));
            budget.grow(growthBytes);
        }
    }

    /** Stores an {@linkplain #admit admitted} root. The key keeps its expiry. */
    void store(byte[] key, Object root, String event) {
        Entry entry = call.keys().peek(key);
        if (entry == null) {
            call.events().publish(EventClass.MODULE, event, call.keys().set(key, new JsonDocument(root)));
        } else {
            Entries.valueOf(entry, JsonDocument.class).root(root);
            call.keys().changed(entry, EventClass.MODULE, event);
        }
    }

    void replace(@Nullable Object before, Object after) {
        admit(before, after);
        store(argument(1), after, call.spec().name());
    }

    // ---- matches ----

    /**
     * Changes all matches of one kind. The reply comes before the document changes, because it can exceed the budget.
     *
     * @param replier gets the result for each match, or with a legacy path only that of the last match of the kind
     */
    void update(JsonPath path, Kind kind, Function<Object, Outcome> change, Consumer<List<@Nullable Object>> replier) {
        Object root = existingRoot(NO_KEY);
        List<Match> matches = path.find(root, budget);
        if (path.isLegacy()) {
            matches.removeIf(match -> Kind.of(match.value()) != kind);
            if (matches.isEmpty()) {
                throw new CommandException(noPathOr(kind));
            }
        }
        List<@Nullable Object> results = Arrays.asList(new Object[matches.size()]);
        Object changed = Edit.of(matches, value -> Kind.of(value) == kind, budget)
                .apply(root, (index, value) -> {
                    Outcome outcome = change.apply(value);
                    results.set(index, outcome.result);
                    return outcome.value;
                });
        admit(root, changed);
        replier.accept(path.isLegacy() ? results.subList(results.size() - 1, results.size()) : results);
        call.memory().requireWholeReply();
        if (results.stream().anyMatch(Objects::nonNull)) {
            store(argument(1), changed, call.spec().name());
        }
    }

    /** As {@link #update}, for results that are lengths. */
    void resize(JsonPath path, Kind kind, Function<Object, Outcome> change) {
        update(path, kind, change, results -> replyEach(path, results, length -> reply.integer((Integer) length)));
    }

    /** The values of all matches; for a legacy path only the first one. */
    List<Object> find(JsonPath path, Object root) {
        List<Object> values = new ArrayList<>(1);
        path.find(root, budget).forEach(match -> values.add(match.value()));
        return path.isLegacy() && !values.isEmpty() ? values.subList(0, 1) : values;
    }

    /** As {@link #find}, but a legacy path must have a match. */
    List<Object> require(JsonPath path, Object root) {
        List<Object> values = find(path, root);
        if (path.isLegacy() && values.isEmpty()) {
            throw new CommandException(NO_PATH);
        }
        return values;
    }

    /** Replies for each result. A legacy path without a result gets nil. */
    void replyEach(JsonPath path, List<? extends @Nullable Object> results, Consumer<Object> writer) {
        if (!path.isLegacy()) {
            reply.array(results.size());
        } else if (results.isEmpty()) {
            reply.nullBulk();
        }
        for (Object result : results) {
            if (result == null) {
                reply.nullBulk();
            } else {
                writer.accept(result);
            }
        }
    }

    /** Replies for each value of one kind. */
    void replyEach(JsonPath path, List<Object> values, Kind kind, String legacyError, Consumer<Object> writer) {
        replyEach(path, values, value -> {
            if (Kind.of(value) == kind) {
                writer.accept(value);
            } else if (path.isLegacy()) {
                throw new CommandException(legacyError);
            } else {
                reply.nullBulk();
            }
        });
    }

    /** For commands where a missing key is an error only with a JSONPath. */
    @Nullable Object rootFor(JsonPath path, String otherwise) {
        return path.isLegacy() ? root(1) : existingRoot(otherwise);
    }

    ValueReplies values() {
        return new ValueReplies(reply, Layout.COMPACT, budget);
    }

    static String noPathOr(Kind kind) {
        return NO_PATH + " or "
                + switch (kind) {
                    case NUMBER -> "does not contains a number"; // Redis's grammar
                    case BOOLEAN -> "not a bool";
                    case NULL, STRING -> "not a " + kind.redisName();
                    case ARRAY, OBJECT -> "not an " + kind.redisName();
                };
    }

    static String wrongKind(Kind expected) {
        return "WRONGTYPE wrong type of path value - expected " + expected.redisName();
    }
}
