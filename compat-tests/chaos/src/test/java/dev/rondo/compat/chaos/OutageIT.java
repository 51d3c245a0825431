package dev.rondo.compat.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A cluster that was killed as a whole comes back from its disks. */
class OutageIT {
    @Test
    void everythingAcknowledgedIsThereAfterAnOutage() throws Exception {
        Outages outages = new Outages();
        outages.times = 2;
        assertEquals(List.of(), outages.run(), "seed " + outages.seed);
    }
}
