package dev.rondo.server.consensus.data;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.node.Checkpoint;
import dev.rondo.raft.node.NodeOptions;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.raft.node.StateMachine;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.consensus.checkpoint.CheckpointPolicy;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Metrics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * The keys that a node's Raft groups replicate: how changes reach the logs, and how logs become keys. A replicated
 * server is the case of one group that owns all slots. Thread-safe.
 */
public final class GroupData {
    /** A node makes one step of a scrub in each second. */
    private static final int SCRUB_TICKS = 10;

    private final GroupParts parts;
    private final NodeOptions options;
    private final List<GroupStateMachine> groups = new ArrayList<>();
    private final List<LeaderTasks> tasks = new ArrayList<>();
    private final RaftCommits commits;
    private final StateMachine machine;
    private final CheckpointPolicy checkpoints;

    // These belong to the thread that calls tick().
    private int ticks;
    private int lastScrubbed;

    /** @param states one for each group. All groups have the same number of slots */
    public GroupData(
            GroupParts parts,
            List<GroupReplica> states,
            NodeOptions options,
            CommitRules rules,
            Redirections redirections) {
        this.parts = parts;
        this.options = options;
        List<GroupLog> logs = states.stream().map(GroupReplica::log).toList();
        this.commits = new RaftCommits(logs, parts, rules, options.raft().acknowledgement(), redirections);
        for (int group = 0; group < states.size(); group++) {
            groups.add(new GroupStateMachine(group, parts, states.get(group)));
            tasks.add(new LeaderTasks(group, parts, groups.get(group), commits::progressed));
        }
        this.machine = new StateMachines(groups, parts, commits::progressed);
        this.checkpoints = new CheckpointPolicy(
                parts.runtime(), new Checkpointed(), parts.checkpoints(), parts.loader(), parts.served());
    }

    public StateMachine stateMachine() {
        return machine;
    }

    /** Decides when the clients' replies may leave. */
    public RaftCommits commits() {
        return commits;
    }

    public NodeOptions options() {
        return options;
    }

    public CheckpointPolicy checkpoints() {
        return checkpoints;
    }

    public GroupLog log(int group) {
        return state(group).log();
    }

    GroupReplica state(int group) {
        return groups.get(group).state();
    }

    /** The groups that are loaded and almost current, a bit for each. */
    public long loaded() {
        long loaded = 0;
        for (int group = 0; group < groups.size(); group++) {
            loaded |= groups.get(group).isReady() ? 1L << group : 0;
        }
        return loaded;
    }

    /** Whether this node loads the keys of any group, from a checkpoint or from the log after it. */
    public boolean isLoading() {
        return groups.stream().anyMatch(GroupStateMachine::isLoading);
    }

    /** The memory that the keys of a group take. */
    public long bytes(int group) {
        return state(group).keys().bytes();
    }

    /**
     * Does the regular work. Called ten times a second, by one thread.
     *
     * @param awaitsVoter whether a voter of a group lags, and will need its log
     */
    public void tick(RaftNode node, IntPredicate awaitsVoter) {
        node.later(() -> groups.forEach(group -> group.tick(node)));
        int scrubbed = ++ticks % SCRUB_TICKS == 0 ? nextToScrub() : -1;
        for (int group = 0; group < groups.size(); group++) {
            tasks.get(group).tick(group == scrubbed);
        }
        commits.tick();
        node.logBytes().thenAccept(bytes -> parts.databases().memory().usage().logBytes(bytes));
        checkpoints.tick(node, group -> parts.transfers().isBeingSent(group) || awaitsVoter.test(group));
    }

    /** The groups take turns. Returns -1 if none is due. */
    private int nextToScrub() {
        for (int i = 1; i <= groups.size(); i++) {
            int group = (lastScrubbed + i) % groups.size();
            if (tasks.get(group).isScrubDue()) {
                lastScrubbed = group;
                return group;
            }
        }
        return -1;
    }

    /**
     * Tells in which groups this node takes no entries, because its disk is full. A rollback needs new entries, and the
     * checkpoint that makes room for them needs clean keys.
     *
     * @param paused a bit for each group
     */
    public void paused(long paused) {
        for (int group = 0; group < groups.size(); group++) {
            if ((paused >>> group & 1) != 0 && !log(group).dirtyKeys().isEmpty()) {
                log(group).invalidate("its disk has no room for a rollback");
            }
        }
    }

    /** Takes a {@link RepairReceiver#request}. */
    public void repairRequested(NodeId from, byte[] request) {
        tasks.get(request[0]).repairRequested(from, request);
    }

    /** Whether another node is fetching keys of a group from this one. */
    public boolean isRepairing(int group) {
        return tasks.get(group).isRepairing();
    }

    /** Adds fields to INFO. */
    public void describe(InfoText text) {
        new RepairStats(groups).describe(text);
    }

    public void addTo(Metrics metrics) {
        new RepairStats(groups).addTo(metrics);
    }

    private final class Checkpointed implements CheckpointPolicy.Groups {
        @Override
        public int count() {
            return groups.size();
        }

        @Override
        public long dataBytes() {
            return parts.databases().memory().usage().dataBytes();
        }

        @Override
        public long dataBytes(int group) {
            return bytes(group);
        }

        @Override
        public boolean isClean(int group) {
            return log(group).isClean();
        }

        @Override
        public boolean write(Checkpoint checkpoint, Path file) throws IOException {
            return groups.get(checkpoint.group()).write(checkpoint, file);
        }
    }
}
