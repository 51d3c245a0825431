package dev.rondo.server.replication.stream;

import dev.rondo.server.replication.proto.ReplicationProtos.Acknowledgement;
import dev.rondo.server.replication.proto.ReplicationProtos.HandoverAnswers;
import dev.rondo.server.replication.proto.ReplicationProtos.MergeAnswer;
import dev.rondo.server.replication.proto.ReplicationProtos.ReplicationControl;
import dev.rondo.server.replication.proto.ReplicationProtos.ServedSlots;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * The messages between two nodes. {@link #STREAM} messages have a part of a stream and arrive in order. {@linkplain
 * ReplicationControl Control messages} may overtake them.
 */
public final class ReplicationMessages {
    public static final byte STREAM = 1;

    /** Like {@link #STREAM}, but needs no acknowledgement: that of a later message covers it. */
    private static final byte STREAM_UNANSWERED = 2;

    private ReplicationMessages() {}

    static void streamHeader(byte[] message, long streamId, long offset, boolean wantsAnswer) {
        ByteBuffer.wrap(message)
                .put(wantsAnswer ? STREAM : STREAM_UNANSWERED)
                .putLong(streamId)
                .putLong(offset);
    }

    /** Whether the receiver must acknowledge a message of a stream. */
    static boolean wantsAnswer(byte[] message) {
        return switch (message[0]) {
            case STREAM -> true;
            case STREAM_UNANSWERED -> false;
            default -> throw new IllegalArgumentException("unknown message of a stream: " + message[0]);
        };
    }

    /** The stream that a message belongs to. */
    public static long streamId(byte[] message) {
        return ByteBuffer.wrap(message).getLong(1);
    }

    /** Where a message begins in its stream. */
    public static long offset(byte[] message) {
        return ByteBuffer.wrap(message).getLong(1 + Long.BYTES);
    }

    static ReplicationControl acknowledge(long streamId, long offset, Map<Integer, Long> dropped) {
        return ReplicationControl.newBuilder()
                .setAcknowledgement(Acknowledgement.newBuilder()
                        .setStreamId(streamId)
                        .setOffset(offset)
                        .putAllDropped(dropped))
                .build();
    }

    public static ReplicationControl streamRefused(long streamId) {
        return ReplicationControl.newBuilder().setRefusedStream(streamId).build();
    }

    public static ReplicationControl handoverAnswers(Map<Long, Boolean> answers) {
        return ReplicationControl.newBuilder()
                .setHandoverAnswers(HandoverAnswers.newBuilder().putAllTaken(answers))
                .build();
    }

    public static ReplicationControl mergeAnswer(long number, boolean taken, boolean lacksMemory) {
        return ReplicationControl.newBuilder()
                .setMergeAnswer(MergeAnswer.newBuilder()
                        .setNumber(number)
                        .setTaken(taken)
                        .setLacksMemory(lacksMemory))
                .build();
    }

    public static ReplicationControl served(List<Integer> slots) {
        return ReplicationControl.newBuilder()
                .setServed(ServedSlots.newBuilder().addAllSlots(slots))
                .build();
    }
}
