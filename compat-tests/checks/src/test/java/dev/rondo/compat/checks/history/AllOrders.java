package dev.rondo.compat.checks.history;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Tries all orders of a few operations on one key. This is the definition of linearizability, word by word. */
final class AllOrders {
    private AllOrders() {}

    static boolean explain(List<Operation> operations) {
        boolean isList = operations.stream()
                .anyMatch(each -> each.action() instanceof Action.Append || each.action() instanceof Action.ReadList);
        return explain(operations, isList ? List.of() : List.of(Action.MISSING));
    }

    /** The state is the tokens of a list, or the one value of a register. */
    private static boolean explain(List<Operation> left, List<Long> state) {
        if (left.stream().noneMatch(Operation::isAnswered)) {
            return true;
        }
        for (Operation next : left) {
            if (left.stream().allMatch(each -> each.returnNs() >= next.callNs())) {
                List<Long> after = after(next, state);
                List<Operation> others = new ArrayList<>(left);
                others.remove(next);
                if (after != null && explain(others, after)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the state after an operation, or null if its reply would be another one. */
    private static @Nullable List<Long> after(Operation operation, List<Long> state) {
        boolean isAny = !operation.isAnswered();
        return switch (operation.action()) {
            case Action.Write write -> List.of(write.value());
            case Action.Read read -> isAny || state.get(0) == read.value() ? state : null;
            case Action.Delete delete ->
                isAny || delete.existed() == (state.get(0) != Action.MISSING) ? List.of(Action.MISSING) : null;
            case Action.CompareAndSet action -> {
                boolean succeeds = state.get(0) == action.expected();
                yield !isAny && succeeds != action.succeeded() ? null : succeeds ? List.of(action.value()) : state;
            }
            case Action.Append append -> {
                List<Long> longer = new ArrayList<>(state);
                longer.add(append.token());
                yield isAny || append.length() == longer.size() ? List.copyOf(longer) : null;
            }
            case Action.ReadList read ->
                isAny || LongStream.of(read.tokens()).boxed().toList().equals(state) ? state : null;
            default -> throw new IllegalArgumentException(operation.toString());
        };
    }
}
