package dev.rondo.server.datatype;

import com.dynatrace.hash4j.hashing.Hashing;
import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.encoding.StringBytes;
import org.jspecify.annotations.Nullable;

/** The hash of a value with its metadata, such as consumer groups. It does not depend on the encoding. */
public final class ValueHash implements ValueDigest {
    private long sequence = 1;
    private long sum;

    private ValueHash() {}

    /** Null stands for a missing key. */
    public static long of(@Nullable Object value) {
        ValueHash digest = new ValueHash();
        if (value != null) {
            digest.number(DataType.of(value).redisName().hashCode());
            DataType.of(value).digest(value, digest);
        }
        return digest.sequence + digest.sum;
    }

    @Override
    public void bytes(byte[] array, int offset, int length) {
        sequence = Hashing.komihash5_0(sequence).hashBytesToLong(array, offset, length);
    }

    @Override
    public void string(StringBytes string) {
        bytes(string.toByteArray());
    }

    @Override
    public void unordered(byte[] member) {
        unordered(member, member);
    }

    @Override
    public void unordered(byte[] name, byte[] value) {
        sum += Hashing.komihash5_0()
                .hashStream()
                .putByteArray(name)
                .putByteArray(value)
                .getAsLong();
    }

    @Override
    public void unordered(byte[] name, double value) {
        unordered(name, ScoreText.bytes(value));
    }

    @Override
    public boolean includesMetadata() {
        return true;
    }
}
