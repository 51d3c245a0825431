/** What this node is for each slot, and the settings that all parts of replication share. */
@NullMarked
package dev.rondo.server.replication.state;

import org.jspecify.annotations.NullMarked;
