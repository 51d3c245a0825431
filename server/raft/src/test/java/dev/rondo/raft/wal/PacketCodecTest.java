package dev.rondo.raft.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.Intake;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.Message;
import dev.rondo.raft.core.Message.Ballot;
import dev.rondo.raft.core.Position;
import dev.rondo.raft.core.Snapshot;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PacketCodecTest {
    private static final int MUTATIONS = 30_000;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static final MemberId A = new MemberId(1, Long.MIN_VALUE);
    private static final MemberId B = new MemberId(2, 12345);
    private static final long MAX = Long.MAX_VALUE;
    private static final Members MEMBERS = new Members(List.of(A, B), List.of(new MemberId(3, 3)));

    /** All kinds of messages. */
    private static final List<Message> MESSAGES = List.of(
            new Message.VoteRequest(A, B, 1, Ballot.PRE_VOTE, new Position(7, 1)),
            new Message.VoteRequest(A, B, 2, Ballot.TRANSFER, new Position(MAX, MAX)),
            new Message.VoteAnswer(B, A, 2, Ballot.VOTE, true),
            new Message.VoteAnswer(B, A, 2, Ballot.VOTE, false),
            new Message.AppendRequest(A, B, 3, new Position(0, 0), List.of(), 0),
            new Message.AppendRequest(
                    A,
                    B,
                    3,
                    new Position(300, 2),
                    List.of(new Entry(301, 3, new Entry.TermStart()), new Entry(302, 3, MEMBERS)),
                    300),
            new Message.Appended(B, A, 3, 302),
            new Message.Received(B, A, 3, 302),
            new Message.RecoveringVote(B, A, 2, Ballot.VOTE),
            new Message.Recovering(B, A, 3, -5),
            new Message.Recovered(A, B, 3, MAX),
            new Message.AppendRejected(B, A, 3, 300, new Position(-1, -1)),
            new Message.Heartbeat(A, B, 3, 128, 5, true),
            new Message.HeartbeatAnswer(B, A, 3, 5, Intake.PAUSED, false),
            new Message.Probe(A, B, 3, 4),
            new Message.ProbeAnswer(B, A, 3),
            new Message.InstallSnapshot(A, B, 3, new Snapshot(99, 2, MEMBERS)),
            new Message.TimeoutNow(A, B, 3),
            new Message.NewerLog(
                    B,
                    A,
                    4,
                    new Position(500, 4),
                    new Snapshot(99, 2, MEMBERS),
                    new Position(300, 2),
                    List.of(new Entry(301, 3, new Entry.TermStart()))),
            new Message.LaterTerm(A, B, 4));

    private static List<GroupMessage> inGroups(List<Message> messages) {
        return IntStream.range(0, messages.size())
                .mapToObj(i -> new GroupMessage(100 * i, messages.get(i)))
                .toList();
    }

    @Test
    void messagesArriveAsTheyWereSent() throws IOException {
        List<GroupMessage> all = inGroups(MESSAGES);
        assertEquals(all, decode(encode(all)));
        assertEquals(
                Stream.of(Message.class.getDeclaredClasses())
                        .filter(Class::isRecord)
                        .count(),
                MESSAGES.stream().map(Message::getClass).distinct().count());
    }

    @Test
    void commandsArriveAsTheyWereSent() throws IOException {
        for (int size : new int[] {0, 1, 127, 128, 100_000}) {
            byte[] command = new byte[size];
            new Random(size).nextBytes(command);
            Message request = new Message.AppendRequest(
                    A, B, 3, new Position(0, 0), List.of(Groups.entry(1, 3, command), Groups.entry(2, 3, command)), 0);
            List<GroupMessage> found = decode(encode(List.of(new GroupMessage(5, request))));
            Message.AppendRequest received =
                    (Message.AppendRequest) found.get(0).message();
            assertEquals(2, received.entries().size());
            for (Entry each : received.entries()) {
                assertEquals(ByteBuffer.wrap(command), ((Entry.Command) each.content()).bytes());
            }
        }
    }

    @Test
    @SuppressWarnings("ReferenceEquality")
    void aPacketRefersToLargeCommandsAndCopiesSmallOnes() throws IOException {
        byte[] block = new byte[10_000];
        new Random(1).nextBytes(block);
        List<Entry> entries = List.of(
                new Entry(1, 3, new Entry.Command(ByteBuffer.wrap(block, 0, 4000))),
                new Entry(2, 3, new Entry.Command(ByteBuffer.wrap(block, 4000, 1000))),
                new Entry(3, 3, new Entry.Command(ByteBuffer.wrap(block, 5000, 4000))));
        List<GroupMessage> messages =
                inGroups(List.of(new Message.AppendRequest(A, B, 3, new Position(0, 0), entries, 0), MESSAGES.get(0)));
        assertEquals(
                List.of(0, 5000),
                Stream.of(PacketCodec.encode(messages))
                        .filter(piece -> piece.arrayOffset() == 0 && piece.array() == block)
                        .map(ByteBuffer::position)
                        .toList());
        for (int follower = 0; follower < 2; follower++) { // sending moves the positions of the pieces only
            assertEquals(messages, decode(encode(messages)));
        }
    }

    /** A small command would keep the whole packet in memory. */
    @Test
    @SuppressWarnings("ReferenceEquality")
    void aReceivedCommandRefersToItsPacketOnlyIfItIsMostOfIt() throws IOException {
        List<Entry> entries = List.of(Groups.entry(1, 3, new byte[2000]), Groups.entry(2, 3, new byte[4000]));
        byte[] packet = encode(inGroups(List.of(new Message.AppendRequest(A, B, 3, new Position(0, 0), entries, 0))));
        Message.AppendRequest received = (Message.AppendRequest)
                PacketCodec.decode(packet, 0, packet.length).get(0).message();
        assertEquals(
                List.of(false, true),
                received.entries().stream()
                        .map(each -> ((Entry.Command) each.content()).bytes().array() == packet)
                        .toList());
    }

    @Test
    void heartbeatsOfManyGroupsAreSmall() {
        List<GroupMessage> heartbeats = IntStream.range(0, 64)
                .mapToObj(group -> new GroupMessage(group, new Message.Heartbeat(A, B, 100, 1_000_000, 50_000, false)))
                .toList();
        assertTrue(encode(heartbeats).length < 64 * 12);
    }

    @Test
    void anotherVersionIsNamed() {
        byte[] packet = encode(inGroups(MESSAGES));
        packet[0] = 9;
        IOException refusal = assertThrows(IOException.class, () -> decode(packet));
        assertTrue(refusal.getMessage().contains("version 9"), refusal.getMessage());
    }

    @Test
    void anyBytesAreMessagesOrAnIOException() {
        Random random = new Random(1);
        List<Message> examples = new ArrayList<>(MESSAGES);
        examples.add(new Message.AppendRequest(
                A, B, 3, new Position(0, 0), List.of(Groups.entry(1, 3, new byte[] {1, 2, 3})), 0));
        byte[] packet = encode(inGroups(examples));
        int refusals = 0;
        for (int i = 0; i < MUTATIONS; i++) {
            byte[] changed = changed(packet, random);
            refusals += isRefused(changed) ? 1 : 0;
            long before = THREADS.getCurrentThreadAllocatedBytes();
            isRefused(changed);
            long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
            long maxBytes = 5000 + 50L * changed.length;
            assertTrue(allocated < maxBytes, () -> allocated + " bytes for " + Arrays.toString(changed));
        }
        assertTrue(refusals > MUTATIONS / 4 && refusals < MUTATIONS, "refused " + refusals);
    }

    private static boolean isRefused(byte[] packet) {
        try {
            decode(packet);
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /** Returns random bytes, or a packet that is cut or has some other bytes. */
    private static byte[] changed(byte[] packet, Random random) {
        byte[] changed = Arrays.copyOf(packet, random.nextInt(4) == 0 ? random.nextInt(packet.length) : packet.length);
        if (random.nextInt(10) == 0) {
            random.nextBytes(changed);
        }
        for (int i = random.nextInt(4); i >= 0 && changed.length > 0; i--) {
            byte[] values = {0, 1, 0x7f, (byte) 0x80, (byte) 0xff, (byte) random.nextInt()};
            int from = random.nextInt(changed.length);
            int to = Math.min(changed.length, from + 1 + random.nextInt(10));
            Arrays.fill(changed, from, to, values[random.nextInt(values.length)]);
        }
        if (changed.length > 0 && random.nextInt(10) > 0) {
            changed[0] = packet[0];
        }
        return changed;
    }

    private static byte[] encode(List<GroupMessage> messages) {
        ByteBuffer[] pieces = PacketCodec.encode(messages);
        ByteBuffer packet = ByteBuffer.allocate(
                Stream.of(pieces).mapToInt(ByteBuffer::remaining).sum());
        Stream.of(pieces).forEach(packet::put);
        return packet.array();
    }

    /** Decodes a packet that has other bytes before and behind it. */
    private static List<GroupMessage> decode(byte[] packet) throws IOException {
        byte[] buffer = new byte[packet.length + 2];
        System.arraycopy(packet, 0, buffer, 1, packet.length);
        return PacketCodec.decode(buffer, 1, packet.length);
    }
}
