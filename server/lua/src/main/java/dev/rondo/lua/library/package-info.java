/** Lua's modules string, table and math. They use the machine like any other host function. */
@org.jspecify.annotations.NullMarked
package dev.rondo.lua.library;
