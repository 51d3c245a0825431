package dev.rondo.membership.bus;

import dev.rondo.membership.Identity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the bus does not merge nodes that can hear each other. After nodes have excluded this one, their
 * coordinator says so twice a second, independently of the bus's connection state. If this lasts much longer than any
 * merge takes, the bus is stuck on one of the two sides. Then the smaller side must rejoin the bus.
 *
 * <p>An excluded node can also keep its old view, because the other nodes are alive. It must rejoin if their
 * coordinator answers it. If that node does not hear it, rejoining would not help. The class uses no network and no
 * clock. Confined to the membership thread.
 */
final class MergeWatch {

    /** How long the other side must be heard before this node rejoins. A merge takes 1 to 5 s. */
    static final long TIMEOUT_NS = 20_000_000_000L;
    /** Maximum of that time. It doubles with each attempt, because rejoining helps at once or not at all. */
    static final long MAX_TIMEOUT_NS = 16 * TIMEOUT_NS;
    /** Time without a message after which the other side counts as not heard. */
    private static final long SILENCE_NS = 2_500_000_000L;

    private @Nullable Identity other;
    private int otherSize;
    private long sinceNs;
    private long heardNs;
    private long timeoutNs = TIMEOUT_NS;
    /** When each node last answered that this one is no member, since the last change of the view. */
    private final Map<Identity, Long> deniedNs = new HashMap<>();

    /**
     * Called when the coordinator of the other side sends a message.
     *
     * @param size number of members of the other side
     */
    void heard(Identity from, int size, long nowNs) {
        if (!from.equals(other) || nowNs - heardNs > SILENCE_NS) {
            other = from;
            sinceNs = nowNs;
        }
        otherSize = size;
        heardNs = nowNs;
    }

    /** Called when a node answers whether this one is in its view. */
    void answered(Identity from, boolean isMember, long nowNs) {
        if (isMember) {
            deniedNs.remove(from);
        } else {
            deniedNs.put(from, nowNs);
        }
    }

    /** Called when the view changes. A merge ends the wait, whatever messages are still on their way. */
    void viewChanges(List<Identity> before, List<Identity> after) {
        deniedNs.clear();
        if (other != null && after.contains(other) && !before.contains(other)) {
            other = null;
            timeoutNs = TIMEOUT_NS;
        }
    }

    /**
     * The coordinator of the other side, if both sides should have merged by now and this node must rejoin; otherwise
     * null.
     */
    @Nullable Identity missing(List<Identity> view, long nowNs) {
        Identity from = other;
        if (from == null || view.isEmpty()) {
            return null;
        }
        Long atNs = deniedNs.get(from);
        boolean isViewOutdated = view.contains(from) && atNs != null && nowNs - atNs <= SILENCE_NS;
        if (view.contains(from) && !isViewOutdated) {
            other = null;
            timeoutNs = TIMEOUT_NS;
            return null;
        }
        boolean heard = nowNs - heardNs <= SILENCE_NS;
        if (!heard || nowNs - sinceNs < timeoutNs || !isViewOutdated && !isSmaller(view, from)) {
            return null;
        }
        sinceNs = nowNs;
        timeoutNs = Math.min(2 * timeoutNs, MAX_TIMEOUT_NS);
        return from;
    }

    private boolean isSmaller(List<Identity> view, Identity from) {
        return view.size() < otherSize
                || view.size() == otherSize && view.get(0).id().compareTo(from.id()) > 0;
    }
}
