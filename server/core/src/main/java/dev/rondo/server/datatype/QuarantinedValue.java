package dev.rondo.server.datatype;

import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.ModuleReader;
import dev.rondo.server.rdb.ModuleWriter;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Stands in for a value that is unknown, because a write could not be replayed. It keeps what an operator needs to
 * rebuild the key. As a value, it goes through flushes, checkpoints and backups like any other one. Immutable.
 */
public final class QuarantinedValue extends Value {
    /** The most bytes of skipped effects that a key keeps. */
    public static final int MAX_SKIPPED_BYTES = 64 << 10;

    public static final DataType<QuarantinedValue> TYPE = new Type();

    private static final int MAX_KEPT_EFFECTS = 100;
    private static final int MAX_REASON_CHARS = 200;

    /**
     * The state of the key when it was quarantined.
     *
     * @param existed whether it had a value
     * @param payload that value as DUMP returns it; empty if there was none, or if it could not be kept
     * @param expireAtMs Unix time in milliseconds, or -1 for none
     */
    public record LastState(boolean existed, byte[] payload, long expireAtMs) {
        public static final LastState MISSING = new LastState(false, new byte[0], -1);
        public static final LastState LOST = new LastState(true, new byte[0], -1);
    }

    private final String reason;
    private final LastState last;
    private final List<byte[][]> firstSkipped;
    private final long skipped;

    public QuarantinedValue(String reason, LastState last) {
        this(reason, last, List.of(), 0);
    }

    private QuarantinedValue(String reason, LastState last, List<byte[][]> firstSkipped, long skipped) {
        this.reason = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
        this.last = last;
        this.firstSkipped = firstSkipped;
        this.skipped = skipped;
    }

    /** Counts one more skipped effect. Keeps it if all earlier ones are kept, and all fit in {@code maxBytes}. */
    public QuarantinedValue skipping(byte[][] effect, long maxBytes) {
        boolean fits = skipped == firstSkipped.size()
                && skipped < MAX_KEPT_EFFECTS
                && skippedBytes() + ObjectSize.ofArrays(effect) <= maxBytes;
        List<byte[][]> kept = firstSkipped;
        if (fits) {
            kept = new ArrayList<>(firstSkipped);
            kept.add(effect);
        }
        return new QuarantinedValue(reason, last, kept, skipped + 1);
    }

    public String reason() {
        return reason;
    }

    public LastState last() {
        return last;
    }

    /** The first of the effects that the {@link #last} state lacks, in their order. */
    public List<byte[][]> firstSkipped() {
        return Collections.unmodifiableList(firstSkipped);
    }

    /** The number of effects that the {@link #last} state lacks. */
    public long skipped() {
        return skipped;
    }

    private long skippedBytes() {
        return firstSkipped.stream().mapToLong(ObjectSize::ofArrays).sum();
    }

    @Override
    public DataType<?> type() {
        return TYPE;
    }

    @Override
    public long size() {
        return 1;
    }

    @Override
    public Value copy() {
        return new QuarantinedValue(reason, last, firstSkipped, skipped);
    }

    @Override
    public long footprintBytes() {
        return 2 * ObjectSize.MEMBER_BYTES + reason.length() + ObjectSize.ofArray(last.payload.length) + skippedBytes();
    }

    private void save(ModuleWriter out) {
        out.writeString(Ascii.bytes(reason));
        out.writeLong(last.existed ? 1 : 0);
        out.writeString(last.payload);
        out.writeLong(last.expireAtMs);
        out.writeLong(firstSkipped.size());
        for (byte[][] effect : firstSkipped) {
            out.writeLong(effect.length);
            for (byte[] argument : effect) {
                out.writeString(argument);
            }
        }
        out.writeLong(skipped);
    }

    private static QuarantinedValue load(ModuleReader in) throws RdbFormatException {
        String reason = Ascii.string(in.readString());
        LastState last = new LastState(in.readLong() != 0, in.readString(), in.readLong());
        List<byte[][]> effects = new ArrayList<>();
        long arguments = 0;
        for (int left = in.readCount(); left > 0; left--) {
            int count = in.readCount();
            arguments += count;
            if (effects.size() == MAX_KEPT_EFFECTS || arguments > MAX_SKIPPED_BYTES) {
                throw new RdbFormatException("a quarantined key with too many effects");
            }
            byte[][] effect = new byte[count][];
            for (int i = 0; i < count; i++) {
                effect[i] = in.readString();
            }
            effects.add(effect);
        }
        return new QuarantinedValue(reason, last, effects, in.readLong());
    }

    private static final class Type implements DataType<QuarantinedValue> {
        private final ValueCodec<QuarantinedValue> codec =
                new ModuleCodec<>(new ModuleId("quarantin", 1), QuarantinedValue::save, QuarantinedValue::load);

        @Override
        public String redisName() {
            return "quarantined";
        }

        @Override
        public ValueCodec<QuarantinedValue> codec() {
            return codec;
        }

        @Override
        public void digest(QuarantinedValue value, ValueDigest digest) {
            digest.bytes(value.last.payload);
            digest.number(value.skipped);
        }
    }
}
