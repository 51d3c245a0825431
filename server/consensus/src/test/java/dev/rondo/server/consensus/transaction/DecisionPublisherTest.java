package dev.rondo.server.consensus.transaction;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

class DecisionPublisherTest {
    private static final TransactionId ID = new TransactionId(0, 1, 1);
    private static final Reservation CHANGED = new Reservation(1, 10);
    private static final Reservation LATER = new Reservation(1, 11);
    private static final Decision DECISION = new Decision(ID, List.of(new SlotEffects(CHANGED, List.of())));

    /** All slots are in group 0. Its leader never answers. */
    private final Groups groups = (Groups) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Groups.class}, (proxy, method, arguments) -> 0);

    private final DecisionPublisher publisher = new DecisionPublisher(groups, null, null, () -> 0);

    @Test
    void aDecisionThatIsNotPublishedYetIsReadFromItsNote() {
        byte[] note = TransactionCodec.encode(DECISION);

        assertTrue(publisher.changes(ID, note, CHANGED));
        assertFalse(publisher.changes(ID, note, LATER));
    }

    /** The holders of 10,000 slots can ask. Reading the note for each of them kept all their slots for minutes. */
    @Test
    void aQuestionAboutAPublishedDecisionDoesNotReadItsNote() {
        byte[] unreadable = {-1};

        publisher.finish(DECISION);

        assertTrue(publisher.changes(ID, unreadable, CHANGED));
        assertFalse(publisher.changes(ID, unreadable, LATER));
    }
}
