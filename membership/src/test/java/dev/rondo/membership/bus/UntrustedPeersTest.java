package dev.rondo.membership.bus;

import static dev.rondo.membership.bus.LocalCluster.eventually;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.proto.Hello;
import dev.rondo.membership.security.ClusterSecurity;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.UNICAST4;
import org.jgroups.protocols.UnicastHeader;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What somebody can do who reaches the ports of a running bus, and knows all of it but the secret. */
@Tag("slow")
class UntrustedPeersTest extends BusFixture {

    private static final short MEMBERSHIP = ClassConfigurator.getProtocolId(GMS.class);
    private static final short UNICAST = ClassConfigurator.getProtocolId(UNICAST4.class);

    /** A caller that replays the hello of a real node, and goes on in clear. */
    private Intruder forger(Node victim, int claimedPort) throws IOException {
        Intruder intruder = caller(victim);
        intruder.greet(SECRET.hello());
        intruder.prove(OPEN, claimedPort);
        return intruder;
    }

    private static Message request(byte type, @Nullable Address of) {
        return new EmptyMessage()
                .setSrc(of)
                .setFlag(Message.Flag.NO_RELIABILITY, Message.Flag.OOB)
                .putHeader(MEMBERSHIP, new GMS.GmsHeader(type, of));
    }

    private void sayWithTheSecret(Node to, ClusterSecurity secret, Message message) throws Exception {
        try (Intruder member = insider(to, secret)) {
            member.say(message);
            member.say(words("done"));
            eventually(() -> to.heard.remove("done"));
        }
    }

    /** After a new view the node hangs up on who is not in it, so nothing can be said behind the request. */
    private void requestWithTheSecret(Node to, Message request, Callable<Boolean> effect) throws Exception {
        try (Intruder member = insider(to, SECRET)) {
            member.say(request);
            eventually(effect);
        }
    }

    @Test
    void aForgedJoinBringsNobodyIn() throws Exception {
        Node node = start(SECRET);
        try (Intruder intruder = forger(node, ports.freeBusPort())) {
            intruder.say(request(GMS.GmsHeader.JOIN_REQ, BusAddress.create(ghost(7), ClusterVersion.CURRENT, false)));
            intruder.awaitHangup();
        }
        Message join = request(GMS.GmsHeader.JOIN_REQ, BusAddress.create(ghost(8), ClusterVersion.CURRENT, false));
        requestWithTheSecret(node, join, () -> node.everSeen.contains(ghost(8).id()));
        assertFalse(node.everSeen.contains(ghost(7).id()));
    }

    @Test
    void aForgedLeaveTakesNobodyOut() throws Exception {
        Node node = start(SECRET);
        Node other = start(SECRET, node);
        eventually(() -> node.members.size() == 2);
        Message farewell = request(
                GMS.GmsHeader.LEAVE_REQ, ((JGroupsChannel.JGroupsPeer) node.bus.address(other.identity)).address());
        try (Intruder intruder = forger(node, ports.freeBusPort())) {
            intruder.say(farewell);
            intruder.awaitHangup();
        }
        Message join = request(GMS.GmsHeader.JOIN_REQ, BusAddress.create(ghost(8), ClusterVersion.CURRENT, false));
        requestWithTheSecret(node, join, () -> node.everSeen.contains(ghost(8).id()));
        assertTrue(node.members.contains(other.identity));

        requestWithTheSecret(node, farewell, () -> !node.members.contains(other.identity));
    }

    @Test
    void whatWasRecordedIsNeverHeardAgain() throws Exception {
        Node node = start(SECRET);
        Node other = start(SECRET, node);
        byte[] recording;
        try (Intruder member = insider(node, SECRET)) {
            member.say(words("once"));
            eventually(() -> node.heard.contains("once"));
            recording = member.recording();
        }
        assertFalse(new String(recording, StandardCharsets.ISO_8859_1).contains("once"));
        replay(recording, node);
        assertEquals(List.of("once"), List.copyOf(node.heard));
        replay(recording, other);
        assertEquals(List.of(), List.copyOf(other.heard));

        node.bus.close();
        Node reborn = start(config(node.port, SECRET, other));
        replay(recording, reborn);
        assertEquals(List.of(), List.copyOf(reborn.heard));
    }

    private void replay(byte[] recording, Node to) throws Exception {
        try (Intruder intruder = new Intruder(to.port)) {
            intruder.raw(recording);
            intruder.awaitHangup();
        }
        sayWithTheSecret(to, SECRET, words("after the recording"));
        eventually(() -> to.heard.remove("after the recording"));
    }

    @Test
    void whoClaimsToBeAMemberDoesNotTakeItsConnections() throws Exception {
        Node one = start(SECRET);
        Node two = start(SECRET, one);
        eventually(() -> one.members.size() == 2 && two.members.size() == 2);
        for (Node victim : List.of(one, two)) {
            Intruder intruder = forger(victim, (victim == one ? two : one).port);
            intruder.say(words("I am the other"));
            intruder.awaitHangup();
        }
        await().during(Duration.ofSeconds(1))
                .atMost(Duration.ofSeconds(30))
                .until(() -> one.closed.isEmpty() && two.closed.isEmpty());
        assertEquals(2, one.members.size());
    }

    @Test
    void aFrameThatAnnouncesAHundredMegabytesEndsItsConnection() throws Exception {
        Node node = start(config(ports.freeBusPort(), OPEN).withTimeouts(800, 300_000, 800));
        for (Intruder intruder : List.of(caller(node), insider(node, OPEN))) {
            intruder.raw(ByteBuffer.allocate(8).putInt(100_000_000).array());
            intruder.awaitHangup();
        }
        assertEquals(1, node.channel().refusedCalls());
    }

    @Test
    void aForgedRecordEndsItsConnectionAndIsCounted() throws Exception {
        Node node = start(SECRET);
        Intruder member = insider(node, SECRET);
        member.raw(Arrays.copyOf(new byte[] {23, 3, 3, 0, 40}, 45));
        member.say(words("behind the forgery"));
        member.awaitHangup();
        eventually(() -> node.channel().refusedCalls() == 1);
        assertEquals(List.of(), List.copyOf(node.heard));
    }

    @Test
    void aCallerWithAnotherSecretOrVersionIsCountedAndGetsOnlyAHello() throws Exception {
        Node node = start(SECRET);
        Hello newer = SECRET.hello().toBuilder()
                .setLowestVersion(7)
                .setHighestVersion(7)
                .build();
        for (Hello hello : List.of(
                OPEN.hello(),
                ClusterSecurity.of("rondo", "a guess of the secret").hello(),
                newer)) {
            Intruder stranger = caller(node);
            stranger.greet(hello);
            assertThrows(IOException.class, () -> stranger.prove(SECRET, 1));
        }
        assertEquals(3, node.channel().refusedCalls());
    }

    @Test
    void aCallThatComesBackToItsSenderIsNotHeard() throws Exception {
        Node node = start(SECRET);
        Intruder mirror = caller(node);
        mirror.greet(SECRET.hello());
        mirror.prove(SECRET, node.port);
        mirror.say(words("from myself"));
        mirror.raw(new byte[5]);
        mirror.awaitHangup();
        sayWithTheSecret(node, SECRET, unreliable(new byte[] {-1}));
        assertEquals(List.of(), List.copyOf(node.heard));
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
        Node node = start(OPEN);
        Tripwire.touched = false;
        sayWithTheSecret(
                node,
                OPEN,
                new ObjectMessage(null, new Tripwire())
                        .setSrc(BusAddress.create(ghost(9), ClusterVersion.CURRENT, false)));
        assertFalse(Tripwire.touched);

        Message again = new BytesMessage(new IpAddress("127.0.0.1", node.port), new Tripwire())
                .setSrc(BusAddress.create(ghost(9), ClusterVersion.CURRENT, false))
                .putHeader(UNICAST, UnicastHeader.createXmitReqHeader());
        sayWithTheSecret(node, OPEN, again);
        assertFalse(Tripwire.touched);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unprovenConnectionsAreBoundedAndKeepNobodyOut(boolean replayAHello) throws Exception {
        Node node = start(SECRET);
        List<Intruder> strangers = new ArrayList<>();
        for (int i = 0; i < 2 * BusServerSocket.MAX_UNPROVEN; i++) {
            strangers.add(caller(node));
            if (replayAHello) {
                strangers.get(i).greet(SECRET.hello());
            }
            assertTrue(node.channel().connections() <= BusServerSocket.MAX_UNPROVEN);
        }

        Node other = start(SECRET, node);

        eventually(() -> other.members.size() == 2);
        for (Intruder each : strangers) {
            each.awaitHangup();
        }
    }

    @Test
    void silentStrangersDoNotPushOutANodeThatHasSaidHello() throws Exception {
        Node node = start(SECRET);
        Intruder member = caller(node);
        member.greet(SECRET.hello());
        Intruder first = caller(node);
        for (int i = 0; i < BusServerSocket.MAX_UNPROVEN; i++) {
            caller(node);
        }
        first.awaitHangup();

        member.prove(SECRET, 1);
        member.say(words("still here"));

        eventually(() -> node.heard.contains("still here"));
    }
}
