package dev.rondo.server.cluster.safety;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.WhatIf;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.proto.SafetyProtos.Status.Intent;
import dev.rondo.server.cluster.routing.DiskReport;
import dev.rondo.server.cluster.routing.ReplicaSet;
import dev.rondo.server.cluster.safety.Safety.Finding;
import dev.rondo.server.cluster.safety.Safety.NodeVerdict;
import dev.rondo.server.cluster.safety.Safety.Risk;
import dev.rondo.server.cluster.safety.Survey.Redundancy;
import dev.rondo.server.resp.OneLine;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The pure function from a {@link Survey} to its {@link Safety}, for all commit modes. A replica counts only if its
 * primary calls it in sync, and its own node has answered, serves, and is not stopping.
 */
final class SafetyRules {
    private static final long MB = 1 << 20;

    private final Survey survey;
    private final boolean isGroup;
    private final boolean needsQuorum;
    private final Set<NodeId> dependable = new HashSet<>();
    private final List<ReplicaSet> sets = new ArrayList<>();
    /** The slots that no node has reported. */
    private final BitSet unserved = new BitSet();

    SafetyRules(Survey survey) {
        this.survey = survey;
        this.isGroup = survey.redundancy() == Redundancy.GROUP;
        this.needsQuorum = isGroup || survey.redundancy() == Redundancy.QUORUM;
        survey.reports().forEach((node, report) -> {
            sets.addAll(report.served());
            if (report.isDependable()) {
                dependable.add(node);
            }
        });
        unserved.set(0, SlotTable.SLOTS);
        sets.forEach(set -> unserved.andNot(set.slots()));
        if (!needsQuorum) {
            survey.reports().keySet().forEach(this::addHandovers);
        }
    }

    /** Reports are from different moments, so a slot in a handover may be in none. No replica is assumed for it. */
    private void addHandovers(NodeId primary) {
        BitSet slots = survey.table().primarySlots(primary);
        slots.and(unserved);
        if (!slots.isEmpty()) {
            sets.add(new ReplicaSet(slots, Set.of(primary), 2));
            unserved.andNot(slots);
        }
    }

    static Safety judge(Survey survey) {
        SafetyRules rules = new SafetyRules(survey);
        return new Safety(
                rules.findings(),
                survey.members().stream().map(rules::verdict).toList(),
                first(rules.stopping(null), rules.activity()));
    }

    // ---- the cluster ----

    private List<Finding> findings() {
        String gap = gap();
        List<Finding> findings = diskFindings();
        if (gap != null) {
            findings.add(0, new Finding(Risk.UNSERVED, gap));
            return findings;
        }
        Map<String, Set<NodeId>> zones = new TreeMap<>();
        for (Member member : survey.members()) {
            zones.computeIfAbsent(member.zone(), zone -> new HashSet<>()).add(member.id());
            addLoss(findings, Risk.NODE_LOSS, member.address(), Set.of(member.id()));
        }
        zones.forEach((zone, nodes) -> {
            if (zones.size() > 1 && nodes.size() > 1) { // a zone of one node was judged as a node
                addLoss(
                        findings,
                        Risk.ZONE_LOSS,
                        zone.isEmpty() ? "the nodes that have no zone" : "zone " + OneLine.escaped(zone),
                        nodes);
            }
        });
        findings.sort(Comparator.comparing(Finding::risk));
        return findings;
    }

    private List<Finding> diskFindings() {
        List<Finding> findings = new ArrayList<>();
        for (Member member : survey.members()) {
            DiskReport disk = survey.disks().get(member.id());
            String shortage = disk == null ? null : disk.shortage(member.address());
            if (shortage != null) {
                findings.add(new Finding(Risk.DISK, shortage));
            }
        }
        return findings;
    }

    /** Why nothing can be promised; null if all slots were reported. */
    private @Nullable String gap() {
        if (isGroup && !unserved.isEmpty()) {
            return "The group has no primary that answers.";
        }
        return unserved.isEmpty()
                ? null
                : unserved.cardinality() + " slots have no " + (needsQuorum ? "leader" : "primary") + " that answers.";
    }

    private void addLoss(List<Finding> findings, Risk risk, String name, Set<NodeId> lost) {
        String harm = harm(name, lost);
        if (harm != null) {
            findings.add(new Finding(risk, harm));
            return;
        }
        String unwritable = unwritable(name, lost);
        if (unwritable != null) {
            findings.add(new Finding(Risk.NOREPLICAS, unwritable));
        }
        String shortage = shortage(name, lost);
        if (shortage != null) {
            findings.add(new Finding(Risk.MEMORY, shortage));
        }
    }

    private @Nullable String unwritable(String name, Set<NodeId> lost) {
        int slots = survey.forecast().apply(lost).unwritableSlots();
        return slots == 0 ? null : "Without " + name + ", writes to " + slots + " slots would get NOREPLICAS.";
    }

    private @Nullable String shortage(String name, Set<NodeId> lost) {
        WhatIf forecast = survey.forecast().apply(lost);
        if (forecast.shortSlots() == 0) {
            return null;
        }
        long missingMb = Math.ceilDiv(forecast.missingBytes(), MB);
        return "Without " + name + ", the replicas of " + forecast.shortSlots() + " slots"
                + (missingMb == 0 ? "" : " (" + missingMb + " MB)")
                + " would not fit into the memory or on the disks of the other nodes.";
    }

    /** Says how many slots would stop with these nodes; null if none would. */
    private @Nullable String harm(String name, Set<NodeId> lost) {
        return harm(
                name, set -> !Collections.disjoint(set.inSync(), lost) && remaining(set, lost) < quorum(set.members()));
    }

    private @Nullable String harm(String name, Predicate<ReplicaSet> stops) {
        int slots = count(stops);
        if (isGroup && slots > 0) {
            return "Without " + name + ", the group would lose its majority.";
        }
        return slots == 0
                ? null
                : "Without " + name + ", " + slots + " slots would lose their "
                        + (needsQuorum ? "majority." : "last copy.");
    }

    private long remaining(ReplicaSet set, Set<NodeId> lost) {
        return set.inSync().stream()
                .filter(node -> dependable.contains(node) && !lost.contains(node))
                .count();
    }

    private int quorum(int members) {
        return needsQuorum ? members / 2 + 1 : 1;
    }

    private int count(Predicate<ReplicaSet> condition) {
        BitSet slots = new BitSet();
        sets.stream().filter(condition).forEach(set -> slots.or(set.slots()));
        return slots.cardinality();
    }

    /** A change that ends by itself. Replicas on a node that is down are not among them. */
    private @Nullable String activity() {
        int syncing = count(set -> set.inSync().size() < set.members() && (!needsQuorum || hasLiveLaggard(set)));
        if (isGroup) {
            return syncing == 0 ? null : "A replica is catching up.";
        }
        return first(
                syncing == 0 ? null : "Replicas of " + syncing + " slots are catching up.",
                survey.table().hasMoves() ? "Slots are moving." : null);
    }

    /** A Raft group keeps its dead voters, unlike the owners in a slot table. */
    private boolean hasLiveLaggard(ReplicaSet group) {
        return survey.table().owners(group.slots().nextSetBit(0)).stream()
                .map(Member::id)
                .anyMatch(node -> dependable.contains(node) && !group.inSync().contains(node));
    }

    // ---- one node ----

    private NodeVerdict verdict(Member node) {
        NodeReport report = survey.reports().get(node.id());
        Set<NodeId> lost = Set.of(node.id());
        if (report == null) {
            String refusal = removalRefusal(node.address(), node.id());
            return NodeVerdict.withoutReport(node, "The node does not answer.", gap(), refusal);
        }
        String stopHarm = survey.redundancy() == Redundancy.NONE ? handoverHarm(node) : harm(node.address(), lost);
        String stopRefusal = first(stopping(node.id()), gap(), stopHarm, report.isDependable() ? activity() : null);
        String leaveRefusal = first(stopping(node.id()), gap(), handoverHarm(node));
        return new NodeVerdict(
                node,
                report.incarnation(),
                report.intent() != Intent.STAYS,
                report.outage().isEmpty() ? null : report.outage(),
                stopRefusal,
                stopRefusal == null ? unwritable(node.address(), lost) : null,
                leaveRefusal == null ? shortage(node.address(), lost) : leaveRefusal,
                survey.disks().get(node.id()));
    }

    /**
     * Why a node without a report must not be removed; null if it may. It may have the data of slots that are not
     * served, and a voter needs a successor.
     */
    @Nullable String removalRefusal(String name, NodeId node) {
        return first(gap(), needsQuorum ? shortage(name, Set.of(node)) : null);
    }

    /** Nodes stop one at a time. */
    private @Nullable String stopping(@Nullable NodeId except) {
        for (Member member : survey.members()) {
            NodeReport report = survey.reports().get(member.id());
            if (report != null
                    && report.intent() != Intent.STAYS
                    && !member.id().equals(except)) {
                return member.address() + " is stopping.";
            }
        }
        return null;
    }

    /** Why the other nodes can't take all places of this one; null if they can. */
    private @Nullable String handoverHarm(Member node) {
        long heirs = survey.members().stream()
                .filter(each -> each.weight() > 0 && dependable.contains(each.id()) && !each.equals(node))
                .count();
        if (heirs == 0) {
            return node.address() + " has the last copy of the data, and no other node can take it.";
        }
        int stranded = survey.forecast().apply(Set.of(node.id())).strandedSlots();
        if (stranded > 0) {
            return "The other nodes have no room for " + stranded + " slots of " + node.address() + ".";
        }
        return harm(
                node.address(),
                set -> needsQuorum
                        && set.members() > 1
                        && set.inSync().contains(node.id())
                        && remaining(set, Set.of(node.id())) < quorum(set.members() - 1));
    }

    private static @Nullable String first(@Nullable String... sentences) {
        return Stream.of(sentences).filter(Objects::nonNull).findFirst().orElse(null);
    }
}
