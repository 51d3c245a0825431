package dev.rondo.server.cluster;
import dev.rondo.server.cluster.shard.WriteAllowances;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.server.cluster.routing.SlotAuthority;
import dev.rondo.server.cluster.routing.SlotClaims;
import dev.rondo.server.proto.AllowanceProtos.Report;
import dev.rondo.server.proto.ClaimProtos.Claim;
import dev.rondo.server.proto.SafetyProtos.SafetyMessage;
import dev.rondo.server.transport.Purpose;
import dev.rondo.server.transport.Transport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Carries messages between the {@link SlotAuthority authorities} of two nodes, and between other parts of theirs, such
 * as the {@link WriteAllowances}. The first byte of a message tells them apart. Thread-safe.
 */
public final class DirectMessages {
    /** First byte of a message between authorities. */
    private static final byte FOR_AUTHORITY = 100;
    /** First byte of a report of {@link WriteAllowances}. */
    private static final byte FOR_ALLOWANCES = 110;
    /** First byte of a message of the safety check. */
    private static final byte FOR_SAFETY = 113;
    /** First byte of a claim of slots. */
    private static final byte FOR_CLAIMS = 114;

    private final Transport transport;
    private final Supplier<SlotAuthority> authority;
    private final Supplier<SlotClaims> claims;
    private volatile BiConsumer<NodeId, Report> allowances = (from, message) -> {};
    private volatile BiConsumer<NodeId, SafetyMessage> safety = (from, message) -> {};

    DirectMessages(Transport transport, Supplier<SlotAuthority> authority, Supplier<SlotClaims> claims) {
        this.claims = claims;
        this.authority = authority;
        this.transport = transport;
        transport.receive(Purpose.CONTROL, this::received);
        transport.receive(Purpose.BULK, this::received);
    }

    /**
     * Sends a message to the authority of another node. The message may get lost.
     *
     * @param purpose {@link Purpose#CONTROL} or {@link Purpose#BULK}
     * @param head the first part of the message
     * @param body makes the rest, of about {@code sizeBytes}, on a thread of the transport
     */
    public void toAuthority(NodeId to, Purpose purpose, ByteBuffer head, long sizeBytes, Supplier<ByteBuffer[]> body) {
        transport.send(
                to, purpose, sizeBytes, () -> Stream.concat(Stream.of(mark(FOR_AUTHORITY), head), Stream.of(body.get()))
                        .toArray(ByteBuffer[]::new));
    }

    /** Sets the receiver of the messages that other nodes send with {@link #toAllowances}. It must not block. */
    void whenToldByAllowances(BiConsumer<NodeId, Report> receiver) {
        allowances = receiver;
    }

    /** Does not wait. The message may get lost. */
    void toAllowances(NodeId to, Report message) {
        send(to, FOR_ALLOWANCES, ByteBuffer.wrap(message.toByteArray()));
    }

    /** Sets the receiver of the messages that other nodes send with {@link #toSafetyCheck}. It must not block. */
    public void whenToldBySafetyCheck(BiConsumer<NodeId, SafetyMessage> receiver) {
        safety = receiver;
    }

    /** Does not wait. The message may get lost. */
    public void toSafetyCheck(NodeId to, SafetyMessage message) {
        send(to, FOR_SAFETY, ByteBuffer.wrap(message.toByteArray()));
    }

    /** Does not wait. The message may get lost. */
    void toClaims(NodeId to, Claim message) {
        send(to, FOR_CLAIMS, ByteBuffer.wrap(message.toByteArray()));
    }

    private static ByteBuffer mark(byte first) {
        return ByteBuffer.wrap(new byte[] {first});
    }

    private void send(NodeId to, byte kind, ByteBuffer message) {
        transport.send(to, Purpose.CONTROL, message.remaining(), () -> new ByteBuffer[] {mark(kind), message});
    }

    private void received(Identity from, byte[] message, int length) throws IOException {
        switch (message[0]) {
            case FOR_AUTHORITY -> authority.get().received(from.id(), message, 1, length - 1);
            case FOR_ALLOWANCES -> allowances.accept(from.id(), Report.parser().parseFrom(message, 1, length - 1));
            case FOR_SAFETY -> safety.accept(from.id(), SafetyMessage.parser().parseFrom(message, 1, length - 1));
            case FOR_CLAIMS -> claims.get().received(from.id(), Claim.parser().parseFrom(message, 1, length - 1));
            default -> throw new IOException("unknown message " + message[0]);
        }
    }
}
