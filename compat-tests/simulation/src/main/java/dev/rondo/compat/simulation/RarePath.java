package dev.rondo.compat.simulation;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * What a node does only when something is wrong or large. Runs count these paths, because a fault that reaches none of
 * them proves nothing.
 */
enum RarePath {
    TORN_AOF(Sign.LOG, "was not written to its end"),
    TORN_RAFT_LOG(Sign.LOG, "a crash has interrupted its write"),
    AOF_ON_FULL_DISK(Sign.LOG, "The append-only file can be written again"),
    RAFT_LOG_ON_FULL_DISK(Sign.LOG, "The disk has room again"),
    AOF_REWRITE(Sign.LOG, "begins anew with [1-9]"),
    SLOTS_FROM_DISK(Sign.LOG, "served here with the data from disk"),
    BROKEN_STREAM(Sign.COUNTER, "cluster_streams_broken"),
    FULL_SYNC(Sign.COUNTER, "sync_full_slots"),
    PARTIAL_SYNC(Sign.COUNTER, "sync_partial_slots"),
    HANDOVER(Sign.COUNTER, "cluster_slots_handed_over"),
    CHECKPOINT(Sign.COUNTER, "raft_checkpoints_written"),
    CHECKPOINT_LOADED(Sign.COUNTER, "raft_checkpoints_loaded"),
    ROLLBACK(Sign.COUNTER, "raft_writes_rolled_back"),
    LEADER_WITHOUT_MAJORITY(Sign.LOG, "no majority has answered in time"),
    CHANGE_OF_VOTERS(Sign.LOG, "get other members"),
    LEAVE(Sign.LOG, "CLUSTER LEAVE on .*OK"),
    WRONG_CLOCK(Sign.LOG, "Keys expire by the time of the cluster"),
    EVICTION(Sign.COUNTER, "evicted_keys"),
    EXPIRY(Sign.COUNTER, "expired_keys"),
    GATEWAY_REPEAT(Sign.COUNTER, "gateway_repeated"),
    LOST_SESSION(Sign.COUNTER, "relay_lost_sessions"),
    BACKUP(Sign.LOG, "Backed up");

    private enum Sign {
        /** A regular expression for a part of a line of the timeline, which has the logs of all nodes. */
        LOG,
        /** A field of INFO that is above 0. */
        COUNTER
    }

    private final Sign sign;
    private final Pattern pattern;

    RarePath(Sign sign, String text) {
        this.sign = sign;
        this.pattern = Pattern.compile(sign == Sign.LOG ? text : "^" + text + ":[1-9]");
    }

    boolean isInLog(String line) {
        return sign == Sign.LOG && pattern.matcher(line).find();
    }

    boolean isInInfo(String line) {
        return sign == Sign.COUNTER && pattern.matcher(line).find();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
