/** What primaries and replicas tell each other: effects, states of keys, positions and sync requests. */
@NullMarked
package dev.rondo.server.replication.protocol;

import org.jspecify.annotations.NullMarked;
