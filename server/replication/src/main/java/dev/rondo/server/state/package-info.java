/** The cluster's state: one document with users, settings, functions and scripts, and its replication. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.state;
