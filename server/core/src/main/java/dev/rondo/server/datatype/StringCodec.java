package dev.rondo.server.datatype;

import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import java.util.Arrays;
import java.util.List;

/** The encoding of a string. In pieces, each item has the length of the whole string, and the next bytes. */
final class StringCodec implements ValueCodec<Object> {
    @Override
    public List<Integer> types() {
        return List.of(RdbReader.TYPE_STRING);
    }

    @Override
    public Object read(int type, RdbReader in) throws RdbFormatException {
        return in.readString();
    }

    @Override
    public int typeOf(Object string) {
        return RdbReader.TYPE_STRING;
    }

    @Override
    public void write(Object string, RdbWriter out) {
        out.writeString(string);
    }

    @Override
    public ItemWriter itemWriter(Object string) {
        return new Writer(string);
    }

    @Override
    public ItemReader itemReader(int type) {
        return new Reader();
    }

    static final class Writer implements ItemWriter {
        private Object string;
        private int written;

        /** Takes a string in any form of {@link StringValue}. */
        Writer(Object string) {
            this.string = string;
        }

        @Override
        public boolean writeNext(RdbWriter out, int roomBytes) {
            int length = StringValue.length(string);
            int count = Math.min(roomBytes, length - written);
            if (count > 0) {
                out.writeLength(length);
                out.writeLength(count);
                out.writeBytes(StringValue.array(string), written, count);
                written += count;
            }
            return count > 0;
        }

        @Override
        public void detach() {
            string = StringValue.copy(string);
        }
    }

    /** The array grows with the bytes that arrive, whatever length the items claim. */
    static final class Reader implements ItemReader {
        private static final int GROWTH = 4;

        private byte[] bytes = {};
        private int size;
        private long length;

        @Override
        public void readNext(RdbReader in) throws RdbFormatException {
            long claimed = in.readLength();
            byte[] next = in.readBytes(in.readLength());
            long needed = (long) size + next.length;
            if (claimed < needed || claimed > RdbReader.MAX_ARRAY || size > 0 && claimed != length) {
                throw new RdbFormatException("piece that does not belong to the string");
            }
            length = claimed;
            if (needed > bytes.length) {
                bytes = Arrays.copyOf(bytes, capacityFor(needed));
            }
            System.arraycopy(next, 0, bytes, size, next.length);
            size += next.length;
        }

        /** The length, divided by {@link #GROWTH} as often as possible. So the array before the last one is small. */
        private int capacityFor(long needed) {
            long capacity = length;
            while (capacity / GROWTH >= needed) {
                capacity /= GROWTH;
            }
            return (int) capacity;
        }

        @Override
        public Object finish() throws RdbFormatException {
            if (size != length) {
                throw new RdbFormatException("string that lacks pieces");
            }
            return StringValue.of(bytes);
        }
    }
}
