package dev.rondo.server.modules.filters;

import dev.rondo.server.command.Call;
import java.util.function.ToLongFunction;

/**
 * Limits the time of one command. Odd dimensions make each item cost millions of steps, on the replicas too. A step is
 * about one access to a table. Items count with their worst case. A replay has no limit.
 */
final class StepBudget {
    static final long MAX_STEPS = 1L << 29;
    static final String TOO_MUCH = "ERR too much work for a value of these dimensions: use shorter requests";

    private long stepsLeft;

    StepBudget(Call call) {
        stepsLeft = call.mustObey() ? Long.MAX_VALUE : MAX_STEPS;
    }

    /** Rejects the command if its items need too many steps. Every {@code stride}th argument after the key is one. */
    static void admit(Call call, int stride, ToLongFunction<byte[]> stepsOfItem) {
        StepBudget work = new StepBudget(call);
        for (int at = 2; at < call.count(); at += stride) {
            work.spend(stepsOfItem.applyAsLong(call.argument(at)));
        }
    }

    /** For a command that has changed nothing yet. */
    void spend(long steps) {
        FilterCommands.require(trySpend(steps), TOO_MUCH);
    }

    /** For a filter that grows during the command. After one refusal, all further steps are refused. */
    boolean trySpend(long steps) {
        stepsLeft -= steps;
        return stepsLeft >= 0;
    }
}
