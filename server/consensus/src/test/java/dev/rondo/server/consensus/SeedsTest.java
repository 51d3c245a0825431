package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeedsTest {
    @Test
    void aSeedIsMissingUntilAnotherThreadHasLookedItUp() {
        List<Runnable> lookups = new ArrayList<>();
        Seeds seeds = new Seeds(List.of("localhost:1", "localhost:2"), lookups::add);
        List<InetSocketAddress> present = List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));

        assertEquals(seeds.addresses(), seeds.missing(present));
        assertEquals(1, lookups.size());
        lookups.get(0).run();

        assertEquals(List.of("localhost:2"), seeds.missing(present));
    }
}
