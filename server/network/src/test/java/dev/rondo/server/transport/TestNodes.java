package dev.rondo.server.transport;

import static org.awaitility.Awaitility.await;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.security.ClusterSecurity;
import dev.rondo.server.net.FreePorts;
import dev.rondo.server.net.Sockets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Transports on loopback. Their messages begin with a number. */
final class TestNodes implements AutoCloseable {
    static final ClusterSecurity OPEN = ClusterSecurity.of("test");
    static final ClusterSecurity SECRET = ClusterSecurity.of("test", "a secret that is long enough");

    private final List<Runnable> closers = new ArrayList<>();

    static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(5))
                .until(condition);
    }

    Node start(ClusterSecurity security) throws IOException {
        Node node = new Node();
        closers.add(node.transport::close);
        node.transport.listen(node.address, security);
        return node;
    }

    /** Leads the calls of one node to another through a proxy. */
    FaultyProxy proxy(Node from, Node to) throws IOException {
        FaultyProxy proxy = new FaultyProxy(to.address);
        closers.add(proxy::close);
        from.directory.put(to.id, proxy.address());
        return proxy;
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }

    static final class Node {
        final NodeId id = NodeId.random(new Random());
        final Identity identity = new Identity(id, 1);
        final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.takeOne());
        final Map<NodeId, InetSocketAddress> directory = new ConcurrentHashMap<>();
        final Transport transport = new Transport(Sockets.system(), identity, directory::get);

        /** Sets the view. */
        void sees(Node... others) {
            Map<NodeId, Long> members = new HashMap<>();
            directory.clear();
            for (Node other : others) {
                directory.put(other.id, other.address);
                members.put(other.id, other.identity.incarnation());
            }
            transport.membersChanged(members);
        }

        /** The numbers of the messages that arrive from now on. */
        List<Integer> collect(Purpose purpose) {
            return collect(purpose, CompletableFuture.completedFuture(null));
        }

        /** The same, but the handler then blocks until the gate opens. */
        List<Integer> collect(Purpose purpose, CompletableFuture<Void> gate) {
            List<Integer> numbers = new CopyOnWriteArrayList<>();
            transport.receive(purpose, (from, message, length) -> {
                numbers.add(ByteBuffer.wrap(message).getInt());
                gate.join();
            });
            return numbers;
        }

        boolean send(Node to, Purpose purpose, int number) {
            return send(to, purpose, number, Integer.BYTES);
        }

        boolean send(Node to, Purpose purpose, int number, int length) {
            return transport.send(
                    to.id, purpose, ByteBuffer.allocate(length).putInt(number).array(), length);
        }

        TransportStats stats() {
            return transport.stats();
        }
    }
}
