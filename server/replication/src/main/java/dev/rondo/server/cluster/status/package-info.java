/** What INFO, the metrics and the readiness probe say about the cluster. */
@NullMarked
package dev.rondo.server.cluster.status;

import org.jspecify.annotations.NullMarked;
