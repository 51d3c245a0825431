package dev.rondo.server.modules.array;

import dev.rondo.server.datatype.ItemReader;
import dev.rondo.server.datatype.ItemWriter;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.modules.array.ArrayValue.Element;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The RDB encoding of an array. It has these parts:
 *
 * <ol>
 *   <li>The number of elements.
 *   <li>0, or 1 and the index of the last insertion.
 *   <li>For each element its index, a tag and its value. Rondo writes all values as strings.
 * </ol>
 *
 * <p>In pieces, the first two parts are one item, and each element is another.
 */
final class ArrayCodec implements ValueCodec<ArrayValue> {
    private static final int STRING = 0;
    private static final int INTEGER = 1;
    private static final int DOUBLE = 2;
    private static final int SHORT_STRING = 3;
    private static final int MAX_SHORT_BYTES = 7;

    @Override
    public List<Integer> types() {
        return List.of(RdbReader.TYPE_ARRAY);
    }

    @Override
    public int typeOf(ArrayValue array) {
        return RdbReader.TYPE_ARRAY;
    }

    @Override
    public ArrayValue read(int type, RdbReader in) throws RdbFormatException {
        Reader reader = new Reader();
        do {
            reader.readNext(in);
        } while (reader.unread != 0);
        return reader.finish();
    }

    @Override
    public void write(ArrayValue array, RdbWriter out) {
        writeHeader(array, out);
        array.in(Range.ALL).forEach(element -> writeElement(element, out));
    }

    @Override
    public ItemWriter itemWriter(ArrayValue array) {
        return new Writer(array);
    }

    @Override
    public ItemReader itemReader(int type) {
        return new Reader();
    }

    private static void writeHeader(ArrayValue array, RdbWriter out) {
        out.writeLength(array.size());
        out.writeLength(array.cursor() == 0 ? 0 : 1);
        if (array.cursor() != 0) {
            out.writeLength(array.cursor() - 1);
        }
    }

    private static void writeElement(Element element, RdbWriter out) {
        out.writeLength(element.index());
        out.writeLength(STRING);
        out.writeString(element.bytes());
    }

    private static long readIndex(RdbReader in) throws RdbFormatException {
        long index = in.readLength();
        require(index != Indexes.END);
        return index;
    }

    private static byte[] readElement(RdbReader in) throws RdbFormatException {
        long tag = in.readLength();
        if (tag == INTEGER) {
            return Ascii.decimal(in.readLittleEndian(Long.BYTES));
        }
        if (tag == DOUBLE) {
            return Ascii.bytes(NumericElement.textOfStored(in.readDouble()));
        }
        byte[] bytes = in.readStringBytes();
        require(tag == STRING || tag == SHORT_STRING && bytes.length <= MAX_SHORT_BYTES);
        return bytes;
    }

    private static void require(boolean isValid) throws RdbFormatException {
        if (!isValid) {
            throw new RdbFormatException("damaged array");
        }
    }

    private static final class Writer implements ItemWriter {
        private ArrayValue array;
        private @Nullable Iterator<Element> rest; // null before the header
        private long nextIndex;

        Writer(ArrayValue array) {
            this.array = array;
        }

        @Override
        public boolean writeNext(RdbWriter out, int roomBytes) {
            if (rest == null) {
                writeHeader(array, out);
                rest = array.in(Range.ALL).iterator();
                return true;
            }
            if (!rest.hasNext()) {
                return false;
            }
            Element element = rest.next();
            writeElement(element, out);
            nextIndex = element.index() + 1;
            return true;
        }

        @Override
        public void detach() {
            array = array.copy();
            if (rest != null) {
                rest = array.in(new Range(nextIndex, Indexes.END)).iterator();
            }
        }
    }

    private static final class Reader implements ItemReader {
        private final ArrayValue array = new ArrayValue();
        private boolean hasHeader;
        private long unread;

        @Override
        public void readNext(RdbReader in) throws RdbFormatException {
            if (hasHeader) {
                long before = array.footprintBytes();
                array.set(readIndex(in), readElement(in));
                in.requireRoom(Math.max(0, array.footprintBytes() - before));
                unread--;
            } else {
                unread = in.readLength();
                long hasCursor = in.readLength();
                require(hasCursor == 0 || hasCursor == 1);
                array.seek(hasCursor == 0 ? 0 : readIndex(in) + 1);
                hasHeader = true;
            }
        }

        @Override
        public ArrayValue finish() throws RdbFormatException {
            require(unread == 0);
            return array;
        }
    }
}
