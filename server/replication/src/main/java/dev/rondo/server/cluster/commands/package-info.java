/** CLUSTER, WAIT, ROLE and RONDO. */
@NullMarked
package dev.rondo.server.cluster.commands;

import org.jspecify.annotations.NullMarked;
