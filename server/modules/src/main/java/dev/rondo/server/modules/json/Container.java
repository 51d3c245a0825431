package dev.rondo.server.modules.json;

/** An array or object, as a sequence of values. Immutable: a change returns a copy that shares nearly all parts. */
abstract sealed class Container permits JsonArray, JsonObject {
    abstract int size();

    abstract Object get(int position);

    abstract Container with(int position, Object value);

    /** Removes a value. Those before it keep their positions. */
    abstract Container without(int position, Budget budget);

    abstract long footprintBytes();

    /** The levels of arrays and objects, including this one. */
    abstract int depth();
}
