package dev.rondo.server.consensus.transaction;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.rondo.server.consensus.transaction.TransactionProtos.Apply;
import dev.rondo.server.consensus.transaction.TransactionProtos.DumpedKey;
import dev.rondo.server.consensus.transaction.TransactionProtos.Effects;
import dev.rondo.server.consensus.transaction.TransactionProtos.Envelope;
import dev.rondo.server.consensus.transaction.TransactionProtos.Id;
import dev.rondo.server.consensus.transaction.TransactionProtos.Release;
import dev.rondo.server.consensus.transaction.TransactionProtos.Reserve;
import dev.rondo.server.consensus.transaction.TransactionProtos.Reserved;
import dev.rondo.server.consensus.transaction.TransactionProtos.ReservedSlot;
import dev.rondo.server.consensus.transaction.TransactionProtos.StoredDecision;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;

/** Messages and decisions as bytes, by the schema {@code transaction.proto}. Pure functions. */
final class Codec {
    private Codec() {}

    static byte[] encode(Message message) {
        Envelope.Builder out = Envelope.newBuilder().setId(toProto(message.id()));
        if (message instanceof Message.Reserve reserve) {
            out.setReserve(Reserve.newBuilder()
                    .setMayWait(reserve.mayWait())
                    .setWatching(reserve.isWatching())
                    .addAllKeys(map(reserve.keys(), Codec::wrap)));
        } else if (message instanceof Message.Reserved reserved) {
            out.setReserved(Reserved.newBuilder()
                    .setGroup(reserved.group())
                    .setFull(reserved.isFull())
                    .addAllReservations(map(reserved.reservations(), Codec::toProto))
                    .addAllKeys(map(reserved.copies(), Codec::toProto)));
        } else if (message instanceof Message.Refused refused) {
            out.setRefusal(refused.reason().ordinal());
        } else if (message instanceof Message.Apply apply) {
            out.setApply(
                    Apply.newBuilder().setGroup(apply.group()).addAllEffects(map(apply.effects(), Codec::toProto)));
        } else if (message instanceof Message.Applied applied) {
            out.setAppliedGroup(applied.group());
        } else if (message instanceof Message.Release release) {
            out.setRelease(Release.newBuilder().addAllReservations(map(release.reservations(), Codec::toProto)));
        } else if (message instanceof Message.Inquiry inquiry) {
            out.setInquiry(toProto(inquiry.reservation()));
        }
        return out.build().toByteArray();
    }

    /**
     * Reads a message.
     *
     * @throws IOException if the bytes are no message
     */
    static Message decode(byte[] bytes) throws IOException {
        Envelope in = Envelope.parseFrom(input(bytes));
        TransactionId id = fromProto(in.getId());
        return switch (in.getKindCase()) {
            case RESERVE ->
                new Message.Reserve(
                        id,
                        in.getReserve().getMayWait(),
                        in.getReserve().getWatching(),
                        map(in.getReserve().getKeysList(), ByteString::toByteArray));
            case RESERVED ->
                new Message.Reserved(
                        id,
                        in.getReserved().getGroup(),
                        in.getReserved().getFull(),
                        map(in.getReserved().getReservationsList(), Codec::fromProto),
                        map(in.getReserved().getKeysList(), Codec::fromProto));
            case REFUSAL -> new Message.Refused(id, Message.Refusal.of(in.getRefusal()));
            case APPLY ->
                new Message.Apply(
                        id, in.getApply().getGroup(), map(in.getApply().getEffectsList(), Codec::fromProto));
            case APPLIED_GROUP -> new Message.Applied(id, in.getAppliedGroup());
            case RELEASE -> new Message.Release(id, map(in.getRelease().getReservationsList(), Codec::fromProto));
            case INQUIRY -> new Message.Inquiry(id, fromProto(in.getInquiry()));
            case KIND_NOT_SET -> throw new IOException("unknown message about transaction " + id);
        };
    }

    // ---- what a slot notes; it comes from the WAL, which has checksums ----

    /** The content of the note on a reservation. */
    static byte[] encode(TransactionId id, Reservation reservation) {
        return encode(new Message.Inquiry(id, reservation));
    }

    /** Reads the note on a reservation, as the question that its transaction must answer. */
    static Message.Inquiry decodeReservation(byte[] note) {
        try {
            return (Message.Inquiry) decode(note);
        } catch (IOException e) {
            throw new IllegalStateException("a note on a reservation is damaged", e);
        }
    }

    /** The content of the note on a decision. */
    static byte[] encode(Decision decision) {
        return StoredDecision.newBuilder()
                .setId(toProto(decision.id()))
                .addAllEffects(map(decision.effects(), Codec::toProto))
                .build()
                .toByteArray();
    }

    static Decision decodeDecision(byte[] note) {
        try {
            StoredDecision in = StoredDecision.parseFrom(input(note));
            return new Decision(fromProto(in.getId()), map(in.getEffectsList(), Codec::fromProto));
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

    private static DumpedKey toProto(KeyCopy key) {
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
            out.addCommands(Effects.Command.newBuilder().addAllArguments(map(List.of(command), Codec::wrap)));
        }
        return out.build();
    }

    private static TransactionId fromProto(Id id) {
        return new TransactionId(id.getHome(), id.getTerm(), id.getNumber());
    }

    private static Reservation fromProto(ReservedSlot reservation) {
        return new Reservation(reservation.getSlot(), reservation.getChange());
    }

    private static KeyCopy fromProto(DumpedKey key) {
        return new KeyCopy(
                key.getKey().toByteArray(),
                key.getVersion(),
                key.getExpireAtMs(),
                key.getSizeBytes(),
                key.getPayload().toByteArray());
    }

    private static SlotEffects fromProto(Effects effects) {
        return new SlotEffects(fromProto(effects.getReservation()), map(effects.getCommandsList(), Codec::fromProto));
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
