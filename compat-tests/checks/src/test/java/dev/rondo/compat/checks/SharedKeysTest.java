package dev.rondo.compat.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SharedKeysTest {
    @Test
    void allReturnsExactlyTheNamesThatWerePicked() {
        SharedKeys keys = new SharedKeys("register");
        SplittableRandom random = new SplittableRandom(1);
        Set<String> picked = new HashSet<>();
        for (int i = 0; i < 20_000; i++) {
            picked.add(keys.pick(random));
        }
        assertEquals(picked, new HashSet<>(keys.all()));
        assertTrue(picked.size() > 50, () -> "old names must be replaced: " + picked);
    }
}
