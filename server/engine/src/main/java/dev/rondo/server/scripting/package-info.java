/** Lua scripts: the interpreter with its sandbox and libraries, and the known scripts and function libraries. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.scripting;
