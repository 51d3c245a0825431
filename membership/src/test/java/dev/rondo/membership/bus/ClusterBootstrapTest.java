package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.bus.ClusterBootstrap.Contact;
import dev.rondo.membership.bus.ClusterBootstrap.Verdict;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jgroups.Address;
import org.jgroups.PhysicalAddress;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;

class ClusterBootstrapTest {

    private static final int PATIENCE = 3;

    private final PhysicalAddress place1 = place(1);
    private final PhysicalAddress place3 = place(3);
    private final List<PhysicalAddress> places = List.of(place1, place3);
    /** The bus addresses that take connections. */
    private final Set<PhysicalAddress> listening = new HashSet<>();

    private static Address node(int i) {
        return new UUID(0, i);
    }

    private static PhysicalAddress place(int i) {
        return new IpAddress(InetAddress.getLoopbackAddress(), 17_000 + i);
    }

    private static Contact starting(int i) {
        return new Contact(place(i), node(i), "", false);
    }

    private static Contact stranger(int i, boolean isMember) {
        return new Contact(place(i), node(i), "is a stranger", isMember);
    }

    /** Of a node among three, those of the seeds being 1 and 3. */
    private ClusterBootstrap arrivalsOf(int self) {
        return new ClusterBootstrap(node(self), 2, PATIENCE, listening::contains);
    }

    private Verdict after(int rounds, ClusterBootstrap arrivals, Contact... heard) {
        Verdict last = Verdict.ASK_AGAIN;
        for (int i = 0; i < rounds && last == Verdict.ASK_AGAIN; i++) {
            last = arrivals.decide(List.of(heard), places);
        }
        return last;
    }

    @Test
    void theLowestOfThoseThatHaveMetBeginsAtOnce() {
        assertEquals(Verdict.BEGIN, after(1, arrivalsOf(0), starting(1), starting(3)));
        assertEquals(Verdict.ASK_AGAIN, after(1000, arrivalsOf(2), starting(1), starting(3)));
    }

    @Test
    void aNodeThatIsNoSeedGetsARoundToHearOfThisOne() {
        ClusterBootstrap arrivals = arrivalsOf(0);

        assertEquals(Verdict.ASK_AGAIN, after(1, arrivals, starting(1), starting(3), starting(4)));
        assertEquals(Verdict.BEGIN, after(1, arrivals, starting(1), starting(3), starting(4)));
    }

    @Test
    void anotherNodeDoesNotStandInForAMissingSeed() {
        ClusterBootstrap arrivals = arrivalsOf(0);

        assertEquals(Verdict.ASK_AGAIN, after(PATIENCE - 1, arrivals, starting(1), starting(4)));
        assertEquals(Verdict.BEGIN, after(1, arrivals, starting(1), starting(4)));
    }

    @Test
    void whoMeetsNobodyBeginsAfterALittlePatience() {
        ClusterBootstrap arrivals = arrivalsOf(2);
        assertEquals(Verdict.ASK_AGAIN, after(PATIENCE - 1, arrivals));
        assertEquals(Verdict.BEGIN, after(1, arrivals));
    }

    @Test
    void whoIsLowerButGoneIsNotWaitedFor() {
        ClusterBootstrap arrivals = arrivalsOf(2);
        assertEquals(Verdict.ASK_AGAIN, after(1, arrivals, starting(1), starting(3)));
        assertEquals(Verdict.BEGIN, after(PATIENCE, arrivals, starting(3)));
    }

    @Test
    void whoseBusTakesConnectionsIsWaitedForThoughItIsSlowToAnswer() {
        ClusterBootstrap arrivals = arrivalsOf(2);
        listening.add(place1);
        assertEquals(Verdict.ASK_AGAIN, after(10 * PATIENCE, arrivals, starting(3)));
        assertEquals(Verdict.ASK_AGAIN, after(1, arrivals, starting(1), starting(3)));
        assertEquals(Verdict.ASK_AGAIN, after(10 * PATIENCE, arrivals, starting(3)), "it is about to begin");
        assertEquals(Verdict.BEGIN, after(ClusterBootstrap.MAX_ROUNDS, arrivals, starting(3)), "it hangs");
    }

    @Test
    void aClusterThatThisNodeDoesNotBelongToIsAReasonToGiveUp() {
        ClusterBootstrap arrivals = arrivalsOf(2);
        assertEquals(Verdict.ASK_AGAIN, after(PATIENCE - 1, arrivals, stranger(3, true)), "the other may be its own");
        assertEquals(Verdict.GIVE_UP, after(1, arrivals, stranger(3, true)));
        assertEquals(node(3), arrivals.stranger().node());
    }

    @Test
    void thoseOfOneClusterBeginItThoughAStrangerIsThereToo() {
        assertEquals(Verdict.BEGIN, after(1, arrivalsOf(2), stranger(1, true), starting(3)));
    }

    @Test
    void ofTwoStrangersThatStartOneBeginsAndTheOtherGivesUp() {
        assertEquals(Verdict.BEGIN, after(PATIENCE, arrivalsOf(2), stranger(3, false)));
        ClusterBootstrap arrivals = arrivalsOf(2);
        assertEquals(Verdict.ASK_AGAIN, after(2 * PATIENCE, arrivals, stranger(1, false)));
        assertEquals(Verdict.GIVE_UP, after(1, arrivals, stranger(1, true)));
    }

    @Test
    void aSeedThatHangsIsAwaitedWhileItsConnectionIsReplaced() {
        ClusterBootstrap arrivals = arrivalsOf(2);
        listening.add(place1);
        after(1, arrivals, starting(1));
        assertEquals(Verdict.ASK_AGAIN, after(8, arrivals));
        listening.clear();
        assertEquals(Verdict.ASK_AGAIN, after(ClusterBootstrap.REDIAL_ROUNDS, arrivals));
        assertEquals(Verdict.BEGIN, after(1, arrivals));
    }
}
