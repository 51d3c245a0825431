/** Regular expressions of clients, for all modules. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.modules.regex;
