/** Watches the commands of a node: MONITOR, the command logs, the latency monitor, and the load of slots and keys. */
@NullMarked
package dev.rondo.server.dispatch.observer;

import org.jspecify.annotations.NullMarked;
