/**
 * {@code ./rondo simulate}: whole clusters under load and random faults, in virtual time. The nodes are the production
 * classes, from the bytes of requests to the bytes of files. Any run repeats from its seed.
 */
@NullMarked
package dev.rondo.compat.simulation;

import org.jspecify.annotations.NullMarked;
