package dev.rondo.server.consensus;

import dev.rondo.raft.core.Flow;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.RaftGroup;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Metrics;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The last known stats of this node's groups, for INFO and the metrics. Thread-safe. */
final class GroupStats {
    /** What is known of a group. */
    private record Sample(
            RaftGroup.Role role,
            long term,
            long commitIndex,
            long lag,
            long logBytes,
            @Nullable MemberId leader,
            boolean isLed,
            Flow flow,
            boolean hasFaultyLinks) {
        static Sample of(RaftGroup raft, boolean hasFaultyLinks) {
            return new Sample(
                    raft.role(),
                    raft.term(),
                    raft.commitIndex(),
                    raft.lag(),
                    raft.logBytes(),
                    raft.leader(),
                    raft.isLed(),
                    raft.flow(),
                    hasFaultyLinks && raft.isOnProbation());
        }

        String text() {
            return "role=" + role.name().toLowerCase(Locale.ROOT) + ",term=" + term + ",index=" + commitIndex + ",lag="
                    + lag + ",log_bytes=" + logBytes + ",leader=" + (leader == null ? "?" : leader);
        }
    }

    private final AtomicReferenceArray<@Nullable Sample> stats = new AtomicReferenceArray<>(SlotGroups.GROUPS);

    /** Reads the stats of a group. Called on the raft thread. */
    void read(int group, RaftGroup raft, boolean hasFaultyLinks) {
        stats.set(group, Sample.of(raft, hasFaultyLinks));
    }

    void forget(int group) {
        stats.set(group, null);
    }

    boolean isLeader(int group) {
        Sample last = stats.get(group);
        return last != null && last.role() == RaftGroup.Role.LEADER;
    }

    /** Whether this node hears the winner of a group's election. The winner serves only when it has loaded its keys. */
    boolean hasLeader(int group) {
        Sample last = stats.get(group);
        return last != null && last.isLed();
    }

    /** Whether this node is a member of some of these groups, and each of those {@link #hasLeader}. */
    boolean haveLeaders(IntStream groups) {
        List<Sample> own = groups.mapToObj(stats::get).filter(Objects::nonNull).toList();
        return !own.isEmpty() && own.stream().allMatch(Sample::isLed);
    }

    /** Whether this node has groups, and the entries of none of their leaders reach a majority. */
    boolean areAllBlocked() {
        return stats().findAny().isPresent() && stats().allMatch(each -> each.flow() == Flow.BLOCKED);
    }

    /** Whether this node leads a group in which its entries reach no majority. */
    boolean leadsBlockedGroup() {
        return stats().anyMatch(each -> each.role() == RaftGroup.Role.LEADER && each.flow() == Flow.BLOCKED);
    }

    /** Whether this node's probes fail in a group that has a leader, so that absent nodes don't explain it. */
    boolean losesLargeMessages() {
        return stats().anyMatch(each -> each.hasFaultyLinks() && each.leader() != null);
    }

    /** Writes a line for each group. */
    void describe(InfoText text) {
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            Sample known = stats.get(group);
            if (known != null) {
                text.field("raft_group" + group, known.text());
            }
        }
    }

    void addTo(Metrics metrics) {
        metrics.gauges("rondo_raft_groups", "Raft groups of this node by its role", values -> {
                    for (RaftGroup.Role role : RaftGroup.Role.values()) {
                        long groups =
                                stats().filter(each -> each.role() == role).count();
                        values.add(groups, "role", role.name().toLowerCase(Locale.ROOT));
                    }
                })
                .gauge(
                        "rondo_raft_groups_without_leader",
                        "Raft groups of this node that know no leader",
                        stats().filter(each -> each.leader() == null).count())
                .gauge(
                        "rondo_raft_log_bytes",
                        "Entries of the Raft logs that are in memory",
                        stats().mapToLong(Sample::logBytes).sum())
                .gauges(
                        "rondo_raft_term",
                        "Term of each Raft group; it grows with each election",
                        values -> perGroup(values, Sample::term))
                .gauges(
                        "rondo_raft_commit_index",
                        "Last change of each Raft group that this node knows to be committed",
                        values -> perGroup(values, Sample::commitIndex));
    }

    private Stream<Sample> stats() {
        return IntStream.range(0, SlotGroups.GROUPS).mapToObj(stats::get).filter(Objects::nonNull);
    }

    private void perGroup(Metrics.Values values, ToLongFunction<Sample> stat) {
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            Sample known = stats.get(group);
            if (known != null) {
                values.add(stat.applyAsLong(known), "group", Integer.toString(group));
            }
        }
    }
}
