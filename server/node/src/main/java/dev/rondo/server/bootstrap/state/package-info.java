/** Connects the cluster's state with this node's users, directives, functions and scripts. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.bootstrap.state;
