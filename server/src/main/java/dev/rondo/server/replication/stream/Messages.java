package dev.rondo.server.replication.stream;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;

/**
 * The messages between two nodes. {@link #STREAM} messages have a part of a stream and arrive in order. All other
 * messages may overtake them.
 */
public final class Messages {
    public static final byte STREAM = 1;
    public static final byte ACKNOWLEDGE = 2;
    /** The receiver can't follow the stream with this id, which must start again. */
    public static final byte STREAM_REFUSED = 3;
    /** For each of one or more handovers: its number, and 1 if the slot was taken. */
    public static final byte HANDOVER_ANSWER = 4;

    /** The number of a merge, and 1 if all entries of one of its slots were taken. */
    public static final byte MERGE_ANSWER = 5;

    /** One or more slots. The sender has taken them over and serves them now. */
    public static final byte SERVED = 6;

    /** Like {@link #STREAM}, but needs no acknowledgement: that of a later message covers it. */
    public static final byte STREAM_UNANSWERED = 7;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private static final int PAIR_BYTES = Long.BYTES + Long.BYTES;
    private static final int HEADER_BYTES = 1 + PAIR_BYTES;
    private static final int DROPPED_BYTES = Integer.BYTES + Long.BYTES;

    private Messages() {}

    /** Whether a message has a part of a stream. */
    public static boolean isStream(byte[] message, int offset) {
        return message[offset] == STREAM || message[offset] == STREAM_UNANSWERED;
    }

    static void streamHeader(byte[] message, long streamId, long offset, boolean wantsAnswer) {
        message[0] = wantsAnswer ? STREAM : STREAM_UNANSWERED;
        LONGS.set(message, 1, streamId);
        LONGS.set(message, 9, offset);
    }

    /**
     * Acknowledges a stream up to an offset.
     *
     * @param dropped the slots with records that were not applied, each with the stream's offset after the last such
     *     record
     */
    static byte[] acknowledge(long streamId, long offset, Map<Integer, Long> dropped) {
        byte[] plain = message(ACKNOWLEDGE, streamId, offset);
        if (dropped.isEmpty()) {
            return plain;
        }
        ByteBuffer message = ByteBuffer.allocate(HEADER_BYTES + dropped.size() * DROPPED_BYTES);
        message.put(plain);
        dropped.forEach((slot, behind) -> message.putInt(slot).putLong(behind));
        return message.array();
    }

    /** Passes on each slot with a record that the peer did not apply, and the stream's offset after that record. */
    public static void dropped(byte[] message, int offset, int length, BiConsumer<Integer, Long> each) {
        ByteBuffer slots = ByteBuffer.wrap(message, offset + HEADER_BYTES, length - HEADER_BYTES);
        while (slots.remaining() >= DROPPED_BYTES) {
            each.accept(slots.getInt(), slots.getLong());
        }
    }

    public static byte[] streamRefused(long streamId) {
        return message(STREAM_REFUSED, streamId, 0);
    }

    /** Says for one or more handovers, by their numbers, whether the slot was taken. */
    public static byte[] handoverAnswers(Map<Long, Boolean> answers) {
        ByteBuffer message =
                ByteBuffer.allocate(1 + answers.size() * PAIR_BYTES).put(HANDOVER_ANSWER);
        answers.forEach((number, taken) -> message.putLong(number).putLong(taken ? 1 : 0));
        return message.array();
    }

    /** Reads what {@link #handoverAnswers} has written. */
    public static Map<Long, Boolean> readHandoverAnswers(byte[] message, int offset, int length) {
        Map<Long, Boolean> answers = new LinkedHashMap<>();
        for (int at = offset; at + PAIR_BYTES < offset + length; at += PAIR_BYTES) {
            answers.put(streamId(message, at), offset(message, at) == 1);
        }
        return answers;
    }

    public static byte[] mergeAnswer(long number, boolean taken) {
        return message(MERGE_ANSWER, number, taken ? 1 : 0);
    }

    /** Names one or more slots that the sender serves now. */
    public static byte[] served(List<Integer> slots) {
        ByteBuffer message = ByteBuffer.allocate(1 + slots.size() * Long.BYTES).put(SERVED);
        slots.forEach(message::putLong);
        return message.array();
    }

    /** Passes on each slot that {@link #served} has written. */
    public static void forEachServed(byte[] message, int offset, int length, IntConsumer each) {
        for (int at = offset; at + Long.BYTES < offset + length; at += Long.BYTES) {
            each.accept((int) streamId(message, at));
        }
    }

    private static byte[] message(byte kind, long first, long second) {
        byte[] message = new byte[HEADER_BYTES];
        message[0] = kind;
        LONGS.set(message, 1, first);
        LONGS.set(message, 9, second);
        return message;
    }

    /** The first number: a stream's id, the number of a handover or merge, or a slot. */
    public static long streamId(byte[] message, int offset) {
        return (long) LONGS.get(message, offset + 1);
    }

    /** The second number: a stream's offset, or 1 if something was taken. */
    public static long offset(byte[] message, int offset) {
        return (long) LONGS.get(message, offset + 9);
    }
}
