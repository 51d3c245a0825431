package dev.rondo.server.relay.sentinel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.server.replicated.GroupMember;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The formats are those of {@code redis-server --sentinel} 7.0. */
class SentinelViewTest {
    private static final String COMMON = "name ip port runid flags link-pending-commands link-refcount last-ping-sent"
            + " last-ok-ping-reply last-ping-reply down-after-milliseconds ";

    private static GroupMember node(int number, boolean isUp) {
        NodeId id = new NodeId(Integer.toString(number).repeat(40));
        return new GroupMember(
                new Member(id, 1, "h" + number, 6379, 0, 6380, 16379, "", 1), 26379, true, isUp, isUp, 0, 0);
    }

    /** The view of node 3. The epoch is the number of the primary. */
    private static SentinelView view(int primary, Integer... up) {
        List<GroupMember> members = Stream.of(1, 2, 3)
                .map(each -> node(each, List.of(up).contains(each)))
                .toList();
        GroupMember first = members.get(primary - 1);
        return new SentinelView("m", members.get(2).member().id(), first.member(), first.isUp(), primary, 2, members);
    }

    private static List<String> events(SentinelView before, SentinelView after) {
        return after.eventsSince(before).stream()
                .map(each -> each.channel() + " " + each.message())
                .toList();
    }

    @Test
    void instancesHaveTheFieldsOfARealSentinel() {
        SentinelView view = view(1, 1, 2, 3);
        assertEquals(
                COMMON + "info-refresh role-reported role-reported-time config-epoch num-slaves num-other-sentinels"
                        + " quorum failover-timeout parallel-syncs",
                String.join(" ", view.describePrimaries().get(0).keySet()));
        assertEquals(
                COMMON + "info-refresh role-reported role-reported-time master-link-down-time master-link-status"
                        + " master-host master-port slave-priority slave-repl-offset replica-announced",
                String.join(" ", view.describeReplica(node(2, true)).keySet()));
        assertEquals(
                COMMON + "last-hello-message voted-leader voted-leader-epoch",
                String.join(" ", SentinelView.describeSentinel(node(2, true)).keySet()));
    }

    @Test
    void aFailoverIsPublishedStepByStep() {
        assertEquals(List.of(), events(view(1, 1, 2, 3), view(1, 1, 2, 3)));
        assertEquals(
                List.of("+sdown master m h1 6379", "+sdown sentinel " + "1".repeat(40) + " h1 26379 @ m h1 6379"),
                events(view(1, 1, 2, 3), view(1, 2, 3)));
        assertEquals(
                List.of(
                        "+new-epoch 2",
                        "+switch-master m h1 6379 h2 6379",
                        "+slave slave h1:6380 h1 6380 @ m h2 6379",
                        "+sdown slave h1:6380 h1 6380 @ m h2 6379"),
                events(view(1, 2, 3), view(2, 2, 3)));
        assertEquals(
                "-sdown slave h1:6380 h1 6380 @ m h2 6379",
                events(view(2, 2, 3), view(2, 1, 2, 3)).get(0));
    }

    @Test
    void onlyANodeWithoutAMajorityIsCutOff() {
        assertFalse(view(1, 2, 3).isCutOff());
        assertTrue(view(1, 3).isCutOff());
    }

    @Test
    void aReplicaWithoutAReplicaPortIsNotNamed() {
        Member first = node(1, true).member();
        Member plain = new Member(new NodeId("9".repeat(40)), 1, "h9", 6379, 0, 0, 16379, "", 1);
        List<GroupMember> members =
                List.of(node(1, true), node(2, true), new GroupMember(plain, 26379, true, true, true, 0, 0));

        assertEquals(List.of(node(2, true)), new SentinelView("m", first.id(), first, true, 1, 2, members).replicas());
    }

    @Test
    void aReplacedNodeIsListedOnce() {
        Member first = node(1, true).member();
        Member lost = new Member(new NodeId("9".repeat(40)), 1, "h2", 6379, 0, 6380, 16379, "", 1);
        List<GroupMember> members =
                List.of(node(1, true), node(2, true), new GroupMember(lost, 26379, true, false, false, 0, 0));
        SentinelView view = new SentinelView("m", first.id(), first, true, 1, 2, members);

        assertEquals(List.of(node(2, true)), view.replicas());
        assertEquals(List.of(node(2, true)), view.otherSentinels());
    }
}
