package dev.rondo.membership.placement.failover;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.MemoryReport;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.MemberStates;
import dev.rondo.membership.placement.table.SlotRuns;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which live member is the primary of each slot, based on the reports of the members and the newest slot table.
 * Members are identified by their index in the order of their ids. Immutable; any thread.
 *
 * <p>The first rule that applies decides. {@code FailoverPolicyTest} has a test for each.
 *
 * <table>
 *   <caption>Who is the primary</caption>
 *   <tr><td>1</td><td>The member that serves the slot. After a split or during a handover, several can. Then:</td></tr>
 *   <tr><td>1a</td><td>of two sides of a split, the one with more followers on its own side; then, if writes need a
 *       confirmation, the one with {@linkplain #byAcknowledgedWrites more acknowledged writes};</td></tr>
 *   <tr><td>1b</td><td>the one that the newest table hands the slot over to, if it has seen that table;</td></tr>
 *   <tr><td>1c</td><td>the one that is the primary in the newest table;</td></tr>
 *   <tr><td>1d</td><td>the one with the highest sequence number;</td></tr>
 *   <tr><td>1e</td><td>the one with the lowest id.</td></tr>
 *   <tr><td>2</td><td>A member that serves the slot does not count if the newest table names another primary, and there
 *       is a complete or outdated replica of that primary's data. It counts after all:</td></tr>
 *   <tr><td>2a</td><td>if it is on another side of a split, and that side has more replicas;</td></tr>
 *   <tr><td>2b</td><td>if it is the target of a handover, and neither the named primary nor a replica from that primary
 *       has a later term;</td></tr>
 *   <tr><td>2c</td><td>if it is not such a target, and has seen the newest table.</td></tr>
 *   <tr><td>3</td><td>{@link Claim#NAMED}</td></tr>
 *   <tr><td>4</td><td>{@link Claim#HANDED_TO}</td></tr>
 *   <tr><td>5</td><td>{@link Claim#REPLICA_OF_LINE}: the latest term, then the highest sequence number</td></tr>
 *   <tr><td>6</td><td>{@link Claim#REPLICA}: the one with the highest sequence number</td></tr>
 *   <tr><td>7</td><td>{@link Claim#UNMERGED}: the one with the highest sequence number</td></tr>
 *   <tr><td>8</td><td>{@link Claim#RESTORED}: the one with the newest position</td></tr>
 *   <tr><td>9</td><td>Nobody. The slot starts empty if no member knows any table, or if {@link LostSlotPolicy#RESET}
 *       gives it up. Otherwise it waits without a primary until a member with its data returns.</td></tr>
 * </table>
 *
 * <p>If writes need a confirmation, a member that was cut off must not win against acknowledged writes:
 *
 * <ul>
 *   <li>If it has made the newest table alone, the plan {@linkplain #needsAllReports needs all reports}, and
 *       {@linkplain #base starts from the table of the others}. If they have none, the number of acknowledged writes
 *       decides in rules 1, 2 and 5.
 *   <li>Rule 2 also applies while an owner is silent, because that owner may have such a replica.
 *   <li>Rule 1 may not apply to a member that {@linkplain #yieldsDataFromDisk serves a replica from its disk}.
 * </ul>
 *
 * <p>Rules 5 to 8 wait until all members have reported, unless the replica is in sync. If members write an AOF, a slot
 * without a replica in sync also waits for its last owners. One of them may have newer data on its
 * disk, so the best outdated replica is then compared with the replicas of rule 8. A slot without a replica in sync
 * always waits for a last owner that has withdrawn because it is stuck. Data from the disk of an earlier owner is not
 * served until the last owners are back or gone.
 */
public final class FailoverPolicy {
    /** The index that stands for no member. */
    public static final int NOBODY = -1;

    /** Why a member can become the primary of a slot that nobody serves, from the strongest reason to the weakest. */
    enum Claim {
        /**
         * The newest table names the member, and the member has not seen that table yet or has a replica. In the second
         * case it has just handed the slot over, and the report of the new primary is still on its way.
         */
        NAMED,
        /** The newest table hands the slot over to the member, and the old primary is alive. */
        HANDED_TO,
        /**
         * The member has a replica that is or was complete. The replica comes from the primary in the newest table, or
         * from the member that this primary hands over to. It goes before any other replica for two reasons. Sequence
         * numbers from two sides of a split cannot be compared. And a member that was cut off may regard an old replica
         * as in sync. Of several replicas from one of these members, only those of its latest term count.
         */
        REPLICA_OF_LINE,
        /** The member has another replica. */
        REPLICA,
        /**
         * The member or its primary has lost the slot to another primary. The member will still send its entries to the
         * one that serves the slot.
         */
        UNMERGED,
        /** The member has restarted, and has loaded a replica from its disk. */
        RESTORED,
        NONE
    }

    /** Compares two members that serve the same slot; positive if the first one goes before the other. */
    @FunctionalInterface
    private interface Rule {
        int compare(int one, int other, int slot);
    }

    /** Rules 1a to 1d. */
    private final List<Rule> betweenServers = List.of(
            this::byFollowersOfItsSide, this::byAcknowledgedWrites, this::byHandover, this::byTable, this::bySequence);

    private static final int[] NONE = {};

    private final SlotTable newest;
    private final LostSlotPolicy lostSlots;
    private final boolean isComplete;
    private final boolean waitsForDisks;
    private final Set<NodeId> withdrawn;
    private final MemberStates states;
    private final List<SlotReport> reports;
    private final List<Member> members;
    private final SlotInventory[] inventory;
    private final Identity[] incarnations;
    private final Map<NodeId, Integer> indexes = new HashMap<>();
    /** Whether the newest table contains the member in its current incarnation. */
    private final boolean[] isKnown;
    /** For each member, an array with only its index. */
    private final int[][] alone;
    /** Whether writes need a confirmation, and the newest table has only one member. */
    private final boolean isLoneTable;

    /**
     * Takes the reports and the newest table.
     *
     * @param newest the table with the highest epoch that any member knows; {@link SlotTable#NONE} if there is none
     * @param reports one for each live member
     * @param lostSlots what to do with slots that nobody holds
     * @param isComplete whether all members have reported; until then a member may have an unknown replica, and nothing
     *     weaker replaces it
     * @param waitsForDisks whether a slot that nobody serves waits for its last owners that are away
     * @param withdrawn the nodes that have withdrawn
     * @param states tells which nodes are away
     */
    public FailoverPolicy(
            SlotTable newest,
            Collection<SlotReport> reports,
            LostSlotPolicy lostSlots,
            boolean isComplete,
            boolean waitsForDisks,
            Set<NodeId> withdrawn,
            MemberStates states) {
        this.states = states;
        this.withdrawn = withdrawn;
        this.newest = newest;
        this.lostSlots = lostSlots;
        this.isComplete = isComplete;
        this.waitsForDisks = waitsForDisks;
        this.isLoneTable = needsAllReports(newest, reports);
        this.reports = reports.stream()
                .sorted(Comparator.comparing(report -> report.member().id()))
                .toList();
        this.members = this.reports.stream().map(SlotReport::member).toList();
        this.inventory = this.reports.stream().map(SlotReport::slotInventory).toArray(SlotInventory[]::new);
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

    /**
     * Whether no table may be planned while a member is silent. This is so if writes need a confirmation, and the
     * newest table has only one member. Such a table does not tell which members have acknowledged writes.
     */
    public static boolean needsAllReports(SlotTable newest, Collection<SlotReport> reports) {
        return newest.members().size() == 1
                && reports.stream().anyMatch(report -> report.slotInventory().countsOnlyAcknowledged());
    }

    /**
     * The table that the next plan starts from. This is the newest one, unless a node has made it alone while other
     * members went on without that node and could confirm writes. Only their table knows of the failovers and
     * handovers that are under way.
     *
     * @param shared the newest table of several members
     */
    public static SlotTable base(SlotTable newest, SlotTable shared, Collection<SlotReport> reports) {
        boolean wasCutOff = needsAllReports(newest, reports)
                && shared.clusterId() == newest.clusterId()
                && shared.member(newest.members().get(0).id()) == null;
        return wasCutOff && reports.stream().anyMatch(report -> shared.contains(Identity.of(report.member())))
                ? shared
                : newest;
    }

    /** The live members by index. */
    public List<Member> members() {
        return members;
    }

    /** What a member holds. */
    public SlotInventory slotInventory(int index) {
        return inventory[index];
    }

    /** How full a member is. */
    public MemoryReport memory(int index) {
        return reports.get(index).memory();
    }

    /** Whether a member has reported that it follows a slot table. */
    public boolean hasTable(int index) {
        return reports.get(index).epoch() > 0;
    }

    /** Whether a member has applied the newest table before its report. */
    public boolean hasSeenNewest(int index) {
        return reports.get(index).epoch() >= newest.epoch();
    }

    /**
     * Whether a member's report may be missing: not all members have reported, and this one has not confirmed the
     * newest table. A member that the table does not contain has always reported, or it would not be planned for.
     */
    public boolean mayBeSilent(int index) {
        return !isComplete && isKnown[index] && !hasSeenNewest(index);
    }

    /** The index of a live member; {@link #NOBODY} if the member is not alive. */
    public int indexOf(NodeId id) {
        return indexes.getOrDefault(id, NOBODY);
    }

    /** Splits runs until no rule of this class can tell the slots of a run apart. */
    public void split(SlotRuns runs) {
        newest.split(runs);
        for (SlotInventory each : inventory) {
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

    /** Whether members compete for a slot. Only then can the positions of their replicas matter. */
    private boolean isContested(int slot) {
        int servers = 0;
        for (SlotInventory each : inventory) {
            servers += each.isPrimary(slot) ? 1 : 0;
        }
        int claims = 0;
        int claimants = server(slot) == NOBODY ? inventory.length : 0; // claims are costly, and only count then
        for (int i = 0; i < claimants; i++) {
            claims += claim(i, slot) == Claim.NONE ? 0 : 1;
        }
        return servers > 1
                || claims > 1
                || IntStream.range(0, inventory.length).anyMatch(i -> isLoneTable && wasComplete(i, slot));
    }

    /**
     * The real primary of the slot. Several members if all of them are equally suitable; none if the slot
     * {@linkplain #isBorn starts empty} or is lost. The array must not be changed.
     */
    public int[] primaries(int slot) {
        int server = server(slot);
        if (server != NOBODY) {
            int chosen = server;
            for (int i = 0; i < inventory.length; i++) {
                if (overtakesLoneServer(i, server, slot) && (chosen == server || bySequence(i, chosen, slot) > 0)) {
                    chosen = i;
                }
            }
            return alone[chosen];
        }
        int[] best = NONE;
        for (int i = 0; i < reports.size(); i++) {
            if (claim(i, slot) != Claim.NONE) {
                best = better(best, i, best.length == 0 ? 1 : compareClaims(i, best[0], slot));
            }
        }
        if (best.length == 0 || claim(best[0], slot).compareTo(Claim.REPLICA_OF_LINE) < 0) {
            return best;
        }
        if (inventory[best[0]].restored().has(slot) && !hasCurrentReplica(slot)) {
            return areAllReplicasKnown(slot) && !isAwaited(slot) ? withReplicasFromDisk(best, slot) : NONE;
        }
        return areAllReplicasKnown(slot) || inventory[best[0]].isInSync(slot) ? best : NONE;
    }

    /** The best members after comparing one more with them; {@code order} is positive if that one is better. */
    private static int[] better(int[] best, int i, int order) {
        if (order < 0) {
            return best;
        }
        int[] next = Arrays.copyOf(best, order > 0 ? 1 : best.length + 1);
        next[next.length - 1] = i;
        return next;
    }

    private int compareClaims(int i, int other, int slot) {
        int order = claim(other, slot).compareTo(claim(i, slot));
        return order == 0 ? compareReplicas(i, other, slot) : order;
    }

    /**
     * Whether a member's replica has old data, although it names the right origin. The member may have been cut off
     * while it was handing the slot over to that origin, or while the origin was the primary in an earlier term.
     */
    private boolean isFromEarlierTerm(int i, int slot) {
        Identity origin = inventory[i].origin(slot);
        return anyReplicaHasLaterTerm(origin, i, slot) || isFromBeforeHandover(i, origin, slot);
    }

    /**
     * Whether a member's data comes from the target of a handover, but is too old to be its result. The term after a
     * handover is never earlier than the term before it. The opposite comparison says nothing, because the side of a
     * split with the later term may have lost.
     *
     * @param author the primary that has written the member's data
     */
    private boolean isFromBeforeHandover(int i, @Nullable Identity author, int slot) {
        List<Identity> primaries = newest.lastOwners(slot).primaries();
        if (primaries.size() != 2 || !primaries.get(1).equals(author)) {
            return false;
        }
        // Nobody has a replica from a newly promoted primary yet. So the term of its own data counts too.
        int named = sameIncarnation(newest.primary(slot));
        return anyReplicaHasLaterTerm(primaries.get(0), i, slot)
                || named != NOBODY && wasComplete(named, slot) && hasLaterTermThan(named, i, slot);
    }

    /** Whether any replica from {@code origin} has a later term than the data of member {@code i}. */
    private boolean anyReplicaHasLaterTerm(@Nullable Identity origin, int i, int slot) {
        for (int other = 0; other < inventory.length; other++) {
            if (hasLaterTermThan(other, i, slot) && Objects.equals(inventory[other].origin(slot), origin)) {
                return true;
            }
        }
        return false;
    }

    /** False if the term of {@code than} is unknown. */
    private boolean hasLaterTermThan(int member, int than, int slot) {
        long term = inventory[than].term(slot);
        return term != 0 && inventory[member].term(slot) > term;
    }

    /** Whether any member has a replica that was in sync with the last primary until the end. */
    private boolean hasCurrentReplica(int slot) {
        return IntStream.range(0, inventory.length)
                .anyMatch(i -> inventory[i].isInSync(slot) && isReplicaOfLine(i, slot) && !isFromEarlierTerm(i, slot));
    }

    /** Compares the best outdated replicas with the replicas that restarted members have loaded, which may be newer. */
    private int[] withReplicasFromDisk(int[] freshest, int slot) {
        if (claim(freshest[0], slot) == Claim.RESTORED) {
            return freshest; // they were compared already
        }
        int[] best = freshest;
        for (int i = 0; i < inventory.length; i++) {
            if (claim(i, slot) == Claim.RESTORED) {
                best = better(best, i, compareReplicas(i, best[0], slot));
            }
        }
        return best;
    }

    /** Whether all nodes that are alive and may have a replica have reported. */
    private boolean areAllReplicasKnown(int slot) {
        return isComplete
                && (withdrawn.isEmpty()
                        || Collections.disjoint(
                                withdrawn, newest.lastOwners(slot).ids()));
    }

    /** Whether the slot waits for a last owner that is away and may have newer data on its disk. */
    private boolean isAwaited(int slot) {
        List<NodeId> lastOwners = newest.lastOwners(slot).ids();
        return lastOwners.stream()
                .filter(id -> !indexes.containsKey(id))
                .anyMatch(id -> waitsForDisks || states.isExpectedBack(id) && hasOnlyEarlierData(slot, lastOwners));
    }

    /** Whether members have the slot on disk, but it went on without all of them. */
    private boolean hasOnlyEarlierData(int slot, List<NodeId> lastOwners) {
        List<NodeId> holders = IntStream.range(0, inventory.length)
                .filter(i -> inventory[i].restored().has(slot))
                .mapToObj(i -> members.get(i).id())
                .toList();
        return !holders.isEmpty() && Collections.disjoint(holders, lastOwners);
    }

    private Claim claim(int i, int slot) {
        int named = sameIncarnation(newest.primary(slot));
        boolean isInSync = inventory[i].isInSync(slot);
        if (i == named && (!hasSeenNewest(i) || isInSync)) {
            return Claim.NAMED;
        } else if (i == handedTo(slot) && named != NOBODY && i != named) {
            return Claim.HANDED_TO;
        } else if (wasComplete(i, slot)) {
            return !isLoneTable && isReplicaOfLine(i, slot) && !isFromEarlierTerm(i, slot)
                    ? Claim.REPLICA_OF_LINE
                    : Claim.REPLICA;
        }
        if (inventory[i].isUnmerged(slot)) {
            return Claim.UNMERGED;
        }
        return inventory[i].restored().has(slot) ? Claim.RESTORED : Claim.NONE;
    }

    /** Whether a member has a replica that is complete or outdated. Both kinds can hold confirmed writes. */
    private boolean wasComplete(int i, int slot) {
        return inventory[i].isInSync(slot) || inventory[i].isOutdated(slot);
    }

    /**
     * Whether a member's replica comes from the primary in the newest table, or from the member that it hands over to.
     * For a lost slot, the last table with a primary counts.
     */
    private boolean isReplicaOfLine(int i, int slot) {
        Identity origin = inventory[i].origin(slot);
        if (origin == null) {
            return false;
        }
        return newest.primary(slot) == null
                ? newest.lastOwners(slot).primaries().contains(origin)
                : isIncarnation(newest.owners(slot), origin) || isIncarnation(newest.target(slot), origin);
    }

    /**
     * Compares the replicas of two members with the same claim; positive if the first one is fresher, 0 if they are
     * equal.
     */
    private int compareReplicas(int i, int other, int slot) {
        if (inventory[i].restored().has(slot) && inventory[other].restored().has(slot)) {
            return inventory[i].restored().compare(inventory[other].restored(), slot);
        }
        int order = bySequence(i, other, slot);
        return order == 0 ? Boolean.compare(inventory[i].isInSync(slot), inventory[other].isInSync(slot)) : order;
    }

    /** Whether the slot starts empty with these {@link #primaries}, or with any member if there are none. */
    public boolean isBorn(int slot, int[] primaries) {
        if (primaries.length == 0) {
            return newest.epoch() == 0
                    || areAllReplicasKnown(slot) && lostSlots == LostSlotPolicy.RESET && !isAwaited(slot);
        }
        int named = sameIncarnation(newest.primary(slot)); // may not know yet that the slot starts empty with it
        boolean isUnaware = newest.isBorn(slot) && primaries[0] == named && !hasSeenNewest(named);
        return isUnaware && !inventory[named].isPrimary(slot);
    }

    /** The member that serves the slot, by rules 1 and 2; {@link #NOBODY} if there is none. */
    private int server(int slot) {
        int best = NOBODY;
        for (int i = 0; i < reports.size(); i++) {
            if (inventory[i].isPrimary(slot)
                    && !yieldsDataFromDisk(i, slot)
                    && (best == NOBODY || outranks(i, best, slot))) {
                best = i;
            }
        }
        return best == NOBODY || isOverruled(best, slot) ? NOBODY : best;
    }

    /**
     * Whether a server has only served its replica from disk alone, while several other members have kept the slot. Its
     * position can't be compared with theirs, because its log may end with writes that were never acknowledged.
     */
    private boolean yieldsDataFromDisk(int server, int slot) {
        if (!inventory[server].restored().has(slot)) {
            return false;
        }
        List<SlotInventory> otherSide = IntStream.range(0, inventory.length)
                .filter(i -> isKnown[i] != isKnown[server] && hasTable(i))
                .mapToObj(this::slotInventory)
                .toList();
        return otherSide.size() > 1
                && otherSide.stream()
                        .anyMatch(
                                each -> each.isPrimary(slot) && !each.restored().has(slot) || each.isInSync(slot));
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

    /**
     * If only one side of a split could acknowledge writes, that side must win, so that the other can discard its own.
     * A member that has only inherited its writes loses to their author. On a tie, a member that was alone loses,
     * because the other one may acknowledge a write at any moment.
     */
    private int byAcknowledgedWrites(int i, int other, int slot) {
        if (isKnown[i] == isKnown[other]
                || !inventory[i].countsOnlyAcknowledged()
                || !inventory[other].countsOnlyAcknowledged()) {
            return 0;
        }
        int order = Boolean.compare(
                incarnations[i].equals(inventory[other].inheritedFrom(slot)),
                incarnations[other].equals(inventory[i].inheritedFrom(slot)));
        order = order == 0 ? bySequence(i, other, slot) : order;
        return order == 0 ? Boolean.compare(wasAlone(other), wasAlone(i)) : order;
    }

    /** Whether writes need a confirmation, and the newest table has only this member. */
    private boolean wasAlone(int i) {
        return isKnown[i] && isLoneTable;
    }

    /**
     * Whether a member's replica goes before a server that was alone, because it has all acknowledged writes of that
     * server, and perhaps more. The primary of the replica is dead, or is handing the slot over.
     */
    private boolean overtakesLoneServer(int i, int server, int slot) {
        return wasAlone(server)
                && wasComplete(i, slot)
                && !incarnations[server].equals(inventory[i].origin(slot))
                && bySequence(i, server, slot) >= (inventory[i].isInSync(slot) ? 0 : 1);
    }

    /** The report of a member that has not seen the newest table may come from the other side of a split. */
    private int byHandover(int i, int other, int slot) {
        int newOwner = handedTo(slot);
        return newOwner != NOBODY && hasSeenNewest(newOwner) ? Boolean.compare(i == newOwner, other == newOwner) : 0;
    }

    private int byTable(int i, int other, int slot) {
        return Boolean.compare(
                newest.isPrimary(members.get(i).id(), slot),
                newest.isPrimary(members.get(other).id(), slot));
    }

    private int bySequence(int i, int other, int slot) {
        return Long.compare(inventory[i].seq(slot), inventory[other].seq(slot));
    }

    /** Whether rule 2 applies: the newest table gave the slot to another member than the server. */
    private boolean isOverruled(int server, int slot) {
        boolean isLost = newest.primary(slot) == null;
        int named = isLost ? lastPrimary(slot) : sameIncarnation(newest.primary(slot));
        // A replaced server gives the slot up when it sees a table that names another primary. Only the target of a
        // handover may keep old data, so its term decides.
        boolean hasSeenTable = !isLost && reports.get(server).epoch() == newest.epoch();
        boolean isPlanned =
                isLost ? newest.lastOwners(slot).primaries().contains(incarnations[server]) : server == handedTo(slot);
        boolean hasTakenOver = (hasSeenTable || isPlanned) && !isFromBeforeHandover(server, incarnations[server], slot);
        if (hasTakenOver || named != NOBODY && inventory[named].isPrimary(slot)) {
            return false;
        }
        if (inventory[server].countsOnlyAcknowledged() && hasSilentRival(server, slot)) {
            return true;
        }
        int replicaCount = 0;
        for (int i = 0; i < reports.size(); i++) {
            replicaCount += (isLost ? isWaitingReplica(i, server, slot) : isReplicaOfSuccessor(i, named, slot)) ? 1 : 0;
        }
        return replicaCount > (isKnown[server] ? 0 : followers(server, slot));
    }

    /** Whether the report of another owner than the server may be missing. */
    private boolean hasSilentRival(int server, int slot) {
        return newest.lastOwners(slot).ids().stream()
                .mapToInt(this::indexOf)
                .anyMatch(i -> i != NOBODY && i != server && mayBeSilent(i));
    }

    /** An outdated replica of a member that the newest table does not know may be from before a split. */
    private boolean isReplicaOfSuccessor(int i, int named, int slot) {
        boolean isReplica = isKnown[i] ? wasComplete(i, slot) : inventory[i].isInSync(slot);
        return isReplica && (i == named || isReplicaOfLine(i, slot));
    }

    /** Whether a member has a replica of a lost slot that does not come from the server. */
    private boolean isWaitingReplica(int i, int server, int slot) {
        return isKnown[i]
                && wasComplete(i, slot)
                && !incarnations[server].equals(inventory[i].origin(slot))
                && (!wasAlone(i) || bySequence(i, server, slot) > 0);
    }

    /** The member that was the last primary of the slot, even if it has restarted; {@link #NOBODY} if it is gone. */
    public int lastPrimary(int slot) {
        List<NodeId> lastOwners = newest.lastOwners(slot).ids();
        return lastOwners.isEmpty() ? NOBODY : indexOf(lastOwners.get(0));
    }

    /**
     * Number of members that follow a server on its own side of a split. Members of the other side do not count,
     * because what they report about its replicas is from before the split.
     */
    private int followers(int server, int slot) {
        int count = 0;
        for (int i = 0; i < reports.size(); i++) {
            count += i != server && isKnown[i] == isKnown[server] && follows(i, server, slot) ? 1 : 0;
        }
        return count;
    }

    /** Whether a member has a complete replica that a server keeps up to date. Both must say so. */
    public boolean follows(int index, int server, int slot) {
        Identity origin = inventory[index].origin(slot);
        return inventory[index].isInSync(slot)
                && (origin == null || isIncarnation(members.get(server), origin))
                && inventory[server].isFollowedBy(incarnations[index], slot);
    }

    /** The member that the newest table hands the slot over to; {@link #NOBODY} if there is none. */
    public int handedTo(int slot) {
        return newest.isMoving(slot) && !newest.target(slot).isEmpty()
                ? sameIncarnation(newest.target(slot).get(0))
                : NOBODY;
    }

    /** The index of a member of the newest table; {@link #NOBODY} if it is gone or was restarted since. */
    public int sameIncarnation(@Nullable Member member) {
        if (member == null) {
            return NOBODY;
        }
        Integer index = indexes.get(member.id());
        return index != null && members.get(index).incarnation() == member.incarnation() ? index : NOBODY;
    }

    private static boolean isIncarnation(List<Member> members, Identity origin) {
        return !members.isEmpty() && isIncarnation(members.get(0), origin);
    }

    private static boolean isIncarnation(Member member, Identity origin) {
        return member.incarnation() == origin.incarnation() && member.id().equals(origin.id());
    }

    /**
     * Whether the newest table contains the member in its current incarnation. If not, it was on another side of a
     * split.
     */
    public boolean isKnown(int index) {
        return isKnown[index];
    }
}
