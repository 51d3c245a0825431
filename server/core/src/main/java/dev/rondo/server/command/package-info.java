/** The declaration of commands, and the context in which they run. The commands themselves are in the subpackages. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.command;
