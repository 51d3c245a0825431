package dev.rondo.server.consensus;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.membership.NodeId;
import dev.rondo.server.cluster.routing.SlotAuthority;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.metrics.InfoSection;
import dev.rondo.server.metrics.InfoSections;
import dev.rondo.server.metrics.Metrics;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What INFO, the metrics and the probes say of the Raft groups. Thread-safe; never blocks. */
public final class RaftStatus {
    private final RaftParts parts;
    private final RaftForm form;
    private final GroupStartup startup;
    private final PlanGossip plans;
    private final GroupHealth health;

    RaftStatus(RaftParts parts, RaftForm form, GroupStartup startup, PlanGossip plans, GroupHealth health) {
        this.parts = parts;
        this.form = form;
        this.startup = startup;
        this.plans = plans;
        this.health = health;
    }

    /** Adds the section of INFO. */
    public void addTo(InfoSections info) {
        info.add(InfoSection.of("Raft", text -> {
            GroupHost running = startup.host();
            if (running != null) {
                text.field(
                        "raft_absent_voters",
                        String.join(",", parts.service.authority().absentVoters()));
                form.describe(text);
                text.field("raft_node_id", parts.service.self().id().hex())
                        .field("raft_pending", requireNonNullElse(health.pendingWork(), ""));
                running.diskReport(parts.databases.memory()).describe(text);
                running.describe(text);
            }
        }));
    }

    public void addTo(Metrics metrics) {
        GroupHost running = startup.host();
        if (running != null) {
            running.addTo(metrics);
            running.diskReport(parts.databases.memory()).addTo(metrics);
            form.addTo(metrics);
            SlotAuthority.SyncProgress progress = parts.service.authority().syncProgress();
            metrics.gauge(
                            "rondo_raft_slots_incomplete",
                            "Slots of the cluster that lack an in-sync voter",
                            progress.incompleteSlots())
                    .gauge(
                            "rondo_raft_slots_moving",
                            "Slots of the cluster that get other voters",
                            progress.movingSlots());
        }
    }

    /** What the groups of all nodes still wait for, as a sentence; null if they are at rest. */
    @Nullable String pendingWork() {
        if (startup.host() == null) {
            return "The node does not belong to a cluster yet.";
        }
        String ofMembers = health.pendingWork();
        return ofMembers != null ? ofMembers : health.pendingHandovers(parts.service.table());
    }

    /** Why this node does not serve all commands, as a sentence; null if it does. */
    @Nullable String outage() {
        if (parts.peers.groups(PeerTable.SILENT_NS).stream().allMatch(List::isEmpty)) {
            return parts.scheme.sentence("The node knows no primary.", "The node knows no leader of any Raft group.");
        }
        GroupHost running = startup.host();
        if (running != null && running.isDiskFailing() && parts.served.any() < 0) { // it has given its leaderships away
            return "The disk is full or failing: the Raft log or its checkpoints can't be written.";
        }
        if (running != null
                && (running.stats().leadsBlockedGroup() || running.stats().areAllBlocked())) {
            return "The primary's writes reach no majority, and no other node can take over.";
        }
        String refusal = plans.admissionRefusal();
        if (refusal != null) {
            return refusal;
        }
        return parts.clock.isAgreed(parts.clock.nowMs()) ? null : "The clocks of the nodes do not agree on the time.";
    }

    /** Why this node may not lead, as a sentence; null if its links are not known to be faulty. */
    @Nullable String linkFault() {
        GroupHost running = startup.host();
        return running != null && running.stats().losesLargeMessages()
                ? "The node's large messages do not reach the other nodes. Check the MTU, firewalls and proxies."
                : null;
    }

    /** The number of slots that would lack a voter for want of memory, if some nodes were gone. Runs the planner. */
    public int slotsWithoutRoom(Set<NodeId> lost) {
        return health.groupsWithoutRoom(lost) * parts.peers.slotsPerGroup();
    }
}
