package dev.rondo.server.types.list;

import dev.rondo.server.datatype.ItemReader;
import dev.rondo.server.datatype.ItemWriter;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.Listpack;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.rdb.Ziplist;
import java.util.List;

/**
 * The encodings of a list: strings, one ziplist, several ziplists, or several nodes. Each node is a listpack or a
 * single large element. Stateless.
 */
final class ListCodec implements ValueCodec<ListValue> {
    private static final int STRINGS = 1;
    private static final int ZIPLIST = 10;
    private static final int ZIPLISTS = 14;
    private static final int NODES = 18;

    private static final int PLAIN = 1;
    private static final int PACKED = 2;

    @Override
    public List<Integer> types() {
        return List.of(STRINGS, ZIPLIST, ZIPLISTS, NODES);
    }

    @Override
    public ListValue read(int type, RdbReader in) throws RdbFormatException {
        ListValue list = new ListValue();
        switch (type) {
            case STRINGS -> {
                for (int left = in.readCount(); left > 0; left--) {
                    list.addLast(in.readStringBytes(), Limits.DEFAULT);
                }
            }
            case ZIPLIST -> addAll(list, Ziplist.read(in.readStringBytes()));
            case ZIPLISTS -> {
                for (int left = in.readCount(); left > 0; left--) {
                    addAll(list, Ziplist.read(in.readStringBytes()));
                }
            }
            default -> {
                for (int left = in.readCount(); left > 0; left--) {
                    list.addNode(readNode(in));
                }
                list.fit(Limits.DEFAULT);
            }
        }
        return list;
    }

    private static void addAll(ListValue list, List<byte[]> elements) {
        elements.forEach(element -> list.addLast(element, Limits.DEFAULT));
    }

    private static Listpack readNode(RdbReader in) throws RdbFormatException {
        long container = in.readLength();
        if (container == PACKED) {
            return in.readListpack();
        }
        if (container != PLAIN) {
            throw new RdbFormatException("unknown form of a list's node " + container);
        }
        Listpack node = new Listpack();
        node.append(in.readStringBytes());
        return node;
    }

    @Override
    public int typeOf(ListValue value) {
        return NODES;
    }

    @Override
    public void write(ListValue value, RdbWriter out) {
        out.writeLength(value.nodes());
        for (int i = 0; i < value.nodes(); i++) {
            writeNode(value.node(i), out);
        }
    }

    private static void writeNode(Listpack node, RdbWriter out) {
        if (ListValue.isLarge(node)) {
            out.writeLength(PLAIN);
            int start = node.start(node.first());
            out.writeString(node.array(), start, start + node.length(node.first()));
        } else {
            out.writeLength(PACKED);
            out.writeListpack(node);
        }
    }

    /** Each node is an item. */
    @Override
    public ItemWriter itemWriter(ListValue value) {
        return new ItemWriter() {
            private ListValue list = value;
            private int next;

            @Override
            public boolean writeNext(RdbWriter out, int roomBytes) {
                if (next == list.nodes()) {
                    return false;
                }
                writeNode(list.node(next++), out);
                return true;
            }

            @Override
            public void detach() {
                list = list.copy();
            }
        };
    }

    @Override
    public ItemReader itemReader(int type) {
        ListValue list = new ListValue();
        return new ItemReader() {
            @Override
            public void readNext(RdbReader in) throws RdbFormatException {
                list.addNode(readNode(in));
            }

            @Override
            public Object finish() {
                list.fit(Limits.DEFAULT);
                return list;
            }
        };
    }
}
