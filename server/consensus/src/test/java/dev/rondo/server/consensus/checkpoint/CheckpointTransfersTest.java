package dev.rondo.server.consensus.checkpoint;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.server.consensus.peer.PeerSender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes in one thread. Their messages wait in a list until the test delivers them. */
class CheckpointTransfersTest {
    private static final int GROUP = 5;
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int SMALL = 1000;
    /** More than two parts, and not a whole number of them. */
    private static final int LARGE = 600_001;

    private static final MemberId LEADER = new MemberId(1, 1);
    private static final MemberId OTHER = new MemberId(2, 1);
    private static final MemberId RECEIVER = new MemberId(3, 1);

    private record Packet(NodeId from, NodeId to, PeerSender.Kind kind, byte[] body) {}

    @TempDir
    Path parent;

    private long nowNs = -TimeUnit.SECONDS.toNanos(5);
    private final List<Packet> inFlight = new ArrayList<>();
    private final Map<NodeId, CheckpointTransfers> nodes = new HashMap<>();
    private final Map<MemberId, CheckpointFolder> folders = new HashMap<>();
    private Executor files = Runnable::run;
    private CheckpointTransfers receiver;
    private boolean isSound = true;

    private static NodeId id(MemberId member) {
        return new NodeId(Long.toString(member.node()).repeat(40));
    }

    @BeforeEach
    void start() throws IOException {
        for (MemberId member : List.of(LEADER, OTHER, RECEIVER)) {
            CheckpointFolder folder = new CheckpointFolder(parent.resolve(member.toString()));
            folders.put(member, folder);
            PeerSender sending = (to, kind, body) -> inFlight.add(new Packet(id(member), to, kind, body));
            nodes.put(
                    id(member),
                    new CheckpointTransfers(
                            folder,
                            sending,
                            CheckpointTransfersTest::id,
                            () -> nowNs,
                            task -> files.execute(task),
                            file -> isSound));
        }
        receiver = nodes.get(id(RECEIVER));
    }

    /** Gives a node a checkpoint with random content, and returns the content. */
    private byte[] offer(MemberId node, long index, int size) throws IOException {
        byte[] content = new byte[size];
        new Random(31 * node.node() + index).nextBytes(content);
        Snapshot checkpoint = CheckpointFolderTest.checkpoint(index);
        Files.write(folders.get(node).file(GROUP, checkpoint), content);
        nodes.get(id(node)).offer(GROUP, checkpoint);
        return content;
    }

    private CompletableFuture<Snapshot> fetch(MemberId from, long wanted) {
        return receiver.fetch(GROUP, from, CheckpointFolderTest.checkpoint(wanted));
    }

    private void deliver(Packet packet) {
        CheckpointTransfers to = nodes.get(packet.to);
        if (packet.kind == PeerSender.Kind.CHECKPOINT_REQUEST) {
            to.requested(packet.from, packet.body);
        } else {
            assertEquals(PeerSender.Kind.CHECKPOINT_PART, packet.kind);
            to.received(packet.from, packet.body);
        }
    }

    private void deliverNext() {
        deliver(inFlight.remove(0));
    }

    private void deliverAll() {
        while (!inFlight.isEmpty()) {
            deliverNext();
        }
    }

    private void tick() {
        nowNs += TICK_NS;
        receiver.tick();
    }

    private void assertArrived(CompletableFuture<Snapshot> copy, long index, byte[] content) throws IOException {
        assertTrue(copy.isDone());
        Snapshot checkpoint = CheckpointFolderTest.checkpoint(index);
        assertEquals(checkpoint, copy.join());
        assertArrayEquals(content, Files.readAllBytes(folders.get(RECEIVER).file(GROUP, checkpoint)));
    }

    private static void assertFails(String reason, CompletableFuture<Snapshot> copy) {
        assertTrue(copy.isDone());
        assertEquals(
                reason,
                assertThrows(ExecutionException.class, copy::get).getCause().getMessage());
    }

    @Test
    void lossesDoublesAndDelaysDoNotMatter() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            byte[] content = offer(LEADER, 10 + seed, LARGE);
            CompletableFuture<Snapshot> copy = fetch(LEADER, 10 + seed);
            while (!copy.isDone()) {
                if (inFlight.isEmpty() || random.nextInt(4) == 0) {
                    tick();
                    continue;
                }
                Packet packet = inFlight.get(random.nextInt(inFlight.size()));
                if (random.nextInt(4) > 0) {
                    inFlight.remove(packet);
                }
                if (random.nextInt(4) > 0) {
                    deliver(packet);
                }
            }
            assertArrived(copy, 10 + seed, content);
        }
    }

    @Test
    void theCopyBeginsAgainWithANewerCheckpoint() throws IOException {
        offer(LEADER, 10, LARGE);
        CompletableFuture<Snapshot> copy = fetch(LEADER, 8);
        deliverNext();
        deliverNext();
        byte[] newer = offer(LEADER, 20, LARGE + 1);
        deliverAll();
        assertArrived(copy, 20, newer);
    }

    @Test
    void aLeaderWithoutANewCheckpointIsAskedAgain() throws IOException {
        offer(LEADER, 10, SMALL);
        CompletableFuture<Snapshot> copy = fetch(LEADER, 11);
        deliverAll();
        assertFalse(copy.isDone());
        byte[] content = offer(LEADER, 11, SMALL);
        for (int i = 0; i < 6; i++) {
            tick();
        }
        deliverAll();
        assertArrived(copy, 11, content);
    }

    @Test
    void aSilentLeaderIsGivenUp() {
        CompletableFuture<Snapshot> copy = fetch(LEADER, 10);
        for (int i = 0; i < 100; i++) {
            assertFalse(copy.isDone());
            tick();
        }
        assertTrue(inFlight.size() > 10, "it was asked several times");
        tick();
        assertFails("the leader does not answer", copy);
        inFlight.clear();
        for (int i = 0; i < 10; i++) {
            tick();
        }
        assertEquals(List.of(), inFlight);
    }

    @Test
    void aCopyThatGoesOnMayTakeLong() throws IOException {
        byte[] content = offer(LEADER, 10, LARGE);
        CompletableFuture<Snapshot> copy = fetch(LEADER, 10);
        while (!copy.isDone()) {
            for (int i = 0; i < 80; i++) {
                tick();
            }
            Packet next = inFlight.get(0);
            inFlight.clear();
            deliver(next);
            deliverNext(); // one part
        }
        assertArrived(copy, 10, content);
    }

    @Test
    void anotherCopyEndsTheFirst() throws IOException {
        byte[] content = offer(OTHER, 12, SMALL);
        CompletableFuture<Snapshot> first = fetch(LEADER, 10);
        CompletableFuture<Snapshot> second = fetch(OTHER, 12);
        assertFails("another transfer begins", first);
        deliverAll();
        assertArrived(second, 12, content);
    }

    /** Two nodes can make a checkpoint at the same index. The keys in the two files have different orders. */
    @Test
    void thePartsOfTwoLeadersAreNotMixed() throws IOException {
        offer(LEADER, 10, LARGE);
        byte[] content = offer(OTHER, 10, LARGE);
        fetch(LEADER, 10);
        deliverNext();
        CompletableFuture<Snapshot> copy = fetch(OTHER, 10);
        deliverAll();
        assertArrived(copy, 10, content);
    }

    @Test
    void aLateAnswerIsNotTakenForANewerCheckpoint() throws IOException {
        offer(LEADER, 10, SMALL);
        fetch(LEADER, 10);
        deliverNext();
        byte[] content = offer(LEADER, 20, SMALL);
        CompletableFuture<Snapshot> copy = fetch(LEADER, 20);
        deliverAll();
        assertArrived(copy, 20, content);
    }

    @Test
    void aFullDiskEndsTheCopyWithItsReason() throws IOException {
        byte[] content = offer(LEADER, 10, LARGE);
        CompletableFuture<Snapshot> copy = fetch(LEADER, 10);
        deliverNext();
        deliverNext(); // the first part
        Path file = folders.get(RECEIVER).temporary(GROUP, "copy");
        Files.delete(file);
        Files.createDirectory(file); // can't be written, like a file on a full disk
        deliverAll();
        assertFails("the checkpoint can't be written: " + file + ": Is a directory", copy);
        assertFalse(Files.exists(file), "the parts so far keep the disk full");

        copy = fetch(LEADER, 10);
        deliverAll();
        assertArrived(copy, 10, content);
    }

    @Test
    void whoLeavesTheGroupNeedsNoCopy() throws IOException {
        offer(LEADER, 10, LARGE);
        CompletableFuture<Snapshot> copy = fetch(LEADER, 10);
        deliverNext();
        deliverNext();
        receiver.leave(GROUP);
        assertFails("this node has left the group", copy);
        deliverAll();
        assertFalse(Files.exists(folders.get(RECEIVER).temporary(GROUP, "copy")));
        assertFalse(Files.exists(folders.get(RECEIVER).file(GROUP, CheckpointFolderTest.checkpoint(10))));
        nodes.get(id(LEADER)).leave(GROUP);
        fetch(LEADER, 10);
        deliverAll();
        assertFalse(Files.exists(folders.get(LEADER).file(GROUP, CheckpointFolderTest.checkpoint(10))));
    }

    @Test
    void damagedMessagesChangeNothing() throws IOException {
        byte[] content = offer(LEADER, 10, SMALL);
        CompletableFuture<Snapshot> copy = fetch(LEADER, 10);
        deliverNext();
        Packet part = inFlight.get(0);
        for (int length = 0; length < 40; length++) {
            receiver.received(part.from, Arrays.copyOf(part.body, length));
        }
        assertFalse(copy.isDone());
        assertEquals(List.of(part), inFlight);
        deliverAll();
        assertArrived(copy, 10, content);
    }

    @Test
    void nobodyWaitsForTheDisk() throws IOException {
        byte[] content = offer(LEADER, 10, SMALL);
        List<Runnable> waiting = new ArrayList<>();
        files = waiting::add;
        CompletableFuture<Snapshot> copy = fetch(LEADER, 10);
        for (int i = 0; i < 3; i++) { // the request, the part, and its receipt
            assertFalse(copy.isDone());
            assertEquals(List.of(), inFlight);
            waiting.remove(0).run();
            deliverAll();
        }
        assertArrived(copy, 10, content);
    }

    @Test
    void theLeaderKnowsThatItsCheckpointIsCopied() throws IOException {
        CheckpointTransfers leader = nodes.get(id(LEADER));
        fetch(LEADER, 10);
        deliverAll();
        assertFalse(leader.isBeingSent(GROUP), "it has none yet");
        offer(LEADER, 10, SMALL);
        fetch(LEADER, 10);
        deliverAll();
        assertTrue(leader.isBeingSent(GROUP));
        assertFalse(leader.isBeingSent(GROUP + 1));
        nowNs += TimeUnit.SECONDS.toNanos(10);
        assertFalse(leader.isBeingSent(GROUP));
    }

    @Test
    void aDamagedCheckpointIsNotPassedOn() throws IOException {
        offer(LEADER, 10, SMALL);
        isSound = false;
        CompletableFuture<Snapshot> copy = fetch(LEADER, 10);
        deliverAll();
        assertFalse(copy.isDone());
    }
}
