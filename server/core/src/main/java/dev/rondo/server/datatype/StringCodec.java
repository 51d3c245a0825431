package dev.rondo.server.datatype;

import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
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
            StringBytes bytes = StringValue.view(string);
            if (written == bytes.length()) {
                return false;
            }
            int count = Math.min(roomBytes, bytes.runAt(written, bytes.length()));
            out.writeLength(bytes.length());
            out.writeLength(count);
            out.writeBytes(bytes.arrayAt(written), bytes.offsetAt(written), count);
            written += count;
            return true;
        }

        @Override
        public void detach() {
            string = StringValue.copy(string);
        }
    }

    /** The string grows with the bytes that arrive, whatever length the items claim. */
    static final class Reader implements ItemReader {
        private final ChunkedString string = new ChunkedString();
        private long length;

        @Override
        public void readNext(RdbReader in) throws RdbFormatException {
            long claimed = in.readLength();
            long count = in.readLength();
            int size = string.length();
            if (claimed < size + count || claimed > RdbReader.MAX_ARRAY || size > 0 && claimed != length) {
                throw new RdbFormatException("piece that does not belong to the string");
            }
            length = claimed;
            in.appendTo(string, count);
        }

        @Override
        public Object finish() throws RdbFormatException {
            if (string.length() != length) {
                throw new RdbFormatException("string that lacks pieces");
            }
            return length > StringValue.MAX_PACKED_BYTES ? string : StringValue.of(string.toByteArray());
        }
    }
}
