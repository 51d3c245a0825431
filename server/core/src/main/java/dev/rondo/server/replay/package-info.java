/** Runs effects again, without a client and without gates: for replication, Raft logs and the AOF. */
@NullMarked
package dev.rondo.server.replay;

import org.jspecify.annotations.NullMarked;
