package dev.rondo.membership.bus;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import dev.rondo.membership.security.Agreement;
import dev.rondo.membership.security.ClusterSecurity;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import org.jgroups.BytesMessage;
import org.jgroups.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;

/** Buses on loopback without the membership thread, and callers that only pretend to be nodes. */
@Timeout(120)
abstract class BusFixture {

    static final ClusterSecurity OPEN = ClusterSecurity.of("rondo");
    static final ClusterSecurity SECRET = ClusterSecurity.of("rondo", "the secret of the nodes");

    final LocalCluster ports = new LocalCluster();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /**
     * The first TLS handshake of a JVM loads several hundred classes. On a busy machine, that can take longer than a
     * handshake may. A node then calls again, but these tests call once. So the first one runs here, without a limit.
     */
    @BeforeAll
    static void loadTls() throws Exception {
        Agreement agreement = SECRET.agreeWith(SECRET.hello());
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket caller = new Socket(listener.getInetAddress(), listener.getLocalPort());
                Socket called = listener.accept()) {
            FutureTask<Socket> answer =
                    new FutureTask<>(() -> agreement.secure(called, BusSocketFactory.SERVICE, false));
            new Thread(answer).start();
            agreement.secure(caller, BusSocketFactory.SERVICE, true);
            answer.get();
        }
    }

    /** A bus, and what it has told. Refusals serve as messages with any text. */
    static final class Node implements Bus.Listener {
        final Identity identity;
        final int port;
        final Queue<String> heard = new ConcurrentLinkedQueue<>();
        final Queue<Identity> closed = new ConcurrentLinkedQueue<>();
        final Set<NodeId> everSeen = ConcurrentHashMap.newKeySet();
        volatile List<Identity> members = List.of();
        final Bus bus;

        Node(BusConfig config) throws IOException {
            port = config.busPort();
            identity = Identity.of(LocalCluster.member(port, port));
            bus = new Bus(NodeRuntime.system(), GroupChannel.jgroups(NodeRuntime.system()), config, identity, this);
        }

        JGroupsChannel channel() {
            return (JGroupsChannel) bus.channel();
        }

        @Override
        public void view(Bus.ViewOfBus view) {
            members = view.members();
            members.forEach(each -> everSeen.add(each.id()));
        }

        @Override
        public void received(Identity from, ControlMessage message) {
            heard.add(message.getRefusal());
        }

        @Override
        public void socketsClosed(Identity member, boolean answered) {
            if (!answered) {
                closed.add(member);
            }
        }
    }

    Node start(ClusterSecurity security, Node... seeds) throws IOException {
        return start(config(ports.freeBusPort(), security, seeds));
    }

    Node start(BusConfig config) throws IOException {
        Node node = new Node(config);
        opened.push(node.bus);
        return node;
    }

    static BusConfig config(int port, ClusterSecurity security, Node... seeds) {
        List<String> addresses =
                Arrays.stream(seeds).map(seed -> "127.0.0.1:" + seed.port).toList();
        return LocalCluster.config(port, addresses).withSecurity(security);
    }

    /** A caller that has said nothing yet. */
    Intruder caller(Node victim) throws IOException {
        Intruder intruder = new Intruder(victim.port);
        opened.push(intruder);
        return intruder;
    }

    /** A caller that has finished its handshake. */
    Intruder insider(Node victim, ClusterSecurity security) throws IOException {
        Intruder intruder = caller(victim);
        intruder.greet(security.hello());
        intruder.prove(security, ports.freeBusPort());
        return intruder;
    }

    static Identity ghost(int number) {
        return Identity.of(LocalCluster.member(number, 19_999));
    }

    static Message words(String text) {
        return unreliable(ControlCodec.refusal(text).toByteArray());
    }

    static Message unreliable(byte[] content) {
        return new BytesMessage(null, content)
                .setSrc(BusAddress.create(ghost(9), ClusterVersion.CURRENT, false))
                .setFlag(Message.Flag.NO_RELIABILITY, Message.Flag.OOB);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        ports.close();
    }
}
