package dev.rondo.membership.bus;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.Bus.ViewOfBus;
import dev.rondo.membership.bus.data.DataLinks;
import dev.rondo.membership.bus.data.Opening;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.FD_SOCK2.FdHeader;
import org.jgroups.protocols.UNICAST4;
import org.jgroups.protocols.UnicastHeader;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What somebody can do who reaches the ports of a running bus, and knows all of it but the secret. */
@Timeout(120)
class UntrustedPeersTest {

    private static final short MEMBERSHIP = ClassConfigurator.getProtocolId(GMS.class);
    private static final short UNICAST = ClassConfigurator.getProtocolId(UNICAST4.class);
    private static final String SECRET = "s3cret";
    private static final int HUNDRED_MEGABYTES = 100_000_000;

    private final LocalCluster ports = new LocalCluster();
    private final Deque<Node> nodes = new ArrayDeque<>();

    /** A bus, and what it has told. */
    private static final class Node implements Bus.Listener {
        final Identity identity;
        final int port;
        final Queue<String> heard = new ConcurrentLinkedQueue<>();
        final Queue<Identity> closed = new ConcurrentLinkedQueue<>();
        final Set<NodeId> everSeen = ConcurrentHashMap.newKeySet();
        volatile CompletableFuture<Void> thaw = CompletableFuture.completedFuture(null);
        volatile List<Identity> members = List.of();
        final Bus bus;

        Node(int number, int port, @Nullable String secret, List<Node> seeds) throws IOException {
            this.port = port;
            identity = Identity.of(LocalCluster.member(number, port));
            List<String> addresses =
                    seeds.stream().map(seed -> "127.0.0.1:" + seed.port).toList();
            bus = new Bus(LocalCluster.config(port, addresses).withSecret(secret), identity, this);
        }

        @Override
        public void view(ViewOfBus view) {
            members = view.members();
            members.forEach(each -> everSeen.add(each.id()));
        }

        @Override
        public void mail(Identity from, MailKind kind, byte[] buffer, int offset, int length) {}

        @Override
        public void socketsClosed(Identity member, boolean answered) {
            closed.add(member);
        }

        @Override
        public void application(Identity from, byte[] buffer, int offset, int length) {
            heard.add(new String(buffer, offset, length, StandardCharsets.UTF_8));
            thaw.join();
        }
    }

    private Node start(@Nullable String secret, Node... seeds) throws IOException {
        Node node = new Node(nodes.size() + 1, ports.freeBusPort(), secret, List.of(seeds));
        nodes.push(node);
        return node;
    }

    @AfterEach
    void stop() {
        nodes.forEach(node -> node.bus.close());
        ports.close();
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(10))
                .until(condition);
    }

    private static BusKey key(@Nullable String secret) throws GeneralSecurityException {
        return BusKey.of("rondo", secret);
    }

    private static Identity ghost(int number) {
        return Identity.of(LocalCluster.member(number, 19_999));
    }

    private Intruder intruder(Node victim, @Nullable String secret) throws Exception {
        return Intruder.handshake(victim.port, ports.freeBusPort(), key(secret));
    }

    private static Message request(byte type, @Nullable Address of) {
        return new EmptyMessage()
                .setSrc(of)
                .setFlag(Message.Flag.NO_RELIABILITY, Message.Flag.OOB)
                .putHeader(MEMBERSHIP, new GMS.GmsHeader(type, of));
    }

    private static Message words(String text) {
        byte[] bytes = ("." + text).getBytes(StandardCharsets.UTF_8);
        bytes[0] = MailKind.APPLICATION.code();
        return new BytesMessage(null, bytes)
                .setSrc(BusAddress.create(ghost(9)))
                .setFlag(Message.Flag.NO_RELIABILITY, Message.Flag.OOB);
    }

    private void sayWithTheSecret(Node to, @Nullable String secret, Message message) throws Exception {
        try (Intruder member = intruder(to, secret)) {
            member.say(message);
            member.say(words("done"));
            eventually(() -> to.heard.remove("done"));
        }
    }

    /** After a new view the node hangs up on who is not in it, so nothing can be said behind the request. */
    private void requestWithTheSecret(Node to, Message request, Callable<Boolean> effect) throws Exception {
        try (Intruder member = intruder(to, SECRET)) {
            member.say(request);
            eventually(effect);
        }
    }

    @Test
    void aForgedJoinBringsNobodyIn() throws Exception {
        Node node = start(SECRET);
        try (Intruder intruder = intruder(node, "guess")) {
            intruder.say(request(GMS.GmsHeader.JOIN_REQ, BusAddress.create(ghost(7))));
            intruder.awaitHangup();
        }
        Message join = request(GMS.GmsHeader.JOIN_REQ, BusAddress.create(ghost(8)));
        requestWithTheSecret(node, join, () -> node.everSeen.contains(ghost(8).id()));
        assertFalse(node.everSeen.contains(ghost(7).id()));
    }

    /** Continues after the opening of a data connection, and sends a message. */
    private static void sendData(Intruder intruder, Node to, String text) throws IOException {
        intruder.frame();
        intruder.say(new byte[Long.BYTES]);
        intruder.say(text.getBytes(StandardCharsets.UTF_8));
        eventually(() -> to.heard.contains(text));
    }

    @Test
    void aDataConnectionNeedsTheSecretAndEndsAtAForgedOrHugeFrame() throws Exception {
        Node node = start(SECRET);
        byte[] opening = new Opening(ghost(7), node.identity, 1).bytes();
        try (Intruder intruder = intruder(node, "guess")) {
            intruder.say(opening);
            assertThrows(IOException.class, intruder::frame);
        }
        for (int length : List.of(20, HUNDRED_MEGABYTES, -5)) {
            try (Intruder member = intruder(node, SECRET)) {
                member.say(opening);
                sendData(member, node, "before " + length);
                member.raw(ByteBuffer.allocate(24).putInt(length).array());
                member.awaitHangup();
            }
        }
        assertEquals(3, node.heard.size());
    }

    @Test
    void aNodeThatJoinsAnewSuspectsNobody() throws Exception {
        Node other = start(null);
        Node node = start(null, other);

        for (int i = 0; i < 20; i++) {
            node.bus.rejoin();
            eventually(() -> node.members.size() == 2 && other.members.size() == 2);
        }

        assertEquals(List.of(), List.copyOf(node.closed));
    }

    @Test
    void aNodeOutsideOfTheViewCannotMakeOthersSuspects() {
        SealedDetection detection = new SealedDetection();
        FdHeader report = new FdHeader(FdHeader.SUSPECT).mbrs(new ArrayList<>(List.of(UUID.randomUUID())));

        detection.handle(report, UUID.randomUUID());

        assertEquals(0, detection.getNumSuspectedMembers());
    }

    @Test
    void aStalledDataConnectionIsReplacedAfterARejoinToo() throws Exception {
        Node other = start(SECRET);
        Node node = start(SECRET, other);
        node.bus.rejoin();
        eventually(() -> node.members.size() == 2);
        other.thaw = new CompletableFuture<>();
        assertTrue(node.bus.sendData(other.identity.id(), new byte[] {'a'}, 0, 1));
        eventually(() -> other.heard.size() == 1);

        eventually(() -> node.bus.brokenDataConnections() == 1);

        other.thaw.complete(null);
        assertTrue(node.bus.sendData(other.identity.id(), new byte[] {'b'}, 0, 1));
        eventually(() -> other.heard.size() >= 2);
        assertEquals(List.of("a", "b"), List.copyOf(other.heard));
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = SECRET)
    void dataOfAllSizesArrivesAcrossABrokenLink(@Nullable String secret) throws Exception {
        Node node = start(secret);
        Node other = start(secret, node);
        eventually(() -> node.members.size() == 2);
        Member sender = LocalCluster.member(1, node.port);
        List<String> texts = new ArrayList<>();
        for (int bytes = DataLinks.MAX_MESSAGE_BYTES; bytes > 0; bytes = bytes * 3 / 4) {
            texts.add(0, Character.toString('a' + texts.size() % 26).repeat(bytes));
        }
        texts.addAll(List.copyOf(texts));

        for (int i = 0; i < texts.size(); i++) {
            if (i == texts.size() / 2) {
                eventually(() -> other.heard.size() == texts.size() / 2);
                other.bus.brokenLinks().cut(sender, new IpAddress("127.0.0.1", node.port), LinkCut.BOTH);
            }
            byte[] bytes = texts.get(i).getBytes(StandardCharsets.UTF_8);
            assertTrue(node.bus.sendData(other.identity.id(), bytes, 0, bytes.length));
            if (i == texts.size() - 2) {
                assertEquals(texts.size() / 2, other.heard.size());
                other.bus.brokenLinks().heal(sender.id());
            }
        }

        eventually(() -> other.heard.size() >= texts.size());
        assertEquals(texts, List.copyOf(other.heard));
    }

    @Test
    void aForgedLeaveTakesNobodyOut() throws Exception {
        Node node = start(SECRET);
        Node other = start(SECRET, node);
        eventually(() -> node.members.size() == 2);
        Message farewell = request(GMS.GmsHeader.LEAVE_REQ, node.bus.address(other.identity));
        try (Intruder intruder = intruder(node, "guess")) {
            intruder.say(farewell);
            intruder.awaitHangup();
        }
        Message join = request(GMS.GmsHeader.JOIN_REQ, BusAddress.create(ghost(8)));
        requestWithTheSecret(node, join, () -> node.everSeen.contains(ghost(8).id()));
        assertTrue(node.members.contains(other.identity));

        requestWithTheSecret(node, farewell, () -> !node.members.contains(other.identity));
    }

    @Test
    void whatWasRecordedIsNeverHeardAgain() throws Exception {
        Node node = start(SECRET);
        Node other = start(SECRET, node);
        byte[] recording;
        try (Intruder member = intruder(node, SECRET)) {
            member.say(words("once"));
            eventually(() -> node.heard.contains("once"));
            recording = member.recording();
        }
        replay(recording, node);
        assertEquals(List.of("once"), List.copyOf(node.heard));
        replay(recording, other);
        assertEquals(List.of(), List.copyOf(other.heard));

        node.bus.close();
        nodes.remove(node);
        Node reborn = new Node(1, node.port, SECRET, List.of(other));
        nodes.push(reborn);
        replay(recording, reborn);
        assertEquals(List.of(), List.copyOf(reborn.heard));
    }

    private void replay(byte[] recording, Node to) throws Exception {
        try (Intruder intruder = new Intruder(to.port)) {
            intruder.raw(recording);
            intruder.awaitHangup();
        }
        sayWithTheSecret(to, SECRET, words("after the recording"));
        assertTrue(to.heard.remove("after the recording"));
    }

    @Test
    void whoClaimsToBeAMemberDoesNotTakeItsConnections() throws Exception {
        Node one = start(SECRET);
        Node two = start(SECRET, one);
        eventually(() -> one.members.size() == 2 && two.members.size() == 2);
        await().pollDelay(Duration.ofMillis(500)).until(() -> true); // failure detection has connected
        one.closed.clear();
        two.closed.clear();
        for (int offset : new int[] {0, BusConfig.FAILURE_PORT_OFFSET}) {
            for (Node victim : List.of(one, two)) {
                int claimed = (victim == one ? two : one).port + offset;
                try (Intruder intruder = Intruder.handshake(victim.port + offset, claimed, key("guess"))) {
                    intruder.say(words("I am the other"));
                    intruder.awaitHangup();
                }
            }
        }
        await().during(Duration.ofSeconds(1))
                .atMost(Duration.ofSeconds(3))
                .until(() -> one.closed.isEmpty() && two.closed.isEmpty());
        assertEquals(2, one.members.size());
    }

    @Test
    void aFrameThatAnnouncesAHundredMegabytesGetsNoMemory() throws Exception {
        Node node = start(SECRET);
        for (int port : new int[] {node.port, node.port + BusConfig.FAILURE_PORT_OFFSET}) {
            long before = allocatedByReaders();
            try (Intruder intruder = new Intruder(port)) {
                intruder.raw(new byte[] {5, (byte) 0xf5, (byte) 0xe1, 0, 1, 2, 3}); // the length, and a beginning
                intruder.awaitHangup();
            }
            assertTrue(allocatedByReaders() - before < HUNDRED_MEGABYTES / 100);
        }
    }

    /** Bytes on the heap and outside that the threads took which read the bus's sockets. */
    private static long allocatedByReaders() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long sum = 0;
        for (long id : threads.getAllThreadIds()) {
            if (String.valueOf(threads.getThreadInfo(id)).contains("NioServer.Selector")) {
                sum += threads.getThreadAllocatedBytes(id);
            }
        }
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            sum += pool.getMemoryUsed();
        }
        return sum;
    }

    /** Says when it is made from bytes. */
    private static final class Tripwire implements Serializable {
        private static final long serialVersionUID = 1;
        static volatile boolean touched;

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            touched = true;
        }
    }

    @Test
    void noJavaObjectIsMadeOfWhatComesWithoutASecretEither() throws Exception {
        Node node = start(null);
        Tripwire.touched = false;
        sayWithTheSecret(node, null, new ObjectMessage(null, new Tripwire()).setSrc(BusAddress.create(ghost(9))));
        assertFalse(Tripwire.touched);

        Message again = new BytesMessage(new IpAddress("127.0.0.1", node.port), new Tripwire())
                .setSrc(BusAddress.create(ghost(9)))
                .putHeader(UNICAST, UnicastHeader.createXmitReqHeader());
        sayWithTheSecret(node, null, again);
        assertFalse(Tripwire.touched);
    }

    @Test
    void connectionsThatSayNothingAreBoundedAndKeepNobodyOut() throws Exception {
        Node node = start(SECRET);
        List<Intruder> silent = new ArrayList<>();
        try {
            for (int i = 0; i <= SealedServer.MAX_UNPROVEN; i++) {
                silent.add(new Intruder(node.port));
            }
            silent.get(0).awaitHangup();
            Node other = start(SECRET, node);
            eventually(() -> other.members.size() == 2);
            for (Intruder each : silent) {
                each.awaitHangup();
            }
        } finally {
            Collections.reverse(silent);
            for (Intruder each : silent) {
                each.close();
            }
        }
    }
}
