package dev.rondo.membership.bus;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jgroups.Address;
import org.jgroups.PhysicalAddress;

/**
 * Decides whether a starting node that finds no cluster founds one. Nodes that start together must form one cluster,
 * not several that merge later. The rules are:
 *
 * <ul>
 *   <li>Of the starting nodes that have met, the one with the lowest address founds the cluster. The others wait for it
 *       while it is present. The seeds have the lowest addresses, because every node asks them directly. News of any
 *       other node can come too late.
 *   <li>Two nodes that have only a seed in common meet through it. A node founds no cluster in the round in which it
 *       first hears of such a node, because that one may not have heard of it yet.
 *   <li>A seed whose bus accepts connections but does not answer is starting or hangs. The node waits for it,
 *       {@value #MAX_ROUNDS} rounds at most.
 *   <li>A seed that accepts no connections may be starting or may not exist. The node waits for it for a short time.
 *   <li>A node gives up if it finds a running cluster that it does not belong to, and no node of its own cluster. This
 *       is a mistake in a configuration.
 * </ul>
 *
 * <p>Time is counted in rounds. In each round, the node asks all seeds and waits for answers. So a process that stood
 * still does not mistake its own pause for the absence of other nodes. Confined to one thread.
 */
final class ClusterBootstrap {

    /** Maximum number of rounds to wait for a node that accepts connections but does not answer. */
    static final int MAX_ROUNDS = 40;
    /** Number of silent rounds after which a node that accepts no connections counts as gone. */
    static final int LOST_ROUNDS = 2;
    /** The bus replaces a silent connection. So a node still counts as connected for this number of rounds. */
    static final int REDIAL_ROUNDS = 2;

    /**
     * A node that this one has met. It is either starting too, or a stranger, which is a node of another cluster.
     *
     * @param place its bus address
     * @param difference why it is a stranger; empty if it is none
     * @param isMember whether it is in a running cluster
     */
    record Contact(PhysicalAddress place, Address node, String difference, boolean isMember) {

        boolean isStranger() {
            return !difference.isEmpty();
        }
    }

    /** What to do after a round. */
    enum Verdict {
        ASK_AGAIN,
        BEGIN,
        GIVE_UP
    }

    private record Sign(Contact contact, int round) {}

    private final Address self;
    private final int seeds;
    private final int waitRounds;
    private final Predicate<PhysicalAddress> takesConnections;
    private final Map<PhysicalAddress, Sign> met = new HashMap<>();
    private final Map<PhysicalAddress, Integer> lastConnectedRounds = new HashMap<>();
    private int round;

    /**
     * Starts with no nodes met.
     *
     * @param seeds number of other nodes that this one knows of
     * @param waitRounds number of rounds to wait for nodes that accept no connections
     * @param takesConnections tells whether this node is connected to a bus address
     */
    ClusterBootstrap(Address self, int seeds, int waitRounds, Predicate<PhysicalAddress> takesConnections) {
        this.self = self;
        this.seeds = seeds;
        this.waitRounds = waitRounds;
        this.takesConnections = takesConnections;
    }

    /**
     * Decides what to do after a round that found no running cluster to join.
     *
     * @param heard the nodes that answered or asked in this round
     * @param places the bus addresses of the seeds
     */
    Verdict decide(Collection<Contact> heard, Collection<PhysicalAddress> places) {
        round++;
        boolean isSomebodyNew = round < MAX_ROUNDS
                && heard.stream().anyMatch(each -> !places.contains(each.place) && !met.containsKey(each.place));
        heard.forEach(contact -> met.put(contact.place, new Sign(contact, round)));
        met.entrySet().removeIf(each -> {
            int silentFor = round - each.getValue().round;
            return silentFor > (isConnected(each.getKey()) ? MAX_ROUNDS : LOST_ROUNDS);
        });
        boolean isSomebodyMissing = round < waitRounds
                && met.keySet().stream().filter(places::contains).count() < seeds;
        List<PhysicalAddress> connected =
                places.stream().filter(this::isConnected).toList();
        boolean isSomebodySilent = round < MAX_ROUNDS && !met.keySet().containsAll(connected);
        if (isSomebodyNew || isSomebodyMissing || isSomebodySilent) {
            return Verdict.ASK_AGAIN;
        }
        List<Contact> rivals = companions();
        if (rivals.isEmpty()) {
            rivals = met.values().stream().map(Sign::contact).toList();
            if (rivals.stream().anyMatch(Contact::isMember)) {
                return Verdict.GIVE_UP;
            }
        }
        return rivals.stream().allMatch(each -> self.compareTo(each.node) < 0) ? Verdict.BEGIN : Verdict.ASK_AGAIN;
    }

    private boolean isConnected(PhysicalAddress place) {
        if (takesConnections.test(place)) {
            lastConnectedRounds.put(place, round);
        }
        Integer last = lastConnectedRounds.get(place);
        return last != null && round - last <= REDIAL_ROUNDS;
    }

    /** The nodes met that belong to the same cluster as this one. */
    List<Contact> companions() {
        return met.values().stream()
                .map(Sign::contact)
                .filter(contact -> !contact.isStranger())
                .toList();
    }

    /** The reason to give up: a stranger that is in a running cluster. */
    Contact stranger() {
        return met.values().stream()
                .map(Sign::contact)
                .filter(Contact::isMember)
                .findFirst()
                .orElseThrow();
    }
}
