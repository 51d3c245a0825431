package dev.rondo.server.scripting;

import dev.rondo.lua.Closure;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A function that a library has registered. Immutable.
 *
 * @param description the library's description of the function, if there is one
 * @param code the closure that the interpreter of the libraries calls
 */
public record LibraryFunction(String name, byte @Nullable [] description, Set<ScriptFlag> flags, Closure code) {}
