package dev.rondo.server.datatype;

import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.ModuleParts;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** A module value as items. Each has the next bytes of its RDB encoding. */
final class EncodedItems {
    private EncodedItems() {}

    /** Encodes as late as possible, because many values may wait for their turn. */
    static final class Writer<V extends Value> implements ItemWriter {
        private final ModuleCodec<V> codec;
        private final V value;
        private final RdbWriter part = RdbWriter.uncompressed();
        private @Nullable ModuleParts parts;
        private boolean hasMoreParts = true;
        private int written; // bytes of the part

        Writer(ModuleCodec<V> codec, V value) {
            this.codec = codec;
            this.value = value;
        }

        @Override
        public boolean writeNext(RdbWriter out, int roomBytes) {
            while (written == part.size()) {
                if (!hasMoreParts) {
                    return false;
                }
                part.reset();
                written = 0;
                do {
                    hasMoreParts = capture().writeNext();
                } while (hasMoreParts && part.size() < roomBytes);
            }
            int count = Math.min(roomBytes, part.size() - written);
            out.writeLength(count);
            out.writeBytes(part.array(), written, count);
            written += count;
            return true;
        }

        @Override
        public void detach() {
            capture();
        }

        private ModuleParts capture() {
            if (parts == null) {
                parts = codec.parts(value, part);
            }
            return parts;
        }
    }

    /** Drops each item as soon as it is decoded, so that the value is not in memory twice. */
    static final class Reader implements ItemReader, RdbReader.Source {
        private final ModuleCodec<?> codec;
        private final ArrayDeque<ByteBuffer> items = new ArrayDeque<>();
        private long remaining;

        Reader(ModuleCodec<?> codec) {
            this.codec = codec;
        }

        @Override
        public void readNext(RdbReader in) throws RdbFormatException {
            byte[] item = in.readBytes(in.readLength());
            if (item.length == 0) {
                throw new RdbFormatException("empty piece of a module's value");
            }
            items.add(ByteBuffer.wrap(item));
            remaining += item.length;
        }

        @Override
        public Object finish() throws RdbFormatException {
            return codec.read(ModuleId.RDB_TYPE, new RdbReader(this));
        }

        @Override
        public long remaining() {
            return remaining;
        }

        @Override
        public int read(byte[] into, int from, int length) {
            ByteBuffer item = items.element();
            int count = Math.min(length, item.remaining());
            if (!item.get(into, from, count).hasRemaining()) {
                items.remove();
            }
            remaining -= count;
            return count;
        }
    }
}
