package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.group.ClusterListener;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.bootstrap.TestHooks;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What commands on the whole keyspace answer while slots change their primary. */
@Timeout(120)
class WholeKeyspaceTest {
    private static final int KEYS = 100;
    /** Writes to the first key that the node serves already, and then counts all keys. */
    private static final String APPEND_AND_COUNT =
            """
            for i = 0, 99 do
              local length = redis.pcall('APPEND', 'key' .. i, 'x')
              if type(length) == 'number' then
                return {length, redis.call('DBSIZE')}
              end
            end""";

    private final CountDownLatch otherIsGone = new CountDownLatch(1);
    private final CountDownLatch mayApplyTable = new CountDownLatch(1);

    @Test
    void noCommandPassesOverTheKeysOfADeadNodeThatThisNodeIsAboutToServe() {
        String[] first = PlainNode.clusterOfOne("leave-timeout", "0", "rebalance-slots", "16384");
        String[] second = PlainNode.clusterOfOne("leave-timeout", "0", "join", "127.0.0.1:" + first[3]);
        try (PlainNode node = PlainNode.with(TestHooks.NONE.withTables(SlowToApply::new), first)) {
            try (PlainNode other = new PlainNode(second)) {
                fill(node, other);
            }
            WireClient keys = node.connect();
            WireClient scan = node.connect();
            WireClient size = node.connect();
            WireClient script = node.connect();
            WireClient transaction = node.connect();
            transaction.call("MULTI");
            transaction.call("DBSIZE");
            await().until(() -> otherIsGone.getCount() == 0);
            keys.send("KEYS", "*");
            scan.send("SCAN", "0", "COUNT", "1000");
            size.send("DBSIZE");
            transaction.send("EXEC");
            script.send("EVAL", APPEND_AND_COUNT, "0");
            assertTrue(keys.isSilentFor(100));
            for (WireClient waiting : List.of(scan, size, transaction, script)) {
                assertTrue(waiting.isSilentFor(1));
            }

            mayApplyTable.countDown();
            assertEquals(KEYS, ((List<?>) keys.read()).size());
            assertEquals(KEYS, ((List<?>) ((List<?>) scan.read()).get(1)).size());
            assertEquals((long) KEYS, size.read());
            assertEquals(List.of((long) KEYS), transaction.read());
            assertEquals(List.of(2L, (long) KEYS), script.read());
        } finally {
            mayApplyTable.countDown();
        }
    }

    /** Writes the keys when each node serves half of the slots. Returns when the first one has all keys. */
    private static void fill(PlainNode one, PlainNode other) {
        WireClient ofOne = one.connect();
        WireClient ofOther = other.connect();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> servedSlots(ofOther) == SlotTable.SLOTS / 2 && one.isWhole() && other.isWhole());
        for (int i = 0; i < KEYS; i++) {
            String key = "key" + i;
            assertTrue("OK".equals(ofOne.call("SET", key, "x")) || "OK".equals(ofOther.call("SET", key, "x")));
        }
        assertEquals(1L, ofOther.call("WAIT", "1", "0"));
    }

    private static int servedSlots(WireClient client) {
        String info = (String) client.call("INFO", "cluster");
        return Integer.parseInt(info.replaceAll("(?s).*cluster_slots_primary:(\\d+).*", "$1"));
    }

    /** Notes when the other node is gone, and then applies no table until the test allows it. */
    private final class SlowToApply implements ClusterListener {
        private final ClusterListener node;
        private boolean hadOther;

        SlowToApply(ClusterListener node) {
            this.node = node;
        }

        @Override
        public void viewChanged(List<Member> reachable) {
            node.viewChanged(reachable);
            if (hadOther && reachable.size() == 1) {
                otherIsGone.countDown();
            }
            hadOther = reachable.size() > 1;
        }

        @Override
        public void tableChanged(SlotTable previous, SlotTable next) {
            if (otherIsGone.getCount() == 0) {
                try {
                    mayApplyTable.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            node.tableChanged(previous, next);
        }

        @Override
        public void suspected(Set<Identity> members) {
            node.suspected(members);
        }

        @Override
        public SlotInventory slotInventory() {
            return node.slotInventory();
        }

        @Override
        public void refused(String sentence) {
            node.refused(sentence);
        }

        @Override
        public void standingInDoubt() {
            node.standingInDoubt();
        }

        @Override
        public void standingClear(long trueAtNs) {
            node.standingClear(trueAtNs);
        }
    }
}
