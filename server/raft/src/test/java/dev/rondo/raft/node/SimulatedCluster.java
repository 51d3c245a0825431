package dev.rondo.raft.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.SimulatedNetwork;
import dev.rondo.raft.core.Timeline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Nodes with {@link ListMachine}s in one thread and in virtual time. A unit of time is a millisecond. */
final class SimulatedCluster {
    private static final int MAX_TRACE = 400;

    /** What all nodes share. */
    record Setting(
            NodeOptions options, Set<NodeInvariant> invariants, Set<ListMachine.Mistake> mistakes, boolean isTraced) {
        static Setting intact(NodeOptions options) {
            return new Setting(options, EnumSet.allOf(NodeInvariant.class), Set.of(), false);
        }
    }

    final Setting setting;
    final RandomGenerator random;
    final Timeline time = new Timeline();
    final History history = new History();
    final SimulatedNetwork network;
    private final Map<MemberId, SimulatedNode> nodes = new LinkedHashMap<>();
    private final ArrayDeque<String> trace = new ArrayDeque<>();
    private final Map<MemberId, String> lastViews = new LinkedHashMap<>();
    /** Whether a test expects that nodes stop by themselves. */
    boolean mayFail;

    /** How often nodes have loaded a checkpoint, have made one that counts, and have got one from another node. */
    int restores;

    int checkpoints;
    int fetches;
    /** How often nodes have asked another one for its checkpoint. */
    int begunFetches;

    private int messages;
    private int packets;

    SimulatedCluster(Setting setting, RandomGenerator random) {
        this.setting = setting;
        this.random = random;
        this.network = new SimulatedNetwork(time, random);
    }

    // ---- nodes ----

    static MemberId id(int number) {
        return new MemberId(number, 1);
    }

    /** Starts a node with an empty disk. */
    SimulatedNode add(int number) {
        SimulatedNode node = new SimulatedNode(id(number), this);
        nodes.put(node.id, node);
        node.start();
        return node;
    }

    /** Starts a group on all nodes. */
    void found(int group) {
        Members members = new Members(List.copyOf(nodes.keySet()), List.of());
        List<CompletableFuture<Boolean>> founded = new ArrayList<>();
        nodes.values().forEach(node -> founded.add(node.raft().found(group, members)));
        runUntil("the group is on all disks", () -> founded.stream().allMatch(CompletableFuture::isDone));
    }

    SimulatedNode node(int number) {
        return node(id(number));
    }

    SimulatedNode node(MemberId id) {
        return Objects.requireNonNull(nodes.get(new MemberId(id.node(), 1)));
    }

    Collection<SimulatedNode> nodes() {
        return nodes.values();
    }

    /** The nodes whose machines serve a group. There can be several, because old leaders learn late of new ones. */
    List<SimulatedNode> serving(int group) {
        return nodes.values().stream()
                .filter(node -> node.isUp() && node.machine().serves(group))
                .toList();
    }

    /** Returns the only node that serves a group, or null. */
    @Nullable SimulatedNode leader(int group) {
        List<SimulatedNode> serving = serving(group);
        return serving.size() == 1 ? serving.get(0) : null;
    }

    void send(MemberId from, MemberId to, List<GroupMessage> sent) {
        messages += sent.size();
        packets++;
        network.send(from.node(), to.node(), () -> node(to).receive(sent));
    }

    /** The number of messages so far. */
    int messages() {
        return messages;
    }

    /** How often a node has sent some of them together. */
    int packets() {
        return packets;
    }

    void isolate(SimulatedNode node) {
        network.isolate(
                node.id.node(), nodes.keySet().stream().map(MemberId::node).toList());
    }

    // ---- time ----

    void runUntil(String goal, BooleanSupplier condition) {
        runUntil(goal, 10_000, condition);
    }

    void runUntil(String goal, int maxDuration, BooleanSupplier condition) {
        long end = time.now() + maxDuration;
        while (!condition.getAsBoolean()) {
            assertTrue(time.now() < end, () -> "not in time: " + goal);
            time.next();
        }
    }

    void runFor(int duration) {
        long end = time.now() + duration;
        while (time.now() < end) {
            time.next();
        }
    }

    /** Returns the answer of a node. */
    <T extends @Nullable Object> T await(CompletableFuture<T> answer) {
        runUntil("an answer", answer::isDone);
        return answer.join();
    }

    /** Whether all nodes have the same state of a group, with everything that clients know. */
    boolean isEqual(int group) {
        List<List<List<Long>>> states = new ArrayList<>();
        for (SimulatedNode node : nodes.values()) {
            List<List<Long>> state = node.isUp() ? node.machine().slots(group) : null;
            if (state == null || !history.isIn(group, state)) {
                return false;
            }
            states.add(state);
        }
        return states.stream().distinct().count() == 1;
    }

    // ---- events, for a schedule that has failed ----

    void trace(SimulatedNode node, Supplier<String> event) {
        if (setting.isTraced) {
            trace.add(time.now() + " " + node.id + " " + event.get());
            if (trace.size() > MAX_TRACE) {
                trace.remove();
            }
        }
    }

    /** Notes a node's view of its groups if it has changed. */
    void ran(SimulatedNode node) {
        if (setting.isTraced) {
            List<String> views = new ArrayList<>();
            for (int group = 0; group < setting.options.groups(); group++) {
                views.add((node.machine().serves(group) ? "serves " : "")
                        + node.machine().leader(group) + " "
                        + sizes(node.machine().slots(group)));
            }
            String view = views.toString();
            if (!view.equals(lastViews.put(node.id, view))) {
                trace(node, () -> view);
            }
        }
    }

    private static String sizes(@Nullable List<List<Long>> slots) {
        return slots == null ? "loads" : slots.stream().map(List::size).toList().toString();
    }

    String trace() {
        return String.join("\n", trace);
    }
}
