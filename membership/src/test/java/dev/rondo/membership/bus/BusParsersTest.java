package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.rondo.membership.Member;
import dev.rondo.membership.placement.Samples;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.security.ClusterSecurity;
import dev.rondo.membership.security.HelloCodec;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** No bytes from the network do more to the bus's readers than make them throw an {@link IOException}. */
class BusParsersTest {

    private static final int TRIES = 2000;
    private static final long MAX_NS = TimeUnit.SECONDS.toNanos(2);
    private static final byte[] HELLO = HelloCodec.encode(
            ClusterSecurity.of("rondo", "the secret of the nodes").hello());
    private static final List<byte[]> CONTROL_MESSAGES = controlMessages();

    private interface Parser {
        void parse(byte[] bytes) throws IOException;
    }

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
        long startNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        long allocated = allocatedBy(parser, bytes);
        if (allocated > BusParsers.MAX_ALLOCATED_BYTES) {
            allocated = allocatedBy(parser, bytes); // the first use loads many classes
        }
        assertTrue(allocated <= BusParsers.MAX_ALLOCATED_BYTES, allocated + " bytes allocated");
        assertTrue(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNs < MAX_NS, "slow");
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
        bear(BusParsers::hello, bytes);
        bear(BusParsers::control, bytes);
    }

    @Property(tries = TRIES)
    void damagedHellosDoNoHarm(@ForAll("changes") long seed) {
        bear(BusParsers::hello, changed(HELLO, seed));
    }

    @Property(tries = TRIES / 4)
    void damagedControlMessagesDoNoHarm(@ForAll("changes") long seed) {
        CONTROL_MESSAGES.forEach(good -> bear(BusParsers::control, changed(good, seed)));
    }

    private static List<byte[]> controlMessages() {
        Member member = Samples.member(1);
        SlotTable table = SlotTable.ofOne(1, member);
        BitSet slots = new BitSet();
        slots.set(5, 900);
        SlotReport report = new SlotReport(member, 1, table, SlotInventory.of(slots, new BitSet(), slot -> slot));
        ControlCodec.MembershipStatus status = new ControlCodec.MembershipStatus(true, 1, true, 1, table);
        return List.of(
                ControlCodec.table(1, table).toByteArray(),
                ControlCodec.report(new ControlCodec.Report(1, 2, report)).toByteArray(),
                ControlCodec.membershipStatus(status).toByteArray());
    }
}
