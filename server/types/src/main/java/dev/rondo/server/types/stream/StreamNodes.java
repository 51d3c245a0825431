package dev.rondo.server.types.stream;

import dev.rondo.server.encoding.ObjectSize;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a stream in the order of their ids, in a ring buffer. Adding at the tail and removing at the head take
 * constant time. The node of an id is found by binary search. Removing a node in the middle moves only references.
 */
final class StreamNodes {
    private static final long RING_BYTES = ObjectSize.of(ObjectSize.REFERENCE + 2 * 4 + 8);

    private @Nullable StreamNode[] nodes = new StreamNode[1];
    private int head;
    private int count;
    private long visited;

    int count() {
        return count;
    }

    private int place(int index) {
        return head + index & nodes.length - 1;
    }

    StreamNode get(int index) {
        visited++;
        StreamNode node = nodes[place(index)];
        assert node != null;
        return node;
    }

    /** The number of visits to nodes so far. Tests use it to check the complexity. */
    long visited() {
        return visited;
    }

    /** The last node that begins with this id or a lower one; -1 if there is none. */
    int floor(StreamId id) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = low + high >>> 1;
            if (get(middle).id().isAfter(id)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low - 1;
    }

    void addLast(StreamNode node) {
        if (count == nodes.length) {
            StreamNode[] more = new StreamNode[2 * count];
            for (int i = 0; i < count; i++) {
                more[i] = nodes[place(i)];
            }
            nodes = more;
            head = 0;
        }
        nodes[place(count++)] = node;
    }

    void removeFirst() {
        nodes[head] = null;
        head = place(1);
        count--;
    }

    /** Closes the gap from the nearer end. If that side wraps around the array, it moves in three parts. */
    void remove(int index) {
        int gap = place(index);
        int last = nodes.length - 1;
        if (index < count / 2) {
            if (gap < head) {
                System.arraycopy(nodes, 0, nodes, 1, gap);
                nodes[0] = nodes[last];
                gap = last;
            }
            System.arraycopy(nodes, head, nodes, head + 1, gap - head);
            removeFirst();
        } else {
            int tail = place(--count);
            if (gap > tail) {
                System.arraycopy(nodes, gap + 1, nodes, gap, last - gap);
                nodes[last] = nodes[0];
                gap = 0;
            }
            System.arraycopy(nodes, gap + 1, nodes, gap, tail - gap);
            nodes[tail] = null;
        }
    }

    StreamNodes copy() {
        StreamNodes copy = new StreamNodes();
        for (int i = 0; i < count; i++) {
            copy.addLast(get(i).copy());
        }
        return copy;
    }

    /** Bytes of the ring buffer itself. */
    long footprintBytes() {
        return RING_BYTES + ObjectSize.ofArray((long) nodes.length * ObjectSize.REFERENCE);
    }
}
