package dev.rondo.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Snapshot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A machine with some slots in each group. Each slot is a list of numbers. It executes writes at once while it serves,
 * and holds back the answers. Confined to one thread.
 */
final class ListMachine implements StateMachine {
    static final int SLOTS = 2;
    private static final int RECORD_BYTES = 2 * Integer.BYTES + Long.BYTES;

    /** What a machine could do wrong. */
    enum Mistake {
        /** Executes commands after it was told to stop serving. */
        SERVE_AFTER_THE_END,
        /** Applies a record again that the content of a checkpoint has already. */
        APPLY_TWICE
    }

    /** The content of a checkpoint. */
    record Content(Snapshot snapshot, List<List<Long>> slots) {}

    /** The contents on a node's disk, by group and index. */
    static final class Contents {
        private final Map<Integer, TreeMap<Long, Content>> groups = new HashMap<>();

        NavigableMap<Long, Content> of(int group) {
            return groups.computeIfAbsent(group, any -> new TreeMap<>());
        }
    }

    /** An answer that waits until the numbers of its term are reached. */
    private record Request(
            LeaderTerm term, long records, long reads, int group, int slot, List<Long> seen, int mustSee) {

        boolean isDone() {
            return term.acknowledged() >= records && term.confirmed() >= reads;
        }
    }

    private static final class State {
        private List<List<Long>> slots = List.of();
        private boolean isLoaded;
        private @Nullable LeaderTerm serving;
        private @Nullable MemberId leader;
        private final long[] lastRecords = new long[SLOTS];
        private boolean isInCheckpoint;
        private @Nullable Snapshot kept;
        /** The last task that changes the slots. Each begins after the one before. */
        private CompletableFuture<Boolean> lastTask = CompletableFuture.completedFuture(true);

        private int applyingBytes;
        /** Not null while somebody holds a lock that changes need. */
        private @Nullable CompletableFuture<Boolean> unlocked;
    }

    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final Contents contents;
    private final State[] states;
    private List<Request> requests = new ArrayList<>();
    private @Nullable Throwable failure;

    ListMachine(SimulatedNode node, SimulatedCluster cluster, Contents contents, int groups) {
        this.node = node;
        this.cluster = cluster;
        this.contents = contents;
        this.states = new State[groups];
        Arrays.setAll(states, any -> new State());
    }

    private static List<List<Long>> emptySlots() {
        List<List<Long>> slots = new ArrayList<>();
        for (int slot = 0; slot < SLOTS; slot++) {
            slots.add(new ArrayList<>());
        }
        return slots;
    }

    private static List<List<Long>> copy(List<List<Long>> slots) {
        List<List<Long>> copy = new ArrayList<>();
        slots.forEach(slot -> copy.add(new ArrayList<>(slot)));
        return copy;
    }

    // ---- clients ----

    boolean serves(int group) {
        return states[group].serving != null;
    }

    @Nullable LeaderTerm term(int group) {
        return states[group].serving;
    }

    @Nullable MemberId leader(int group) {
        return states[group].leader;
    }

    /** Null if there is no state at the moment. */
    @Nullable List<List<Long>> slots(int group) {
        return states[group].isLoaded ? states[group].slots : null;
    }

    @Nullable Throwable failure() {
        return failure;
    }

    /** Appends a new value to a slot. Returns false if this node does not serve. */
    boolean write(int group, int slot) {
        State state = states[group];
        LeaderTerm term = state.serving;
        if (term == null) {
            return false;
        }
        List<Long> list = state.slots.get(slot);
        int mustSee = cluster.history.known(group, slot).size() + 1;
        long value = cluster.history.nextValue();
        list.add(value);
        long number = term.propose(
                RECORD_BYTES,
                (array, at) -> ByteBuffer.wrap(array, at, RECORD_BYTES)
                        .putInt(slot)
                        .putInt(list.size())
                        .putLong(value));
        state.lastRecords[slot] = number;
        requests.add(new Request(term, number, 0, group, slot, List.copyOf(list), mustSee));
        return true;
    }

    boolean read(int group, int slot) {
        State state = states[group];
        LeaderTerm term = state.serving;
        if (term == null) {
            return false;
        }
        List<Long> seen = List.copyOf(state.slots.get(slot));
        int mustSee = cluster.history.known(group, slot).size();
        long number = term.read();
        requests.add(new Request(term, state.lastRecords[slot], number, group, slot, seen, mustSee));
        return true;
    }

    @Override
    public void progressed() {
        List<Request> waiting = new ArrayList<>();
        for (Request each : requests) {
            if (each.isDone()) {
                cluster.history.answered(each.group, each.slot, each.seen, each.mustSee, each.reads == 0);
            } else {
                waiting.add(each);
            }
        }
        requests = waiting;
    }

    // ---- the state ----

    @Override
    public CompletableFuture<?> restore(int group, Snapshot checkpoint) {
        State state = states[group];
        assertNull(state.serving, "a state is replaced while it is served");
        Content content = checkpoint.index() == 0
                ? new Content(checkpoint, emptySlots())
                : contents.of(group).get(checkpoint.index());
        assertTrue(content != null && content.snapshot.equals(checkpoint), () -> "no content for " + checkpoint);
        cluster.restores++;
        state.isLoaded = false;
        return inOrder(state, () -> {
            state.slots = copy(content.slots);
            state.isLoaded = true;
        });
    }

    /** Runs a task in the background, after all earlier ones of the group. */
    private CompletableFuture<?> inOrder(State state, Runnable task) {
        state.lastTask = state.lastTask.thenCompose(before -> {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            node.afterSomeTime(() -> {
                task.run();
                done.complete(true);
            });
            return done;
        });
        return state.lastTask;
    }

    @Override
    public CompletableFuture<?> apply(int group, Iterable<ByteBuffer> committed) {
        List<ByteBuffer> records = new ArrayList<>();
        committed.forEach(records::add);
        State state = states[group];
        assertEquals(0, state.applyingBytes, "the machine has not applied the last records yet");
        state.applyingBytes = records.stream().mapToInt(ByteBuffer::remaining).sum();
        if (state.unlocked != null) {
            state.lastTask = state.lastTask.thenCombine(state.unlocked, Boolean::logicalAnd);
        }
        return inOrder(state, () -> {
            apply(state, records);
            state.applyingBytes = 0;
        });
    }

    /** Lets changes of a group wait until {@link #unlock}. */
    void lock(int group) {
        states[group].unlocked = new CompletableFuture<>();
    }

    void unlock(int group) {
        CompletableFuture<Boolean> unlocked = states[group].unlocked;
        states[group].unlocked = null;
        if (unlocked != null) {
            unlocked.complete(true);
        }
    }

    /** The size of the records that the machine was given and has not applied yet. */
    int applyingBytes(int group) {
        return states[group].applyingBytes;
    }

    private void apply(State state, List<ByteBuffer> records) {
        assertTrue(state.isLoaded, "there is no state to apply records to");
        assertNull(state.serving, "records of another leader come while the state is served");
        for (ByteBuffer record : records) {
            List<Long> list = state.slots.get(record.getInt());
            int number = record.getInt();
            long value = record.getLong();
            assertTrue(number <= list.size() + 1, () -> "a gap before record " + number + " of " + list);
            if (number == list.size() + 1 || cluster.setting.mistakes().contains(Mistake.APPLY_TWICE)) {
                list.add(value);
            }
            assertEquals(value, list.get(number - 1), "the state has another record");
        }
    }

    @Override
    public void leads(int group, LeaderTerm term) {
        State state = states[group];
        assertTrue(state.isLoaded, "there is no state to serve");
        state.serving = term;
        state.leader = node.id;
        Arrays.fill(state.lastRecords, 0); // everything older is committed
    }

    @Override
    public void follows(int group, long term, @Nullable MemberId leader) {
        states[group].leader = leader;
        if (!cluster.setting.mistakes().contains(Mistake.SERVE_AFTER_THE_END)) {
            states[group].serving = null;
        }
    }

    @Override
    public void failed(Throwable cause) {
        failure = cause;
    }

    // ---- checkpoints ----

    /** Writes the slots one after the other while clients go on. */
    void checkpoint(int group) {
        State state = states[group];
        if (state.isInCheckpoint) {
            return;
        }
        state.isInCheckpoint = true;
        node.raft().beginCheckpoint(group).thenAccept(checkpoint -> {
            if (checkpoint == null) {
                state.isInCheckpoint = false;
            } else {
                write(state, checkpoint, new ArrayList<>());
            }
        });
    }

    private void write(State state, Checkpoint checkpoint, List<List<Long>> written) {
        node.afterSomeTime(() -> {
            List<List<Long>> slots = state.isLoaded ? state.slots : emptySlots();
            written.add(List.copyOf(slots.get(written.size())));
            if (written.size() < SLOTS) {
                write(state, checkpoint, written);
            } else {
                end(state, checkpoint, new Content(checkpoint.snapshot(), written));
            }
        });
    }

    private void end(State state, Checkpoint checkpoint, Content content) {
        NavigableMap<Long, Content> stored = contents.of(checkpoint.group());
        stored.put(checkpoint.snapshot().index(), content);
        node.raft().endCheckpoint(checkpoint).thenAccept(counts -> {
            state.isInCheckpoint = false;
            if (counts) {
                cluster.checkpoints++;
            } else {
                stored.remove(checkpoint.snapshot().index(), content);
            }
        });
    }

    @Override
    public void keep(int group, Snapshot checkpoint) {
        states[group].kept = checkpoint;
        contents.of(group).headMap(checkpoint.index()).clear();
    }

    @Override
    public CompletableFuture<Snapshot> fetch(int group, MemberId leader, Snapshot wanted) {
        CompletableFuture<Snapshot> fetched = new CompletableFuture<>();
        cluster.begunFetches++;
        ask(group, leader, wanted, fetched);
        return fetched;
    }

    /** Asks again while the leader is down. So a fetch can end after a later one. */
    private void ask(int group, MemberId leader, Snapshot wanted, CompletableFuture<Snapshot> fetched) {
        node.afterSomeTime(() -> {
            Content content = cluster.node(leader).keptContent(group);
            if (!cluster.node(leader).isUp()) {
                ask(group, leader, wanted, fetched);
            } else if (content == null || content.snapshot.index() < wanted.index()) {
                fetched.completeExceptionally(new IllegalStateException("the leader has no such checkpoint"));
            } else {
                contents.of(group).put(content.snapshot.index(), content);
                cluster.fetches++;
                fetched.complete(content.snapshot);
            }
        });
    }

    @Override
    public void leave(int group) {
        contents.of(group).clear();
        states[group].kept = null;
        inOrder(states[group], () -> {
            states[group].slots = List.of();
            states[group].isLoaded = false;
        });
    }

    /** The content that other nodes get. */
    @Nullable Content keptContent(int group) {
        Snapshot kept = states[group].kept;
        return kept == null ? null : contents.of(group).get(kept.index());
    }
}
