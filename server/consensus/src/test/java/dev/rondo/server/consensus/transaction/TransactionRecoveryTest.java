package dev.rondo.server.consensus.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log of a slot and that of the home of its transaction end at different moments. */
class TransactionRecoveryTest {
    private static final TransactionId ID = new TransactionId(0, 1, 1);
    private static final Reservation RESERVATION = new Reservation(1, 10);

    private final Keyspace keyspace = new Databases(NodeRuntime.system(), 1, Slot.Role.ABSENT, BuiltIns.TYPES).get(0);
    private final Slot home = keyspace.slot(ID.home());
    private final Slot slot = keyspace.slot(RESERVATION.slot());
    private final List<Slot> changed = new ArrayList<>();
    private final TransactionRecovery recovery = new TransactionRecovery((target, version, nowMs, command, value) -> {
        changed.add(target);
        return null;
    });

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a decision takes effect,                 noted,     10, true,  true,  false",
        "so does a forgotten one,                 forgotten, 10, true,  true,  false",
        "also if the slot lacks the reservation,  forgotten,  9, false, true,  false",
        "but not twice,                           noted,     11, false, false, false",
        "not even after a doubled reservation,    noted,     12, true,  false, true",
        "without a decision the slot is reported, none,      10, true,  false, true"
    })
    void aDecidedTransactionTakesEffectOnce(
            String story, String decision, long lastChange, boolean isReserved, boolean changes, boolean isReported) {
        home.lock();
        slot.lock();
        if (!decision.equals("none")) {
            SlotEffects effects = new SlotEffects(
                    RESERVATION, List.<byte[][]>of(new byte[][] {Ascii.bytes("DEL"), Ascii.bytes("key")}));
            byte[] note = TransactionCodec.encode(new Decision(ID, List.of(effects)));
            recovery.apply(home, 1, 1, MetadataEffects.note(Decision.note(ID), note), BorrowedValue.NONE);
        }
        if (decision.equals("forgotten")) {
            recovery.apply(home, 2, 2, MetadataEffects.withoutNote(Decision.note(ID)), BorrowedValue.NONE);
        }
        slot.reset(lastChange, 1);
        if (isReserved) {
            slot.setMetadata(
                    TransactionParticipant.RESERVED,
                    TransactionCodec.encode(ID, new Reservation(slot.index(), lastChange)));
        }

        List.of(home, slot).forEach(recovery::survey);
        List.of(home, slot).forEach(each -> recovery.settle(each, 3));

        assertEquals(changes ? List.of(slot) : List.of(), changed, story);
        assertEquals(isReported, recovery.undecidedSlots().get(slot.index()), story);
        assertEquals(Map.of(), home.metadata());
        assertEquals(Map.of(), slot.metadata());
        slot.unlock();
        home.unlock();
    }
}
