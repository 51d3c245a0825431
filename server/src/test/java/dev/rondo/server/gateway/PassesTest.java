package dev.rondo.server.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PassesTest {
    private final AtomicLong nowNs = new AtomicLong();
    private final Passes passes = new Passes(nowNs::get);
    private final byte[] pass = passes.create();

    @Test
    void aPassIsGoodForOneConnection() {
        assertFalse(passes.take(pass));
        passes.announced(pass);
        assertTrue(passes.take(pass));
        assertFalse(passes.take(pass));
    }

    @Test
    void anOldPassIsOfNoUse() {
        passes.announced(pass);
        nowNs.set(31_000_000_000L);
        assertFalse(passes.take(pass));
    }

    @Test
    void aConnectionCanBeFasterThanTheAnnouncement() {
        AtomicInteger calls = new AtomicInteger();
        assertTrue(passes.await(pass, calls::incrementAndGet));
        assertFalse(passes.await(pass, calls::incrementAndGet), "somebody else shows the same pass");
        passes.announced(pass);
        assertEquals(1, calls.get());
        assertFalse(passes.take(pass), "the connection that has waited has spent it");
        assertFalse(passes.forget(pass));
    }

    @Test
    void aPassThatWasShownInVainIsOfNoUseWhenItsAnnouncementComesLate() {
        passes.await(pass, () -> {});
        passes.forget(pass);
        assertFalse(passes.await(pass, () -> {}));
        passes.announced(pass);

        assertFalse(passes.take(pass));
    }
}
