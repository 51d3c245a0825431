/** Commands that run or manage scripts and functions. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.command.script;
