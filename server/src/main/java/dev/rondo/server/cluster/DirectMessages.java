package dev.rondo.server.cluster;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.Cluster;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries messages between the {@link SlotAuthority authorities} of two nodes, their gateways, and their {@link
 * WriteAllowances}. The first byte of a message tells them apart from each other and from the messages of replication.
 * Thread-safe.
 */
public final class DirectMessages {
    /** First byte of a message between authorities. Messages of replication begin with smaller numbers. */
    private static final byte FOR_AUTHORITY = 100;
    /** First byte of a message between gateways. */
    private static final byte FOR_GATEWAY = 101;
    /** First byte of a report of {@link WriteAllowances}. */
    private static final byte FOR_ALLOWANCES = 110;

    private final Supplier<@Nullable Cluster> bus;
    private final Supplier<SlotAuthority> authority;
    private volatile Consumer<byte[]> gateway = message -> {};
    private volatile BiConsumer<NodeId, ByteBuffer> allowances = (from, message) -> {};

    /** @param bus null before this node joins the cluster */
    DirectMessages(Supplier<@Nullable Cluster> bus, Supplier<SlotAuthority> authority) {
        this.authority = authority;
        this.bus = bus;
    }

    /** Sets the receiver of the messages that other nodes send with {@link #toGateway}. It must not block. */
    public void whenToldByGateway(Consumer<byte[]> receiver) {
        gateway = receiver;
    }

    /**
     * Sends a message to the authority of another node. The message may get lost.
     *
     * @param head the first part of the message, which {@code body} follows
     * @param isLarge whether the bus keeps the order of messages and sends lost fragments again. The call may then
     *     block. Otherwise it never blocks, but one lost fragment loses the message. The receiver must not block
     */
    public void toAuthority(NodeId to, ByteBuffer head, ByteBuffer body, boolean isLarge) {
        send(to, isLarge, mark(FOR_AUTHORITY), head, body);
    }

    /** Sends a short message to the gateway of another node. Does not wait. The message may get lost. */
    public void toGateway(NodeId to, byte[] message) {
        send(to, false, mark(FOR_GATEWAY), ByteBuffer.wrap(message));
    }

    /** Sets the receiver of the messages that other nodes send with {@link #toAllowances}. It must not block. */
    void whenToldByAllowances(BiConsumer<NodeId, ByteBuffer> receiver) {
        allowances = receiver;
    }

    /** Does not wait. The message may get lost. */
    void toAllowances(NodeId to, ByteBuffer message) {
        send(to, false, mark(FOR_ALLOWANCES), message);
    }

    private static ByteBuffer mark(byte first) {
        return ByteBuffer.wrap(new byte[] {first});
    }

    private void send(NodeId to, boolean isLarge, ByteBuffer... parts) {
        Cluster present = bus.get();
        if (present != null) {
            present.sendAnywhere(to, isLarge, parts);
        }
    }

    /** Passes on a message from another node. Returns false if the message belongs to replication. */
    boolean received(NodeId from, byte[] buffer, int offset, int length) {
        if (buffer[offset] == FOR_AUTHORITY) {
            authority.get().received(from, buffer, offset + 1, length - 1);
            return true;
        }
        if (buffer[offset] == FOR_ALLOWANCES) {
            allowances.accept(from, ByteBuffer.wrap(buffer, offset + 1, length - 1));
            return true;
        }
        if (buffer[offset] == FOR_GATEWAY) {
            gateway.accept(Arrays.copyOfRange(buffer, offset + 1, offset + length));
            return true;
        }
        return false;
    }
}
