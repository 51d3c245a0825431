package dev.rondo.server.consensus.transaction;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Messages and decisions as bytes. Pure functions. */
final class Codec {
    private static final int RESERVE = 1;
    private static final int RESERVED = 2;
    private static final int REFUSED = 3;
    private static final int APPLY = 4;
    private static final int APPLIED = 5;
    private static final int RELEASE = 6;
    private static final int INQUIRY = 7;

    private interface Write {
        void to(DataOutputStream out) throws IOException;
    }

    private interface Read<T> {
        T from(DataInputStream in) throws IOException;
    }

    private Codec() {}

    private static byte[] bytes(Write write) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            write.to(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // a byte array takes everything
        }
        return bytes.toByteArray();
    }

    // ---- messages ----

    static byte[] encode(Message message) {
        return bytes(out -> writeMessage(message, out));
    }

    private static void writeMessage(Message message, DataOutputStream out) throws IOException {
        if (message instanceof Message.Reserve reserve) {
            head(out, RESERVE, message);
            out.writeBoolean(reserve.mayWait());
            out.writeBoolean(reserve.isWatching());
            list(out, reserve.keys(), Codec::writeBytes);
        } else if (message instanceof Message.Reserved reserved) {
            head(out, RESERVED, message);
            out.writeShort(reserved.group());
            out.writeBoolean(reserved.isFull());
            list(out, reserved.reservations(), (to, each) -> each.write(to));
            list(out, reserved.copies(), (to, copy) -> {
                writeBytes(to, copy.key());
                to.writeLong(copy.version());
                to.writeLong(copy.expireAtMs());
                to.writeLong(copy.sizeBytes());
                writeBytes(to, copy.payload());
            });
        } else if (message instanceof Message.Refused refused) {
            head(out, REFUSED, message);
            out.writeByte(refused.reason().ordinal());
        } else if (message instanceof Message.Apply apply) {
            head(out, APPLY, message);
            out.writeShort(apply.group());
            list(out, apply.effects(), Codec::writeEffects);
        } else if (message instanceof Message.Applied applied) {
            head(out, APPLIED, message);
            out.writeShort(applied.group());
        } else if (message instanceof Message.Release release) {
            head(out, RELEASE, message);
            list(out, release.reservations(), (to, each) -> each.write(to));
        } else if (message instanceof Message.Inquiry inquiry) {
            head(out, INQUIRY, message);
            inquiry.reservation().write(out);
        }
    }

    private static void head(DataOutputStream out, int kind, Message message) throws IOException {
        out.writeByte(kind);
        message.id().write(out);
    }

    /**
     * Reads a message.
     *
     * @throws IOException if the bytes are no message
     */
    static Message decode(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        int kind = in.readUnsignedByte();
        TransactionId id = TransactionId.read(in);
        return switch (kind) {
            case RESERVE -> new Message.Reserve(id, in.readBoolean(), in.readBoolean(), list(in, Codec::readBytes));
            case RESERVED ->
                new Message.Reserved(
                        id,
                        in.readUnsignedShort(),
                        in.readBoolean(),
                        list(in, Reservation::read),
                        list(
                                in,
                                from -> new KeyCopy(
                                        readBytes(from),
                                        from.readLong(),
                                        from.readLong(),
                                        from.readLong(),
                                        readBytes(from))));
            case REFUSED -> new Message.Refused(id, Message.Refusal.of(in.readByte()));
            case APPLY -> new Message.Apply(id, in.readUnsignedShort(), list(in, Codec::readEffects));
            case APPLIED -> new Message.Applied(id, in.readUnsignedShort());
            case RELEASE -> new Message.Release(id, list(in, Reservation::read));
            case INQUIRY -> new Message.Inquiry(id, Reservation.read(in));
            default -> throw new IOException("unknown message " + kind + " about a transaction");
        };
    }

    // ---- what a slot notes ----

    /** The content of the note on a reservation. */
    static byte[] encode(TransactionId id, Reservation reservation) {
        return bytes(out -> {
            id.write(out);
            reservation.write(out);
        });
    }

    /** Reads the note on a reservation, as the question that its transaction must answer. */
    static Message.Inquiry decodeReservation(byte[] note) {
        return decodeNote(note, in -> new Message.Inquiry(TransactionId.read(in), Reservation.read(in)));
    }

    /** The content of the note on a decision. */
    static byte[] encode(Decision decision) {
        return bytes(out -> {
            decision.id().write(out);
            list(out, decision.effects(), Codec::writeEffects);
        });
    }

    static Decision decodeDecision(byte[] note) {
        return decodeNote(note, in -> new Decision(TransactionId.read(in), list(in, Codec::readEffects)));
    }

    /** Notes come from the log, which has checksums. */
    private static <T> T decodeNote(byte[] note, Read<T> read) {
        try {
            return read.from(new DataInputStream(new ByteArrayInputStream(note)));
        } catch (IOException e) {
            throw new IllegalStateException("a note on a transaction is damaged", e);
        }
    }

    // ---- parts ----

    private interface WriteOne<T> {
        void write(DataOutputStream out, T each) throws IOException;
    }

    private static <T> void list(DataOutputStream out, List<T> all, WriteOne<T> one) throws IOException {
        out.writeInt(all.size());
        for (T each : all) {
            one.write(out, each);
        }
    }

    private static <T> List<T> list(DataInputStream in, Read<T> one) throws IOException {
        List<T> all = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            all.add(one.from(in));
        }
        return all;
    }

    private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static byte[] readBytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
            throw new IOException("a string of " + length + " bytes is longer than the rest");
        }
        return in.readNBytes(length);
    }

    private static void writeEffects(DataOutputStream out, SlotEffects effects) throws IOException {
        effects.reservation().write(out);
        list(out, effects.commands(), (to, command) -> list(to, List.of(command), Codec::writeBytes));
    }

    private static SlotEffects readEffects(DataInputStream in) throws IOException {
        return new SlotEffects(Reservation.read(in), list(in, from -> list(from, Codec::readBytes)
                .toArray(new byte[0][])));
    }
}
