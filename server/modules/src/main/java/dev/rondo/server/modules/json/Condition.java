package dev.rondo.server.modules.json;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/** The expression of a filter. {@code current} is the value that {@code @} stands for. */
@FunctionalInterface
interface Condition {
    boolean holdsFor(Object current, Search search);

    /** A literal, or a path with any number of matches. */
    @FunctionalInterface
    interface Operand {
        List<Object> values(Object current, Search search);
    }

    /** A comparison operator. */
    @FunctionalInterface
    interface Relation {
        boolean holds(Object left, Object right, Budget budget);
    }

    default Condition negated() {
        return (current, search) -> !holdsFor(current, search);
    }

    static Condition anyOf(List<Condition> parts) {
        return parts.size() == 1
                ? parts.get(0)
                : (current, search) -> {
                    for (Condition part : parts) {
                        if (part.holdsFor(current, search)) {
                            return true;
                        }
                    }
                    return false;
                };
    }

    static Condition allOf(List<Condition> parts) {
        return parts.size() == 1
                ? parts.get(0)
                : anyOf(parts.stream().map(Condition::negated).toList()).negated();
    }

    static Condition exists(Operand operand) {
        return (current, search) -> !operand.values(current, search).isEmpty();
    }

    /** Holds if any value on the left has the relation to any on the right. */
    static Condition comparing(Operand left, Relation relation, Operand right) {
        return (current, search) -> {
            List<Object> others = right.values(current, search);
            for (Object one : left.values(current, search)) {
                for (Object other : others) {
                    search.budget().spend(1);
                    if (relation.holds(one, other, search.budget())) {
                        return true;
                    }
                }
            }
            return false;
        };
    }

    static boolean areEqual(Object left, Object right, Budget budget) {
        return left instanceof Number one && right instanceof Number other
                ? JsonNumbers.compare(one, other) == 0
                : Kind.areEqual(left, right, budget);
    }

    /** Tests the sign of a comparison. Only scalars of the same kind have an order. */
    static Relation ordered(IntPredicate sign) {
        return (left, right, budget) -> Kind.of(left) == Kind.of(right)
                && !(left instanceof Container)
                && sign.test(compare(left, right, budget));
    }

    private static int compare(Object left, Object right, Budget budget) {
        return switch (Kind.of(left)) {
            case BOOLEAN -> Boolean.compare((Boolean) left, (Boolean) right);
            case NUMBER -> JsonNumbers.compare((Number) left, (Number) right);
            case STRING ->
                Arrays.compareUnsigned(
                        JsonStrings.unescape((byte[]) left, budget), JsonStrings.unescape((byte[]) right, budget));
            case NULL, ARRAY, OBJECT -> 0;
        };
    }
}
