package dev.rondo.membership.bus;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ProtocolException;
import java.security.SecureRandom;
import java.util.Arrays;
import org.jgroups.Address;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * How each connection of the bus starts, before JGroups gets any byte of it:
 *
 * <pre>
 * caller  HELLO    a random value, the caller's address, the cluster's name, a proof over all of these
 * called  WELCOME  the caller's random value, one of its own, a proof over both and the HELLO
 *         REFUSAL  the caller's random value, the name of the called node's cluster
 * caller  the first sealed frame
 * </pre>
 *
 * <p>Why this is safe:
 *
 * <ul>
 *   <li>A proof requires the secret. While a cluster changes its secret, a caller proves both secrets, and the called
 *       node uses the one that it knows.
 *   <li>The keys of both directions are derived from the secret and both random values. So frames from another
 *       connection, for another receiver, or from an earlier incarnation of either node cannot be opened.
 *   <li>A caller that does not prove the secret gets nothing that was computed with it. So access to the port does not
 *       help to guess the secret.
 * </ul>
 *
 * <p>The class works on bytes and uses no sockets.
 */
final class Handshake {

    /** Maximum size of a greeting in bytes. A peer that has proven nothing gets no more memory than that. */
    static final int MAX_BYTES = 1000;

    private static final int MAGIC = 0x726e6433; // "rnd3"; another format needs another number
    private static final byte HELLO = 1;
    private static final byte WELCOME = 2;
    private static final byte REFUSAL = 3;
    private static final int NONCE_BYTES = 16;
    private static final SecureRandom RANDOM = new SecureRandom();

    private Handshake() {}

    /** The seals for both directions of a connection. */
    record Seals(FrameSeal outgoing, FrameSeal incoming) {}

    /**
     * What a node tells a caller that does not belong to its cluster.
     *
     * @param isMember whether the node is already in a cluster
     * @param node its bus address
     */
    record Refusal(ClusterMark mark, boolean isMember, Address node) {}

    /** What the caller learns from the answer: either seals or a refusal. */
    record Answer(@Nullable Seals seals, @Nullable Refusal refusal) {}

    /**
     * The answer of the called node, and what it knows about the caller.
     *
     * @param bytes the answer
     * @param seals null if the caller is refused
     * @param caller the address on which the caller claims to listen; not proven before its first sealed frame
     * @param mark the caller's cluster
     */
    record Reply(byte[] bytes, @Nullable Seals seals, IpAddress caller, ClusterMark mark) {}

    /** The caller's side. Used by one thread at a time. */
    static final class Call {
        private final BusKey key;
        private final byte[] nonce = random();
        private final byte[] hello;

        /** Creates a call from the node that listens on {@code from}. */
        Call(BusKey key, IpAddress from) {
            this.key = key;
            byte[] claim = write(out -> {
                begin(out, HELLO, nonce);
                from.writeTo(out);
                write(out, key.mark());
            });
            hello = concat(claim, key.proofs("hello", claim));
        }

        /** The first message to send. */
        byte[] hello() {
            return hello.clone();
        }

        /** Reads the answer. Throws if it does not answer this call, or proves nothing. */
        Answer answered(byte[] answer) throws IOException {
            return read(answer, this::answered);
        }

        private Answer answered(DataInputStream in) throws IOException {
            byte kind = kind(in);
            if (!Arrays.equals(nonce, in.readNBytes(NONCE_BYTES))) {
                throw new ProtocolException("an answer to another call");
            }
            if (kind == REFUSAL) {
                ClusterMark mark = readMark(in);
                return new Answer(null, new Refusal(mark, in.readBoolean(), new UUID(in.readLong(), in.readLong())));
            }
            byte[] theirNonce = in.readNBytes(NONCE_BYTES);
            check(kind == WELCOME && theirNonce.length == NONCE_BYTES, "no answer");
            byte[] proof = in.readAllBytes();
            BusKey shared = key.sharedBy(proof, proof.length == 0, "welcome", hello, theirNonce);
            if (shared == null) {
                throw new ProtocolException("a welcome without the secret");
            }
            return new Answer(seals(shared, true, hello, theirNonce), null);
        }
    }

    /**
     * Answers a HELLO on the called side.
     *
     * @param self the address on which this node listens
     * @param presence the answer to callers that do not belong to the cluster
     * @throws IOException if the bytes are not a valid greeting
     */
    static Reply answer(BusKey key, IpAddress self, Refusal presence, byte[] hello) throws IOException {
        return read(hello, in -> answer(key, self, presence, hello, in));
    }

    private static Reply answer(BusKey key, IpAddress self, Refusal presence, byte[] hello, DataInputStream in)
            throws IOException {
        check(kind(in) == HELLO, "no greeting");
        byte[] nonce = in.readNBytes(NONCE_BYTES);
        IpAddress caller = readAddress(in);
        ClusterMark theirs = readMark(in);
        byte[] claim = Arrays.copyOf(hello, hello.length - in.available());
        BusKey shared = key.mark().name().equals(theirs.name())
                ? key.sharedBy(in.readAllBytes(), !theirs.hasSecret(), "hello", claim)
                : null;
        if (shared == null) {
            return new Reply(refusal(nonce, presence), null, caller, theirs);
        }
        check(!caller.equals(self), "a call of this node itself, which somebody has sent back");
        byte[] ourNonce = random();
        byte[] welcome = write(out -> {
            begin(out, WELCOME, nonce);
            out.write(ourNonce);
            out.write(shared.proof("welcome", hello, ourNonce));
        });
        return new Reply(welcome, seals(shared, false, hello, ourNonce), caller, theirs);
    }

    private static byte[] refusal(byte[] nonce, Refusal presence) {
        UUID node = (UUID) presence.node;
        return write(out -> {
            begin(out, REFUSAL, nonce);
            write(out, presence.mark);
            out.writeBoolean(presence.isMember);
            out.writeLong(node.getMostSignificantBits());
            out.writeLong(node.getLeastSignificantBits());
        });
    }

    private static Seals seals(BusKey key, boolean isCaller, byte[] hello, byte[] nonce) {
        FrameSeal fromCaller = new FrameSeal(key.connectionKey("from caller", hello, nonce));
        FrameSeal toCaller = new FrameSeal(key.connectionKey("to caller", hello, nonce));
        return isCaller ? new Seals(fromCaller, toCaller) : new Seals(toCaller, fromCaller);
    }

    // ---- encoding --------------------------------------------------------------------------------------------------

    private interface Writer {
        void writeTo(DataOutputStream out) throws IOException;
    }

    private interface Reader<T> {
        T readFrom(DataInputStream in) throws IOException;
    }

    /** Replaces an {@link EOFException}, which would mean that the connection has ended. */
    private static <T> T read(byte[] bytes, Reader<T> reader) throws IOException {
        try {
            return reader.readFrom(new DataInputStream(new ByteArrayInputStream(bytes)));
        } catch (EOFException e) {
            throw (IOException) new ProtocolException("a greeting that ends early").initCause(e);
        }
    }

    private static byte[] write(Writer writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writer.writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void begin(DataOutputStream out, byte kind, byte[] nonce) throws IOException {
        out.writeInt(MAGIC);
        out.writeByte(kind);
        out.write(nonce);
    }

    private static byte kind(DataInputStream in) throws IOException {
        check(in.readInt() == MAGIC, "no greeting of this bus");
        return in.readByte();
    }

    private static void write(DataOutputStream out, ClusterMark mark) throws IOException {
        out.writeUTF(mark.name());
        out.writeBoolean(mark.hasSecret());
    }

    private static ClusterMark readMark(DataInputStream in) throws IOException {
        return new ClusterMark(in.readUTF(), in.readBoolean());
    }

    private static IpAddress readAddress(DataInputStream in) throws IOException {
        IpAddress address = new IpAddress();
        address.readFrom(in);
        check(address.getIpAddress() != null, "no address");
        return address;
    }

    private static void check(boolean good, String otherwise) throws IOException {
        if (!good) {
            throw new ProtocolException(otherwise);
        }
    }

    private static byte[] random() {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        return nonce;
    }

    private static byte[] concat(byte[] one, byte[] other) {
        byte[] all = Arrays.copyOf(one, one.length + other.length);
        System.arraycopy(other, 0, all, one.length, other.length);
        return all;
    }
}
