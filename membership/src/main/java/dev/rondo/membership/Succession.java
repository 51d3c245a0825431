package dev.rondo.membership;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which live member is the primary of each slot, based on the reports of the members and the newest slot table.
 * It also decides who keeps copies until other members have them. Members are identified by their index in the order of
 * their ids. Immutable; any thread.
 *
 * <p>The first rule that applies decides. {@code SuccessionTest} has a test for each.
 *
 * <table>
 *   <caption>Who is the primary</caption>
 *   <tr><td>1</td><td>The member that serves the slot. After a split or during a handover, several can. Then:</td></tr>
 *   <tr><td>1a</td><td>of two sides of a split, the one with more followers on its own side;</td></tr>
 *   <tr><td>1b</td><td>the one that the newest table hands the slot over to, if it has seen that table;</td></tr>
 *   <tr><td>1c</td><td>the one that is the primary in the newest table;</td></tr>
 *   <tr><td>1d</td><td>the one with the highest sequence number;</td></tr>
 *   <tr><td>1e</td><td>the one with the lowest id.</td></tr>
 *   <tr><td>2</td><td>A member that serves the slot but has not seen the newest table does not count if that table
 *       names another member, and that member has a copy, or is gone and has left copies. Outdated copies are enough.
 *       Exception: it counts if it is on another side of a split, and that side has more copies.</td></tr>
 *   <tr><td>3</td><td>{@link Claim#NAMED}</td></tr>
 *   <tr><td>4</td><td>{@link Claim#HANDED_TO}</td></tr>
 *   <tr><td>5</td><td>{@link Claim#COPY_OF_LINE}: the one with the highest sequence number</td></tr>
 *   <tr><td>6</td><td>{@link Claim#COPY}: the one with the highest sequence number</td></tr>
 *   <tr><td>7</td><td>{@link Claim#UNMERGED}: the one with the highest sequence number</td></tr>
 *   <tr><td>8</td><td>{@link Claim#RESTORED}: the one with the newest position</td></tr>
 *   <tr><td>9</td><td>Nobody. The slot starts empty if no member knows any table, or if {@link LostSlots#RESET} gives
 *       it up. Otherwise it waits without a primary until a member with its data returns.</td></tr>
 * </table>
 *
 * <p>Rules 5 to 8 wait until all members have reported, unless the copy is in sync. Rules 8 and 9 also wait for the
 * last owners of the slot, but not forever. One of them may have newer data on its disk.
 */
public final class Succession {
    /** The index that stands for no member. */
    public static final int NOBODY = -1;

    /** Why a member can become the primary of a slot that nobody serves, from the strongest reason to the weakest. */
    enum Claim {
        /**
         * The newest table names the member, and the member has not seen that table yet or has a copy. In the second
         * case it has just handed the slot over, and the report of the new primary is still on its way.
         */
        NAMED,
        /** The newest table hands the slot over to the member, and the old primary is alive. */
        HANDED_TO,
        /**
         * The member has a copy that is or was complete. The copy comes from the primary in the newest table, or from
         * the member that this primary hands over to. It goes before any other copy for two reasons. Sequence numbers
         * from two sides of a split cannot be compared. And a member that was cut off may regard an old copy as in
         * sync.
         */
        COPY_OF_LINE,
        /** The member has another copy. */
        COPY,
        /**
         * The member has lost the slot to another primary. It will still send its entries to the member that serves the
         * slot.
         */
        UNMERGED,
        /** The member has loaded a copy from its disk. Copies of members that have gone on running are newer. */
        RESTORED,
        NONE
    }

    /** Compares two members that serve the same slot; positive if the first one goes before the other. */
    @FunctionalInterface
    private interface Rule {
        int compare(int one, int other, int slot);
    }

    /** Rules 1a to 1d. */
    private final List<Rule> betweenServers =
            List.of(this::byFollowersOfItsSide, this::byHandover, this::byTable, this::bySequence);

    private static final int[] NONE = {};

    private final SlotTable newest;
    private final LostSlots lostSlots;
    private final boolean isComplete;
    private final boolean isPatient;
    private final List<SlotReport> reports;
    private final List<Member> members;
    private final Holdings[] holdings;
    private final Identity[] incarnations;
    private final Map<NodeId, Integer> indexes = new HashMap<>();
    /** Whether the newest table contains the member in its current incarnation. */
    private final boolean[] isKnown;
    /** For each member, an array with only its index. */
    private final int[][] alone;

    /**
     * Takes the reports and the newest table.
     *
     * @param newest the table with the highest epoch that any member knows; {@link SlotTable#NONE} if there never was
     *     one
     * @param reports one for each live member
     * @param lostSlots what to do with slots that nobody holds
     * @param isComplete whether all members have reported; until then a member may have an unknown copy, and nothing
     *     weaker replaces it
     * @param isPatient whether a slot that nobody serves waits for its last owners that are away
     */
    public Succession(
            SlotTable newest,
            Collection<SlotReport> reports,
            LostSlots lostSlots,
            boolean isComplete,
            boolean isPatient) {
        this.newest = newest;
        this.lostSlots = lostSlots;
        this.isComplete = isComplete;
        this.isPatient = isPatient;
        this.reports = reports.stream()
                .sorted(Comparator.comparing(report -> report.member().id()))
                .toList();
        this.members = this.reports.stream().map(SlotReport::member).toList();
        this.holdings = this.reports.stream().map(SlotReport::holdings).toArray(Holdings[]::new);
        this.incarnations = members.stream().map(Identity::of).toArray(Identity[]::new);
        this.isKnown = new boolean[members.size()];
        this.alone = new int[members.size()][];
        for (int i = 0; i < alone.length; i++) {
            indexes.put(members.get(i).id(), i);
            alone[i] = new int[] {i};
        }
        for (int i = 0; i < isKnown.length; i++) {
            isKnown[i] = sameIncarnation(newest.member(members.get(i).id())) == i;
        }
    }

    /** The live members by index. */
    public List<Member> members() {
        return members;
    }

    /** What a member holds. */
    public Holdings holdings(int index) {
        return holdings[index];
    }

    /** The index of a live member; {@link #NOBODY} if the member is not alive. */
    public int indexOf(NodeId id) {
        return indexes.getOrDefault(id, NOBODY);
    }

    /** Splits runs until no rule of this class can tell the slots of a run apart. */
    void split(SlotRuns runs) {
        newest.split(runs);
        for (Holdings each : holdings) {
            each.split(runs);
        }
        int first = 0;
        while (first < SlotTable.SLOTS) {
            int end = runs.end(first);
            if (isContested(first)) {
                for (int slot = first + 1; slot < end; slot++) {
                    runs.split(slot);
                }
            }
            first = end;
        }
    }

    /** Whether members compete for a slot. Only then can the positions of their copies matter. */
    private boolean isContested(int slot) {
        int servers = 0;
        int claims = 0;
        for (int i = 0; i < holdings.length; i++) {
            servers += holdings[i].isPrimary(slot) ? 1 : 0;
            claims += claim(i, slot) == Claim.NONE ? 0 : 1;
        }
        return servers > 1 || claims > 1 && server(slot) == NOBODY;
    }

    /**
     * The real primary of the slot. Several members if all of them are equally suitable; none if the slot
     * {@linkplain #isBorn starts empty} or is lost. The array must not be changed.
     */
    public int[] primaries(int slot) {
        int server = server(slot);
        if (server != NOBODY) {
            return alone[server];
        }
        Claim bestClaim = Claim.NONE;
        int[] best = NONE;
        for (int i = 0; i < reports.size(); i++) {
            Claim claim = claim(i, slot);
            int order = claim == Claim.NONE ? -1 : bestClaim.compareTo(claim);
            order = order == 0 ? compareCopies(i, best[0], slot) : order;
            if (order >= 0) {
                int keep = order > 0 ? 0 : best.length;
                best = Arrays.copyOf(best, keep + 1);
                best[keep] = i;
                bestClaim = claim;
            }
        }
        boolean isSure = isComplete
                || bestClaim.compareTo(Claim.COPY_OF_LINE) < 0
                || best.length > 0 && holdings[best[0]].isInSync(slot);
        return isSure && !(bestClaim == Claim.RESTORED && isAwaited(slot)) ? best : NONE;
    }

    /** Whether the slot waits for a last owner that is away and may have newer data on its disk. */
    private boolean isAwaited(int slot) {
        return isPatient && !indexes.keySet().containsAll(newest.lastOwners(slot));
    }

    private Claim claim(int i, int slot) {
        int named = sameIncarnation(newest.primary(slot));
        boolean isInSync = holdings[i].isInSync(slot);
        if (i == named && (reports.get(i).epoch() < newest.epoch() || isInSync)) {
            return Claim.NAMED;
        } else if (i == handedTo(slot) && named != NOBODY && i != named) {
            return Claim.HANDED_TO;
        } else if (wasComplete(i, slot)) {
            return isCopyOfLine(i, slot) ? Claim.COPY_OF_LINE : Claim.COPY;
        }
        if (holdings[i].isUnmerged(slot)) {
            return Claim.UNMERGED;
        }
        return holdings[i].restored().has(slot) ? Claim.RESTORED : Claim.NONE;
    }

    /** Whether a member has a copy that is complete or outdated. Both kinds can hold confirmed writes. */
    private boolean wasComplete(int i, int slot) {
        return holdings[i].isInSync(slot) || holdings[i].isOutdated(slot);
    }

    /** Whether a member's copy comes from the primary in the newest table, or from the member that it hands over to. */
    private boolean isCopyOfLine(int i, int slot) {
        Identity origin = holdings[i].origin(slot);
        return origin != null
                && (isIncarnation(newest.owners(slot), origin) || isIncarnation(newest.target(slot), origin));
    }

    /**
     * Compares the copies of two members with the same claim; positive if the first one is fresher, 0 if they are
     * equal.
     */
    private int compareCopies(int i, int other, int slot) {
        if (holdings[i].restored().has(slot) && holdings[other].restored().has(slot)) {
            return holdings[i].restored().compare(holdings[other].restored(), slot);
        }
        int order = bySequence(i, other, slot);
        return order == 0 ? Boolean.compare(holdings[i].isInSync(slot), holdings[other].isInSync(slot)) : order;
    }

    /** Whether the slot starts empty with these {@link #primaries}, or with any member if there are none. */
    public boolean isBorn(int slot, int[] primaries) {
        if (primaries.length == 0) {
            return newest.epoch() == 0 || isComplete && lostSlots == LostSlots.RESET && !isAwaited(slot);
        }
        int named = sameIncarnation(newest.primary(slot)); // may not know yet that the slot starts empty with it
        return newest.isBorn(slot)
                && primaries[0] == named
                && reports.get(named).epoch() < newest.epoch()
                && !holdings[named].isPrimary(slot);
    }

    /** The member that serves the slot, by rules 1 and 2; {@link #NOBODY} if there is none. */
    private int server(int slot) {
        int best = NOBODY;
        for (int i = 0; i < reports.size(); i++) {
            if (holdings[i].isPrimary(slot) && (best == NOBODY || outranks(i, best, slot))) {
                best = i;
            }
        }
        return best == NOBODY || isOverruled(best, slot) ? NOBODY : best;
    }

    /** Whether server {@code i} goes before {@code other}, which has the lower id. */
    private boolean outranks(int i, int other, int slot) {
        for (Rule rule : betweenServers) {
            int order = rule.compare(i, other, slot);
            if (order != 0) {
                return order > 0;
            }
        }
        return false;
    }

    /** If the newest table contains only one of the two members, they come from two sides of a split. */
    private int byFollowersOfItsSide(int i, int other, int slot) {
        return isKnown[i] == isKnown[other] ? 0 : followers(i, slot) - followers(other, slot);
    }

    /** The report of a member that has not seen the newest table may come from the other side of a split. */
    private int byHandover(int i, int other, int slot) {
        int newOwner = handedTo(slot);
        boolean hasSeenIt = newOwner != NOBODY && reports.get(newOwner).epoch() >= newest.epoch();
        return hasSeenIt ? Boolean.compare(i == newOwner, other == newOwner) : 0;
    }

    private int byTable(int i, int other, int slot) {
        return Boolean.compare(
                newest.isPrimary(members.get(i).id(), slot),
                newest.isPrimary(members.get(other).id(), slot));
    }

    private int bySequence(int i, int other, int slot) {
        return Long.compare(holdings[i].seq(slot), holdings[other].seq(slot));
    }

    /** Whether rule 2 applies: the newest table, which the server has not seen, gave the slot to another member. */
    private boolean isOverruled(int server, int slot) {
        Member named = newest.primary(slot);
        if (named == null
                || named.id().equals(members.get(server).id())
                || server == handedTo(slot)
                || reports.get(server).epoch() >= newest.epoch()) {
            return false;
        }
        int alive = sameIncarnation(named);
        if (alive != NOBODY && !wasComplete(alive, slot)) {
            return false;
        }
        int copies = alive == NOBODY ? 0 : 1;
        for (int i = 0; i < reports.size(); i++) {
            boolean counts = alive == NOBODY && isKnown[i] ? wasComplete(i, slot) : holdings[i].isInSync(slot);
            copies += i != alive && counts && isCopyOfLine(i, slot) ? 1 : 0;
        }
        return copies > (isKnown[server] ? 0 : followers(server, slot));
    }

    /**
     * Number of members that follow a server on its own side of a split. Members of the other side do not count,
     * because what they report about its copies is from before the split.
     */
    private int followers(int server, int slot) {
        int count = 0;
        for (int i = 0; i < reports.size(); i++) {
            count += i != server && isKnown[i] == isKnown[server] && follows(i, server, slot) ? 1 : 0;
        }
        return count;
    }

    /** Whether a member has a complete copy that a server keeps up to date. Both must say so. */
    private boolean follows(int index, int server, int slot) {
        Identity origin = holdings[index].origin(slot);
        return holdings[index].isInSync(slot)
                && (origin == null || isIncarnation(members.get(server), origin))
                && holdings[server].isFollowedBy(incarnations[index], slot);
    }

    /** The member that the newest table hands the slot over to; {@link #NOBODY} if there is none. */
    public int handedTo(int slot) {
        return newest.isMoving(slot) && !newest.target(slot).isEmpty()
                ? sameIncarnation(newest.target(slot).get(0))
                : NOBODY;
    }

    /**
     * The target that the next table may have for the slot. It is {@code wanted}, unless this starts a handover to a
     * former primary that still serves the slot. That member must give the slot up first, and is a replica until then.
     * Otherwise, if the primary died, nobody could tell its old data from that of a completed handover.
     */
    public List<NodeId> allowedTarget(int slot, int primary, List<NodeId> wanted) {
        int first = indexOf(wanted.get(0));
        boolean hasStarted = first == handedTo(slot) && primary == sameIncarnation(newest.primary(slot));
        if (first == primary || hasStarted || !holdings[first].isPrimary(slot)) {
            return wanted;
        }
        List<NodeId> target = new ArrayList<>(List.of(members.get(primary).id()));
        wanted.forEach(id -> addOnce(target, id));
        return target.subList(0, wanted.size());
    }

    /** The index of a member of the newest table; {@link #NOBODY} if it is gone or was restarted since. */
    public int sameIncarnation(@Nullable Member member) {
        Integer index = member == null ? null : indexes.get(member.id());
        return index != null && members.get(index).incarnation() == member.incarnation() ? index : NOBODY;
    }

    private static boolean isIncarnation(List<Member> members, Identity origin) {
        return !members.isEmpty() && isIncarnation(members.get(0), origin);
    }

    private static boolean isIncarnation(Member member, Identity origin) {
        return member.incarnation() == origin.incarnation() && member.id().equals(origin.id());
    }

    /**
     * Whether the member has a complete copy that the slot's primary keeps up to date. Both must say so, and the newest
     * table must list the member. A copy of the old primary does not count: when the member hears of the handover, it
     * makes a new one.
     */
    public boolean hasCopy(int index, int primary, int slot) {
        return isListed(index, slot) && follows(index, primary, slot);
    }

    /**
     * Whether the first member of the target serves the slot and all other members of the target have complete copies.
     */
    public boolean isReached(int slot, int primary, List<NodeId> target) {
        if (indexOf(target.get(0)) != primary) {
            return false;
        }
        for (int i = 1; i < target.size(); i++) {
            if (!hasCopy(indexOf(target.get(i)), primary, slot)) {
                return false;
            }
        }
        return true;
    }

    /** Whether there are fewer complete copies than {@code wanted}, including the primary's. */
    boolean lacksCopies(int slot, int primary, int wanted) {
        int copies = 1;
        for (int i = 0; i < holdings.length; i++) {
            copies += i != primary && hasCopy(i, primary, slot) ? 1 : 0;
        }
        return copies < wanted;
    }

    /**
     * The owners of the slot until the target is reached: the current primary, then the target, then all other copies.
     *
     * <p>An old primary that has handed the slot over stays an owner. Its last report is from before the handover, and
     * it has the only copy until the other members have made new ones. While copies are missing, two more kinds of
     * members stay owners:
     *
     * <ul>
     *   <li>Members with a copy in progress. It may be complete by now, and may have confirmed writes.
     *   <li>Members with data that could replace a lost primary. Without them, the death of the primary would lose the
     *       slot.
     * </ul>
     */
    public List<NodeId> keepers(int slot, int primary, List<NodeId> target) {
        List<NodeId> owners = new ArrayList<>();
        owners.add(members.get(primary).id());
        target.forEach(id -> addOnce(owners, id));
        int oldOwner = primary == handedTo(slot) ? sameIncarnation(newest.primary(slot)) : NOBODY;
        boolean lacking = lacksCopies(slot, primary, target.size());
        for (int i = 0; i < holdings.length; i++) {
            if (holdings[i].isInSync(slot) || i == oldOwner || lacking && (isListed(i, slot) || isReserve(i, slot))) {
                addOnce(owners, members.get(i).id());
            }
        }
        return owners;
    }

    /**
     * Whether the member has an outdated copy, or has served the slot on the other side of a split. Its data replaces a
     * lost primary if there is no complete copy.
     */
    private boolean isReserve(int index, int slot) {
        Holdings held = holdings[index];
        return held.isOutdated(slot) || held.isPrimary(slot) || held.isUnmerged(slot);
    }

    static void addOnce(List<NodeId> list, NodeId id) {
        if (!list.contains(id)) {
            list.add(id);
        }
    }

    /** Whether the newest table lists the member, in its current incarnation, among the slot's owners. */
    private boolean isListed(int index, int slot) {
        return isKnown[index] && newest.isOwner(members.get(index).id(), slot);
    }

    /**
     * Whether the newest table contains the member in its current incarnation. If not, it was on another side of a
     * split.
     */
    public boolean isKnown(int index) {
        return isKnown[index];
    }
}
