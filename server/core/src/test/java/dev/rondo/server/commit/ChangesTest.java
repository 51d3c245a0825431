package dev.rondo.server.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangesTest {
    private static final long NOW_MS = 1000;

    private final Slot slot = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, DataTypes.STRINGS_ONLY)
            .get(0)
            .slot(0);

    /** A transaction over several slots can note its decision between two commands of a script. */
    @Test
    void anEffectHasTheVersionOfItsKeyAlthoughTheSlotHasChangedSince() {
        Changes script = new Changes(true);
        List<Long> committed = new ArrayList<>();
        slot.locked(() -> {
            long ofKey = script.stamp(slot, NOW_MS);
            script.of(slot).add(new byte[][] {Ascii.bytes("INCR"), Ascii.bytes("key")});
            slot.position().nextVersion(NOW_MS);

            script.commit((effects, nowMs) -> committed.add(effects.version(0)), NOW_MS);

            assertEquals(List.of(ofKey), committed);
        });
    }
}
