package dev.rondo.membership.bus;

import dev.rondo.membership.proto.Hello;
import dev.rondo.membership.security.ClusterSecurity;
import dev.rondo.membership.security.HelloCodec;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import org.jgroups.Message;
import org.jgroups.Version;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.Util;

/**
 * A caller that knows all about the bus, except perhaps its secret. With the secret, it is heard like a node. So a test
 * can show that only the secret keeps it out.
 */
final class Intruder implements Closeable {

    private static final int TIMEOUT_MS = 20_000;

    private final ByteArrayOutputStream recording = new ByteArrayOutputStream();
    private final Socket tcp;
    private Socket secure;

    /** Connects, and says nothing. */
    Intruder(int port) throws IOException {
        tcp = new Socket(InetAddress.getLoopbackAddress(), port) {
            @Override
            public OutputStream getOutputStream() throws IOException {
                return new FilterOutputStream(super.getOutputStream()) {
                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        recording.write(bytes, offset, length);
                        out.write(bytes, offset, length);
                    }
                };
            }
        };
        tcp.setSoTimeout(TIMEOUT_MS);
        secure = tcp;
    }

    /** Returns the answer. */
    Hello greet(Hello hello) throws IOException {
        raw(HelloCodec.encode(hello));
        return HelloCodec.read(tcp.getInputStream());
    }

    /** Continues with its own key, whatever the answer was, and claims to be the node on {@code claimedPort}. */
    void prove(ClusterSecurity own, int claimedPort) throws IOException {
        secure = own.agreeWith(own.hello()).secure(tcp, BusSocketFactory.SERVICE, true);
        IpAddress address = new IpAddress(InetAddress.getLoopbackAddress(), claimedPort);
        ByteArrayDataOutputStream bytes = new ByteArrayDataOutputStream();
        bytes.write(Connection.cookie);
        bytes.writeShort(Version.version);
        bytes.writeShort(address.serializedSize());
        address.writeTo(bytes);
        write(secure, bytes.getBuffer().bytes());
    }

    /** Sends a message to the protocols of the node. */
    void say(Message message) throws IOException {
        ByteArrayDataOutputStream bytes = new ByteArrayDataOutputStream();
        Util.writeMessage(message, bytes, message.getDest() == null);
        byte[] packet = bytes.getBuffer().bytes();
        write(
                secure,
                ByteBuffer.allocate(Integer.BYTES + packet.length)
                        .putInt(packet.length)
                        .put(packet)
                        .array());
    }

    /** Sends bytes past TLS. */
    void raw(byte[] bytes) throws IOException {
        write(tcp, bytes);
    }

    private static void write(Socket socket, byte[] bytes) throws IOException {
        try {
            socket.getOutputStream().write(bytes);
        } catch (SocketException hungUp) {
            // what the test is about
        }
    }

    /** What was sent so far, as somebody on the way sees it. */
    byte[] recording() {
        return recording.toByteArray();
    }

    /** Reads until the other side hangs up. Throws if it does not hang up. */
    void awaitHangup() throws IOException {
        try {
            tcp.getInputStream().readAllBytes();
        } catch (SocketException reset) {
            // hung up as well
        }
    }

    @Override
    public void close() throws IOException {
        tcp.close();
    }
}
