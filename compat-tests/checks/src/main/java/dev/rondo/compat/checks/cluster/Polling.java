package dev.rondo.compat.checks.cluster;

import dev.rondo.runtime.NodeRuntime;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Looks at a cluster again and again, with a pause between two looks. Stateless. */
public record Polling(NodeRuntime runtime, Duration interval) {
    /** Returns null as soon as {@code flaw} does, and its last result after the timeout. */
    public @Nullable String awaitNone(Supplier<@Nullable String> flaw, Duration timeout) {
        return awaitNone(flaw, timeout, Duration.ZERO);
    }

    /** Like {@link #awaitNone(Supplier, Duration)}, but there must be no flaw for the time {@code lasting}. */
    @Nullable String awaitNone(Supplier<@Nullable String> flaw, Duration timeout, Duration lasting) {
        long startNs = runtime.nanoTime();
        long goodSinceNs = startNs;
        boolean wasGood = false;
        String last = "the time was too short";
        while (true) {
            String found = flaw.get();
            long nowNs = runtime.nanoTime();
            if (found != null) {
                last = found;
            } else if (!wasGood) {
                goodSinceNs = nowNs;
            }
            wasGood = found == null;
            if (wasGood && nowNs - goodSinceNs >= lasting.toNanos()) {
                return null;
            }
            if (nowNs - startNs >= timeout.toNanos()) {
                return wasGood
                        ? "all is well again and again, but not for " + lasting + "; before that, " + last
                        : last;
            }
            runtime.pause(interval.toNanos());
        }
    }
}
