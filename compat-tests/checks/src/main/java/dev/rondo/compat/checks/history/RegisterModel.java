package dev.rondo.compat.checks.history;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** A register that can be read, written, deleted, and compared and set. Each value is a state. */
final class RegisterModel implements Model {
    @Override
    public List<Step> steps(List<Operation> operations, BiConsumer<Operation, String> objections) {
        Map<Long, Integer> states = new HashMap<>();
        states.put(Action.MISSING, Step.START);
        return operations.stream().map(each -> step(each, states)).toList();
    }

    private static Step step(Operation operation, Map<Long, Integer> states) {
        if (operation.action() instanceof Action.Read read) {
            return Step.find(operation, state(read.value(), states));
        }
        if (operation.action() instanceof Action.Write write) {
            return Step.overwrite(operation, state(write.value(), states));
        }
        if (operation.action() instanceof Action.Delete delete) {
            if (!operation.isAnswered()) {
                return Step.overwrite(operation, Step.START);
            }
            return delete.existed() ? Step.changeOthers(operation, Step.START) : Step.find(operation, Step.START);
        }
        if (operation.action() instanceof Action.CompareAndSet action) {
            int expected = state(action.expected(), states);
            return !operation.isAnswered() || action.succeeded()
                    ? Step.change(operation, expected, state(action.value(), states))
                    : Step.findOther(operation, expected);
        }
        throw new IllegalArgumentException(operation + " is not for a register");
    }

    private static int state(long value, Map<Long, Integer> states) {
        Integer known = states.putIfAbsent(value, states.size());
        return known == null ? states.size() - 1 : known;
    }
}
