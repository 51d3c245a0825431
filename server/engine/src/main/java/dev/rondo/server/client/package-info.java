/** The connected clients of a node: their connections, their present requests and their memory. */
@NullMarked
package dev.rondo.server.client;

import org.jspecify.annotations.NullMarked;
