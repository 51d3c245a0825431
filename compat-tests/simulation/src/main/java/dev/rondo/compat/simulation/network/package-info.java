/**
 * Hosts, the links between them, and TCP. Nodes get the sockets as channels of Netty, and clients get them as blocking
 * streams. A broken link loses packets, so a connection stalls and goes on later, as a real one does.
 */
@NullMarked
package dev.rondo.compat.simulation.network;

import org.jspecify.annotations.NullMarked;
