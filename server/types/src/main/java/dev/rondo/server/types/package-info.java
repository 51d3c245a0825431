/** The built-in data types. Each folder has the value, commands, codec and documentation of one type. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.types;
