package dev.rondo.server.datatype;

import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import org.jspecify.annotations.Nullable;

/** A value of any type as items: its RDB encoding travels like a long string. */
final class EncodedItems {
    private EncodedItems() {}

    /** Encodes as late as possible, because many values may wait for their turn. */
    static final class Writer<V> implements ItemWriter {
        private final ValueCodec<V> codec;
        private final V value;
        private @Nullable ItemWriter encoded;

        Writer(ValueCodec<V> codec, V value) {
            this.codec = codec;
            this.value = value;
        }

        @Override
        public boolean writeNext(RdbWriter out, int roomBytes) {
            return encode().writeNext(out, roomBytes);
        }

        @Override
        public void detach() {
            encode();
        }

        private ItemWriter encode() {
            if (encoded == null) {
                RdbWriter out = RdbWriter.uncompressed();
                codec.write(value, out);
                encoded = new StringCodec.Writer(out.toByteArray());
            }
            return encoded;
        }
    }

    static final class Reader implements ItemReader {
        private final ValueCodec<?> codec;
        private final int type;
        private final ItemReader encoded = new StringCodec.Reader();

        Reader(ValueCodec<?> codec, int type) {
            this.codec = codec;
            this.type = type;
        }

        @Override
        public void readNext(RdbReader in) throws RdbFormatException {
            encoded.readNext(in);
        }

        @Override
        public Object finish() throws RdbFormatException {
            byte[] bytes = StringValue.bytes(encoded.finish());
            return codec.read(type, new RdbReader(bytes, 0, bytes.length));
        }
    }
}
