package dev.rondo.compat.checks.history;

import java.util.List;
import java.util.function.BiConsumer;

/** The sequential behaviour of one kind of value. Pure: the steps depend on the operations alone. */
interface Model {
    /**
     * Translates all operations on one key into steps. Leaves out operations that do not matter.
     *
     * @param objections receives replies that are wrong in every order, and why
     */
    List<Step> steps(List<Operation> operations, BiConsumer<Operation, String> objections);
}
