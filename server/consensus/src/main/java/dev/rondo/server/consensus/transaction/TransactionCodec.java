package dev.rondo.server.consensus.transaction;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.rondo.server.consensus.proto.TransactionProtos.Apply;
import dev.rondo.server.consensus.proto.TransactionProtos.DumpedKey;
import dev.rondo.server.consensus.proto.TransactionProtos.Effects;
import dev.rondo.server.consensus.proto.TransactionProtos.Envelope;
import dev.rondo.server.consensus.proto.TransactionProtos.Id;
import dev.rondo.server.consensus.proto.TransactionProtos.Release;
import dev.rondo.server.consensus.proto.TransactionProtos.Reserve;
import dev.rondo.server.consensus.proto.TransactionProtos.Reserved;
import dev.rondo.server.consensus.proto.TransactionProtos.ReservedSlot;
import dev.rondo.server.consensus.proto.TransactionProtos.StoredDecision;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;

/** Messages and decisions as bytes, by the schema {@code transaction.proto}. Pure functions. */
final class TransactionCodec {
    private TransactionCodec() {}

    static byte[] encode(TransactionMessage message) {
        Envelope.Builder out = Envelope.newBuilder().setId(toProto(message.id()));
        switch (message) {
            case TransactionMessage.Reserve reserve ->
                out.setReserve(Reserve.newBuilder()
                        .setMayWait(reserve.mayWait())
                        .setWatching(reserve.isWatching())
                        .addAllKeys(map(reserve.keys(), TransactionCodec::wrap)));
            case TransactionMessage.Reserved reserved ->
                out.setReserved(Reserved.newBuilder()
                        .setGroup(reserved.group())
                        .setFull(reserved.isFull())
                        .addAllReservations(map(reserved.reservations(), TransactionCodec::toProto))
                        .addAllKeys(map(reserved.copies(), TransactionCodec::toProto)));
            case TransactionMessage.Refused refused ->
                out.setRefusal(refused.reason().ordinal());
            case TransactionMessage.Apply apply ->
                out.setApply(Apply.newBuilder()
                        .setGroup(apply.group())
                        .addAllEffects(map(apply.effects(), TransactionCodec::toProto)));
            case TransactionMessage.Applied applied -> out.setAppliedGroup(applied.group());
            case TransactionMessage.Release release ->
                out.setRelease(Release.newBuilder()
                        .addAllReservations(map(release.reservations(), TransactionCodec::toProto)));
            case TransactionMessage.Inquiry inquiry -> out.setInquiry(toProto(inquiry.reservation()));
        }
        return out.build().toByteArray();
    }

    /**
     * Reads a message.
     *
     * @throws IOException if the bytes are no message
     */
    static TransactionMessage decode(byte[] bytes) throws IOException {
        Envelope in = Envelope.parseFrom(input(bytes));
        TransactionId id = fromProto(in.getId());
        return switch (in.getKindCase()) {
            case RESERVE ->
                new TransactionMessage.Reserve(
                        id,
                        in.getReserve().getMayWait(),
                        in.getReserve().getWatching(),
                        map(in.getReserve().getKeysList(), ByteString::toByteArray));
            case RESERVED ->
                new TransactionMessage.Reserved(
                        id,
                        in.getReserved().getGroup(),
                        in.getReserved().getFull(),
                        map(in.getReserved().getReservationsList(), TransactionCodec::fromProto),
                        map(in.getReserved().getKeysList(), TransactionCodec::fromProto));
            case REFUSAL -> new TransactionMessage.Refused(id, TransactionMessage.Refusal.of(in.getRefusal()));
            case APPLY ->
                new TransactionMessage.Apply(
                        id, in.getApply().getGroup(), map(in.getApply().getEffectsList(), TransactionCodec::fromProto));
            case APPLIED_GROUP -> new TransactionMessage.Applied(id, in.getAppliedGroup());
            case RELEASE ->
                new TransactionMessage.Release(
                        id, map(in.getRelease().getReservationsList(), TransactionCodec::fromProto));
            case INQUIRY -> new TransactionMessage.Inquiry(id, fromProto(in.getInquiry()));
            case KIND_NOT_SET -> throw new IOException("unknown message about transaction " + id);
        };
    }

    // ---- what a slot notes; it comes from the WAL, which has checksums ----

    /** The content of the note on a reservation. */
    static byte[] encode(TransactionId id, Reservation reservation) {
        return encode(new TransactionMessage.Inquiry(id, reservation));
    }

    /** Reads the note on a reservation, as the question that its transaction must answer. */
    static TransactionMessage.Inquiry decodeReservation(byte[] note) {
        try {
            return (TransactionMessage.Inquiry) decode(note);
        } catch (IOException e) {
            throw new IllegalStateException("a note on a reservation is damaged", e);
        }
    }

    /** The content of the note on a decision. */
    static byte[] encode(Decision decision) {
        return StoredDecision.newBuilder()
                .setId(toProto(decision.id()))
                .addAllEffects(map(decision.effects(), TransactionCodec::toProto))
                .build()
                .toByteArray();
    }

    static Decision decodeDecision(byte[] note) {
        try {
            StoredDecision in = StoredDecision.parseFrom(input(note));
            return new Decision(fromProto(in.getId()), map(in.getEffectsList(), TransactionCodec::fromProto));
        } catch (IOException e) {
            throw new IllegalStateException("a note on a decision is damaged", e);
        }
    }

    // ---- parts ----

    private static Id toProto(TransactionId id) {
        return Id.newBuilder()
                .setHome(id.home())
                .setTerm(id.term())
                .setNumber(id.number())
                .build();
    }

    private static ReservedSlot toProto(Reservation reservation) {
        return ReservedSlot.newBuilder()
                .setSlot(reservation.slot())
                .setChange(reservation.change())
                .build();
    }

    private static DumpedKey toProto(KeySnapshot key) {
        return DumpedKey.newBuilder()
                .setKey(wrap(key.key()))
                .setVersion(key.version())
                .setExpireAtMs(key.expireAtMs())
                .setSizeBytes(key.sizeBytes())
                .setPayload(wrap(key.payload()))
                .build();
    }

    private static Effects toProto(SlotEffects effects) {
        Effects.Builder out = Effects.newBuilder().setReservation(toProto(effects.reservation()));
        for (byte[][] command : effects.commands()) {
            out.addCommands(
                    Effects.Command.newBuilder().addAllArguments(map(List.of(command), TransactionCodec::wrap)));
        }
        return out.build();
    }

    private static TransactionId fromProto(Id id) {
        return new TransactionId(id.getHome(), id.getTerm(), id.getNumber());
    }

    private static Reservation fromProto(ReservedSlot reservation) {
        return new Reservation(reservation.getSlot(), reservation.getChange());
    }

    private static KeySnapshot fromProto(DumpedKey key) {
        return new KeySnapshot(
                key.getKey().toByteArray(),
                key.getVersion(),
                key.getExpireAtMs(),
                key.getSizeBytes(),
                key.getPayload().toByteArray());
    }

    private static SlotEffects fromProto(Effects effects) {
        return new SlotEffects(
                fromProto(effects.getReservation()), map(effects.getCommandsList(), TransactionCodec::fromProto));
    }

    private static byte[][] fromProto(Effects.Command command) {
        return map(command.getArgumentsList(), ByteString::toByteArray).toArray(byte[][]::new);
    }

    private static <A, B> List<B> map(List<A> all, Function<A, B> each) {
        return all.stream().map(each).toList();
    }

    /** Values can have many megabytes. Nobody changes their arrays, so they need no copy. */
    private static ByteString wrap(byte[] bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    private static CodedInputStream input(byte[] bytes) {
        CodedInputStream in = wrap(bytes).newCodedInput();
        in.enableAliasing(true);
        return in;
    }
}
