package dev.rondo.server.cluster.safety;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.WhatIf;
import dev.rondo.membership.placement.report.MemoryReport;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Remembers what the planner has said about the loss of nodes. A check needs plans for each node and zone, which
 * would be too costly for every scrape of the metrics. Confined to one thread.
 */
final class Forecasts {
    private static final int PERCENT = 100;

    /** What counts of a report. Memory counts in whole percents of the limit. */
    private record Summary(
            NodeId node,
            BitSet primary,
            BitSet inSync,
            long limitBytes,
            long usedPercent,
            long watermarkPercent,
            long refillPercent,
            BitSet refused,
            boolean evicts) {
        static Summary of(SlotReport report) {
            MemoryReport memory = report.memory();
            long percentBytes = Math.max(1, memory.limitBytes() / PERCENT);
            return new Summary(
                    report.member().id(),
                    report.primary(),
                    report.inSync(),
                    memory.limitBytes(),
                    memory.usedBytes() / percentBytes,
                    memory.watermarkBytes() / percentBytes,
                    memory.refillBytes() / percentBytes,
                    memory.refused(),
                    memory.evicts());
        }
    }

    private final Map<Set<NodeId>, WhatIf> known = new HashMap<>();
    private SlotTable table = SlotTable.NONE;
    private Set<Summary> summaries = Set.of();

    /** Returns the forecast for each set of lost nodes. It is valid until the next call. */
    Function<Set<NodeId>, WhatIf> of(SlotTable newTable, List<SlotReport> reports) {
        Set<Summary> newSummaries = reports.stream().map(Summary::of).collect(Collectors.toSet());
        if (!newTable.equals(table) || !newSummaries.equals(summaries)) {
            table = newTable;
            summaries = newSummaries;
            known.clear();
        }
        return lost -> known.computeIfAbsent(lost, nodes -> WhatIf.without(newTable, reports, nodes));
    }
}
