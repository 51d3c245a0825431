package dev.rondo.membership.bus;

import dev.rondo.membership.bus.Handshake.Answer;
import dev.rondo.membership.bus.Handshake.Reply;
import dev.rondo.membership.bus.Handshake.Seals;
import dev.rondo.membership.bus.data.Opening;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jgroups.Address;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.blocks.cs.NioConnection;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/**
 * A connection that counts only after the other end has proven that it knows the cluster's secret; see
 * {@link Handshake}. Until then it has no peer, replaces no other connection, and accepts no more than
 * {@link Handshake#MAX_BYTES}. Outgoing messages wait.
 *
 * <p>One thread of the server reads all connections. Any thread may send, under the JGroups lock of the connection.
 */
final class SealedConnection extends NioConnection {

    private enum State {
        /** This node has called and waits for the answer. */
        CALLING,
        /** Another node has called and has sent nothing yet. */
        CALLED,
        /** This node has answered the caller, which has sent no sealed frame yet. */
        ANSWERED,
        /** Both ends have proven that they know the secret. */
        OPEN,
        /** The socket belongs to a {@link DataSocket} now. For JGroups, this connection is closed. */
        HANDED_OVER
    }

    /** JGroups keeps the length of a frame and its content in separate buffers. */
    private static final int BUFFERS_OF_A_FRAME = 2;

    private final SealedServer home;
    private final Handshake.@Nullable Call call;
    private final long madeNs = System.nanoTime();
    private final AtomicInteger silentLooks = new AtomicInteger();
    private volatile State state;

    // Confined to the reading thread.
    private @Nullable FrameSeal incoming;
    private @Nullable IpAddress caller;

    // Guarded by the send lock.
    private @Nullable FrameSeal outgoing;
    private final Queue<byte[]> waiting = new ArrayDeque<>();
    private @Nullable Connection successor;

    /** Creates a connection to {@code peer}, which is not connected yet. */
    SealedConnection(IpAddress peer, SealedServer home) throws Exception {
        super(peer, home);
        this.home = home;
        call = new Handshake.Call(home.key(), home.address());
        state = State.CALLING;
        message_reader.maxLength(Handshake.MAX_BYTES);
    }

    /** Creates a connection from an accepted socket. */
    SealedConnection(SocketChannel accepted, SealedServer home) throws Exception {
        super(accepted, home);
        this.home = home;
        call = null;
        state = State.CALLED;
        message_reader.maxLength(Handshake.MAX_BYTES);
    }

    boolean isProven() {
        return state == State.OPEN;
    }

    /** A connection counts as closed after its handover. Otherwise JGroups would close the socket. */
    @Override
    public boolean isClosed() {
        return state == State.HANDED_OVER || super.isClosed();
    }

    /** Whether the other end has sent a valid greeting, which may be a recording. */
    boolean hasGreeted() {
        return state == State.ANSWERED;
    }

    /** Whether the machine at the other end has not accepted the call yet. */
    boolean isDialing() {
        return channel.isConnectionPending();
    }

    /** Returns how often this method was called since the last frame arrived, including this call. */
    int countSilence() {
        return silentLooks.incrementAndGet();
    }

    long ageNs(long nowNs) {
        return nowNs - madeNs;
    }

    /** The address of the other end, according to the socket. */
    String remote() {
        return String.valueOf(channel.socket().getRemoteSocketAddress());
    }

    @Override
    public void connect(Address destination) throws Exception {
        connect(destination, false); // without the greeting of JGroups, which proves nothing
        if (call != null) {
            transmit(call.hello());
        }
    }

    // ---- sending ---------------------------------------------------------------------------------------------------

    @Override
    public void send(ByteBuffer content) throws Exception {
        send_lock.lock();
        try {
            if (outgoing != null) {
                seal(outgoing, content.array(), content.arrayOffset() + content.position(), content.remaining());
            } else if (successor != null) {
                successor.send(content);
            } else if (waiting.size() < home.maxSendBuffers()) {
                byte[] copy = new byte[content.remaining()];
                content.get(copy);
                waiting.add(copy);
            }
        } finally {
            send_lock.unlock();
        }
    }

    /**
     * Seals a frame and sends it. JGroups copies what the socket does not accept at once, so the seal can reuse its
     * buffer.
     *
     * <p>If the other end accepts nothing for long, messages are dropped, and the protocols above send them again. This
     * must happen before they are sealed, because no sealed frame may be missing.
     */
    private void seal(FrameSeal seal, byte[] content, int offset, int length) throws Exception {
        if (send_buf.size() + BUFFERS_OF_A_FRAME <= BUFFERS_OF_A_FRAME * home.maxSendBuffers()) {
            send(seal.seal(content, offset, length), true);
        }
    }

    private void transmit(byte[] handshake) throws Exception {
        send(ByteBuffer.wrap(handshake), true);
    }

    private void beginSealing(FrameSeal seal) throws Exception {
        send_lock.lock();
        try {
            outgoing = seal;
            if (call != null) {
                seal(seal, new byte[0], 0, 0); // proves to the called node that the caller is not a recording
            }
            for (byte[] each = waiting.poll(); each != null; each = waiting.poll()) {
                seal(seal, each, 0, each.length);
            }
        } finally {
            send_lock.unlock();
        }
    }

    /** Passes waiting and later messages to another connection to the same node, which replaces this one. */
    void giveWaitingTo(Connection other) throws Exception {
        send_lock.lock();
        try {
            successor = other;
            for (byte[] each = waiting.poll(); each != null; each = waiting.poll()) {
                other.send(each, 0, each.length);
            }
        } finally {
            send_lock.unlock();
        }
    }

    // ---- receiving -------------------------------------------------------------------------------------------------

    /** Reads all available frames. Called by the thread that reads all connections. */
    @Override
    public void read() {
        try {
            ByteBuffer read = message_reader.readMessage();
            while (read != null) {
                take(read.array(), read.arrayOffset() + read.position(), read.remaining());
                read = isClosed() ? null : message_reader.readMessage();
            }
        } catch (SocketException | EOFException | ClosedChannelException e) {
            home.closeConnection(this);
        } catch (Exception e) {
            home.distrust(this, e);
            home.closeConnection(this);
        }
    }

    private void take(byte[] buffer, int offset, int length) throws Exception {
        silentLooks.lazySet(0);
        switch (state) {
            case CALLED -> answer(Arrays.copyOfRange(buffer, offset, offset + length));
            case CALLING -> answered(Arrays.copyOfRange(buffer, offset, offset + length));
            case ANSWERED -> proven(open(buffer, offset, length));
            case OPEN -> deliver(open(buffer, offset, length));
            case HANDED_OVER -> throw new IllegalStateException("the socket is no longer read here");
        }
    }

    /** Handles the caller's first sealed frame, which also tells what the connection is for. */
    private void proven(ByteBuffer content) throws IOException {
        Opening opening = Opening.of(content);
        if (opening != null) {
            handOver(opening);
            return;
        }
        peer_addr = caller;
        begin();
        home.proven(this);
        deliver(content);
    }

    /** No bytes are left behind here, because the caller sends no more until it has an answer. */
    private void handOver(Opening opening) throws IOException {
        Seals seals = new Seals(Objects.requireNonNull(outgoing), Objects.requireNonNull(incoming));
        state = State.HANDED_OVER;
        key.cancel();
        try {
            home.dataConnections().take(opening, Objects.requireNonNull(caller), channel, seals);
        } catch (IOException | RuntimeException | Error e) {
            Util.close(channel);
            throw e;
        }
    }

    private void answer(byte[] hello) throws Exception {
        Reply reply = home.answer(hello);
        transmit(reply.bytes());
        Seals seals = reply.seals();
        if (seals == null) {
            home.closeConnection(this);
            return;
        }
        incoming = seals.incoming();
        caller = reply.caller();
        beginSealing(seals.outgoing());
        state = State.ANSWERED;
    }

    private void answered(byte[] bytes) throws Exception {
        if (call == null) {
            throw new IllegalStateException("nobody was called");
        }
        Answer answer = call.answered(bytes);
        if (answer.refusal() != null) {
            home.refused((IpAddress) peer_addr, answer.refusal());
            home.closeConnection(this, false);
        } else if (answer.seals() != null) {
            incoming = answer.seals().incoming();
            begin();
            beginSealing(answer.seals().outgoing());
        }
    }

    private void begin() {
        message_reader.maxLength(SealedServer.MAX_FRAME_BYTES);
        state = State.OPEN;
    }

    private ByteBuffer open(byte[] buffer, int offset, int length) throws IOException {
        if (incoming == null) {
            throw new ProtocolException("a frame before the greeting");
        }
        return incoming.open(buffer, offset, length, home.room(length));
    }

    private void deliver(ByteBuffer content) {
        if (content.hasRemaining()) {
            home.receiver()
                    .receive(
                            peer_addr,
                            content.array(),
                            content.arrayOffset() + content.position(),
                            content.remaining());
        }
    }
}
