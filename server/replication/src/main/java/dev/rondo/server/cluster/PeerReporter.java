package dev.rondo.server.cluster;

import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/** Reports the bus addresses of the other members soon after they change, so that a restart finds them. */
public final class PeerReporter implements MembershipListener {
    private static final long RETRY_MS = 500;

    private final ClusterService cluster;
    private final BiPredicate<List<String>, List<String>> action;
    private SlotTable reported = SlotTable.NONE; // confined to the thread of the tasks

    private PeerReporter(ClusterService cluster, BiPredicate<List<String>, List<String>> action) {
        this.cluster = cluster;
        this.action = action;
    }

    /**
     * Begins to report.
     *
     * @param action gets first the members that stay, then those that are leaving. It may wait for the disk, and is
     *     repeated until it returns true
     */
    public static void start(ClusterService cluster, BiPredicate<List<String>, List<String>> action) {
        PeerReporter reporter = new PeerReporter(cluster, action);
        cluster.addListener(reporter);
        cluster.tasks().repeat(reporter::report, RETRY_MS);
    }

    @Override
    public void membersChanged() {
        cluster.tasks().after(0, this::report);
    }

    private void report() {
        SlotTable now = cluster.table();
        if (!now.equals(reported) && action.test(busAddresses(now, false), busAddresses(now, true))) {
            reported = now;
        }
    }

    private List<String> busAddresses(SlotTable of, boolean leaving) {
        List<String> addresses = new ArrayList<>();
        for (Member each : of.members()) {
            if (!each.id().equals(cluster.self().id()) && leaving == (of.state(each.id()) == MemberState.LEAVING)) {
                addresses.add(each.host() + ":" + each.busPort());
            }
        }
        return addresses;
    }
}
