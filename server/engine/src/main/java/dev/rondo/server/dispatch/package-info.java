/**
 * How a request gets from its connection to its command: the gates that it must pass, the thread that runs it, and what
 * its reply waits for.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.dispatch;
