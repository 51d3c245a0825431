package dev.rondo.compat.checks.history;

/**
 * An operation as a change between the numbered states of a key.
 *
 * @param guard whether the operation fits to any state, only to {@code state}, or to all others
 * @param next the state that it leaves, or {@link #SAME}
 * @param isCertain whether it must take effect before its return. Otherwise it may at any time after its call, or
 *     never.
 */
record Step(Operation operation, Guard guard, int state, int next, boolean isCertain) {
    /** Which states an operation fits to. */
    enum Guard {
        ANY,
        ONLY,
        OTHERS
    }

    /** The state before the first operation on a key. */
    static final int START = 0;
    /** An operation that leaves the state as it is. */
    static final int SAME = -1;

    /** An operation that leaves {@code next}, whatever the state was. */
    static Step overwrite(Operation operation, int next) {
        return new Step(operation, Guard.ANY, SAME, next, operation.isAnswered());
    }

    /** An operation that changes {@code state} to {@code next}. */
    static Step change(Operation operation, int state, int next) {
        return new Step(operation, Guard.ONLY, state, next == state ? SAME : next, operation.isAnswered());
    }

    /** An operation that found another state than {@code next}, and leaves {@code next}. */
    static Step changeOthers(Operation operation, int next) {
        return new Step(operation, Guard.OTHERS, next, next, operation.isAnswered());
    }

    /** An operation that found {@code state}. */
    static Step find(Operation operation, int state) {
        return new Step(operation, Guard.ONLY, state, SAME, operation.isAnswered());
    }

    /** An operation that found another state than {@code state}. */
    static Step findOther(Operation operation, int state) {
        return new Step(operation, Guard.OTHERS, state, SAME, operation.isAnswered());
    }

    /** The same operation, with an outcome that is unknown. */
    Step uncertain() {
        return guard == Guard.OTHERS
                ? new Step(operation, Guard.ANY, SAME, next, false)
                : new Step(operation, guard, state, next, false);
    }

    Step leaving(int other) {
        return new Step(operation, guard, state, other, isCertain);
    }

    boolean fits(int present) {
        return switch (guard) {
            case ANY -> true;
            case ONLY -> present == state;
            case OTHERS -> present != state;
        };
    }

    /** Whether it fits only to this state. */
    boolean needs(int present) {
        return guard == Guard.ONLY && present == state;
    }

    /** Whether the other one found or left the state that this one found or excluded. */
    boolean hasToDoWith(Step other) {
        return guard != Guard.ANY && (other.next == state || other.guard != Guard.ANY && other.state == state);
    }

    /** Whether both do the same. */
    boolean isLike(Step other) {
        return guard == other.guard && state == other.state && next == other.next;
    }

    boolean isRead() {
        return next == SAME;
    }

    /** Whether neither the success nor the result depends on the state before. */
    boolean isOverwrite() {
        return guard == Guard.ANY && next != SAME;
    }
}
