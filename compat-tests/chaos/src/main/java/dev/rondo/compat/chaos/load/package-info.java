/**
 * Load for measurements: applications with ordinary clients, steady writes, and large numbers of keys. It shows what
 * users notice of a change or a fault: latencies, errors, pauses and lost writes.
 */
@NullMarked
package dev.rondo.compat.chaos.load;

import org.jspecify.annotations.NullMarked;
