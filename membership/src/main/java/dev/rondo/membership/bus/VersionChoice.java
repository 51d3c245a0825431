package dev.rondo.membership.bus;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the {@link ClusterVersion} of the next table, and refuses the nodes that don't fit it. A node from elsewhere
 * must not finish an upgrade by accident. So the version in a report counts like this:
 *
 * <ul>
 *   <li>from a node of this cluster: always;
 *   <li>from a node that does not remember its cluster: if all nodes support it;
 *   <li>from a node of another cluster: never.
 * </ul>
 */
final class VersionChoice {
    private final Function<Identity, ClusterVersion> supported;
    private final ClusterVersion chosen;

    /** @param supported the newest version that a node supports */
    VersionChoice(
            List<SlotReport> reports, SlotTable newest, ClusterIds ids, Function<Identity, ClusterVersion> supported) {
        this.supported = supported;
        ClusterVersion common = reports.stream()
                .map(report -> supported.apply(Identity.of(report.member())))
                .min(Comparator.naturalOrder())
                .orElse(ClusterVersion.CURRENT);
        List<ClusterVersion> versions = new ArrayList<>(List.of(ClusterVersion.CURRENT));
        if (newest.epoch() == 0 && reports.stream().allMatch(VersionChoice::isFirstStart)) {
            versions.add(common);
        } else if (newest.clusterId() == ids.winner()) {
            versions.add(newest.settings().version());
        }
        for (SlotReport report : reports) {
            ClusterVersion version = report.settings().version();
            if (!ids.isLoser(report) && (report.clusterId() != 0 || common.allows(version))) {
                versions.add(version);
            }
        }
        this.chosen = Collections.max(versions);
    }

    private static boolean isFirstStart(SlotReport report) {
        return !report.settings().values().containsKey(ClusterSettings.VERSION);
    }

    ClusterSettings applyTo(ClusterSettings settings) {
        return settings.withVersion(chosen);
    }

    /** Why a node can't be a member; null if it can. */
    @Nullable String refusal(SlotReport report) {
        if (!supported.apply(Identity.of(report.member())).allows(chosen)) {
            return "the cluster has finished its upgrade to cluster version " + chosen
                    + ", which this release does not support; start a newer release";
        }
        ClusterVersion own = report.settings().version();
        return chosen.allows(own)
                ? null
                : "this node's folder has cluster version " + own + ", and the cluster still has version " + chosen
                        + "; finish the cluster's upgrade first, or join it with an empty folder";
    }
}
