package dev.rondo.membership.bus;

import static dev.rondo.membership.bus.BusParsers.HERE;
import static dev.rondo.membership.bus.BusParsers.THERE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.rondo.membership.Holdings;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.Samples;
import dev.rondo.membership.SlotReport;
import dev.rondo.membership.SlotTable;
import dev.rondo.membership.bus.Handshake.Call;
import dev.rondo.membership.bus.Handshake.Refusal;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.Header;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.ViewId;
import org.jgroups.protocols.Discovery;
import org.jgroups.protocols.FD_SOCK2;
import org.jgroups.protocols.FailureDetection;
import org.jgroups.protocols.FragHeader;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.NakAckHeader;
import org.jgroups.protocols.PingData;
import org.jgroups.protocols.PingHeader;
import org.jgroups.protocols.TpHeader;
import org.jgroups.protocols.UnicastHeader;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.util.ByteArray;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.SeqnoList;
import org.jgroups.util.UUID;
import org.jgroups.util.Util;
import org.junit.jupiter.api.Test;

/** No bytes from the network do more to the bus's readers than make them throw an {@link IOException}. */
class BusParsersTest {

    private static final int TRIES = 2000;
    private static final long MAX_NS = TimeUnit.SECONDS.toNanos(2);
    private static final Address NODE = BusAddress.create(Identity.of(Samples.member(1)));

    private static final BusKey OPEN = BusParsers.key(null);
    private static final BusKey OTHER = BusParsers.key("other");

    private interface Parser {
        void parse(byte[] bytes) throws IOException;
    }

    private static List<Message> messages() {
        List<Header> headers = List.of(
                new TpHeader("rondo"),
                new PingHeader((byte) 1).clusterName("rondo"),
                MERGE3.MergeHeader.createInfo(new ViewId(NODE, 7), "node", HERE),
                new FD_SOCK2.FdHeader(FD_SOCK2.FdHeader.SUSPECT).mbrs(Set.of(NODE)),
                new FailureDetection.HeartbeatHeader(),
                new VERIFY_SUSPECT2.VerifyHeader(),
                NakAckHeader.createMessageHeader(1000),
                UnicastHeader.createDataHeader(1000, (short) 3, true),
                new GMS.GmsHeader(GMS.GmsHeader.JOIN_REQ, NODE),
                new FragHeader(5, 1, 3));
        Message all = new BytesMessage(NODE, new byte[] {1, 2, 3}).setSrc(NODE);
        short protocol = 1;
        for (Header each : headers) {
            all.putHeader(protocol, each);
            protocol++;
        }
        return List.of(
                all,
                new EmptyMessage(new UUID(1, 2)).setSrc(HERE).putHeader((short) 1, NakAckHeader.createAckHeader(7)),
                new ObjectMessage(NODE, new SeqnoList(200, 1000).add(1000, 1063, 1064, 1199))
                        .setSrc(NODE)
                        .putHeader((short) 1, UnicastHeader.createXmitReqHeader()));
    }

    private static byte[] written(Message message) {
        return Samples.bytes(out -> {
            out.writeShort(message.getType());
            message.writeTo(out);
        });
    }

    private static byte[] batch() {
        List<Message> messages = messages();
        return Samples.bytes(out -> {
            ByteArrayDataOutputStream bytes = new ByteArrayDataOutputStream();
            Util.writeMessageList(NODE, NODE, "rondo".getBytes(StandardCharsets.US_ASCII), messages, bytes, false);
            out.write(bytes.buffer(), 3, bytes.position() - 3);
        });
    }

    @Test
    void whatTheProtocolsSendIsRead() throws IOException {
        for (Message message : messages()) {
            byte[] bytes = written(message);
            Message read = MessageForms.message(new ByteArrayDataInputStream(bytes, 0, bytes.length));
            assertArrayEquals(bytes, written(read));
        }
        byte[] batch = batch();
        assertEquals(3, MessageForms.batches(new ByteArrayDataInputStream(batch, 0, batch.length), false)[0].size());
    }

    /** A protocol would throw when it takes the content for what it should be. */
    @Test
    void aMessageWithoutTheContentThatItsHeadersAnnounceIsDropped() {
        SeqnoList numbers = new SeqnoList(1, 1).add(1);
        for (Header asks : List.of(UnicastHeader.createXmitReqHeader(), NakAckHeader.createXmitRequestHeader(NODE))) {
            assertDropped(new BytesMessage(NODE, new byte[1]).putHeader((short) 1, asks));
            assertDropped(new EmptyMessage(NODE).putHeader((short) 1, asks));
            assertDropped(new ObjectMessage(NODE, null).putHeader((short) 1, asks));
        }
        assertDropped(new ObjectMessage(NODE, numbers));
        assertDropped(new ObjectMessage(NODE, numbers).putHeader((short) 1, new TpHeader("rondo")));
        assertDropped(new EmptyMessage(NODE).putHeader((short) 1, new FragHeader(5, 1, 3)));
        assertDropped(new BytesMessage(NODE).putHeader((short) 1, new FragHeader(5, 1, 3)));
    }

    private static void assertDropped(Message message) {
        byte[] bytes = written(message);
        assertThrows(
                IOException.class,
                () -> MessageForms.message(new ByteArrayDataInputStream(bytes, 0, bytes.length)),
                message::toString);
    }

    // ---- damaged bytes ---------------------------------------------------------------------------------------------

    @Provide
    Arbitrary<byte[]> bytes() {
        return Arbitraries.bytes().array(byte[].class).ofMaxSize(300);
    }

    /** Seeds for changes to something that is right: few changes get further than many. */
    @Provide
    Arbitrary<Long> changes() {
        return Arbitraries.longs();
    }

    private static byte[] changed(byte[] good, long seed) {
        Random random = new Random(seed);
        byte[] bytes = good.clone();
        for (int i = random.nextInt(4); i >= 0 && bytes.length > Integer.BYTES; i--) {
            int at = random.nextInt(bytes.length - Integer.BYTES);
            switch (random.nextInt(5)) {
                case 0 -> bytes[at] = (byte) random.nextInt();
                case 1 -> bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                case 2 -> ByteBuffer.wrap(bytes).putInt(at, Integer.MAX_VALUE - random.nextInt(3) * 1000);
                case 3 -> ByteBuffer.wrap(bytes).putShort(at, (short) random.nextInt());
                default ->
                    bytes = random.nextBoolean()
                            ? Arrays.copyOf(bytes, at + 1)
                            : Arrays.copyOfRange(bytes, at, bytes.length);
            }
        }
        return bytes;
    }

    private static void bear(Parser parser, byte[] bytes) {
        long startNs = System.nanoTime();
        long allocated = allocatedBy(parser, bytes);
        if (allocated > BusParsers.MAX_ALLOCATED_BYTES) {
            allocated = allocatedBy(parser, bytes); // the first use of a cipher loads many classes
        }
        assertTrue(allocated <= BusParsers.MAX_ALLOCATED_BYTES, allocated + " bytes allocated");
        assertTrue(System.nanoTime() - startNs < MAX_NS, "slow");
    }

    private static long allocatedBy(Parser parser, byte[] bytes) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        try {
            parser.parse(bytes);
        } catch (IOException damaged) {
            // as promised
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @Property(tries = TRIES)
    void randomBytesDoNoHarm(@ForAll("bytes") byte[] bytes) {
        List<Parser> parsers = List.of(
                BusParsers::hello,
                BusParsers::answer,
                BusParsers::frame,
                BusParsers::message,
                BusParsers::batch,
                BusParsers::detection,
                BusParsers::discovery,
                BusParsers::mail);
        parsers.forEach(parser -> bear(parser, bytes));
    }

    @Property(tries = TRIES)
    void damagedMessagesDoNoHarm(@ForAll("changes") long seed) {
        for (Message message : messages()) {
            byte[] bytes = written(message);
            bear(BusParsers::message, changed(bytes, seed));
            bear(BusParsers::detection, changed(Arrays.copyOfRange(bytes, 2, bytes.length), seed));
        }
        bear(BusParsers::batch, changed(batch(), seed));
    }

    private static byte[] discovery(PingData... nodes) {
        ByteArray bytes = Discovery.marshal(nodes);
        return Arrays.copyOfRange(bytes.getArray(), bytes.getOffset(), bytes.getOffset() + bytes.getLength());
    }

    private static byte[] discoveryOfTwo() {
        return discovery(
                new PingData(NODE, true, "node", HERE).mbrs(List.of(NODE, new UUID(1, 2))),
                new PingData(new UUID(3, 4), false));
    }

    private static List<PingData> read(byte[] discovery) throws IOException {
        return MessageForms.discovery(discovery, 0, discovery.length);
    }

    @Test
    void discoveryMessagesAreRead() throws IOException {
        byte[] two = discoveryOfTwo();
        assertArrayEquals(two, discovery(read(two).toArray(PingData[]::new)));
        assertEquals(List.of(), read(discovery()));
        assertEquals(1, read(discovery(new PingData())).size());
    }

    /** The reader of JGroups would allocate 8 GB for this message. */
    @Test
    void aDiscoveryMessageThatAnnouncesTooManyNodesIsDropped() {
        byte[] bytes = discoveryOfTwo();
        ByteBuffer.wrap(bytes).putInt(0, Integer.MAX_VALUE - 8);
        assertThrows(IOException.class, () -> read(bytes));
    }

    @Property(tries = TRIES)
    void damagedDiscoveryMessagesDoNoHarm(@ForAll("changes") long seed) {
        bear(BusParsers::discovery, changed(discoveryOfTwo(), seed));
    }

    @Property(tries = TRIES)
    void damagedGreetingsDoNoHarm(@ForAll("changes") long seed) throws IOException {
        Call call = new Call(OPEN, THERE);
        bear(BusParsers::hello, changed(call.hello(), seed));
        for (BusKey key : new BusKey[] {OPEN, OTHER}) {
            Refusal presence = new Refusal(key.mark(), true, new UUID(1, 2));
            bear(
                    BusParsers::answer,
                    changed(Handshake.answer(key, HERE, presence, call.hello()).bytes(), seed));
        }
    }

    @Property(tries = TRIES / 4)
    void damagedMailDoesNoHarm(@ForAll("changes") long seed) {
        Member member = Samples.member(1);
        SlotTable table = SlotTable.ofOne(1, member);
        BitSet slots = new BitSet();
        slots.set(5, 900);
        SlotReport report = new SlotReport(member, 1, table, Holdings.of(slots, new BitSet(), slot -> slot));
        bear(BusParsers::mail, changed(mail(MailKind.TABLE, Mail.table(table)), seed));
        bear(BusParsers::mail, changed(mail(MailKind.REPORT, Mail.report(new Mail.Report(1, 2, report))), seed));
        Mail.MembershipStatus membershipStatus = new Mail.MembershipStatus(true, 1, true, 1, table);
        bear(
                BusParsers::mail,
                changed(mail(MailKind.MEMBERSHIP_STATUS, Mail.membershipStatus(membershipStatus)), seed));
    }

    private static byte[] mail(MailKind kind, byte[] body) {
        byte[] bytes = new byte[1 + body.length];
        bytes[0] = kind.code();
        System.arraycopy(body, 0, bytes, 1, body.length);
        return bytes;
    }
}
