package dev.rondo.lua;

import org.jspecify.annotations.Nullable;

/** A host function: a Java function that scripts can call. */
@FunctionalInterface
public interface HostFunction {
    /**
     * Runs the function.
     *
     * @return the results, in an array that the function does not use afterwards
     * @throws LuaError to raise an error in the script
     */
    @Nullable Object[] call(Arguments arguments);
}
