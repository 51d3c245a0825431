package dev.rondo.server.scripting;

import dev.rondo.lua.Arguments;
import dev.rondo.lua.LuaError;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code math.random} and {@code math.randomseed} with the generator of drand48. As in Redis, it gives the
 * same numbers on every machine.
 */
final class ScriptRandom {
    private static final long MULTIPLIER = 0x5DEECE66DL;
    private static final long INCREMENT = 0xB;
    private static final long MASK = (1L << 48) - 1;
    private static final long LOW_SEED = 0x330E;
    private static final long FIRST = 0x1234ABCD330EL;
    private static final double RANGE = Integer.MAX_VALUE;

    private long state = FIRST;

    private int next() {
        state = state * MULTIPLIER + INCREMENT & MASK;
        return (int) (state >>> 17);
    }

    @Nullable Object[] random(Arguments call) {
        double fraction = next() % Integer.MAX_VALUE / RANGE;
        return switch (call.count()) {
            case 0 -> Arguments.results(fraction);
            case 1 -> {
                int most = call.int32(1);
                if (most < 1) {
                    throw call.bad(1, "interval is empty");
                }
                yield Arguments.results(Math.floor(fraction * most) + 1);
            }
            case 2 -> {
                int least = call.int32(1);
                int most = call.int32(2);
                if (least > most) {
                    throw call.bad(2, "interval is empty");
                }
                yield Arguments.results(Math.floor(fraction * (most - least + 1)) + least);
            }
            default -> throw LuaError.placed("wrong number of arguments");
        };
    }

    @Nullable Object[] seed(Arguments call) {
        state = (call.int32(1) & 0xffffffffL) << 16 | LOW_SEED;
        return Arguments.nothing();
    }
}
