package dev.rondo.server.types.stream;

import dev.rondo.server.encoding.ElementVisitor;
import dev.rondo.server.encoding.Listpack;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive entries of a stream: a {@link Listpack} in the layout of Redis's macro nodes, so DUMP and RDB files take
 * it unchanged. Entries are identified by their offset, which is valid until the next change. A deleted entry stays in
 * the node, with a mark.
 *
 * <p>The node begins with:
 *
 * <ul>
 *   <li>the number of entries that are not deleted, and of those that are
 *   <li>the number of fields of the first entry, and these fields
 *   <li>0
 * </ul>
 *
 * <p>Each entry has:
 *
 * <ul>
 *   <li>flags
 *   <li>time and sequence number, relative to the id of the node
 *   <li>the number of fields, and the alternating fields and values; if the fields are those of the first entry, only
 *       the values
 *   <li>the number of its elements, for walking backwards
 * </ul>
 */
final class StreamNode {
    static final int NONE = Listpack.NONE;

    private static final int DELETED = 1;
    private static final int SAME_FIELDS = 2;
    /** The elements at the start of an entry: flags, time and sequence number. */
    private static final int ENTRY_HEAD = 3;
    /** The elements at the start of a node: numbers of entries, deleted entries and fields. */
    private static final int NODE_HEAD = 3;

    private final StreamId id;
    private final int headFields;
    private Listpack pack;

    /** Creates a node with one entry. */
    StreamNode(StreamId id, byte[][] arguments, int from) {
        this.id = id;
        headFields = (arguments.length - from) / 2;
        pack = new Listpack();
        pack.append(1);
        pack.append(0);
        pack.append(headFields);
        for (int i = from; i < arguments.length; i += 2) {
            pack.append(arguments[i]);
        }
        pack.append(0);
        append(id, arguments, from, true);
    }

    private StreamNode(StreamId id, Listpack pack, int headFields) {
        this.id = id;
        this.pack = pack;
        this.headFields = headFields;
    }

    /** The node that the listpack describes; null if it does not describe one. Takes ownership of the listpack. */
    static @Nullable StreamNode of(StreamId id, Listpack pack) {
        Check check = new Check(pack);
        long live = check.number();
        long deleted = check.number();
        long fields = check.number();
        check.skip(fields);
        check.expect(0);
        long[] found = {0, 0};
        StreamId last = id.previous();
        while (check.isSound && check.at != NONE) {
            long flags = check.number();
            StreamId entry = new StreamId(id.ms() + check.number(), id.sequence() + check.number());
            boolean same = (flags & SAME_FIELDS) != 0;
            long values = same ? fields : check.number();
            check.isSound &= values >= 0 && values <= pack.count();
            check.skip(same ? values : 2 * values);
            check.expect(ENTRY_HEAD + (same ? values : 1 + 2 * values));
            check.isSound &= (flags & ~(DELETED | SAME_FIELDS)) == 0 && (last == null || entry.isAfter(last));
            last = entry;
            found[(flags & DELETED) == 0 ? 0 : 1]++;
        }
        boolean isNode = check.isSound && found[0] == live && found[1] == deleted && live + deleted > 0;
        return isNode ? new StreamNode(id, pack, (int) fields) : null;
    }

    /** Reads a listpack that may be invalid. */
    private static final class Check {
        private final Listpack pack;
        private int at;
        private boolean isSound = true;

        Check(Listpack pack) {
            this.pack = pack;
            at = pack.first();
        }

        long number() {
            isSound &= at != NONE && pack.isLong(at);
            if (!isSound) {
                return 0;
            }
            long value = pack.toLong(at);
            at = pack.next(at);
            return value;
        }

        void expect(long value) {
            isSound &= number() == value;
        }

        void skip(long elements) {
            isSound &= elements >= 0 && elements <= pack.count();
            for (long i = 0; i < elements && isSound; i++) {
                isSound = at != NONE;
                at = isSound ? pack.next(at) : NONE;
            }
        }
    }

    // ---- the node ----

    /** The id of the node's first entry. The ids of all entries are stored relative to it. */
    StreamId id() {
        return id;
    }

    Listpack pack() {
        return pack;
    }

    int sizeBytes() {
        return pack.sizeBytes();
    }

    int allocatedBytes() {
        return pack.allocatedBytes();
    }

    /** The number of entries that are not deleted. */
    int live() {
        return (int) pack.toLong(pack.first());
    }

    /** The number of entries that are marked as deleted. */
    int deleted() {
        return (int) pack.toLong(pack.next(pack.first()));
    }

    StreamNode copy() {
        return new StreamNode(id, pack.share(), headFields);
    }

    /** Releases spare memory, because the node is full. */
    void trimToSize() {
        pack = pack.copy();
    }

    // ---- places ----

    private int skip(int at, int elements) {
        int place = at;
        for (int i = 0; i < elements; i++) {
            place = pack.next(place);
        }
        return place;
    }

    private int headAt() {
        return skip(pack.first(), NODE_HEAD);
    }

    /** The first entry, deleted or not. */
    int first() {
        return skip(headAt(), headFields + 1);
    }

    /** The last entry, deleted or not. */
    int last() {
        return startOf(pack.last());
    }

    /** The entry after the one at {@code at}; {@link #NONE} after the last. */
    int next(int at) {
        int elements = hasHeadFields(at) ? headFields : 1 + 2 * fields(at);
        return skip(at, ENTRY_HEAD + elements + 1);
    }

    /** The entry before the one at {@code at}; {@link #NONE} before the first. */
    int previous(int at) {
        return startOf(pack.previous(at));
    }

    /**
     * The entry that ends with the element {@code countAt}; {@link #NONE} for the zero at the end of the node's head.
     */
    private int startOf(int countAt) {
        long elements = pack.toLong(countAt);
        int at = countAt;
        for (long i = 0; i < elements; i++) {
            at = pack.previous(at);
        }
        return elements == 0 ? NONE : at;
    }

    // ---- entries ----

    private long flags(int at) {
        return pack.toLong(at);
    }

    private boolean hasHeadFields(int at) {
        return (flags(at) & SAME_FIELDS) != 0;
    }

    boolean isDeleted(int at) {
        return (flags(at) & DELETED) != 0;
    }

    StreamId id(int at) {
        int msAt = pack.next(at);
        return new StreamId(id.ms() + pack.toLong(msAt), id.sequence() + pack.toLong(pack.next(msAt)));
    }

    /** Compares the id of an entry with another id. */
    int compare(int at, StreamId other) {
        int msAt = pack.next(at);
        return StreamId.compare(id.ms() + pack.toLong(msAt), id.sequence() + pack.toLong(pack.next(msAt)), other);
    }

    /** The number of fields of an entry. */
    int fields(int at) {
        return hasHeadFields(at) ? headFields : (int) pack.toLong(skip(at, ENTRY_HEAD));
    }

    /** Passes the alternating fields and values of an entry to the visitor. */
    void forEach(int at, ElementVisitor visitor) {
        int fields = fields(at);
        int place = skip(at, ENTRY_HEAD);
        if (hasHeadFields(at)) {
            int fieldAt = headAt();
            for (int i = 0; i < fields; i++) {
                visit(fieldAt, visitor);
                visit(place, visitor);
                fieldAt = pack.next(fieldAt);
                place = pack.next(place);
            }
        } else {
            for (int i = 0; i < 2 * fields; i++) {
                place = pack.next(place);
                visit(place, visitor);
            }
        }
    }

    private void visit(int at, ElementVisitor visitor) {
        if (pack.isLong(at)) {
            visitor.number(pack.toLong(at));
        } else {
            visitor.bytes(pack.array(), pack.start(at), pack.length(at));
        }
    }

    // ---- changing ----

    /** Appends an entry with the alternating fields and values of {@code arguments}, starting at {@code from}. */
    void add(StreamId entryId, byte[][] arguments, int from) {
        boolean same = hasHeadFields(arguments, from);
        count(1, 0);
        append(entryId, arguments, from, same);
    }

    private boolean hasHeadFields(byte[][] arguments, int from) {
        if ((arguments.length - from) / 2 != headFields) {
            return false;
        }
        int at = headAt();
        for (int i = from; i < arguments.length; i += 2) {
            if (!pack.holds(at, arguments[i])) {
                return false;
            }
            at = pack.next(at);
        }
        return true;
    }

    private void append(StreamId entryId, byte[][] arguments, int from, boolean same) {
        int fields = (arguments.length - from) / 2;
        pack.append(same ? SAME_FIELDS : 0);
        pack.append(entryId.ms() - id.ms());
        pack.append(entryId.sequence() - id.sequence());
        if (!same) {
            pack.append(fields);
        }
        for (int i = from; i < arguments.length; i += 2) {
            if (!same) {
                pack.append(arguments[i]);
            }
            pack.append(arguments[i + 1]);
        }
        pack.append(ENTRY_HEAD + (same ? fields : 1L + 2L * fields));
    }

    /** Marks entries as deleted. They must be in their order, and not deleted yet. */
    void delete(int... entries) {
        for (int i = entries.length - 1; i >= 0; i--) { // restored flags can shrink, and move what follows them
            pack.replace(entries[i], flags(entries[i]) | DELETED);
        }
        count(-entries.length, entries.length);
    }

    /** Removes the deleted entries at the end that are above an id. Returns false if no entry is left. */
    boolean cutDeletedAfter(StreamId highest) {
        for (int at = last(); at != NONE; at = last()) {
            if (!isDeleted(at) || compare(at, highest) <= 0) {
                return true;
            }
            pack.remove(at, (int) pack.toLong(pack.last()) + 1);
            count(0, -1);
        }
        return false;
    }

    private void count(int moreLive, int moreDeleted) {
        int liveAt = pack.first();
        pack.replace(liveAt, pack.toLong(liveAt) + moreLive);
        int deletedAt = pack.next(pack.first());
        pack.replace(deletedAt, pack.toLong(deletedAt) + moreDeleted);
    }
}
