package dev.rondo.membership.bus;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Notifies nodes that have dropped out of the view. They may still run without knowing it. At first all members notify
 * them, and then the coordinator repeats this, with the table that was made without them.
 *
 * <p>A node that can reach the others gets the same answer when it asks. A node that nobody hears has only these
 * messages. Confined to the membership thread.
 */
final class ExclusionNotices {

    /** Interval between two messages. Several of them fit into the time after which silence counts as absence. */
    private static final long REPEAT_NS = 500_000_000;
    /** How long an excluded node is notified. Deletions are remembered for the same time while a node is away. */
    private static final long FORGET_NS = 3_600_000_000_000L;

    private static final int MAX_NODES = 256;

    private final Identity self;
    private final MembershipCheck.Post post;
    /** The excluded nodes, and since when they are excluded. The oldest entries are removed first. */
    private final Map<Identity, Long> sinceNs = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Identity, Long> eldest) {
            return size() > MAX_NODES;
        }
    };

    private long saidEpoch;
    private long saidAtNs;

    ExclusionNotices(Identity self, MembershipCheck.Post post) {
        this.self = self;
        this.post = post;
    }

    /** Updates the list of excluded nodes, and notifies the new ones. */
    void viewChanges(List<Identity> before, List<Identity> after, long epoch, long nowNs) {
        Set<NodeId> present = after.stream().map(Identity::id).collect(Collectors.toSet());
        sinceNs.keySet().removeIf(each -> present.contains(each.id()));
        if (!after.contains(self)) {
            return;
        }
        Set<Identity> gone = new HashSet<>(before);
        gone.removeAll(after);
        for (Identity each : gone) {
            say(each, notice(epoch, SlotTable.NONE));
            if (!present.contains(each.id())) {
                sinceNs.put(each, nowNs);
            }
        }
    }

    /**
     * Repeats the messages if it is time.
     *
     * @param leads whether this node leads the view and need not check that
     * @param newest the newest table that this node knows
     * @return maximum time until the next call
     */
    long work(boolean leads, SlotTable newest, long nowNs) {
        sinceNs.values().removeIf(since -> nowNs - since > FORGET_NS);
        if (!leads || sinceNs.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long waitNs = saidAtNs + REPEAT_NS - nowNs;
        if (waitNs > 0 && newest.epoch() == saidEpoch) {
            return waitNs;
        }
        saidAtNs = nowNs;
        saidEpoch = newest.epoch();
        ControlMessage withTable = notice(newest.epoch(), newest); // a large table takes milliseconds to encode
        for (Identity each : sinceNs.keySet()) {
            say(each, newest.contains(each) ? notice(newest.epoch(), SlotTable.NONE) : withTable);
        }
        return REPEAT_NS;
    }

    private static ControlMessage notice(long epoch, SlotTable table) {
        return ControlCodec.membershipStatus(new ControlCodec.MembershipStatus(false, 0, false, epoch, table));
    }

    private void say(Identity to, ControlMessage notice) {
        post.post(to, notice);
    }
}
