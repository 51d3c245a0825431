package dev.rondo.server.modules.json;

import dev.rondo.server.encoding.ObjectSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable B-tree of values, ordered by position. A change copies only the nodes on its way from the root.
 *
 * <p>Empty nodes are dropped, but small ones are not merged. The height is still logarithmic in the number of
 * insertions (Sen and Tarjan, "Deletion without rebalancing in multiway search trees", 2009).
 */
final class JsonArray extends Container {
    private static final int MAX_ITEMS = 32;
    private static final long OBJECT_BYTES = ObjectSize.of(2 * ObjectSize.REFERENCE + Long.BYTES + Integer.BYTES);

    static final JsonArray EMPTY = new JsonArray(new Object[0], null);

    private final Object[] items; // values in a leaf, otherwise nodes
    private final int @Nullable [] ends; // the position after each node; null in a leaf
    private final long footprintBytes;
    private final int depth;

    private JsonArray(Object[] items, int @Nullable [] ends) {
        this.items = items;
        this.ends = ends;
        long bytes = OBJECT_BYTES + ObjectSize.ofArray((long) ObjectSize.REFERENCE * items.length);
        int deepest = 0;
        for (Object item : items) {
            bytes += Kind.footprintOf(item);
            deepest = Math.max(deepest, Kind.depthOf(item));
        }
        footprintBytes = ends == null ? bytes : bytes + ObjectSize.ofArray((long) Integer.BYTES * ends.length);
        depth = ends == null ? deepest + 1 : deepest;
    }

    /** Collects values. A list of all of them could take more memory than the array itself. */
    static final class Builder {
        private final List<JsonArray> leaves = new ArrayList<>();
        private final List<Object> rest = new ArrayList<>();

        void add(Object value) {
            rest.add(value);
            if (rest.size() == MAX_ITEMS) {
                packRest();
            }
        }

        private void packRest() {
            leaves.add(new JsonArray(rest.toArray(), null));
            rest.clear();
        }

        JsonArray build() {
            if (!rest.isEmpty()) {
                packRest();
            }
            return rootOf(leaves);
        }
    }

    static JsonArray of(List<?> values) {
        return rootOf(pack(values, true));
    }

    /** Divides items evenly among as few nodes as possible. */
    private static List<JsonArray> pack(List<?> items, boolean areValues) {
        int count = Math.ceilDiv(items.size(), MAX_ITEMS);
        List<JsonArray> nodes = new ArrayList<>(count);
        for (int from = 0; count > 0; count--) {
            Object[] part =
                    items.subList(from, from + (items.size() - from) / count).toArray();
            nodes.add(new JsonArray(part, areValues ? null : endsOf(part)));
            from += part.length;
        }
        return nodes;
    }

    private static int[] endsOf(Object[] nodes) {
        int[] ends = new int[nodes.length];
        for (int i = 0; i < nodes.length; i++) {
            ends[i] = startOf(ends, i) + ((JsonArray) nodes[i]).size();
        }
        return ends;
    }

    private static JsonArray rootOf(List<JsonArray> nodes) {
        if (nodes.size() > 1) {
            return rootOf(pack(nodes, false));
        }
        JsonArray root = nodes.isEmpty() ? EMPTY : nodes.get(0);
        while (root.ends != null && root.items.length == 1) {
            root = root.child(0);
        }
        return root;
    }

    private JsonArray child(int index) {
        return (JsonArray) items[index];
    }

    /** The child that has a position. The end of the array belongs to the last child. */
    private static int childAt(int[] ends, int position) {
        return Math.abs(Arrays.binarySearch(ends, 0, ends.length - 1, position) + 1);
    }

    private static int startOf(int[] ends, int child) {
        return child == 0 ? 0 : ends[child - 1];
    }

    @Override
    int size() {
        return ends == null ? items.length : ends[ends.length - 1];
    }

    @Override
    Object get(int position) {
        if (ends == null) {
            return items[position];
        }
        int index = childAt(ends, position);
        return child(index).get(position - startOf(ends, index));
    }

    @Override
    JsonArray with(int position, Object value) {
        Object[] copy = items.clone();
        if (ends == null) {
            copy[position] = value;
        } else {
            int index = childAt(ends, position);
            copy[index] = child(index).with(position - startOf(ends, index), value);
        }
        return new JsonArray(copy, ends);
    }

    @Override
    JsonArray without(int position, Budget budget) {
        return without(position, position + 1);
    }

    /** Removes the values in {@code [from, to)}. */
    JsonArray without(int from, int to) {
        return from == to ? this : rootOf(splice(from, to, List.of()));
    }

    JsonArray inserted(int position, List<?> values) {
        return rootOf(splice(position, position, values));
    }

    /** Replaces {@code [from, to)} with the values. Returns the nodes that take the place of this one. */
    private List<JsonArray> splice(int from, int to, List<?> values) {
        if (ends == null) {
            return replaceItems(from, to, values);
        }
        int first = childAt(ends, from);
        int last = childAt(ends, Math.max(from, to - 1));
        int start = startOf(ends, first);
        if (from == 0 && to == size() && values.isEmpty()) {
            return List.of();
        }
        List<JsonArray> nodes =
                new ArrayList<>(child(first).splice(from - start, Math.min(to, ends[first]) - start, values));
        if (last > first) {
            nodes.addAll(child(last).splice(0, to - startOf(ends, last), List.of()));
        }
        return replaceItems(first, last + 1, nodes);
    }

    private List<JsonArray> replaceItems(int from, int to, List<?> others) {
        List<Object> all = new ArrayList<>(Arrays.asList(items));
        all.subList(from, to).clear();
        all.addAll(from, others);
        return pack(all, ends == null);
    }

    /** A position from 0 to {@link #size} for a client's index. A negative index counts from the end. */
    int clamp(long index) {
        return (int) (index < 0 ? Math.max(0, index + size()) : Math.min(index, size()));
    }

    @Override
    long footprintBytes() {
        return footprintBytes;
    }

    @Override
    int depth() {
        return depth;
    }
}
