package dev.rondo.server.consensus;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class OffsetHistoryTest {
    private final OffsetHistory history = new OffsetHistory();

    @Test
    void theLagIsTheAgeOfTheOldestMissingChange() {
        history.sample(10, SECONDS.toNanos(1));
        history.sample(20, SECONDS.toNanos(5));
        history.sample(20, SECONDS.toNanos(8));

        assertEquals(8, history.lagSeconds(9, SECONDS.toNanos(9)));
        assertEquals(4, history.lagSeconds(10, SECONDS.toNanos(9)));
        assertEquals(0, history.lagSeconds(20, SECONDS.toNanos(9)));
    }

    @Test
    void aBusyPrimaryRemembersAnHour() {
        for (int tenths = 0; tenths < 72_000; tenths++) {
            history.sample(tenths, SECONDS.toNanos(tenths) / 10);
        }

        assertEquals(3600, history.lagSeconds(0, SECONDS.toNanos(7200)));
    }
}
