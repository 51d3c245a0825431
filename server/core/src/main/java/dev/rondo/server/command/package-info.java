/**
 * The declaration of commands ({@code CommandSpec}), and the context in which they run ({@code Call}). The commands on
 * keys are in the module {@code types}. The others are in the module {@code node}.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.command;
