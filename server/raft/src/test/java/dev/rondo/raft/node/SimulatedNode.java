package dev.rondo.raft.node;

import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.MemberId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A node with its disk. Its process can crash and start again. */
final class SimulatedNode {
    /** The identity in groups that the node has never left. */
    final MemberId id;

    private final Map<Integer, Integer> departures = new HashMap<>();
    final SimulatedStore store = new SimulatedStore();
    private final ListMachine.Contents contents = new ListMachine.Contents();
    private final SimulatedCluster cluster;
    /** How much slower than others its clock is. An old leader with a slow clock resigns late. */
    int slowness = 1;

    /** Null while the node is down. */
    private @Nullable RaftNode raft;

    private @Nullable ListMachine machine;
    /** The write that is going on. */
    private @Nullable Runnable write;

    /** While this is set, no write ends. */
    boolean isDiskStalled;

    private long pausedUntil;

    SimulatedNode(MemberId id, SimulatedCluster cluster) {
        this.id = id;
        this.cluster = cluster;
    }

    void start() {
        ListMachine started = new ListMachine(
                this, cluster, contents, cluster.setting.options().groups());
        machine = started;
        Environment outside = new Environment(
                store,
                this::beginWrite,
                (to, messages) -> cluster.send(id, to, messages),
                () -> TimeUnit.MILLISECONDS.toNanos(cluster.time.now()) / slowness,
                cluster.random);
        raft = new RaftNode(this::identity, cluster.setting.options(), outside, started, cluster.setting.invariants());
        runLater(started);
    }

    MemberId identity(int group) {
        return id.after(departures.getOrDefault(group, 0));
    }

    /** Leaves a group, after the node was removed from its members. */
    CompletableFuture<?> leave(int group) {
        departures.merge(group, 1, Integer::sum);
        return raft().forget(group);
    }

    boolean isUp() {
        return raft != null;
    }

    RaftNode raft() {
        return Objects.requireNonNull(raft, "the node is down");
    }

    ListMachine machine() {
        return Objects.requireNonNull(machine, "the node is down");
    }

    ListMachine.@Nullable Content keptContent(int group) {
        return machine == null ? null : machine.keptContent(group);
    }

    // ---- the raft thread ----

    private void runLater(ListMachine process) {
        cluster.time.after(1 + cluster.random.nextInt(3), () -> {
            if (machine == process) {
                if (cluster.time.now() >= pausedUntil) {
                    run();
                }
                runLater(process);
            }
        });
    }

    /** Runs the raft thread for a moment. */
    void run() {
        for (int i = cluster.random.nextInt(4); i >= 0 && raft().run(); i--) {
            cluster.ran(this);
        }
        Throwable failure = machine().failure();
        if (failure != null && !cluster.mayFail) {
            throw new AssertionError(id + " has failed", failure);
        }
    }

    /** Stops only the raft thread. Clients are still served. */
    void pause(int duration) {
        pausedUntil = cluster.time.now() + duration;
    }

    void receive(List<GroupMessage> messages) {
        if (raft != null) {
            raft.receive(messages);
        }
    }

    /** Runs something of this process, unless it crashes before. */
    void afterSomeTime(Runnable action) {
        ListMachine process = machine;
        int delay = cluster.random.nextInt(4) == 0 ? 60 : 5;
        cluster.time.after(cluster.random.nextInt(delay), () -> {
            if (machine == process) {
                action.run();
            }
        });
    }

    // ---- the disk ----

    private void beginWrite(Runnable task) {
        write = task;
        afterSomeTime(() -> {
            if (isDiskStalled) {
                beginWrite(task);
            } else {
                write = null;
                task.run();
            }
        });
    }

    /** Ends the process. The first records of the write that is going on may survive. */
    void crash() {
        Runnable unfinished = write;
        if (unfinished != null && !isDiskStalled) {
            store.breakAfter(cluster.random.nextInt(4));
            unfinished.run();
            store.repair();
        }
        write = null;
        isDiskStalled = false;
        raft = null;
        machine = null;
        pausedUntil = 0;
    }
}
