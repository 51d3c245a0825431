/**
 * A cluster of real processes, and the faults that happen to it. Nodes are killed, frozen and stopped, links are cut,
 * and disks lose their power or are full. An {@code Agenda} decides which fault comes next: a {@code Scheduler} chooses
 * by a seed, and a {@code Repetition} repeats the same fault.
 */
@NullMarked
package dev.rondo.compat.chaos.fault;

import org.jspecify.annotations.NullMarked;
