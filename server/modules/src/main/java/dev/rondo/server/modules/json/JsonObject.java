package dev.rondo.server.modules.json;

import dev.rondo.server.encoding.ObjectSize;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable object. Members are in the order of their insertion. As in Redis, the last member takes the place of a
 * removed one.
 */
final class JsonObject extends Container {
    private static final int MAX_UNINDEXED = 16;
    private static final long OBJECT_BYTES = ObjectSize.of(2 * ObjectSize.REFERENCE);

    static final JsonObject EMPTY = new JsonObject(JsonArray.EMPTY, null);

    private final JsonArray members; // name, value, name, value
    private final @Nullable NameIndex index;

    private JsonObject(JsonArray members, @Nullable NameIndex index) {
        this.members = members;
        this.index = index;
    }

    /** Takes names and values in turns. A name that comes again keeps its first position, and gets the last value. */
    static JsonObject of(List<Object> members) {
        return of(JsonArray.of(members));
    }

    static JsonObject of(JsonArray members) {
        JsonObject all = indexed(members);
        for (int i = 1; i < all.size(); i++) {
            if (all.find(all.name(i)) != i) {
                return all.distinct();
            }
        }
        return all;
    }

    private JsonObject distinct() {
        JsonObject distinct = EMPTY;
        for (int i = 0; i < size(); i++) {
            distinct = distinct.with(name(i), get(i));
        }
        return distinct;
    }

    private static JsonObject indexed(JsonArray members) {
        if (members.size() / 2 <= MAX_UNINDEXED) {
            return new JsonObject(members, null);
        }
        long[] entries = new long[members.size() / 2];
        Arrays.setAll(entries, i -> NameIndex.entry((byte[]) members.get(2 * i), i));
        return new JsonObject(members, NameIndex.of(entries));
    }

    @Override
    int size() {
        return members.size() / 2;
    }

    /** Names and values in turns. */
    JsonArray members() {
        return members;
    }

    byte[] name(int position) {
        return (byte[]) members.get(2 * position);
    }

    @Override
    Object get(int position) {
        return members.get(2 * position + 1);
    }

    /** The position of a member, or -1. */
    int find(byte[] name) {
        if (index != null) {
            return index.find(name, position -> Arrays.equals(name(position), name));
        }
        for (int i = 0; i < size(); i++) {
            if (Arrays.equals(name(i), name)) {
                return i;
            }
        }
        return -1;
    }

    @Override
    JsonObject with(int position, Object value) {
        return new JsonObject(members.with(2 * position + 1, value), index);
    }

    /** Replaces or adds a member. */
    JsonObject with(byte[] name, Object value) {
        int position = find(name);
        if (position >= 0) {
            return with(position, value);
        }
        JsonArray more = members.inserted(members.size(), List.of(name, value));
        return index == null ? indexed(more) : new JsonObject(more, index.with(name, size()));
    }

    @Override
    JsonObject without(int position, Budget budget) {
        int last = size() - 1;
        JsonArray rest = members.with(2 * position, name(last))
                .with(2 * position + 1, get(last))
                .without(2 * last, members.size());
        if (index == null || last <= MAX_UNINDEXED) {
            return new JsonObject(rest, null);
        }
        budget.spendOnBytes(2L * name(last).length); // the same long name can move in each removal
        NameIndex fewer = index.without(name(position), position);
        return new JsonObject(
                rest, position == last ? fewer : fewer.without(name(last), last).with(name(last), position));
    }

    @Override
    long footprintBytes() {
        return OBJECT_BYTES + members.footprintBytes() + (index == null ? 0 : NameIndex.ENTRY_BYTES * size());
    }

    @Override
    int depth() {
        return members.depth();
    }
}
