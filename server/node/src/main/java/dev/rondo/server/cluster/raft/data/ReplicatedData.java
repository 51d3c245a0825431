package dev.rondo.server.cluster.raft.data;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.Acknowledgement;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.raft.node.NodeOptions;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.raft.node.StateMachine;
import dev.rondo.raft.wal.GroupStore;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.raft.GroupData;
import dev.rondo.server.cluster.raft.GroupParts;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointWriter;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.WriteProgress;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.persistence.snapshot.KeyspaceFile;
import dev.rondo.server.persistence.snapshot.LoadException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keys of a replicated server, as one Raft group. Connects the parts, and decides on checkpoints. Thread-safe. */
public final class ReplicatedData implements GroupData {
    private static final int GROUP = GroupStateMachine.GROUP;
    /** A checkpoint is due when the log is larger than the keys, and than this. So its cost per write is bounded. */
    private static final int MIN_LOG_BYTES = 64 << 20;
    /** It is also due after so many entries, because the index of the WAL is on the heap. */
    private static final long MAX_LOG_ENTRIES = 1_000_000;
    /** How much longer the log may get while another node needs it. After a checkpoint, that node needs all keys. */
    private static final int TIMES_WHILE_NEEDED = 4;
    /** Writes are refused if checkpoints fail until the log is so many times too long. */
    private static final int TIMES_WHEN_FULL = 8;

    private static final Logger logger = LoggerFactory.getLogger(ReplicatedData.class);

    private final GroupParts parts;
    private final NodeOptions options;
    private final GroupState state;
    private final LeaderTasks chores;
    private final GroupLog log;
    private final ReplicatedCommits commits;
    private final GroupStateMachine machine;
    private final CheckpointWriter checkpoints;
    private final int minLogBytes;

    /**
     * The parts of the node that run commands.
     *
     * @param table may not be complete before the group starts
     */
    public record Commands(
            Supplier<CommandTable> table,
            CommandStats stats,
            Scripts scripts,
            PauseGate pauseGate,
            Watchdog watchdog) {}

    public ReplicatedData(GroupParts parts, Commands commands, CommitRules rules, NodeOptions options) {
        NodeRuntime runtime = parts.runtime();
        this.parts = parts;
        this.options = options;
        this.state = new GroupState(
                parts.databases(),
                commands.table,
                commands.stats,
                commands.scripts.cache(),
                new Quarantine(parts.databases()));
        this.log = state.log();
        this.commits =
                new ReplicatedCommits(log, rules, options.raft().acknowledgement(), parts.served(), commands.pauseGate);
        this.chores = new LeaderTasks(parts, state, commands.scripts, commits::progressed);
        this.machine = new GroupStateMachine(parts, state, commands.scripts, commands.watchdog, commits::progressed);
        this.minLogBytes = runtime.limit("checkpoint-log-bytes", MIN_LOG_BYTES, 16 << 10);
        this.checkpoints = new CheckpointWriter(parts.checkpoints(), machine::write, parts.loader(), runtime::nanoTime);
    }

    /** The options of Raft for a value of the directive {@code commit-mode}. */
    public static NodeOptions optionsFor(String commitMode) {
        Acknowledgement acknowledgement =
                switch (commitMode) {
                    case "async" -> Acknowledgement.AT_ONCE;
                    case "replica" -> Acknowledgement.IN_MEMORY;
                    case "raft" -> Acknowledgement.SYNCED;
                    default -> throw new IllegalArgumentException(commitMode);
                };
        return NodeOptions.ofOneGroup(acknowledgement, Runtime.getRuntime().maxMemory());
    }

    GroupState state() {
        return state;
    }

    /** The Raft term in which this node is the primary; 0 if it is not. */
    public long term() {
        LeaderTerm term = log.term();
        return term == null ? 0 : term.term();
    }

    @Override
    public StateMachine stateMachine() {
        return machine;
    }

    @Override
    public CommitMode commitMode() {
        return commits;
    }

    /** Sets who gets each change that this node appends to the log, under the locks of its slots. */
    public void observe(Consumer<Effects> observer) {
        log.observe(observer);
    }

    /** What WAIT and WAITAOF wait for. */
    public WriteProgress.Source writes() {
        return commits;
    }

    @Override
    public NodeOptions options() {
        return options;
    }

    @Override
    public long loaded() {
        return machine.isReady() ? 1L << GROUP : 0;
    }

    @Override
    public long bytes(int group) {
        return parts.databases().memory().usage().dataBytes();
    }

    @Override
    public long offset() {
        return log.offset();
    }

    @Override
    public void tick(RaftNode node, IntPredicate awaitsVoter) {
        node.later(() -> machine.tick(node));
        chores.tick();
        node.logBytes().thenAccept(sizes -> parts.databases().memory().usage().logBytes(sizes[GROUP]));
        GroupStore.Size size = node.storedLog();
        long times = Math.max(size.bytes() / Math.max(minLogBytes, bytes(GROUP)), size.entries() / MAX_LOG_ENTRIES);
        boolean isNeeded = parts.transfers().isBeingSent(GROUP) || awaitsVoter.test(GROUP);
        checkpoints.tick(node, GROUP, log.isClean() && times >= (isNeeded ? TIMES_WHILE_NEEDED : 1));
        boolean isFull = times >= TIMES_WHEN_FULL && checkpoints.hasFailed(GROUP);
        if (parts.served().markFull(GROUP, isFull) && isFull) {
            logger.warn("Writes are refused, because checkpoints fail and the Raft log has {} bytes", size.bytes());
        }
    }

    /** A rollback needs new entries, and the checkpoint that makes room for them needs clean keys. */
    @Override
    public void paused(long groups) {
        if (groups != 0 && !log.dirtyKeys().isEmpty()) {
            log.invalidate("its disk has no room for a rollback");
        }
    }

    @Override
    public void received(NodeId from, byte[] body) {
        chores.repairRequested(from, body);
    }

    @Override
    public boolean isRepairing() {
        return chores.isRepairing();
    }

    @Override
    public boolean isDiskFailing() {
        return checkpoints.isDiskFailing();
    }

    @Override
    public void checkpoint(RaftNode node, int group) {
        checkpoints.tick(node, group, log.isClean());
    }

    @Override
    public long writtenCheckpoints() {
        return checkpoints.written();
    }

    @Override
    public long failedCheckpoints() {
        return checkpoints.failures();
    }

    @Override
    public void check(Path checkpoint) throws IOException, LoadException {
        KeyspaceFile.check(checkpoint);
    }

    @Override
    public void describe(InfoText text) {
        text.field("raft_writes_rolled_back", machine.droppedRecords());
        text.field("raft_keys_to_roll_back", log.dirtyKeys().size());
        text.field("raft_checkpoints_loaded", machine.loads());
        text.field("raft_writes_not_replayed", state.suspects().failedRecords());
        text.field("raft_scrub_passes", state.scrub().passes());
        text.field("raft_scrub_differences", state.suspects().differences());
        text.field("raft_keys_to_repair", state.suspects().names().size());
        text.field("raft_keys_repaired", state.suspects().repairedKeys());
    }

    @Override
    public void addTo(Metrics metrics) {
        metrics.counter(
                        "rondo_raft_writes_rolled_back",
                        "Writes that this node took back as a deposed primary",
                        machine.droppedRecords())
                .gauge(
                        "rondo_raft_keys_to_roll_back",
                        "Keys that it must still fetch from the new primary",
                        log.dirtyKeys().size())
                .counter("rondo_raft_checkpoints_loaded", "Times that this node loaded all keys", machine.loads());
        SuspectKeys suspects = state.suspects();
        metrics.counter(
                        "rondo_raft_writes_not_replayed",
                        "Writes of the log that failed here",
                        suspects.failedRecords())
                .counter(
                        "rondo_raft_scrub_passes",
                        "Comparisons of all keys, as the primary",
                        state.scrub().passes())
                .counter(
                        "rondo_raft_scrub_differences", "Keys that differed from the primary's", suspects.differences())
                .gauge(
                        "rondo_raft_keys_to_repair",
                        "Keys that may differ from the primary's",
                        suspects.names().size())
                .counter("rondo_raft_keys_repaired", "Keys that a repair has replaced", suspects.repairedKeys());
    }

    @Override
    public void close() {
        // All threads belong to the caller.
    }
}
