package dev.rondo.membership.bus;

import dev.rondo.membership.bus.Handshake.Seals;
import dev.rondo.membership.bus.data.DataConnection;
import dev.rondo.membership.bus.data.DataLinks;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Util;

/**
 * A data connection over a blocking socket. It goes to the bus port, and has the {@link Handshake} and the sealed
 * frames of all connections there.
 *
 * <p>A link that is {@linkplain BrokenLinks broken on purpose} closes the connection if it is broken in the direction
 * of the messages. In the other direction, it drops the answers. Receipts still pass, so that a cut in one direction
 * does not stop the messages of the other one.
 */
final class DataSocket implements DataConnection {
    private static final int MAX_FRAME_BYTES = DataLinks.MAX_MESSAGE_BYTES + FrameSeal.TAG_BYTES;
    /** Enough for a usual message. What is read beyond a frame must be moved to the front of the buffer later. */
    private static final int READ_AHEAD_BYTES = 16 * 1024;

    /**
     * What all data connections of a node share.
     *
     * @param address the address of the node's bus port
     * @param invalidFrames counts frames that are forged or too long
     */
    record Home(BusKey key, IpAddress address, BrokenLinks brokenLinks, RareWarning invalidFrames) {}

    private final SocketChannel channel;
    private final Home home;
    private final IpAddress peer;
    private final boolean isCaller;
    private Seals seals = new Seals(new FrameSeal(null), new FrameSeal(null)); // the handshake is not sealed

    // Confined to the thread that reads.
    private ByteBuffer input = ByteBuffer.allocate(Handshake.MAX_BYTES).flip();
    private byte[] opened = {};

    // Confined to the thread that writes.
    private final ByteBuffer[] output = {ByteBuffer.allocate(Integer.BYTES), ByteBuffer.allocate(0)};

    private DataSocket(SocketChannel channel, Home home, IpAddress peer, boolean isCaller) {
        this.channel = channel;
        this.home = home;
        this.peer = peer;
        this.isCaller = isCaller;
    }

    /** Creates a connection that is not connected yet. */
    static DataSocket to(IpAddress peer, Home home) throws IOException {
        return new DataSocket(SocketChannel.open(), home, peer, true);
    }

    /** Continues a connection that the bus port has accepted. No selector may use the channel any more. */
    static DataSocket from(IpAddress peer, Home home, SocketChannel channel, Seals seals) throws IOException {
        channel.configureBlocking(true);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        DataSocket socket = new DataSocket(channel, home, peer, false);
        socket.seals = seals;
        return socket;
    }

    @Override
    public void connect() throws IOException {
        requireLink();
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        channel.bind(new InetSocketAddress(home.address.getIpAddress(), 0));
        channel.connect(new InetSocketAddress(peer.getIpAddress(), peer.getPort()));
        Handshake.Call call = new Handshake.Call(home.key, home.address);
        byte[] hello = call.hello();
        write(hello, hello.length);
        ByteBuffer frame = read();
        byte[] answer = new byte[frame.remaining()];
        frame.get(answer);
        Seals agreed = call.answered(answer).seals();
        if (agreed == null) {
            throw new ProtocolException("the node at " + peer + " belongs to another cluster");
        }
        seals = agreed;
    }

    @Override
    public void write(byte[] bytes, int length) throws IOException {
        requireLink();
        ByteBuffer frame = seals.outgoing().seal(bytes, 0, length);
        output[0].clear().putInt(0, frame.remaining());
        output[1] = frame;
        while (output[0].hasRemaining() || frame.hasRemaining()) {
            channel.write(output);
        }
    }

    @Override
    public ByteBuffer read() throws IOException {
        try {
            return readFrame();
        } catch (ProtocolException e) {
            home.invalidFrames.happened(peer + ", " + e);
            throw e;
        }
    }

    private ByteBuffer readFrame() throws IOException {
        if (!channel.isOpen()) { // the input may have further frames
            throw new ClosedChannelException();
        }
        fill(Integer.BYTES);
        int length = input.getInt(input.position());
        if (length < 0 || length > (isCaller ? Handshake.MAX_BYTES : MAX_FRAME_BYTES)) {
            throw new ProtocolException("a frame of " + length + " bytes");
        }
        fill(Integer.BYTES + length);
        requireLink();
        int from = input.position() + Integer.BYTES;
        input.position(from + length);
        if (opened.length < length && seals.incoming().isEncrypting()) {
            opened = new byte[input.capacity()];
        }
        return seals.incoming().open(input.array(), from, length, opened);
    }

    /** Reads until the input has this number of bytes. */
    private void fill(int bytes) throws IOException {
        if (input.remaining() >= bytes) {
            return;
        }
        if (input.capacity() < bytes) {
            input = ByteBuffer.allocate(Math.min(2 * bytes, Integer.BYTES + MAX_FRAME_BYTES))
                    .put(input);
        } else {
            input.compact();
        }
        input.limit(Math.min(input.capacity(), bytes + READ_AHEAD_BYTES));
        while (input.position() < bytes) {
            if (channel.read(input) < 0) {
                throw new EOFException("closed by " + peer);
            }
        }
        input.flip();
    }

    private void requireLink() throws IOException {
        if (isCaller ? home.brokenLinks.dropsTo(peer) : home.brokenLinks.dropsFrom(peer)) {
            throw new IOException("the link is broken on purpose");
        }
    }

    @Override
    public boolean dropsAnswers() {
        return isCaller ? home.brokenLinks.dropsFrom(peer) : home.brokenLinks.dropsTo(peer);
    }

    @Override
    public void close() {
        Util.close(channel);
    }
}
