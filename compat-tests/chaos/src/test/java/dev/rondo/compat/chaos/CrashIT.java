package dev.rondo.compat.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.chaos.CrashRun.Crash;
import dev.rondo.compat.chaos.CrashRun.Fsync;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** After kill -9, a server without a cluster has all writes that its append-only log promises. */
class CrashIT {
    private static final int MAX_MS = 600;
    private static final int MAX_MS_EVERYSEC = 4000; // longer than what may be lost

    @ParameterizedTest
    @EnumSource(names = {"ALWAYS", "EVERYSEC"})
    void aKilledServerKeepsWhatItPromises(Fsync fsync) throws Exception {
        Crashes crashes = new Crashes();
        crashes.fsync = fsync;
        crashes.times = 5;

        List<Crash> all = crashes.run(null, fsync == Fsync.EVERYSEC ? MAX_MS_EVERYSEC : MAX_MS);

        List<String> violations =
                all.stream().flatMap(crash -> crash.violations().stream()).toList();
        assertEquals(List.of(), violations, "seed " + crashes.seed);
        assertTrue(all.stream().mapToInt(Crash::rewrites).sum() > 0, all::toString);
    }
}
