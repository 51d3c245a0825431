package dev.rondo.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.RaftOptions;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.core.StoredState;
import dev.rondo.raft.wal.GroupStore;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import net.jqwik.api.constraints.Size;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three nodes with real threads in one process. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RaftLoopTest {
    private static final int GROUPS = 4;
    private static final int CLIENTS = 4;
    private static final int BATCHES = 100;
    private static final int BATCH = 50;
    /** Enough for all entries, because the store forgets them. */
    private static final int LOG_BYTES = 16 << 20;

    private static final NodeOptions OPTIONS =
            new NodeOptions(GROUPS, Duration.ofMillis(20), RaftOptions.DEFAULT, LOG_BYTES, LOG_BYTES);

    private final Object progress = new Object();
    private final Map<MemberId, Node> nodes = new ConcurrentHashMap<>();

    /** A store that forgets everything, and fails on demand. */
    private static final class BrokenStore implements GroupStore {
        volatile boolean isBroken;

        @Override
        public Map<Integer, StoredState> groups() {
            return Map.of();
        }

        @Override
        public void write(List<Change> records) throws IOException {
            if (isBroken) {
                throw new IOException("the disk is broken");
            }
        }

        @Override
        public List<Entry> read(int group, long index, long maxBytes) {
            throw new AssertionError("all entries stay in memory");
        }

        @Override
        public Map<Integer, Size> sizes() {
            return Map.of();
        }

        @Override
        public void close() {}
    }

    /** A state that is a list of numbers. Its lock stands for that of a slot. */
    private static final class Numbers {
        final List<Long> values = new ArrayList<>(); // guarded by this, like the next field

        @Nullable LeaderTerm serving;

        synchronized List<Long> copy() {
            return List.copyOf(values);
        }
    }

    private final class Node implements StateMachine {
        final BrokenStore store = new BrokenStore();
        final ExecutorService writer = Executors.newSingleThreadExecutor();
        final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
        final Numbers[] groups = new Numbers[GROUPS];
        final RaftNode raft;
        final RaftLoop thread;
        volatile @Nullable Throwable failure;

        Node(MemberId id) {
            Arrays.setAll(groups, any -> new Numbers());
            Network network = RaftLoopTest.this::deliver;
            Environment outside = new Environment(store, writer, network, System::nanoTime, new Random());
            raft = new RaftNode(group -> id, OPTIONS, outside, this);
            thread = new RaftLoop(NodeRuntime.system(), raft, loop);
            thread.start();
        }

        @Override
        public CompletableFuture<?> restore(int group, Snapshot checkpoint) {
            assertEquals(0, checkpoint.index());
            synchronized (groups[group]) {
                groups[group].values.clear();
            }
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public CompletableFuture<?> apply(int group, Iterable<ByteBuffer> records) {
            synchronized (groups[group]) {
                assertNull(groups[group].serving);
                records.forEach(each -> groups[group].values.add(each.getLong()));
            }
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public void leads(int group, LeaderTerm term) {
            serve(group, term);
        }

        @Override
        public void follows(int group, long term, @Nullable MemberId leader) {
            serve(group, null);
        }

        private void serve(int group, @Nullable LeaderTerm term) {
            synchronized (groups[group]) {
                groups[group].serving = term;
            }
            progressed();
        }

        @Override
        public CompletableFuture<Snapshot> fetch(int group, MemberId leader, Snapshot wanted) {
            return CompletableFuture.failedFuture(new IllegalStateException("no checkpoints here"));
        }

        @Override
        public void keep(int group, Snapshot checkpoint) {}

        @Override
        public void leave(int group) {}

        @Override
        public void progressed() {
            synchronized (progress) {
                progress.notifyAll();
            }
        }

        @Override
        public void failed(Throwable cause) {
            failure = cause;
            progressed();
        }

        /**
         * Appends numbers one by one, and waits until they are committed. Returns false if this node does not serve.
         */
        boolean write(int group, List<Long> values) throws InterruptedException {
            LeaderTerm term = null;
            long last = 0;
            for (long value : values) {
                synchronized (groups[group]) {
                    LeaderTerm present = groups[group].serving;
                    if (present == null || (term != null && present != term)) {
                        return false;
                    }
                    term = present;
                    groups[group].values.add(value);
                    last = term.propose(
                            Long.BYTES, (array, at) -> ByteBuffer.wrap(array).putLong(at, value));
                }
            }
            LeaderTerm served = Objects.requireNonNull(term);
            long number = last;
            await(() -> served.isOver() || served.committed() >= number);
            return served.committed() >= number;
        }

        void close() throws InterruptedException {
            thread.close();
            loop.shutdownNow();
            writer.shutdown();
            assertTrue(writer.awaitTermination(10, TimeUnit.SECONDS));
        }
    }

    private void deliver(MemberId to, List<GroupMessage> messages) {
        Node receiver = nodes.get(to);
        if (receiver != null) {
            receiver.raft.receive(messages);
        }
    }

    private void await(BooleanSupplier condition) throws InterruptedException {
        synchronized (progress) {
            while (!condition.getAsBoolean()) {
                progress.wait(100); // some conditions have no notification
            }
        }
    }

    private boolean isServed(int group) {
        return nodes.values().stream().anyMatch(node -> {
            synchronized (node.groups[group]) {
                return node.groups[group].serving != null;
            }
        });
    }

    @BeforeEach
    void start() {
        List<MemberId> ids = List.of(new MemberId(1, 1), new MemberId(2, 1), new MemberId(3, 1));
        ids.forEach(id -> nodes.put(id, new Node(id)));
        for (int group = 0; group < GROUPS; group++) {
            for (Node node : nodes.values()) {
                node.raft.found(group, new Members(ids, List.of()));
            }
        }
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Node node : nodes.values()) {
            node.close();
            for (Numbers each : node.groups) {
                synchronized (each) {
                    assertNull(each.serving, "a stopped node serves");
                }
            }
        }
    }

    /** Returns the numbers that were acknowledged. */
    private Set<Long> writeMany(int client) throws InterruptedException {
        Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
        for (int i = 0; i < BATCHES; i++) {
            long first = ((long) client * BATCHES + i) * BATCH;
            List<Long> values = LongStream.range(first, first + BATCH).boxed().toList();
            int group = i % GROUPS;
            await(() -> isServed(group));
            for (Node node : nodes.values()) {
                if (node.write(group, values)) {
                    acknowledged.addAll(values);
                    break;
                }
            }
        }
        return acknowledged;
    }

    @Test
    void allNodesGetWhatManyThreadsWrite() throws Exception {
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        List<Future<Set<Long>>> results = new ArrayList<>();
        for (int client = 0; client < CLIENTS; client++) {
            int number = client;
            results.add(clients.submit(() -> writeMany(number)));
        }
        clients.shutdown();
        Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
        for (Future<Set<Long>> result : results) {
            acknowledged.addAll(result.get());
        }
        assertTrue(acknowledged.size() > CLIENTS * BATCHES * BATCH / 2);
        for (int i = 0; i < GROUPS; i++) {
            int group = i;
            await(() -> nodes.values().stream()
                            .map(node -> node.groups[group].copy())
                            .distinct()
                            .count()
                    == 1);
            acknowledged.removeAll(
                    nodes.values().iterator().next().groups[group].copy());
        }
        assertEquals(Set.of(), acknowledged, "acknowledged numbers are lost");
    }

    @Test
    void aFailingDiskStopsANode() throws Exception {
        await(() -> isServed(0));
        Node broken = nodes.get(new MemberId(1, 1));
        broken.store.isBroken = true;
        for (Node node : nodes.values()) {
            node.write(0, List.of(1L)); // each member has to store it
        }
        await(() -> broken.failure != null);
        assertTrue(broken.raft.isStopped());
        await(() -> isServed(0));
    }
}
