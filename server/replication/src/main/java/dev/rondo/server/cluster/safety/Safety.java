package dev.rondo.server.cluster.safety;

import dev.rondo.membership.Member;
import dev.rondo.server.cluster.routing.DiskReport;
import dev.rondo.server.metrics.Metrics;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Whether a cluster is safe at one moment. Commands, probes, metrics and the console all show this answer.
 *
 * @param findings why the cluster is not safe; empty if it is
 * @param activity the change that is under way, as a sentence; null if the cluster is at rest
 */
public record Safety(
        List<Finding> findings,
        List<NodeVerdict> nodes,
        @Nullable String activity) {

    /** The kinds of findings, the worst first. */
    public enum Risk {
        /** Slots are not served now, or their state is unknown. */
        UNSERVED,
        /** The loss of one node would stop slots. */
        NODE_LOSS,
        /** The loss of one zone would stop slots. */
        ZONE_LOSS,
        /** After such a loss, writes would get NOREPLICAS. */
        NOREPLICAS,
        /** After such a loss, the other nodes would have no room for new replicas. */
        MEMORY,
        /** The disk of a Raft log is full or too small. */
        DISK;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** One reason why the cluster is not safe. */
    public record Finding(Risk risk, String sentence) {}

    /**
     * What may be done with one node. All texts are sentences.
     *
     * @param incarnation that of the node's report; 0 without one
     * @param isStopping whether it stops, or asks for the permission
     * @param outage why the node does not serve; null if it does
     * @param stopRefusal why it must not be stopped for a restart; null if it may
     * @param stopWarning what clients would suffer from a stop that is allowed; null if nothing
     * @param leaveRefusal why it must not leave for good; null if it may
     * @param disk null without Raft, or without a report
     */
    public record NodeVerdict(
            Member member,
            long incarnation,
            boolean isStopping,
            @Nullable String outage,
            @Nullable String stopRefusal,
            @Nullable String stopWarning,
            @Nullable String leaveRefusal,
            @Nullable DiskReport disk) {
        static NodeVerdict withoutReport(
                Member member, String outage, @Nullable String stopRefusal, @Nullable String leaveRefusal) {
            return new NodeVerdict(member, 0, false, outage, stopRefusal, null, leaveRefusal, null);
        }
    }

    public boolean isSafe() {
        return findings.isEmpty();
    }

    /** The answer for people, a sentence for each line. */
    public List<String> sentences() {
        if (!isSafe()) {
            return findings.stream().map(Finding::sentence).toList();
        }
        boolean hasZones =
                nodes.stream().map(node -> node.member().zone()).distinct().count() > 1;
        return List.of(
                "The cluster can lose any one " + (hasZones ? "node or zone" : "node") + ", and the rest would fit.");
    }

    /** The verdict on a node; a refusal if it is not a member. */
    public NodeVerdict of(Member member) {
        String unknown = member.address() + " is not a member of the cluster.";
        return nodes.stream()
                .filter(node -> node.member().id().equals(member.id()))
                .findAny()
                .orElse(NodeVerdict.withoutReport(member, unknown, unknown, unknown));
    }

    /** Adds the metrics of the node {@code self}. */
    public void addTo(Metrics metrics, Member self) {
        metrics.gauge(
                        "rondo_cluster_safe",
                        "Whether the cluster can lose a node or a zone, and the rest would fit",
                        isSafe())
                .gauges("rondo_cluster_risks", "Reasons why the cluster is not safe, by their kind", values -> {
                    for (Risk risk : Risk.values()) {
                        values.add(
                                findings.stream()
                                        .filter(each -> each.risk() == risk)
                                        .count(),
                                "risk",
                                risk.label());
                    }
                })
                .gauge("rondo_node_stoppable", "Whether this node may be stopped now", of(self).stopRefusal() == null);
    }
}
