/** After a network split, brings the writes of the losing side to the primary that has won. */
@NullMarked
package dev.rondo.server.replication.merge;

import org.jspecify.annotations.NullMarked;
