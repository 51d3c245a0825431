package dev.rondo.server.modules.filters;

import dev.rondo.server.datatype.ValueDigest;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.rdb.ModuleWriter;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Takes the fields of a value. The RDB form and the digest get the same fields, so neither can miss any state. */
interface FieldWriter {
    /** A value. Its fields must decide the result of every later command. */
    interface Source {
        void save(FieldWriter out);
    }

    void writeLong(long value);

    void writeDouble(double value);

    void writeString(StringBytes value);

    /** See {@link ModuleWriter#writeEach}. */
    default void writeEach(int count, IntConsumer writer) {
        IntStream.range(0, count).forEach(writer);
    }

    record ToRdb(ModuleWriter out) implements FieldWriter {
        @Override
        public void writeEach(int count, IntConsumer writer) {
            out.writeEach(count, writer);
        }

        @Override
        public void writeLong(long value) {
            out.writeLong(value);
        }

        @Override
        public void writeDouble(double value) {
            out.writeDouble(value);
        }

        @Override
        public void writeString(StringBytes value) {
            out.writeString(value);
        }
    }

    record ToDigest(ValueDigest digest) implements FieldWriter {
        @Override
        public void writeLong(long value) {
            digest.number(value);
        }

        @Override
        public void writeDouble(double value) {
            digest.number(Double.doubleToLongBits(value));
        }

        @Override
        public void writeString(StringBytes value) {
            digest.string(value);
        }
    }
}
