package dev.rondo.server.types.list;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.Sortable;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.ElementVisitor;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.Listpack;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.encoding.Packable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A list: a sequence of listpacks of a few kilobytes. The encoding is "listpack" while there is one small listpack, and
 * "quicklist" otherwise, as in Redis.
 *
 * <ul>
 *   <li>Elements are added and removed at both ends in constant time.
 *   <li>An index is found by binary search among the nodes and a walk within one node.
 *   <li>A change in the middle moves the bytes of a few nodes, and renumbers the nodes up to the nearer end.
 *   <li>An element takes about two bytes besides its data.
 * </ul>
 *
 * <p>Indices count elements from the head, starting with 0. No method checks them.
 */
public final class ListValue extends Value implements Sortable {
    private static final int OBJECT_BYTES = 40;
    private static final int LISTPACK_BYTES = 32;
    /** The number of nodes that are measured to estimate the memory of a long list. */
    private static final int SAMPLED_NODES = 16;

    /** From this number of nodes on, the spare room of a whole node is small beside the list. */
    private static final int LONG_NODES = 16;
    /** Twice the default size of a node. The array of a large element must not outlive it. */
    private static final int MAX_PASSED_BYTES = 16 * 1024;

    private final ListNodes nodes;
    private boolean quicklist;
    private long estimatedNodeBytes; // of all nodes
    private int nodeCountAtEstimate; // 0 if the estimate is outdated

    public ListValue() {
        this(new ListNodes(), false);
    }

    private ListValue(ListNodes nodes, boolean quicklist) {
        this.nodes = nodes;
        this.quicklist = quicklist;
    }

    /** A list in the encoding "listpack". */
    static ListValue of(Listpack only) {
        ListValue list = new ListValue();
        list.nodes.addLast(only);
        return list;
    }

    @Override
    public DataType<?> type() {
        return ListType.LIST;
    }

    @Override
    public String encoding() {
        return quicklist ? "quicklist" : "listpack";
    }

    @Override
    public long size() {
        return nodes.elements();
    }

    @Override
    public long pieces() {
        return nodes.count();
    }

    /** The number of visits to nodes so far. Tests use it to check the complexity. */
    long visitedNodes() {
        return nodes.visited();
    }

    // ---- both ends ----

    /**
     * Chooses the encoding of a list that is about to grow by these elements, as Redis does.
     *
     * @param bytes size of the elements alone
     */
    public void prepareFor(long bytes, int elements, Limits limits) {
        if (!quicklist && nodes.count() == 1) {
            Listpack only = nodes.last();
            quicklist = ListNodeLimit.isExceeded(limits, only.sizeBytes() + bytes, (long) only.count() + elements);
        } else if (!quicklist) {
            quicklist = ListNodeLimit.isExceeded(limits, EMPTY_LISTPACK_BYTES + bytes, elements);
        }
    }

    private static final int EMPTY_LISTPACK_BYTES = new Listpack().sizeBytes();

    /** A million empty elements have no bytes of their own, but must not end in one listpack. */
    private static final int MAX_PREPARED_BYTES = 32 * 1024;

    /**
     * Adds one of the elements that {@link #prepareFor} has counted. That count leaves out their headers. So the list
     * can be one listpack a little above the limit, as in Redis.
     */
    public void addPrepared(byte[] element, boolean isAtHead, Limits limits) {
        if (!quicklist && nodes.count() == 1 && nodes.last().sizeBytes() > MAX_PREPARED_BYTES) {
            prepareFor(element.length, 1, limits);
        }
        if (isAtHead) {
            insertFirst(element, limits);
        } else {
            insertLast(element, limits);
        }
    }

    /**
     * Adds an element at the head. If there are several nodes, the first one has spare room at its start, and the last
     * one at its end. So single additions seldom move other elements.
     */
    public void addFirst(byte[] element, Limits limits) {
        prepareFor(element.length, 1, limits);
        insertFirst(element, limits);
    }

    private void insertFirst(byte[] element, Limits limits) {
        if (nodes.count() == 0 || !takes(limits, nodes.get(0), element)) {
            nodes.addFirst(nodes.count() == 0 ? nodeOf(element) : nodeBeside(nodes.get(0), true, element, limits));
            return;
        }
        Listpack first = nodes.get(0);
        if (nodes.count() > 1) {
            first.pushInFront(element);
        } else {
            first.insertBefore(first.first(), element);
        }
        nodes.grewInFront();
    }

    public void addLast(byte[] element, Limits limits) {
        prepareFor(element.length, 1, limits);
        insertLast(element, limits);
    }

    private void insertLast(byte[] element, Limits limits) {
        if (nodes.count() == 0 || !takes(limits, nodes.last(), element)) {
            nodes.addLast(nodes.count() == 0 ? nodeOf(element) : nodeBeside(nodes.last(), false, element, limits));
        } else if (nodes.count() > 1) {
            nodes.last().push(element);
        } else {
            nodes.last().append(element);
        }
    }

    /**
     * Trims a full node at an end of the list, and creates its neighbour with one element. In a long list, the
     * neighbour gets the old array of the full node. So it need not grow step by step, and the list leaves no garbage.
     */
    private Listpack nodeBeside(Listpack full, boolean isInFront, byte[] element, Limits limits) {
        boolean hasUsualArray = !full.isTrimmed() && full.allocatedBytes() <= MAX_PASSED_BYTES;
        if (nodes.count() < LONG_NODES || !hasUsualArray || ListNodeLimit.isLarge(limits, element.length)) {
            full.trim();
            return nodeOf(element);
        }
        Listpack node = full.trimAndPassOn(isInFront);
        if (isInFront) {
            node.pushInFront(element);
        } else {
            node.push(element);
        }
        return node;
    }

    /** Whether the element may go into the node. Always true until the list is a quicklist. */
    private boolean takes(Limits limits, Listpack node, byte[] element) {
        return !quicklist || ListNodeLimit.takes(limits, node, element.length);
    }

    private static Listpack nodeOf(byte[] element) {
        Listpack node = new Listpack();
        node.append(element);
        return node;
    }

    /** Removes elements from the head. */
    public void removeFirst(long elements, Limits limits) {
        long left = elements;
        while (left > 0 && left >= nodes.get(0).count()) {
            left -= nodes.get(0).count();
            nodes.removeFirst();
        }
        if (left > 0) {
            Listpack first = nodes.get(0);
            first.remove(first.first(), (int) left);
            nodes.shrankInFront((int) left);
        }
        shrank(limits);
    }

    /** Removes elements from the tail. */
    public void removeLast(long elements, Limits limits) {
        long left = elements;
        while (left > 0 && left >= nodes.last().count()) {
            left -= nodes.last().count();
            nodes.removeLast();
        }
        if (left > 0) {
            Listpack last = nodes.last();
            last.remove(last.seek(-left), (int) left);
        }
        shrank(limits);
    }

    /** Must be called after a removal. A list that has become small is a single listpack again. */
    private void shrank(Limits limits) {
        if (quicklist && nodes.count() == 1) {
            Listpack only = nodes.last();
            quicklist = !ListNodeLimit.isWellWithin(limits, only.sizeBytes(), only.count());
        }
    }

    // ---- any place ----

    public byte[] get(long index) {
        int place = nodes.find(index);
        Listpack node = nodes.get(place);
        return node.get(node.seek(index - nodes.before(place)));
    }

    /** Passes {@code count} elements to the visitor, from {@code from} on towards the tail. */
    public void forEach(long from, long count, ElementVisitor visitor) {
        long left = count;
        for (int place = nodes.find(from); left > 0; place++) {
            Listpack node = nodes.get(place);
            int at = left == count ? node.seek(from - nodes.before(place)) : node.first();
            for (; at != Listpack.NONE && left > 0; left--) {
                visit(node, at, visitor);
                at = node.next(at);
            }
        }
    }

    /** Passes the last {@code count} elements to the visitor, last one first. */
    public void forEachFromTail(long count, ElementVisitor visitor) {
        long left = count;
        for (int place = nodes.count() - 1; left > 0; place--) {
            Listpack node = nodes.get(place);
            for (int at = node.last(); at != Listpack.NONE && left > 0; left--) {
                visit(node, at, visitor);
                at = node.previous(at);
            }
        }
    }

    private static void visit(Listpack node, int at, ElementVisitor visitor) {
        if (node.isLong(at)) {
            visitor.number(node.toLong(at));
        } else {
            visitor.bytes(node.array(), node.start(at), node.length(at));
        }
    }

    /** Replaces the element at {@code index}. */
    public void set(long index, byte[] element, Limits limits) {
        nodeCountAtEstimate = 0;
        prepareFor(element.length, 1, limits);
        int place = nodes.find(index);
        Listpack node = nodes.get(place);
        int within = (int) (index - nodes.before(place));
        int at = node.seek(within);
        boolean fits = !quicklist
                || node.count() == 1
                || !ListNodeLimit.isLarge(limits, element.length)
                        && !ListNodeLimit.isExceeded(
                                limits, (long) node.sizeBytes() - node.length(at) + element.length, node.count());
        if (fits) {
            node.replace(at, element);
        } else {
            node.remove(at, 1);
            nodes.renumber(place, place + 1);
            insertInto(place, within, element, limits);
        }
        shrank(limits);
    }

    /** Inserts an element before the one at {@code index}, or at the tail if {@code index} is the size. */
    public void insert(long index, byte[] element, Limits limits) {
        if (index == size()) {
            addLast(element, limits);
        } else if (index == 0) {
            addFirst(element, limits);
        } else {
            prepareFor(element.length, 1, limits);
            int place = nodes.find(index);
            insertInto(place, (int) (index - nodes.before(place)), element, limits);
        }
    }

    /**
     * Inserts an element at an index within a node. If the node is full, it is split there. The element then joins the
     * node before it or the node after it, or gets its own node if both are full. The halves join their neighbours if
     * they fit. Otherwise, repeated insertions at one place would split off a tiny node each time.
     */
    private void insertInto(int place, int within, byte[] element, Limits limits) {
        Listpack node = nodes.get(place);
        if (within > 0 && within < node.count() && takes(limits, node, element)) {
            node.insertBefore(node.seek(within), element);
            nodes.renumber(place, place + 1);
            return;
        }
        int behind = place; // the element goes before this node
        if (within > 0) {
            behind++;
            if (within < node.count()) {
                nodes.insert(behind, node.splitOff(node.seek(within)));
            }
        }
        if (behind > 0 && takes(limits, nodes.get(behind - 1), element)) {
            nodes.get(behind - 1).append(element);
        } else if (behind < nodes.count() && takes(limits, nodes.get(behind), element)) {
            nodes.get(behind).insertBefore(nodes.get(behind).first(), element);
        } else {
            nodes.insert(behind, nodeOf(element));
        }
        compactAround(place, behind + 1, limits); // the second half may follow a new node at "behind"
    }

    /**
     * Removes elements equal to {@code element}.
     *
     * @param count maximum number, from the head; negative: from the tail; 0: all
     * @return number of removed elements
     */
    public long remove(byte[] element, long count, Limits limits) {
        long most = count == 0 ? Long.MAX_VALUE : count == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(count);
        long removed = 0;
        int firstChanged = nodes.count();
        int lastChanged = -1;
        for (int i = 0; i < nodes.count() && removed < most; i++) {
            int place = count < 0 ? nodes.count() - 1 - i : i;
            int ofNode = nodes.get(place).removeAll(element, most - removed, count < 0);
            if (ofNode > 0) {
                removed += ofNode;
                firstChanged = Math.min(firstChanged, place);
                lastChanged = Math.max(lastChanged, place);
            }
        }
        if (removed > 0) {
            compactAround(firstChanged, lastChanged, limits);
            shrank(limits);
        }
        return removed;
    }

    /** Compacts and renumbers the nodes {@code [first..last]} together with one neighbour on each side. */
    private void compactAround(int first, int last, Limits limits) {
        nodeCountAtEstimate = 0;
        int from = Math.max(0, first - 1);
        int to = Math.min(nodes.count(), last + 2);
        nodes.compact(from, to, (left, right) -> mayJoin(left, right, limits));
    }

    private static boolean mayJoin(Listpack left, Listpack right, Limits limits) {
        long bytes = (long) left.sizeBytes() + right.sizeBytes() - EMPTY_LISTPACK_BYTES;
        return !ListNodeLimit.isExceeded(limits, bytes, (long) left.count() + right.count());
    }

    /**
     * Finds the indices of elements equal to {@code element}.
     *
     * @param skipped number of matches to skip first
     * @param most maximum number of indices to find
     * @param compared maximum number of elements to compare
     */
    public void find(byte[] element, boolean fromTail, long skipped, long most, long compared, LongConsumer found) {
        long size = size();
        long looked = 0;
        long matches = 0;
        for (int i = 0; i < nodes.count(); i++) {
            Listpack node = nodes.get(fromTail ? nodes.count() - 1 - i : i);
            for (int at = fromTail ? node.last() : node.first(); at != Listpack.NONE; looked++) {
                if (looked == compared || matches - skipped >= most) {
                    return;
                }
                if (node.holds(at, element) && ++matches > skipped) {
                    found.accept(fromTail ? size - 1 - looked : looked);
                }
                at = fromTail ? node.previous(at) : node.next(at);
            }
        }
    }

    /** The index of the first element equal to {@code element}, -1 if there is none. */
    public long indexOf(byte[] element) {
        long[] index = {-1};
        find(element, false, 0, 1, Long.MAX_VALUE, found -> index[0] = found);
        return index[0];
    }

    // ---- as a whole ----

    /** Appends a listpack of elements as a new node. Takes ownership of the listpack. */
    public void addNode(Listpack node) {
        if (node.count() > 0) {
            nodes.addLast(node);
            quicklist = true; // until fit() is called
        }
    }

    /** The number of nodes. */
    public int nodes() {
        return nodes.count();
    }

    /** A node. Must not be changed. */
    public Listpack node(int index) {
        return nodes.get(index);
    }

    /** Whether the node is a single element that is too large for a listpack in Redis. */
    public static boolean isLarge(Listpack node) {
        return node.count() == 1 && ListNodeLimit.isLarge(Limits.DEFAULT, node.length(node.first()));
    }

    /** The elements, if they alone are enough to restore the value; otherwise null. */
    @Nullable Packable packable() {
        return !quicklist && nodes.count() == 1 ? nodes.last() : null;
    }

    @Override
    public void fit(Limits limits) {
        nodes.compact(0, nodes.count(), (left, right) -> false);
        quicklist = nodes.count() > 1
                || nodes.count() == 1
                        && ListNodeLimit.isExceeded(
                                limits, nodes.last().sizeBytes(), nodes.last().count());
    }

    @Override
    public ListValue copy() {
        return new ListValue(nodes.copy(), quicklist);
    }

    @Override
    public long footprintBytes() {
        return footprintBytes(sampledNodeBytes());
    }

    /** Samples a long list only if nodes were added, removed or rewritten. Other changes are smaller than a node. */
    @Override
    protected long quickFootprintBytes() {
        if (nodes.count() <= SAMPLED_NODES || nodes.count() != nodeCountAtEstimate) {
            estimatedNodeBytes = sampledNodeBytes();
            nodeCountAtEstimate = nodes.count();
        }
        return footprintBytes(estimatedNodeBytes);
    }

    private long footprintBytes(long ofNodes) {
        return OBJECT_BYTES + nodes.footprintBytes() + ofNodes;
    }

    private long sampledNodeBytes() {
        int sampled = Math.min(SAMPLED_NODES, nodes.count());
        long bytes = 0;
        for (int i = 0; i < sampled; i++) {
            int place = (int) ((long) i * nodes.count() / sampled);
            bytes += LISTPACK_BYTES + ObjectSize.ofArray(nodes.get(place).allocatedBytes());
        }
        return sampled == 0 ? 0 : bytes * nodes.count() / sampled;
    }

    // ---- SORT ----

    @Override
    public boolean isOrdered() {
        return true;
    }

    @Override
    public List<byte[]> slice(int from, int to, boolean descending) {
        List<byte[]> elements = new ArrayList<>(to - from);
        if (from < to) {
            forEach(
                    descending ? size() - to : from,
                    to - from,
                    (array, offset, length) -> elements.add(Arrays.copyOfRange(array, offset, offset + length)));
        }
        if (descending) {
            Collections.reverse(elements);
        }
        return elements;
    }

    @Override
    public long copiedBytesPerElement() {
        return size() == 0 ? 0 : footprintBytes() / size();
    }
}
