/**
 * What has happened to a cluster. Whoever causes a fault notes it in {@code Faults}. A {@code Fault} knows its times,
 * its victims, and which slots they had. The {@code Effect} of its kind decides what it can excuse.
 */
@NullMarked
package dev.rondo.compat.checks.fault;

import org.jspecify.annotations.NullMarked;
