package dev.rondo.membership.bus;

import dev.rondo.membership.bus.Handshake.Call;
import dev.rondo.membership.bus.Handshake.Refusal;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * All parsers of bytes from the bus's sockets, for fuzzers. Each method accepts any bytes. It returns or throws an
 * {@link IOException}, and throws nothing else. It allocates at most {@link #MAX_ALLOCATED_BYTES}, however short the
 * input is.
 */
public final class BusParsers {

    /** Maximum number of bytes that a parser allocates for an input of up to 100 KB. */
    public static final int MAX_ALLOCATED_BYTES = 4 * SealedServer.MAX_FRAME_BYTES;

    static final IpAddress HERE = new IpAddress(InetAddress.getLoopbackAddress(), 17_000);
    static final IpAddress THERE = new IpAddress(InetAddress.getLoopbackAddress(), 17_001);

    /** Offset of the caller's random value in a greeting and in its answer. */
    private static final int NONCE_AT = 5;

    private static final int NONCE_BYTES = 16;

    private static final BusKey OPEN = key(null);
    private static final BusKey SECRET = key("s3cret");

    private BusParsers() {}

    static BusKey key(@Nullable String secret) {
        try {
            return BusKey.of("rondo", secret);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Parses the first frame of a connection, from a caller that has proven nothing. */
    public static void hello(byte[] bytes) throws IOException {
        for (BusKey key : new BusKey[] {OPEN, SECRET}) {
            Handshake.answer(key, HERE, new Refusal(key.mark(), true, new UUID(1, 2)), bytes);
        }
    }

    /**
     * Parses the first frame from a called node, which has proven nothing. The bytes count as an answer to this call.
     */
    public static void answer(byte[] bytes) throws IOException {
        for (BusKey key : new BusKey[] {OPEN, SECRET}) {
            Call call = new Call(key, HERE);
            byte[] answer = bytes.clone();
            if (answer.length >= NONCE_AT + NONCE_BYTES) {
                System.arraycopy(call.hello(), NONCE_AT, answer, NONCE_AT, NONCE_BYTES);
            }
            call.answered(answer);
        }
    }

    /** Opens a sealed frame. */
    public static void frame(byte[] bytes) throws IOException {
        FrameSeal seal = new FrameSeal(SECRET.connectionKey("test", new byte[NONCE_BYTES]));
        seal.open(bytes, 0, bytes.length, new byte[bytes.length]);
    }

    /** Parses a single message, without the three bytes that JGroups puts in front of it. */
    public static void message(byte[] bytes) throws IOException {
        MessageForms.message(in(bytes));
    }

    /** Parses several messages, without the three bytes that JGroups puts in front of them. */
    public static void batch(byte[] bytes) throws IOException {
        MessageForms.batches(in(bytes), false);
    }

    /** Parses a message on the port of failure detection. */
    public static void detection(byte[] bytes) throws IOException {
        MessageForms.empty(in(bytes));
    }

    /** Parses the content of a message that asks for nodes or names some. */
    public static void discovery(byte[] bytes) throws IOException {
        MessageForms.discovery(bytes, 0, bytes.length);
    }

    /** Parses the content of a message between nodes of the cluster. The first byte is its kind. */
    public static void mail(byte[] bytes) throws IOException {
        MailKind kind = bytes.length == 0 ? null : MailKind.of(bytes[0]);
        if (kind == null) {
            return;
        }
        byte[] body = Arrays.copyOfRange(bytes, 1, bytes.length);
        switch (kind) {
            case REPORT_REQUEST -> Mail.readRequest(body, 0, body.length);
            case REPORT -> Mail.readReport(body, 0, body.length);
            case TABLE -> Mail.readTable(body, 0, body.length);
            case REFUSED -> Mail.readSentence(body, 0, body.length);
            case MEMBERSHIP_CHECK -> Mail.readMembershipCheck(body, 0, body.length);
            case MEMBERSHIP_STATUS -> Mail.readMembershipStatus(body, 0, body.length);
            case CONDITION -> Mail.readCondition(body, 0, body.length);
            case LEAVE, APPLICATION -> {}
        }
    }

    private static ByteArrayDataInputStream in(byte[] bytes) throws EOFException {
        if (bytes.length == 0) {
            throw new EOFException("nothing, which the bus does not deliver");
        }
        return new ByteArrayDataInputStream(bytes, 0, bytes.length);
    }
}
