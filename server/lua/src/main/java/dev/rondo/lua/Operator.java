package dev.rondo.lua;

/** The operators of Lua, with the strength of their binding to the left and to the right. */
enum Operator {
    ADD(6, 6, "__add"),
    SUBTRACT(6, 6, "__sub"),
    MULTIPLY(7, 7, "__mul"),
    DIVIDE(7, 7, "__div"),
    MODULO(7, 7, "__mod"),
    POWER(10, 9, "__pow"),
    CONCAT(5, 4, "__concat"),
    NOT_EQUAL(3, 3, "__eq"),
    EQUAL(3, 3, "__eq"),
    LESS(3, 3, "__lt"),
    LESS_EQUAL(3, 3, "__le"),
    GREATER(3, 3, "__lt"),
    GREATER_EQUAL(3, 3, "__le"),
    AND(2, 2, ""),
    OR(1, 1, ""),
    NEGATE(8, 8, "__unm"),
    NOT(8, 8, ""),
    LENGTH(8, 8, "__len");

    final int left;
    final int right;
    /** The metatable field with the operator's metamethod. */
    final String event;

    Operator(int left, int right, String event) {
        this.left = left;
        this.right = right;
        this.event = event;
    }
}
