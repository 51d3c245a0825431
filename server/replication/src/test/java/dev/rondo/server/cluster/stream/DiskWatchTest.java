package dev.rondo.server.cluster.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.MemberState;
import dev.rondo.server.persistence.aof.file.AofFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DiskWatchTest {
    private static final AofFailure FULL = new AofFailure("No space left on device", false);

    private final List<MemberState> announced = new ArrayList<>();
    private final DiskWatch watch = new DiskWatch(announced::add);
    private long nowS;

    @Test
    void aFailureAndItsEndAreAnnouncedOnce() {
        tick(null);
        tick(FULL);
        tick(FULL);
        assertEquals("The disk of the node is full or failing: No space left on device.", watch.outage());
        secondsOfProbation();
        tick(null);
        assertEquals(List.of(MemberState.UNFIT, MemberState.UP), announced);
    }

    @Test
    void eachRelapseDoublesTheWaitUpToFiveMinutes() {
        for (long expected : new long[] {2, 4, 8, 16, 32, 64, 128, 256, 300, 300}) {
            assertEquals(expected, secondsOfProbation());
        }
        nowS += 900;
        assertEquals(2, secondsOfProbation(), "long after the last failure");
    }

    private long secondsOfProbation() {
        tick(FULL);
        long failedS = nowS;
        while (watch.outage() != null) {
            tick(null);
        }
        return nowS - failedS;
    }

    private void tick(AofFailure failure) {
        watch.tick(failure, TimeUnit.SECONDS.toNanos(++nowS));
    }
}
