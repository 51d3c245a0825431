/** Chooses and removes keys when memory is short, by Redis's policies or by S3-FIFO. */
@NullMarked
package dev.rondo.server.eviction;

import org.jspecify.annotations.NullMarked;
