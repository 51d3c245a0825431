package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class VersionChoiceTest {
    private static final ClusterVersion OLD = ClusterVersion.CURRENT;
    private static final ClusterVersion NEXT = new ClusterVersion(OLD.number() + 1);
    private static final long NO_CLUSTER = 0;
    private static final long OURS = 7;
    private static final long ANOTHER = 9;

    private final List<SlotReport> reports = new ArrayList<>();
    private final Map<Identity, ClusterVersion> supported = new HashMap<>();

    @Test
    void aNewClusterHasTheNewestVersionThatAllFoundersSupport() {
        node(NEXT, null, NO_CLUSTER);
        assertChoice(NEXT);
        node(OLD, null, NO_CLUSTER);
        assertChoice(OLD);
    }

    @Test
    void aRestartOfAllNodesFinishesNoUpgrade() {
        node(NEXT, OLD, NO_CLUSTER);
        node(NEXT, null, NO_CLUSTER);
        assertChoice(OLD);
    }

    @Test
    void oneFolderIsEnoughToRememberAFinishedUpgrade() {
        node(NEXT, OLD, NO_CLUSTER);
        node(NEXT, NEXT, NO_CLUSTER);
        assertChoice(NEXT);
    }

    @Test
    void anOlderReleaseThatJoinsDuringTheFinishIsRefused() {
        node(NEXT, NEXT, OURS);
        assertChoice(NEXT, node(OLD, null, NO_CLUSTER));
    }

    @Test
    void aNodeOfAnotherClusterFinishesNoUpgrade() {
        node(NEXT, OLD, OURS);
        node(NEXT, OLD, OURS);
        assertChoice(OLD, node(NEXT, NEXT, ANOTHER));
    }

    @Test
    void aNewerFolderDrivesNoOlderReleaseOut() {
        node(OLD, null, OURS);
        assertChoice(OLD, node(NEXT, NEXT, NO_CLUSTER));
    }

    private SlotReport node(ClusterVersion supports, @Nullable ClusterVersion reported, long cluster) {
        int port = 7000 + reports.size();
        Member member = new Member(new NodeId("%040d".formatted(port)), 1, "127.0.0.1", port, 10_000 + port, "", 1);
        ClusterSettings settings = reported == null ? ClusterSettings.NONE : ClusterSettings.NONE.withVersion(reported);
        long epoch = cluster == NO_CLUSTER ? 0 : 1;
        SlotReport report = new SlotReport(member, epoch, SlotTable.NONE, SlotInventory.NONE, settings, cluster);
        supported.put(Identity.of(member), supports);
        reports.add(report);
        return report;
    }

    private void assertChoice(ClusterVersion expected, SlotReport... refused) {
        VersionChoice choice =
                new VersionChoice(reports, SlotTable.NONE, new ClusterIds(reports, SlotTable.NONE), supported::get);
        assertEquals(expected, choice.applyTo(ClusterSettings.NONE).version());
        assertEquals(
                List.of(refused),
                reports.stream().filter(each -> choice.refusal(each) != null).toList());
    }
}
