package dev.rondo.compat.chaos;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.bus.ClusterListener;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.bootstrap.NodeLifecycle;
import dev.rondo.server.bootstrap.Platform;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.config.Config;
import dev.rondo.server.keyspace.TombstoneBudget;
import dev.rondo.server.replication.protocol.EffectApplier;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A node that is wrong on purpose: {@code BrokenNode DEFECT --port ... }, otherwise as {@code rondo server}. Checks
 * prove themselves by finding it out.
 */
public final class BrokenNode {
    /** What is wrong. */
    public enum Defect {
        /** A replica leaves out one effect in a hundred. */
        SKIPPED_EFFECTS,
        /** From the day the cluster has four nodes: after each new table, the node goes back to the one before. */
        OLD_TABLES,
        /** In a commit mode that waits for replicas, clients are answered without waiting. */
        EARLY_ACKNOWLEDGEMENT,
        /** No deletion is remembered. */
        DROPPED_TOMBSTONES
    }

    private BrokenNode() {}

    public static void main(String[] args) throws Exception {
        Config config = new Config();
        for (int i = 1; i + 1 < args.length; i += 2) {
            config.set(args[i].substring(2), args[i + 1]);
        }
        NodeLifecycle server = NodeLifecycle.start(Platform.system(), config, hooks(Defect.valueOf(args[0])));
        Runtime.getRuntime().addShutdownHook(new Thread(server::close, "shutdown"));
        System.exit(server.awaitStop());
    }

    private static TestHooks hooks(Defect defect) {
        return switch (defect) {
            case SKIPPED_EFFECTS -> TestHooks.NONE.withEffects(BrokenNode::skippingOneInAHundred);
            case OLD_TABLES -> TestHooks.NONE.withTables(GoingBack::new);
            case EARLY_ACKNOWLEDGEMENT -> TestHooks.NONE.withCommits(BrokenNode::hasty);
            case DROPPED_TOMBSTONES -> TestHooks.NONE.withTombstoneBudget(() -> new TombstoneBudget(0));
        };
    }

    private static EffectApplier skippingOneInAHundred(EffectApplier whole) {
        AtomicLong count = new AtomicLong();
        return (slot, version, nowMs, command, value) ->
                count.incrementAndGet() % 100 == 0 ? null : whole.apply(slot, version, nowMs, command, value);
    }

    /** Never holds a reply back. */
    private static CommitMode hasty(CommitMode whole) {
        return CommitMode.async(whole.path(), whole::replicas, whole.rules());
    }

    /** Takes every table and then the one before it, as if their numbers meant nothing. */
    private record GoingBack(ClusterListener whole) implements ClusterListener {
        @Override
        public SlotInventory slotInventory() {
            return whole.slotInventory();
        }

        @Override
        public void tableChanged(SlotTable previous, SlotTable next) {
            whole.tableChanged(previous, next);
            if (next.members().size() > 3) {
                whole.tableChanged(next, previous);
            }
        }

        @Override
        public void viewChanged(List<Member> reachable) {
            whole.viewChanged(reachable);
        }

        @Override
        public void suspected(Set<Identity> members) {
            whole.suspected(members);
        }

        @Override
        public void refused(String sentence) {
            whole.refused(sentence);
        }

        @Override
        public void mayBeExcluded() {
            whole.mayBeExcluded();
        }

        @Override
        public void membershipConfirmed(long trueAtNs) {
            whole.membershipConfirmed(trueAtNs);
        }
    }
}
