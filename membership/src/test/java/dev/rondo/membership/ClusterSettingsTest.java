package dev.rondo.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterSettingsTest {

    private static final String REPLICAS = ClusterSettings.REPLICAS;
    private static final String MODE = "commit-mode";

    private static ClusterSettings configured(String name, String text) {
        return ClusterSettings.configured(Map.of(name, text));
    }

    /** What a cluster has whose only node was configured like this. */
    private static ClusterSettings cluster(String name, String text) {
        return ClusterSettings.agreed(ClusterSettings.NONE, List.of(configured(name, text)));
    }

    private static Map<String, String> agreed(ClusterSettings cluster, ClusterSettings... members) {
        return ClusterSettings.agreed(cluster, List.of(members)).texts();
    }

    @Test
    void aNewClusterTakesWhatMostOfItsNodesAreConfiguredWith() {
        ClusterSettings one = configured(REPLICAS, "1");
        ClusterSettings two = configured(REPLICAS, "2");
        assertEquals(Map.of(REPLICAS, "2"), agreed(ClusterSettings.NONE, one, two, two));
        assertEquals(Map.of(REPLICAS, "1"), agreed(ClusterSettings.NONE, one, two), "of equally many the first");
    }

    @Test
    void whoJoinsChangesNothing() {
        ClusterSettings two = configured(REPLICAS, "2");
        assertEquals(Map.of(REPLICAS, "1"), agreed(cluster(REPLICAS, "1"), two, two, two));
        assertEquals(Map.of(REPLICAS, "1"), two.follow(cluster(REPLICAS, "1")).texts());
    }

    @Test
    void aChangeOnOneNodeCountsForAllAndTheLaterOneWins() {
        ClusterSettings cluster = cluster(REPLICAS, "1");
        ClusterSettings first = cluster.changed(Map.of(REPLICAS, "2"), 1000);
        ClusterSettings later = cluster.changed(Map.of(REPLICAS, "3"), 1001);
        assertEquals(Map.of(REPLICAS, "2"), agreed(cluster, cluster, first));
        assertEquals(Map.of(REPLICAS, "3"), agreed(cluster, later, first));
        assertEquals(Map.of(REPLICAS, "3"), later.follow(first).texts(), "a table that does not know of it yet");
    }

    @Test
    void ofTwoClustersThatMeetTheOneWithTheNewerTableCountsUnlessTheOtherWasChangedLater() {
        ClusterSettings newer = cluster(REPLICAS, "1");
        ClusterSettings other = cluster(REPLICAS, "2");
        assertEquals(Map.of(REPLICAS, "1"), agreed(newer, newer, other, other));
        assertEquals(Map.of(REPLICAS, "3"), agreed(newer, newer, other.changed(Map.of(REPLICAS, "3"), 1000)));
    }

    @Test
    void whoPromisesMoreThanTheClusterKeepsIsRefusedWithBothValues() {
        String reason = configured(MODE, "replica").refusal(cluster(MODE, "async"));
        assertEquals(
                "this node is configured with commit-mode replica, its cluster has async; change the cluster first"
                        + " (CONFIG SET commit-mode replica on any of its nodes) or start this node with commit-mode async",
                reason);
        assertNull(configured(MODE, "async").refusal(cluster(MODE, "replica")), "it takes the cluster's mode over");
        assertNull(cluster(MODE, "replica").refusal(cluster(MODE, "async")), "a cluster that another one meets");
    }

    @Test
    void theyTravel() throws IOException {
        ClusterSettings settings = cluster(REPLICAS, "1").changed(Map.of(MODE, "replica"), 1000);
        assertEquals(settings, ClusterSettings.fromProto(settings.toProto()));
    }

    private static ClusterSettings ofGroup(Map<String, String> mode) {
        Map<String, String> texts = new HashMap<>(mode);
        texts.put(ClusterSettings.SHARDED, "no");
        return ClusterSettings.configured(texts);
    }

    @Test
    void aGroupWithTheDefaultModeTakesTheDefaultNodesOfEachRelease() {
        ClusterSettings before = ofGroup(Map.of("commit-mode", "async"));
        ClusterSettings now = ofGroup(ClusterSettings.ofGroupMode("replica", false));
        ClusterSettings mixed = ClusterSettings.agreed(ClusterSettings.NONE, List.of(before, before, now));

        assertEquals("async", now.text("commit-mode", ""), "the entry that every coordinator compares");
        assertNull(now.refusal(mixed));
        assertNull(before.refusal(mixed));
    }

    @Test
    void aNodeWithTheDefaultModeDoesNotJoinAGroupWithAnother() {
        ClusterSettings node = ofGroup(ClusterSettings.ofGroupMode("replica", false));
        for (String mode : List.of("async", "raft")) {
            ClusterSettings configured = ofGroup(ClusterSettings.ofGroupMode(mode, true));
            ClusterSettings group = ClusterSettings.agreed(ClusterSettings.NONE, List.of(configured));

            String refusal = node.refusal(ClusterSettings.agreed(group, List.of(configured, node)));

            assertTrue(refusal.contains("commit-mode replica, its group has " + mode), refusal);
        }
    }
}
