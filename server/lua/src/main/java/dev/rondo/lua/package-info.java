/**
 * Lua 5.1 as in Redis: a compiler, a machine that runs the code, and the standard libraries. Pure Java, without native
 * code, files, clocks or threads. Whatever a script does, it ends with a value or an error.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.lua;
