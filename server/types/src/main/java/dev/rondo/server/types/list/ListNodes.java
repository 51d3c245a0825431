package dev.rondo.server.types.list;

import dev.rondo.server.encoding.Listpack;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a list in order, in a ring buffer. Each node has the number of its first element. Elements are counted
 * from an origin that stays in place when elements are added or removed at the head.
 *
 * <p>So both ends are reached at once, and any element by binary search. A change in the middle renumbers the nodes
 * between it and the nearer end. Only the differences between the numbers matter, so either side will do.
 */
final class ListNodes {
    private static final int OBJECT_BYTES = 40;
    private static final int ARRAY_HEADER_BYTES = 16;

    private @Nullable Listpack[] nodes = new Listpack[1];
    private long[] firsts = new long[1];
    private int head;
    private int count;
    private long visited;

    int count() {
        return count;
    }

    private int place(int index) {
        return head + index & nodes.length - 1;
    }

    Listpack get(int index) {
        visited++;
        return nodes[place(index)];
    }

    /** The number of visits to nodes so far. Tests use it to check the complexity. */
    long visited() {
        return visited;
    }

    Listpack last() {
        return get(count - 1);
    }

    /** The number of the node's first element. */
    private long first(int index) {
        return firsts[place(index)];
    }

    /** The number of elements before the node. */
    long before(int index) {
        return first(index) - first(0);
    }

    /** The number of elements. */
    long elements() {
        return count == 0 ? 0 : before(count - 1) + last().count();
    }

    /** The node that holds the element at {@code index}, which must exist. */
    int find(long index) {
        long number = first(0) + index;
        int low = 0;
        int high = count - 1;
        while (low < high) {
            visited++;
            int middle = low + high + 1 >>> 1;
            if (first(middle) <= number) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    void addFirst(Listpack node) {
        ensureRoom();
        long first = count == 0 ? 0 : first(0);
        head = head - 1 & nodes.length - 1;
        count++;
        nodes[head] = node;
        firsts[head] = first - node.count();
    }

    void addLast(Listpack node) {
        ensureRoom();
        nodes[place(count)] = node;
        firsts[place(count)] = count == 0 ? 0 : first(count - 1) + last().count();
        count++;
    }

    /** Inserts a node before the one at {@code index}. It may have been split off the node that precedes it. */
    void insert(int index, Listpack node) {
        ensureRoom();
        count++;
        if (isNearerToHead(index, index + 1)) {
            head = place(-1);
            for (int i = 0; i < index; i++) {
                nodes[place(i)] = nodes[place(i + 1)];
            }
        } else {
            for (int i = count - 1; i > index; i--) {
                nodes[place(i)] = nodes[place(i - 1)];
            }
        }
        nodes[place(index)] = node;
        renumber(index, index + 1);
    }

    /** Whether there are fewer nodes before {@code [from..to)} than after it. */
    private boolean isNearerToHead(int from, int to) {
        return from < count - to;
    }

    void removeFirst() {
        nodes[head] = null;
        head = place(1);
        count--;
    }

    void removeLast() {
        count--;
        nodes[place(count)] = null;
    }

    /** Must be called after an element was inserted at the start of the first node. */
    void grewInFront() {
        firsts[head]--;
    }

    /** Must be called after elements were removed from the start of the first node. */
    void shrankInFront(int elements) {
        firsts[head] += elements;
    }

    /**
     * Must be called after the sizes of the nodes {@code [from..to)} changed. Renumbers them and all nodes up to the
     * nearer end. The old numbers of these nodes are not used, so nodes on that side may move without their numbers.
     */
    void renumber(int from, int to) {
        if (isNearerToHead(from, to)) {
            for (int i = to - 1; i >= 0; i--) {
                firsts[place(i)] = first(i + 1) - get(i).count();
            }
        } else {
            for (int i = Math.max(1, from); i < count; i++) {
                firsts[place(i)] = first(i - 1) + get(i - 1).count();
            }
        }
    }

    /** Removes the empty nodes of {@code [from..to)}, joins those that may be joined, and renumbers. */
    void compact(int from, int to, BiPredicate<Listpack, Listpack> mayJoin) {
        int kept = from;
        for (int i = from; i < to; i++) {
            Listpack node = get(i);
            if (node.count() == 0) {
                continue;
            }
            if (kept > from && mayJoin.test(nodes[place(kept - 1)], node)) {
                nodes[place(kept - 1)].appendAll(node);
            } else {
                nodes[place(kept++)] = node;
            }
        }
        if (kept < to) {
            closeGap(kept, to, isNearerToHead(from, to));
        }
        renumber(from, kept);
    }

    /** Drops the places {@code [from..to)} by moving the nodes on one side of them. */
    private void closeGap(int from, int to, boolean movesHead) {
        int gap = to - from;
        if (movesHead) {
            for (int i = from - 1; i >= 0; i--) {
                nodes[place(i + gap)] = nodes[place(i)];
            }
            for (int i = 0; i < gap; i++) {
                removeFirst();
            }
        } else {
            for (int i = to; i < count; i++) {
                nodes[place(i - gap)] = nodes[place(i)];
            }
            for (int i = 0; i < gap; i++) {
                removeLast();
            }
        }
    }

    private void ensureRoom() {
        if (count == nodes.length) {
            Listpack[] moreNodes = new Listpack[2 * count];
            long[] moreFirsts = new long[2 * count];
            for (int i = 0; i < count; i++) {
                moreNodes[i] = nodes[place(i)];
                moreFirsts[i] = first(i);
            }
            nodes = moreNodes;
            firsts = moreFirsts;
            head = 0;
        }
    }

    ListNodes copy() {
        ListNodes copy = new ListNodes();
        for (int i = 0; i < count; i++) {
            copy.addLast(get(i).share());
        }
        return copy;
    }

    /** Bytes of the ring buffer itself. */
    long footprintBytes() {
        return OBJECT_BYTES + 2L * ARRAY_HEADER_BYTES + nodes.length * (4L + Long.BYTES);
    }
}
